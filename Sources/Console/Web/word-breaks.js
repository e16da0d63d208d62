// Decides where the text of a table may wrap. A browser would otherwise break a value such as customer/120 to balance the columns.

import { h } from './dom.js';

/** Longer words may break anywhere, so that they cannot push other columns out of sight. */
const unbrokenLengthMax = 24;

function marked(word) {
  if (word.length > unbrokenLengthMax) return h('span.long-word', word);
  const hasBreakPoint = /[-/?|…]/.test(word);
  return hasBreakPoint ? h('span.word', word) : word;
}

/** Marks the words in an element for the style sheet, and returns the element. */
export function keepWordsWhole(element) {
  for (const node of [...element.childNodes]) {
    if (node.nodeType === Node.TEXT_NODE) node.replaceWith(...node.data.split(/(\s+)/).map(marked));
    else keepWordsWhole(node);
  }
  element.normalize();
  return element;
}
