// The revocations, and whether every member enforces them.

import { revokeAccess } from './actions-access.js';
import { revokeEverything, undoRevocation } from './actions-revocations.js';
import { get, path } from './api.js';
import { costlyRead } from './costly-read.js';
import { changeButton, changeButtonIf } from './dialog.js';
import { h, link } from './dom.js';
import { subjectLink, tokenLink } from './links.js';
import { pager, rowsMax, table } from './listing.js';
import { may } from './permissions.js';
import { propagation, propagationPollMs } from './propagation.js';
import { revocationKind, revokedId } from './revocation-text.js';
import { address } from './routes.js';
import { emptyText } from './scan.js';
import { searchForm } from './search-form.js';
import { hasScope } from './session.js';
import { principal, shortId } from './text.js';
import { detailsHeader, facts, none, pageHeader, panel, timestamp } from './widgets.js';

export const holdsRows = true;

/** @param {import('./router.js').View} view */
export default view => (view.id ? details(view) : all(view));

const actor = item => principal(item.created_by, item.created_by_name);
const keptUntil = item => timestamp(item.expires_at) || none('Indefinitely');

function target(item) {
  const id = revokedId(item);
  if (item.token_subject) return [tokenLink(id, item.token_name), ' of ', subjectLink(item.token_subject)];
  const name = item.certificate_name && `${item.certificate_name} `;
  if (item.subject) return [name, subjectLink(item.subject)];
  return id ? [name, h('code', shortId(id))] : item.issuer;
}

async function all(view) {
  const { query } = view;
  const about = query.get('about') || null;
  // The member scans the revocations for a text, and for those that concern a role.
  const isScan = about != null || !hasScope('read');
  const items = await costlyRead(view, () => get('/revocations', { before: query.get('before') ?? '', about, limit: rowsMax }), () => isScan);
  return [
    pageHeader(view.title, hasScope('read') ? 'Credentials that every member rejects, newest first.' : 'Revocations that concern your role, newest first.',
      changeButton('Revoke all tokens', revokeEverything), changeButtonIf(may('revoke'), 'Revoke access', revokeAccess, 'primary')),
    panel(null, null,
      searchForm(view, { name: 'about', label: 'Search revocations', placeholder: 'Subject, ID or fingerprint' }),
      table(items, item => item.id, {
        'Time (UTC)': item => link(address('revocations', item.id), timestamp(item.created_at)),
        Type: revocationKind,
        Target: target,
        'Revoked by': actor,
        Reason: item => item.reason || none(),
        'Kept until': keptUntil,
      }, emptyText(view, {}, 'revocations', 'Nothing has been revoked.')),
      pager(view, 'before', items.length === rowsMax ? items.at(-1).id : null)),
  ];
}

async function details(view) {
  const revocation = await get(path`/revocations/${view.id}`);
  if (!revocation.effective_everywhere) setTimeout(view.refresh, propagationPollMs);
  return [
    detailsHeader(view, `Revocation ${view.id}`, null,
      revocation.can_be_undone && changeButton('Undo', () => undoRevocation(revocation), 'danger')),
    revocation.kind && panel(null, null, facts({
      Type: revocationKind(revocation),
      Target: target(revocation),
      'Token ID': revocation.token_name && h('code', revocation.token_id),
      'Issued since': revocation.since && timestamp(new Date(revocation.since * 1000).toISOString()),
      Reason: revocation.reason,
      Revoked: timestamp(revocation.created_at),
      'Revoked by': actor(revocation),
      'Kept until': keptUntil(revocation),
    })),
    panel(null, null, h('div.padded', propagation(revocation))),
  ];
}
