// Describes a stored token.

import { h } from './dom.js';

export const tokenName = token => token.name || token.id;
export const keyHint = token => h('code', `${token.prefix ? `${token.prefix}_` : ''}…${token.last_four ?? ''}`);

/** The `target` of a dialog. A name is not enough, because many tokens can share it. */
export const tokenTarget = token => ({ Subject: token.subject, ID: token.id, 'Ends in': token.last_four });
