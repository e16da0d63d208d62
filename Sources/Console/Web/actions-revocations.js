// The dialogs that create and withdraw revocations.

import { path, post, remove } from './api.js';
import { openDialog, returnTo } from './dialog.js';
import { reasonField } from './fields.js';
import { optional } from './input.js';
import { presentPropagation } from './propagation.js';
import { hasScope } from './session.js';
import { cli } from './shell.js';
import { now, shortId } from './text.js';

export const revokeEverything = () => openDialog({
  title: 'Revoke all tokens?',
  description: 'Every member will reject all tokens and API keys that were issued so far, including yours. This cannot be undone.',
  fields: [reasonField],
  confirmation: () => 'everything',
  command: ({ reason }) => cli('revoke everything', { before: 'now', reason }),
  button: 'Revoke', isDestructive: true,
  // This is the member's time. With a slow browser clock, the newest tokens would stay valid.
  submit: ({ reason }, key) => post('/revocations', { before: Math.ceil(now() / 1000), reason: optional(reason) }, key),
  then: presentPropagation,
});

/** Pass `token` if it is available: an external issuer's token cannot be revoked by its `jti` claim. */
export const revokeToken = ({ token, id, subject }) => openDialog({
  title: 'Revoke this token?',
  description: `Every member will reject it, and this cannot be undone. Other tokens${subject ? ` of ${subject}` : ''} stay valid.`,
  fields: [reasonField],
  command: ({ reason }) => cli('revoke', { unseen: id != null && hasScope('admin'), reason }, token && !hasScope('admin') ? 'TOKEN' : id ?? 'TOKEN'),
  button: 'Revoke', isDestructive: true,
  submit: ({ reason }, key) => post('/revocations', { ...(token ? { token } : { token_id: id }), reason: optional(reason) }, key),
  then: presentPropagation,
});

export const withdrawRevocation = ({ id, subject, certificate }) => openDialog({
  title: 'Withdraw this revocation?',
  description: `The credentials of ${subject ?? shortId(certificate)} become valid again, unless another revocation covers them.`,
  command: () => cli('revoke undo', {}, id),
  button: 'Withdraw', isDestructive: true,
  submit: (_, key) => remove(path`/revocations/${id}`, key),
  then: returnTo('#/revocations'),
});
