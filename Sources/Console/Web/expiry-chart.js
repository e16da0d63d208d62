// A bar chart of how many certificates expire in each of the coming weeks.

import { plot, plotSize, valueTicks } from './axes.js';
import { h, svg } from './dom.js';
import { dayAndMonth, dayMs, now } from './text.js';

const weeksPerTick = 13;

/** @param {[number, number][]} weeks for each week, the certificates that their client renews and those that need manual renewal */
export function expiryChart(weeks) {
  const ticks = valueTicks(Math.max(...weeks.map(([automatic, manual]) => automatic + manual)), 1);
  const width = plotSize / weeks.length, scale = plotSize / ticks.at(-1);
  const start = week => dayAndMonth(now() + week * 7 * dayMs);
  const bar = (week, color, below, amount) => amount > 0 &&
    svg(`rect.series-${color}`, { x: (week + 0.1) * width, width: 0.8 * width, y: plotSize - (below + amount) * scale, height: amount * scale });
  const labeled = [...weeks.keys()].filter(week => week % weeksPerTick === 0);
  // It starts collapsed, because it would push the list out of a laptop's window.
  return h('details.panel', h('summary', 'Expiry by week'), h('figure.chart',
    h('ul.legend', h('li', h('span.swatch.series-warn'), 'Manual renewal'), h('li', h('span.swatch.series-accent'), 'Renewed by the client')),
    plot({ title: 'Certificates', ticks },
      { title: 'Week starting', ticks: labeled.map(week => ({ share: (week + 0.5) / weeks.length, label: start(week) })) },
      weeks.map(([automatic, manual], week) => [bar(week, 'accent', 0, automatic), bar(week, 'warn', automatic, manual)]),
      weeks.map(([automatic, manual], week) => (automatic + manual ? `Week of ${start(week)}: ${automatic + manual}. ` : '')).join('')
        || 'No certificates expire within a year.')));
}
