// Reads and shows a page of the audit log.

import { get } from './api.js';
import { describeEntry, foldCrlImports } from './change-text.js';
import { costlyRead } from './costly-read.js';
import { h } from './dom.js';
import { rowsMax, table } from './listing.js';
import { emptyText, partialNote, scanDepth, searchPager } from './scan.js';
import { number } from './text.js';
import { none, notice, timestamp } from './widgets.js';

/** The member scans a limited part of the log for one response, so a response with a cursor can be short or empty. */
const requestsMax = { quick: 4, long: 50 };

/** @param {{ subject?: string, actor?: string, kind?: string, since?: string }} filter only the subject has an index */
export function readAudit(view, filter) {
  const hasScanFilter = Boolean(filter.actor || filter.kind || filter.since);
  return costlyRead(view, () => followCursor(view, filter), found => hasScanFilter || found.requests > 1);
}

async function followCursor(view, filter) {
  const items = [];
  let next = view.query.get('before') ?? '';
  for (let requests = 1; ; requests++) {
    const page = await get('/audit', { ...filter, before: next, limit: rowsMax - items.length });
    items.push(...page.entries);
    next = page.next_before;
    const isComplete = next == null || items.length === rowsMax;
    const mustStop = requests === requestsMax[scanDepth(view)] || view.isClosed;
    if (isComplete || mustStop) return { items, next, isPartial: !isComplete, missing: page.missing, requests };
  }
}

/** @param {Map<string, string>} names for `describeEntry` */
export const auditTable = (view, found, names) => [
  partialNote(view, found, 'before'),
  table(foldCrlImports(found.items), entry => entry.index, {
    'Time (UTC)': entry => timestamp(entry.time) || none('Unknown'),
    Change: entry => describeEntry(entry, names),
    Index: entry => h('span.muted.unbroken', entry.index),
  }, found.missing && !found.isPartial ? 'No entries were found in this member’s part of the log.' : emptyText(view, found, 'entries', 'There are no entries.')),
  searchPager(view, found, 'before'),
];

export const ranges = gaps => gaps.map(({ first, last }) => `${number(first)} to ${number(last)}`).join(', ');

export const gapNotice = missing => missing && notice('warn', 'This member’s audit log is incomplete',
  h('p', `It lacks the entries ${ranges(missing)}. A snapshot skipped them, or the option audit-keep deleted them. Another member or an earlier export may have them.`));
