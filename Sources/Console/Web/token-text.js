// Describes a stored token.

import { h } from './dom.js';
import { badge } from './widgets.js';

export const tokenName = token => token.name || token.id;

export function keyHint({ prefix, last_four: lastFour }) {
  if (!prefix && !lastFour) return '(imported)';
  return h('code', `${prefix ? `${prefix}_` : ''}…${lastFour ?? ''}`);
}

/** The `target` of a dialog. A name is not enough, because many tokens can share it. */
export const tokenTarget = token => ({ Subject: token.subject, ID: token.id, 'Ends in': token.last_four });

export const tokenStatuses = {
  active: ['ok', 'Active'], suspended: ['warn', 'Suspended'], disabled: ['warn', 'Disabled'], expired: ['neutral', 'Expired'], revoked: ['bad', 'Revoked'],
};
export const tokenStatus = token => badge(...tokenStatuses[token.status]);
export const hasEnded = token => token.status !== 'active' && !token.blocked_by;

/** Anyone can name a token "console", but no service accepts the audience of a session. */
export const isConsoleSession = ({ name, audience }) => name === 'console' && String(audience) === 'urn:credence:console-session';
