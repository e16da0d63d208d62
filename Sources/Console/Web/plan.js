// Shows the parts of a revocation's plan: what stops, what still works, and what is permanent.

import { h } from './dom.js';
import { count, list, number } from './text.js';
import { notice } from './widgets.js';

export function entryList(title, entries, total) {
  return total > 0 && h('section', h('h3', title), h('ul.bullets',
    entries.map(entry => h('li', entry.summary, entry.command && h('div.small', h('code', entry.command)))),
    total > entries.length && h('li', `and ${number(total - entries.length)} more`)));
}

export const warnings = result => (result.warnings ?? []).map(warning => notice('warn', warning));

export const remainder = result => [entryList('Still works', result.still_works, result.still_works_count), ...warnings(result)];

/** @param counts the `ends` or the `restores` of a response */
export const credentialCounts = counts =>
  list([count(counts.api_keys, 'API key'), count(counts.tokens, 'stored token'), count(counts.certificates, 'certificate')]);

/** @param loss the `ends` of a response */
export function permanence(loss) {
  if (loss.permanent) return 'This cannot be undone.';
  return loss.permanent_part ? `This permanently ends ${loss.permanent_part}. An administrator can undo the rest.` : 'An administrator can undo this.';
}

export const lossText = loss => `${credentialCounts(loss)} stop working. ${permanence(loss)}`;
