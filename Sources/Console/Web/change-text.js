// Describes audit log entries in sentences.

import { revocationSentences, sentences } from './change-sentences.js';
import { h } from './dom.js';
import { subjectLink, tokenLink } from './links.js';
import { dateTime, humanize, list, principal, shortId } from './text.js';
import { isConsoleSession } from './token-text.js';

const routineKinds = new Set([
  'leader_began', 'disk_probe', 'voters_changed', 'note_issued_token', 'note_use', 'note_sign_in', 'forget_people', 'forget_revocations', 'forget_broad_revocations', 'forget_issued_certificates',
  'publish_cluster_list', 'revise_cluster_list', 'begin_revocation_list', 'add_revoked_serials', 'revise_revoked_serials',
  'note_issuer_fetch', 'note_revocation_list_fetch', 'ask_for_issuer_keys', 'forget_verifiers', 'forget_api_keys', 'note_request',
]);

/** The entries that precede `commit_revocation_list` in the import of a CRL. */
const crlStepKinds = new Set(['begin_revocation_list', 'add_revoked_serials', 'revise_revoked_serials']);
const crlKinds = new Set([...crlStepKinds, 'commit_revocation_list', 'remove_revocation_list', 'note_revocation_list_fetch']);
const grantingKinds = new Set(['add_certificate', 'issue_certificate', 'add_add_token', 'add_authority']);

/** The ID of a CRL is the index of the entry that began its import, in hexadecimal. */
const importOf = entry => (entry.kind === 'begin_revocation_list' ? entry.index : Number.parseInt(entry.summary?.list, 16));

/** Leaves one entry for each completed import of a CRL. The steps of any other import stay. */
export function foldCrlImports(entries) {
  const isCommit = entry => entry.kind === 'commit_revocation_list' && entry.outcome !== 'refused';
  const completed = new Set(entries.filter(isCommit).map(importOf));
  const starts = new Map(entries.filter(entry => entry.kind === 'begin_revocation_list').map(entry => [entry.index, entry]));
  // Before 0.7.0, only the first entry of an import names the CA.
  const withAuthority = entry => {
    const start = crlKinds.has(entry.kind) && starts.get(importOf(entry));
    return start ? { target_name: start.target_name, ...entry, summary: { authority: start.summary?.authority, ...entry.summary } } : entry;
  };
  const isFolded = entry => crlStepKinds.has(entry.kind) && entry.outcome !== 'refused' && completed.has(importOf(entry));
  return entries.filter(entry => !isFolded(entry)).map(withAuthority);
}

function accessNote({ kind, summary }) {
  const { restricted, type = 'client' } = summary ?? {};
  if (grantingKinds.has(kind)) return restricted === false && type === 'client' && ' with administrator access';
  // An edit does not record the type, so an unrestricted entry could also be for metrics only.
  const isEdit = kind === 'change_certificate' || kind === 'change_authority';
  return isEdit && restricted != null && (restricted ? ' (restricted)' : ' (unrestricted)');
}

const isSignIn = entry => entry.kind === 'record_token' && isConsoleSession(entry.summary ?? {});
export const isRoutine = entry => isSignIn(entry) || routineKinds.has(entry.kind);

/** The names of the members and tokens that a page knows. Many entries have only the ID. */
export function namesById({ status = {}, entries, tokens = [] }) {
  const names = new Map();
  for (const { summary, token_name: storedName } of entries.toReversed()) {
    const name = storedName ?? summary?.name;
    if (summary?.token_id && name) names.set(summary.token_id, name);
  }
  for (const { id, name } of [...status.members ?? [], ...tokens]) names.set(id, name);
  return names;
}

function templateOf(entry) {
  if (isSignIn(entry)) return 'signed in to the console';
  if (entry.kind === 'record_token' && entry.summary?.last_four) return 'created API key {token_id} for {subject}';
  if (entry.kind === 'edit_api_keys' && entry.summary?.token_id) return editTemplate(entry.summary);
  if (entry.kind === 'change_certificate' && entry.summary?.replaced_by) return 'replaced certificate {fingerprint} with {replaced_by}';
  if (entry.kind === 'put_role' && entry.summary?.role_id) return 'created role {name}';
  if (crlKinds.has(entry.kind) && (entry.target_name || entry.summary?.authority)) return `${sentences[entry.kind]} of {authority}`;
  const template = entry.kind === 'revoke'
    ? Object.entries(revocationSentences).find(([field]) => entry.summary?.[field])?.[1]
    : sentences[entry.kind];
  return template ?? `made a change (${humanize(entry.kind)})`;
}

const editTemplate = ({ disabled, scopes }) =>
  `${{ true: 'disabled', false: 'enabled' }[disabled] ?? 'edited'} API key {token_id} of {subject}${scopes ? ', which now has the scopes {scopes}' : ''}`;

/** @param {Map<string, string>} names from `namesById` */
export function describeEntry(entry, names) {
  const summary = { subject: entry.token_subject, count: entry.summary?.token_ids?.length, ...entry.summary };
  // The subject of a token that is not stored can be unknown.
  const template = summary.subject ? templateOf(entry) : templateOf(entry).replace(' of {subject}', '');
  const tokenName = template.includes('{token_id}') && names.get(summary.token_id);
  const format = value => {
    if (Array.isArray(value)) return list(value.map(format));
    if (value && typeof value === 'object') return list(Object.entries(value).map(([name, inner]) => `${name}=${format(inner)}`));
    return names.get(value) ?? shortId(String(value));
  };
  const targetName = entry.target_name || summary.name;
  const field = name => {
    const value = summary[name];
    const isCertificate = name === 'fingerprint' || name === 'authority';
    if (isCertificate && targetName) return [h('span.name', targetName), value && h('span.muted.detail', ' (', h('code', shortId(value)), ')')];
    const isOtherPerson = entry.target_name && !summary.fingerprint && value !== entry.actor?.id && !entry.target_name.startsWith(value);
    if (value && name === 'subject') return [subjectLink(value), isOtherPerson && ` (${entry.target_name})`];
    if (name === 'client' && summary.subject) return h('span.name', summary.subject);
    const isStored = entry.token_subject != null;
    if (value && name === 'token_id' && isStored) return tokenLink(value, tokenName);
    if (name === 'token_id' && tokenName) return h('span.name', tokenName);
    return h(/(_id|fingerprint|authority|replaced_by)$/.test(name) ? 'code' : 'span.name', format(value ?? '(unknown)'));
  };
  const hasExpiry = summary.expires_at && !(summary.last_four && summary.expires_at > 2.5e11)
    && ['record_token', 'note_issued_token', 'issue_certificate'].includes(entry.kind);
  return [
    /^[a-z]/.test(template) && [h('strong', principal(entry.actor?.id, entry.actor?.name)), ' '],
    template.split(/\{(\w+)\}/).map((part, i) => (i % 2 ? field(part) : part)),
    Boolean(tokenName) && h('span.muted.detail', ' (', h('code', summary.token_id), ')'),
    accessNote(entry),
    entry.actor?.role && h('span.muted', ` (role ${entry.actor.role})`),
    Boolean(hasExpiry) && h('span.muted.detail', `, valid until ${dateTime(summary.expires_at * 1000)}`),
    summary.reason && `: “${summary.reason}”`,
    entry.outcome === 'refused' && h('span.bad', ` (rejected: ${humanize(entry.code)})`),
  ];
}
