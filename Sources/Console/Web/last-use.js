// The day on which a token, certificate or client was last used, and the filter for unused ones.

import { h } from './dom.js';
import { date, dayMs, now } from './text.js';

const noUse = (...text) => h('span.muted.unbroken', ...text);

export const usedOn = day => day && h('time.unbroken', { datetime: day }, date(day));

/** For a client, this is the later day of its two secrets. */
export function lastUse({ last_used_on: current, previous_secret_last_used_on: previous, use_tracked_since: since, created_at: created, api_key: isKey }) {
  const day = [current, previous].filter(Boolean).sort().at(-1);
  if (day) return usedOn(day);
  // Uses are reported with a delay, and a JWT may have been verified offline.
  if (since && created?.startsWith(since)) return noUse(isKey && now() - Date.parse(created) > dayMs ? 'Never used' : 'None recorded');
  if (since === new Date(now()).toISOString().slice(0, 10)) return noUse('None recorded');
  return since ? noUse('None since ', usedOn(since)) : noUse('Not tracked');
}

export const unusedField = {
  name: 'unused', label: 'Last used',
  options: [['', 'Any time'], ...[7, 30, 90, 365].map(days => [String(days), `Not for ${days} days`])],
};

/** The list's query parameter for the selected option of `unusedField`. */
export function unusedQuery(view) {
  const days = view.query.get('unused');
  return /^\d{1,4}$/.test(days) ? { unused_since: new Date(now() - days * dayMs).toISOString().slice(0, 10) } : {};
}
