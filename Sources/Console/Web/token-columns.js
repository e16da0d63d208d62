// The columns of a table of stored tokens.

import { keyExpiry } from './actions-api-keys.js';
import { changeButtonIf } from './dialog.js';
import { h, link } from './dom.js';
import { lastUse } from './last-use.js';
import { subjectLink } from './links.js';
import { may } from './permissions.js';
import { address } from './routes.js';
import { hasEnded, keyHint, tokenName, tokenStatus } from './token-text.js';
import { expiry, tags } from './widgets.js';

/** @param {(token: object) => void} revoke opens the dialog for a row */
export const tokenColumns = revoke => ({
  Name: token => [link(address('tokens', token.id), tokenName(token)), token.api_key && h('div.small.muted.key-hint', 'API key ', keyHint(token))],
  Subject: token => [subjectLink(token.subject), token.subject === token.created_by && h('div.small.muted', token.created_by_name)],
  Scopes: token => [tags(token.scopes), token.audience?.length > 0 && h('div.small.muted', `for ${token.audience.join(', ')}`)],
  Status: token => h('span', { 'data-status': true }, tokenStatus(token)),
  Expires: token => expiry(keyExpiry(token.expires_at)),
  'Last used': lastUse,
  Actions: token => !hasEnded(token) && changeButtonIf(may('revoke', token.subject), 'Revoke', () => revoke(token), 'small'),
});
