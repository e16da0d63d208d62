// Searches lists for which the API has no index, and says how far a search got.
//
// A search reads little unless the address has the parameter `scan`, which the user sets by asking for more.

import { get } from './api.js';
import { costlyRead } from './costly-read.js';
import { link } from './dom.js';
import { changedAddress, listNote, pager, rowsMax } from './listing.js';

/**
 * @typedef {object} Found
 * @property {object[]} items
 * @property {string | number | null} next the cursor of the next page
 * @property {boolean} [isPartial] the search stopped before it had filled the page or reached the end
 */

const scanPageSize = 5_000;
/** One page of results reads at most this many items, because a cluster can store a million tokens. */
const scannedMax = { quick: 1_000, long: 100_000 };

export const scanDepth = view => (view.query.has('scan') ? 'long' : 'quick');

/** Turns more than one page of items into a page and its cursor. */
export const firstPage = (items, idField) => ({ items: items.slice(0, rowsMax), next: items.length > rowsMax ? items[rowsMax - 1][idField] : null });

/**
 * Reads one page of a list that the API pages but does not search.
 *
 * @param {string[]} searched the fields to search; the first is the item's ID
 * @param {object} [filter] query parameters that the API filters by
 * @returns {Promise<Found>}
 */
export async function scanPages(route, view, searched, filter = {}) {
  const [idField] = searched;
  const text = (view.query.get('about') ?? '').toLowerCase();
  const matches = item => searched.some(field => item[field]?.toLowerCase().includes(text));
  const found = [];
  let after = view.query.get('after');
  let remaining = scannedMax[scanDepth(view)];
  let limit = rowsMax + 1;
  while (remaining > 0 && !view.isClosed) {
    const page = await get(route, { ...filter, after, limit });
    found.push(...page.filter(matches));
    if (page.length < limit || found.length > rowsMax) return firstPage(found, idField);
    after = page.at(-1)[idField];
    remaining -= limit;
    limit = Math.min(remaining, scanPageSize);
  }
  return { items: found, next: after, isPartial: true };
}

/** Like `scanPages`, but a search is not repeated after each change in the cluster. */
export const searchPages = (route, view, searched, filter) => costlyRead(view, () => scanPages(route, view, searched, filter), () => isSearch(view));

const cursors = ['after', 'before'];
const isSearch = view => [...view.query.keys()].some(name => !cursors.includes(name));

/** The text for a list without rows. It says that nothing matches only if the whole list was searched. */
export function emptyText(view, { isPartial }, plural, whenNoneExist) {
  const isContinued = cursors.some(cursor => view.query.get(cursor));
  if (isPartial) return `No ${isContinued ? 'more ' : ''}${plural} were found so far.`;
  if (isContinued) return `No more ${plural} were found.`;
  return isSearch(view) ? `No ${plural} match your search.` : whenNoneExist;
}

/** Says that a search is incomplete, and offers to continue it. */
export function partialNote(view, { isPartial, next }, cursor) {
  if (!isPartial) return null;
  // A quick search is repeated as a long one, so that its results stay on the page.
  const changes = scanDepth(view) === 'quick' ? { scan: 1 } : { [cursor]: next };
  return listNote('Only a part of the list has been searched. ', link(changedAddress(view, changes), 'Search further'));
}

/** An incomplete search continues through its `partialNote`, and so has no next page. */
export const searchPager = (view, { isPartial, next }, cursor) => pager(view, cursor, isPartial ? null : next);
