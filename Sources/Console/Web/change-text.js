// Describes audit log entries in sentences.

import { h } from './dom.js';
import { subjectLink, tokenLink } from './links.js';
import { dateTime, humanize, list, principal, shortId } from './text.js';
import { isConsoleSession } from './token-text.js';

// {field} is a field of the entry's summary. A sentence that starts in lowercase is preceded by the actor.
const sentences = {
  found_cluster: 'The cluster was bootstrapped',
  rebuild_cluster: 'restored the cluster from a backup',
  forget_verifiers: 'removed ephemeral verifiers',
  settle_previous_members: 'updated the status of members from before a restore',
  remove_previous_verifier: 'removed the verifier {name} from before a restore',
  mark_test_copy: 'marked the cluster as a test copy',
  confirm_staleness_policy: 'noted that every member has the staleness policy refuse',
  review_history: 'reviewed the entries of another history up to {read_through}',
  record_backup: 'downloaded a backup',
  record_key_export: 'exported the hashes of API keys',
  import_key_rotations: 'imported new secrets for {count} API keys',
  note_request: 'noted a request, without any other effect',
  leader_began: 'A new leader was elected',
  disk_probe: 'The leader tested the disks of the voters',
  voters_changed: 'The voters are now {voters}',
  raise_feature_level: 'The feature level was raised to {level}',
  change_settings: 'changed the settings: {settings}',
  set_time: 'corrected the cluster time',
  set_server_certificate: 'changed the server certificate',
  rotate_data_key: 'rotated the encryption key',
  rotate_authority: 'rotated the cluster CA',
  end_authority_overlap: 'retired the previous cluster CA',

  add_join_token: 'created a join token for {member_name}',
  remove_join_token: 'removed a join token',
  join_member: 'Member {member_name} joined the cluster',
  change_member: 'changed member {member}',
  change_member_addresses: 'changed the addresses of member {member} to {addresses}',
  remove_member: 'removed member {member}',
  renew_member_certificate: 'renewed the certificate of member {member}',

  add_signing_key: 'created signing key {key_id}',
  activate_signing_key: 'activated signing key {key_id}',
  retire_signing_key: 'retired signing key {key_id}',
  remove_signing_key: 'deleted signing key {key_id}',
  import_key: 'imported key {id}',
  remove_imported_key: 'deleted imported key {id}',

  record_token: 'created token {token_id} for {subject}',
  rotate_api_key: 'rotated API key {token_id} of {subject}',
  edit_api_keys: 'corrected {count} API keys',
  suspend_subject: 'suspended {subject}',
  resume_subject: 'resumed {subject}',
  import_api_keys: 'imported {count} API keys',
  note_issued_token: 'issued token {token_id} for {subject}',
  note_use: 'recorded the credentials that were used on {day}',
  remove_named_token: 'revoked token {token_id} of {subject}',
  revoke_token: 'revoked token {token_id} of {subject}',
  revoke_tokens: 'revoked {count} tokens',
  revoke_descendants: 'revoked everything issued by {of}',
  withdraw_revocation: 'undid revocation {id}',
  forget_broad_revocations: 'cleaned up obsolete revocations',
  forget_api_keys: 'deleted the records of {count} revoked API keys to make room',
  forget_revocations: 'cleaned up the revocations of expired tokens',

  add_certificate: 'added certificate {name}',
  issue_certificate: 'issued certificate {name}',
  renew_certificate: 'renewed certificate {fingerprint}',
  note_renewal_conflict: 'tried to renew the superseded certificate {fingerprint} with another key',
  change_certificate: 'changed certificate {fingerprint}',
  remove_certificate: 'removed certificate {fingerprint}',
  forget_issued_certificates: 'cleaned up the records of expired certificates',
  add_add_token: 'created an enrollment token for {name}',
  remove_add_token: 'removed an enrollment token',
  redeem_add_token: 'enrolled certificate {fingerprint}',

  add_authority: 'added trusted CA {name}',
  change_authority: 'changed trusted CA {fingerprint}',
  remove_authority: 'removed trusted CA {fingerprint}',
  begin_revocation_list: 'started to import a CRL',
  add_revoked_serials: 'imported part of a CRL',
  note_revocation_list_fetch: 'tried to fetch a CRL',
  revise_revoked_serials: 'imported the changes to a CRL',
  commit_revocation_list: 'imported a CRL',
  activate_revocation_lists: 'activated the first CRLs of several CAs',
  remove_revocation_list: 'removed a CRL',
  publish_cluster_list: 'published CRL number {number}',
  revise_cluster_list: 'updated the cluster’s CRL',

  note_sign_in: 'signed in as {subject}',
  forget_people: 'cleaned up the records of people who no longer sign in',
  add_oauth_client: 'created client {name}',
  change_oauth_client: 'changed client {client}',
  remove_oauth_client: 'removed client {client}',

  put_role: 'changed role {name}',
  remove_role: 'removed role {name}',

  add_issuer: 'added issuer {issuer}',
  change_issuer: 'changed issuer {issuer}',
  remove_issuer: 'removed issuer {issuer}',
  add_issuer_rule: 'added a rule to issuer {issuer} that grants {scopes}',
  remove_issuer_rule: 'removed rule {rule} from issuer {issuer}',
  set_issuer_keys: 'updated the keys of issuer {issuer}',
  note_issuer_fetch: 'tried to fetch the keys of issuer {issuer}',
  ask_for_issuer_keys: 'requested a key refresh for issuer {issuer}',
};

/** For the kind `revoke`, the first of these fields in the summary selects the sentence. */
const revocationSentences = {
  keeps_api_keys: 'revoked all JWTs',
  everything: 'revoked all tokens',
  subject: 'revoked all tokens of {subject}',
  fingerprint: 'revoked certificate {fingerprint}',
  key_id: 'revoked signing key {key_id}',
  session: 'revoked a session from issuer {issuer}',
  issuer: 'revoked all tokens from issuer {issuer}',
};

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
