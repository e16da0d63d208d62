// Finds stored tokens. It asks the member's indexes first, and scans only if they have no match or the user asks for it.

import { get, path } from './api.js';
import { costlyRead } from './costly-read.js';
import { rowsMax } from './listing.js';
import { firstPage, scanDepth, scanPages } from './scan.js';

const hintLength = 4;

/**
 * @param {object} filter query parameters for which the member has no index
 * @returns {Promise<object>} the result of `scanPages`, which can also have `isExact` and `isOldestFirst`
 */
export function findTokens(view, filter) {
  const text = view.query.get('about');
  const hasFilter = Object.values(filter).some(Boolean);
  const read = async () => {
    if (text && scanDepth(view) === 'quick') {
      const exact = await exactMatches(text, filter, view.query.get('after'));
      // A filter that hides every exact match must not bring up the keys of a similar subject.
      const isExact = exact.items.length > 0 || await hasExactMatch(text);
      if (isExact) return { ...exact, isExact };
    }
    return scanPages('/tokens', view, ['id', 'name', 'subject', 'last_four'], { ...filter, order: 'newest' });
  };
  return costlyRead(view, read, found => !found.isExact && (hasFilter || Boolean(text)));
}

const creationOrder = (a, b) => (`${a.created_at} ${a.id}` < `${b.created_at} ${b.id}` ? -1 : 1);

async function readIndexes(text, query) {
  const indexes = ['subject', 'name_or_id'];
  if (text.length === hintLength) indexes.push('last_four');
  const lists = await Promise.all(indexes.map(index => get('/tokens', { ...query, [index]: text })));
  return lists.flat();
}

export async function hasExactMatch(text) {
  const matches = await readIndexes(text, { limit: 1 });
  return matches.length > 0;
}

async function exactMatches(text, filter, after) {
  const matches = await readIndexes(text, { ...filter, after, limit: rowsMax + 1 });
  const byId = new Map(matches.map(token => [token.id, token]));
  const tokens = [...byId.values()].sort(creationOrder);
  if (!after && tokens.length <= rowsMax) return { items: tokens.reverse(), next: null };
  // The index of names can be paged only from the oldest token.
  return { ...firstPage(tokens, 'id'), isOldestFirst: true };
}

/** Resolves to undefined if the token is not stored. */
export const readToken = id => get(path`/tokens/${id}`).catch(error => (error.status === 404 ? undefined : Promise.reject(error)));
