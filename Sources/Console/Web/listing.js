// Tables, with search and paging. The page never holds more than `rowsMax` rows of a long list.

import { get } from './api.js';
import { h } from './dom.js';
import { addressWith } from './routes.js';
import { empty } from './widgets.js';

export const rowsMax = 100;
const scanPageSize = 5_000;
/** One page of results reads at most this many items, because a cluster can store a million tokens. */
const scannedMax = 100_000;

/**
 * On a narrow screen each row becomes a block of labeled values.
 *
 * @param {(item: object) => string | number} keyOf identifies the item of a row from one refresh to the next
 * @param {Record<string, (item: object) => any>} columns a cell for each heading. The column `Actions` has no visible heading.
 * @param {string} [whenEmpty] shown instead of a table without rows
 */
export function table(items, keyOf, columns, whenEmpty) {
  if (!items.length) return empty(whenEmpty);
  const entries = Object.entries(columns);
  const heading = ([label]) => h('th', { scope: 'col' }, label === 'Actions' ? h('span.visually-hidden', label) : label);
  const cell = (item, [label, render], i) => {
    if (i === 0) return h('th', { scope: 'row' }, render(item));
    return label === 'Actions' ? h('td.row-actions', render(item)) : h('td', { 'data-label': label }, h('div', render(item)));
  };
  return h('div.table', h('table',
    h('thead', h('tr', entries.map(heading))),
    h('tbody', { 'data-list': Object.keys(columns).join() },
      items.map(item => h('tr', { 'data-key': keyOf(item) }, entries.map((column, i) => cell(item, column, i)))))));
}

/** @param {string} cursor the query parameter that selects the page; `next` is its value for the next page, or null on the last */
export function pager(view, cursor, next) {
  const query = Object.fromEntries(view.query), isFirst = !query[cursor];
  if (isFirst && next == null) return null;
  return h('nav.pager', { 'aria-label': 'Pagination' },
    !isFirst && h('a.button', { href: addressWith(view, { ...query, [cursor]: null }) }, 'First page'),
    next != null && h('a.button', { href: addressWith(view, { ...query, [cursor]: next }) }, 'Next page'));
}

/**
 * Reads one page of a list that the API pages but does not search.
 *
 * @param {string[]} searched the fields to search; the first is the item's ID
 * @param {object} [filter] query parameters that the API filters by
 * @param {(item: object) => boolean} [admits] a filter that the API does not have
 * @returns {Promise<{ items: object[], next: string | null }>}
 */
export async function searchPages(route, view, searched, filter = {}, admits) {
  const text = (view.query.get('about') ?? '').toLowerCase();
  const matches = item => searched.some(field => item[field]?.toLowerCase().includes(text)) && (!admits || admits(item));
  const found = [];
  for (let after = view.query.get('after'), limit = rowsMax + 1, scanned = 0; found.length <= rowsMax; limit = scanPageSize) {
    if (scanned >= scannedMax) return { items: found, next: after, isPartial: true };
    scanned += limit;
    const page = await get(route, { ...filter, after, limit });
    found.push(...page.filter(matches));
    if (page.length < limit) break;
    after = page.at(-1)[searched[0]];
  }
  return { items: found.slice(0, rowsMax), next: found.length > rowsMax ? found[rowsMax - 1][searched[0]] : null };
}
