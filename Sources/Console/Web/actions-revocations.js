// The dialogs that create and undo revocations.

import { path, post, remove } from './api.js';
import { openDialog, presentResult, returnTo, watchUser } from './dialog.js';
import { reasonField } from './fields.js';
import { optional } from './input.js';
import { credentialCounts, entryList, lossText, warnings } from './plan.js';
import { presentPropagation } from './propagation.js';
import { revocationKind, revokedId } from './revocation-text.js';
import { hasScope } from './session.js';
import { cli } from './shell.js';
import { now } from './text.js';
import { tokenTarget } from './token-text.js';

/** Resolves to null if the member cannot count, which must not prevent the change. */
const rehearse = body => post('/rehearsals', { steps: [], ...body }).catch(() => null);

export async function revokeEverything() {
  const hasMovedOn = watchUser();
  const loss = (await rehearse({ revoke_everything: true }))?.ends;
  if (hasMovedOn()) return;
  openDialog({
    title: 'Revoke all tokens?',
    description: [
      'Every member will reject all tokens and API keys that were issued so far, including yours.',
      loss ? lossText(loss) : 'The member could not count them, or tell whether this can be undone.',
    ],
    fields: [reasonField],
    confirmation: () => 'everything',
    command: ({ reason }) => cli('revoke everything', { before: 'now', reason }),
    button: 'Revoke', isDestructive: true,
    // This is the member's time. With a slow browser clock, the newest tokens would stay valid.
    submit: ({ reason }, key) => post('/revocations', { before: Math.ceil(now() / 1000), reason: optional(reason) }, key),
    then: presentPropagation,
  });
}

/** Pass `token` if it is available: an external issuer's token cannot be revoked by its `jti` claim. */
export const revokeToken = ({ token, id, name, subject, api_key: isKey, last_four: lastFour }, { keepsRows, onRevoked } = {}) => openDialog({
  title: `Revoke the ${isKey ? 'API key' : 'token'}${name ? ` ${name}` : ''}${subject ? ` of ${subject}` : ''}?`,
  target: tokenTarget({ id, subject, last_four: lastFour }),
  description: `Every member will reject it, and this cannot be undone. Other tokens${subject ? ` of ${subject}` : ''} stay valid.`,
  fields: [reasonField],
  command: ({ reason }) => cli('revoke', { unseen: id != null && hasScope('admin'), reason }, token && !hasScope('admin') ? 'TOKEN' : id ?? 'TOKEN'),
  button: 'Revoke', isDestructive: true, keepsRows,
  submit: async ({ reason }, key) => {
    const revocation = await post('/revocations', { ...(token ? { token } : { token_id: id }), reason: optional(reason) }, key);
    onRevoked?.();
    return revocation;
  },
  then: presentPropagation,
});

export async function undoRevocation(revocation) {
  const hasMovedOn = watchUser();
  const { id } = revocation;
  const gain = (await rehearse({ undo: id }))?.restores;
  if (hasMovedOn()) return;
  openDialog({
    title: `Undo revocation ${id}?`,
    target: { Type: revocationKind(revocation), Subject: revocation.subject, ID: revokedId(revocation), Issuer: revocation.issuer, Reason: revocation.reason },
    description: [
      gain ? `This brings back ${credentialCounts(gain)}. Unnamed tokens and the clients of trusted CAs are not counted.`
        : 'The member could not count the credentials that work again.',
      gain && entryList('Administrators among them', gain.administrators, gain.administrators_count),
      gain && entryList('These can issue other credentials', gain.issuing, gain.issuing_count),
      ...(gain ? warnings(gain) : []),
      'What another revocation covers stays revoked.',
    ],
    command: () => cli('revoke undo', {}, id),
    button: 'Undo', isDestructive: true,
    submit: (_, key) => remove(path`/revocations/${id}`, key),
    then: result => {
      returnTo('#/revocations')();
      if (result.warnings?.length) addEventListener('hashchange', () => presentResult('Undone', warnings(result)), { once: true });
    },
  });
}
