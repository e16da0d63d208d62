// Join tokens and enrollment tokens: the secrets that add a member or a client certificate.

import { path, readExpiries, remove } from './api.js';
import { accessBadge } from './client-access.js';
import { changeButtonIf, openDialog } from './dialog.js';
import { h } from './dom.js';
import { rowsMax, table } from './listing.js';
import { may } from './permissions.js';
import { hasScope } from './session.js';
import { cli } from './shell.js';
import { dateTime } from './text.js';
import { expiry, none, panel, unavailable } from './widgets.js';

const kinds = {
  join_token: { title: 'Join tokens', noun: 'join token', use: 'join the cluster', subcommand: 'cluster revoke-token' },
  add_token: { title: 'Enrollment tokens', noun: 'enrollment token', use: 'add a certificate', subcommand: 'trust revoke-token' },
};

/** Encodes a token as the CLI does: JSON in base64. `identity` has the field that names the member or client. */
export function encodeInvitation(identity, { secret, fingerprint, authority, addresses, expiresAt, verifier }) {
  const json = JSON.stringify({ ...identity, fingerprint, authority, addresses, secret, expires_at: expiresAt ?? '0001-01-01T00:00:00Z', verifier });
  return btoa(String.fromCharCode(...new TextEncoder().encode(json)));
}

/** Lists them through `/expiries`, which unlike `/operations` does not return their secrets. */
export const readInvitations = (kind, about) => readExpiries({ kind, about, limit: rowsMax });

const enrolledAccess = ({ administrator }) => (administrator == null ? none('Unknown') : accessBadge({ restricted: !administrator }));

/** @param {'join_token' | 'add_token'} kind */
export function invitationPanel(kind, result, about) {
  const { title, noun } = kinds[kind];
  if (result instanceof Error) return panel(title, null, unavailable(result));
  const { items, next_after: next } = result;
  return panel(title, next != null && h('span.small.muted', `Only the first ${items.length} are shown`),
    table(items, item => item.id, {
      Name: item => item.name,
      ...(kind === 'add_token' && { Access: enrolledAccess }),
      Expires: item => expiry(item.ends_at),
      Actions: item => changeButtonIf(kind === 'add_token' ? may('certificates', item.name) : hasScope('admin'), 'Revoke', () => revokeInvitation(item), 'small'),
    }, about ? `No ${noun}s match your search.` : `There are no unused ${noun}s.`));
}

function revokeInvitation({ kind, id, name, ends_at: endsAt }) {
  const { noun, use, subcommand } = kinds[kind];
  openDialog({
    title: `Revoke the ${noun} for ${name}?`,
    target: { ID: id, Expires: endsAt && `${dateTime(endsAt)} UTC` },
    description: `The token can no longer be used to ${use}.`,
    command: () => cli(subcommand, {}, name),
    button: 'Revoke', isDestructive: true,
    submit: (_, key) => remove(path`/operations/${id}`, key),
  });
}
