// The recent load of the member that serves the page.

import { get } from './api.js';
import { lineChart } from './chart.js';
import { h } from './dom.js';
import { table } from './listing.js';
import { describeReason } from './reasons.js';
import { capitalize, number } from './text.js';
import { empty, pageHeader, panel } from './widgets.js';

export const refreshMs = 10_000;

const rateUnits = noun => [{ name: `${noun} per second`, symbol: '/s', size: 1 }];
const latencyUnits = [
  { name: 'Microseconds', symbol: ' µs', size: 1 }, { name: 'Milliseconds', symbol: ' ms', size: 1e3 }, { name: 'Seconds', symbol: ' s', size: 1e6 },
];
const byteUnits = ['KiB', 'MiB', 'GiB', 'TiB'].map((name, i) => ({ name, symbol: ` ${name}`, size: 1024 ** (i + 1) }));
const statusColors = { '2xx': 'accent', '4xx': 'warn', '5xx': 'bad' };

/** @param {import('./router.js').View} view */
export default async view => {
  const isDay = view.query.get('of') === 'day', history = await get('/history', { step: isDay ? 60 : 10 });
  const range = (href, label, isCurrent) => h('a.button', { href, 'aria-current': isCurrent && 'true' }, label);
  const header = pageHeader(view.title, `The load of ${history.member}. Each member keeps its own history in memory and loses it on restart.`,
    range('#/metrics', 'Last hour', !isDay), range('#/metrics?of=day', 'Last 24 hours', isDay));
  if (!history.answers['2xx']?.some(value => value != null)) {
    return [header, panel(null, null, empty(`${history.member} has just started and has no data yet. This page refreshes automatically.`))];
  }
  return [header, h('div.charts', charts(history)), rejections(history)];
};

function charts(history) {
  const line = (name, color, values = []) => ({ name, color, values });
  const rate = (name, color, counts = []) => line(name, color, counts.map(value => (value == null ? null : value / history.step)));
  const rejected = history.accepted.map((accepted, i) =>
    (accepted == null ? null : Object.values(history.refused).reduce((sum, counts) => sum + (counts[i] ?? 0), 0)));
  return [
    ['Token verifications', [rate('Accepted', 'accent', history.accepted), rate('Rejected', 'bad', rejected)], rateUnits('Tokens')],
    ['Latency of requests from proxies', [line('p50', 'accent', history.p50_us), line('p99', 'warn', history.p99_us)], latencyUnits],
    ['HTTP responses', Object.entries(history.answers).map(([name, counts]) => rate(name, statusColors[name] ?? 'neutral', counts)), rateUnits('Responses')],
    ['Changes', [rate('Applied', 'accent', history.changes)], rateUnits('Changes')],
    ['Disk usage', [line('Raft log', 'accent', history.log_bytes), line('State', 'warn', history.state_bytes), line('Audit log', 'neutral', history.audit_bytes)], byteUnits],
    ['Free disk space', [line('Free', 'accent', history.free_bytes)], byteUnits],
  ].map(([title, series, units]) => lineChart(title, series, units, history));
}

function rejections({ refused }) {
  const totals = Object.entries(refused)
    .map(([code, counts]) => ({ code, total: counts.reduce((sum, value) => sum + (value ?? 0), 0) }))
    .filter(({ total }) => total > 0)
    .sort((a, b) => b.total - a.total);
  return panel('Rejections by reason', null, table(totals, ({ code }) => code, {
    Reason: ({ code }) => capitalize(describeReason(code)),
    Code: ({ code }) => h('code', code),
    Tokens: ({ total }) => number(total),
  }, 'No tokens were rejected in this period.'));
}
