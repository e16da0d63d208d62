// The audit log.

import { clusterStatus } from './api.js';
import { BrokenChain, verifyChain } from './audit-chain.js';
import { auditTable, gapNotice, ranges, readAudit } from './audit-list.js';
import { namesById } from './change-text.js';
import { h } from './dom.js';
import { may } from './permissions.js';
import { searchForm } from './search-form.js';
import { hasScope } from './session.js';
import { number, sentence } from './text.js';
import { copyable, empty, notice, pageHeader, panel } from './widgets.js';

const kinds = [
  ['', 'All changes'], ['record_token', 'Tokens created'], ['revoke_token', 'Tokens revoked'], ['revoke', 'All revocations'],
  ['edit_api_keys', 'API keys edited'], ['rotate_api_key', 'API keys rotated'], ['import_api_keys', 'API keys imported'],
  ['suspend_subject', 'Subjects suspended'], ['resume_subject', 'Subjects resumed'],
  ['issue_certificate', 'Certificates issued'], ['add_certificate', 'Certificates added'],
  ['change_certificate,remove_certificate', 'Certificates edited or removed'],
  ['add_authority,change_authority,remove_authority', 'Trusted CAs'],
  ['begin_revocation_list,commit_revocation_list,activate_revocation_lists,remove_revocation_list', 'CRLs'],
  ['add_signing_key,activate_signing_key,retire_signing_key,remove_signing_key,import_key,remove_imported_key', 'Signing keys'],
  ['join_member', 'Members joined'], ['remove_member', 'Members removed'], ['change_settings', 'Settings changed'],
];

export const holdsRows = true;

/** @param {import('./router.js').View} view */
export default async view => {
  const { query, state } = view;
  if (!may('audit')) return [pageHeader(view.title), panel(null, null, empty('Sign in with the admin scope to read the audit log.'))];
  const [subject, actor, kind, since] = ['subject', 'actor', 'kind', 'since'].map(name => query.get(name) || null);
  // The form must stay on the page, so that the user can correct an invalid search.
  const search = readAudit(view, { subject, actor, kind, since }).catch(error => (error.status === 400 ? { error } : Promise.reject(error)));
  const [found, status] = await Promise.all([search, hasScope('read') ? clusterStatus() : {}]);
  return [
    pageHeader(view.title, 'Every change to the cluster, newest first. The entries form a hash chain, so that tampering can be detected.',
      h('button', { onclick: () => verify(view), 'aria-disabled': state.isVerifying && 'true' }, 'Verify integrity')),
    gapNotice(found.missing),
    h('div', { role: 'status', hidden: !state.report }, state.report?.()),
    panel(null, null,
      searchForm(view, { name: 'subject', label: 'Subject, certificate or CA' }, { name: 'actor', label: 'Actor' },
        { name: 'kind', label: 'Type', options: kinds }, { name: 'since', label: 'Since', placeholder: '12h or 2026-01-31' }),
      found.error
        ? h('div.padded', h('p.error', { role: 'alert' }, sentence(found.error.message)))
        : auditTable(view, found, namesById({ status, entries: found.items }))),
  ];
};

async function verify(view) {
  const { state, refresh } = view;
  // The button is not disabled meanwhile, because it would lose the keyboard focus.
  if (state.isVerifying) return;
  const report = (render, isVerifying) => {
    Object.assign(state, { report: render, isVerifying });
    refresh();
  };
  let progress = null;
  report(null, true);
  try {
    for await (progress of verifyChain()) {
      if (view.isClosed) return;
      report(() => h('progress', { max: progress.last, value: progress.index, 'aria-label': 'Entries verified' }), true);
    }
    report(() => (progress ? intact(progress) : notice('warn', 'There are no entries to verify')), false);
  } catch (error) {
    report(() => notice('bad', error.message, error instanceof BrokenChain &&
      h('p', 'The audit log was changed by tampering or by a disk fault. Preserve this member’s disk, and compare its log with another member’s.')), false);
  }
}

const intact = ({ verified, index, hash }) => notice('ok', `Entries ${ranges(verified)} are intact`,
  h('p', `The hash at index ${number(index)} starts with `, h('code', hash.slice(0, 16)), '. It must be the same on every member. To check from the CLI, run:'),
  copyable('credence audit verify'));
