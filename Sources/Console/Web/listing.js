// Tables, with paging. The page never holds more than `rowsMax` rows of a long list.

import { h } from './dom.js';
import { addressWith } from './routes.js';
import { empty } from './widgets.js';
import { keepWordsWhole } from './word-breaks.js';

export const rowsMax = 100;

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
      items.map(item => h('tr', { 'data-key': keyOf(item) }, entries.map((column, i) => keepWordsWhole(cell(item, column, i))))))));
}

/** The address of the view with some of its query parameters changed. */
export const changedAddress = (view, changes) => addressWith(view, { ...Object.fromEntries(view.query), ...changes });

/** A line about the list as a whole. */
export const listNote = (...content) => h('p.list-note', content);

/** @param {string} cursor the query parameter that selects the page; `next` is its value for the next page, or null on the last */
export function pager(view, cursor, next) {
  const isFirst = !view.query.get(cursor);
  if (isFirst && next == null) return null;
  return h('nav.pager', { 'aria-label': 'Pagination' },
    !isFirst && h('a.button', { href: changedAddress(view, { [cursor]: null }) }, 'First page'),
    next != null && h('a.button', { href: changedAddress(view, { [cursor]: next }) }, 'Next page'));
}
