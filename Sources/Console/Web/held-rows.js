// Keeps the rows of live lists from moving while the user aims at one. Their cells are still updated.
//
// A list is an element with `data-list`, whose value is unique on its page. Each of its children has a `data-key`.
// An element with `data-status` is shown as unknown while its row is held but no longer read.

import { copyOf } from './morph.js';
import { badge } from './widgets.js';

let usesTouch = false;
addEventListener('pointerdown', event => (usesTouch = event.pointerType === 'touch'));

const listsIn = root => new Map([...root.querySelectorAll('[data-list]')].map(list => [list.dataset.list, list]));
const rowsIn = list => new Map([...list.children].map(row => [row.dataset.key, row]));

/** A finger gives no sign before it lands, so on a touch screen every list counts as in use. */
export const isListInUse = root => usesTouch || root.querySelector('[data-list]:is(:hover, :focus-within)') != null;

/**
 * Gives each list in `next` the rows and the order that it has in `shown`.
 *
 * @returns {boolean} whether a change was held back
 */
export function holdRows(shown, next) {
  const nextLists = listsIn(next);
  let isHeld = false;
  for (const [name, list] of listsIn(shown)) {
    const nextList = nextLists.get(name);
    if (!nextList || haveSameRows(list, nextList)) continue;
    restoreRows(list, nextList);
    restorePager(list.closest('.panel'), nextList.closest('.panel'));
    isHeld = true;
  }
  return isHeld;
}

const haveSameRows = (a, b) => JSON.stringify([...rowsIn(a).keys()]) === JSON.stringify([...rowsIn(b).keys()]);

function restoreRows(list, nextList) {
  const rows = rowsIn(list);
  const nextRows = rowsIn(nextList);
  const keys = [...rows.keys()];
  const isWholeTable = list.matches('tbody') && !nextList.closest('.panel').querySelector('.pager');
  const hasNewRows = [...nextRows.keys()].some(key => !rows.has(key));
  const lastRemaining = keys.findLastIndex(key => nextRows.has(key));
  const placeholder = (key, position) => {
    const copy = copyOf(rows.get(key));
    copy.querySelector('[data-status]')?.replaceChildren(badge('neutral', 'Unknown'));
    // Any other missing row may only have been pushed to the next page.
    const isRemoved = isWholeTable || (!hasNewRows && position < lastRemaining);
    if (isRemoved) copy.inert = true;
    return copy;
  };
  nextList.replaceChildren(...keys.map((key, position) => nextRows.get(key) ?? placeholder(key, position)));
}

/** The next page must start after the last row that is shown. */
function restorePager(panel, nextPanel) {
  const pager = panel.querySelector('.pager');
  nextPanel.querySelector('.pager')?.remove();
  if (pager) nextPanel.append(copyOf(pager));
}
