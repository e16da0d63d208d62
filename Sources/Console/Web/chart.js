// A line chart over time. The line has a gap wherever the member was not running.

import { plot, plotSize, valueTicks } from './axes.js';
import { h, svg } from './dom.js';
import { table } from './listing.js';
import { clockTime } from './text.js';
import { panel } from './widgets.js';

const tableRows = 12;
const timeStepsMs = [1, 5, 15, 60, 360].map(minutes => minutes * 60_000);
const timeTicksMax = 5;

/**
 * @typedef {{ name: string, color: 'accent' | 'bad' | 'warn' | 'neutral', values: (number | null)[] }} Series one value per step
 * @typedef {{ name: string, symbol: string, size: number }} Unit `size` is in the unit of the values
 */

/**
 * @param {Series[]} series
 * @param {Unit[]} units ascending. The chart uses the largest that its highest value reaches.
 * @param {{ from: string, step: number }} period `step` is in seconds
 */
export function lineChart(title, series, units, { from, step }) {
  const max = Math.max(0, ...series.flatMap(line => line.values));
  const unit = units.findLast(candidate => max >= candidate.size) ?? units[0];
  const format = value => (value == null ? '–' : `${(value / unit.size).toLocaleString('en', { maximumSignificantDigits: 3 })}${unit.symbol}`);
  const latest = values => (values.some(value => value != null) ? format(values.findLast(value => value != null)) : 'no data');
  const length = Math.max(...series.map(line => line.values.length)), startMs = Date.parse(from), stepMs = step * 1000;
  const ticks = valueTicks(max / unit.size);
  return panel(title, null, h('figure.chart',
    h('ul.legend', series.map(({ name, color, values }) =>
      h('li', h(`span.swatch.series-${color}`), `${name} `, h('strong', latest(values))))),
    plot({ title: unit.name, ticks }, { title: 'Time (UTC)', ticks: timeTicks(startMs, (length - 1) * stepMs) },
      series.map(({ color, values }) => svg(`path.line.series-${color}`, { d: linePath(values, length, ticks.at(-1) * unit.size) })),
      `${title}. The highest value is ${format(max)}.`),
    h('details', h('summary', 'Show as a table'), peakTable(series, length, i => startMs + i * stepMs, format))));
}

function timeTicks(startMs, spanMs) {
  const stepMs = timeStepsMs.find(candidate => spanMs / candidate <= timeTicksMax) ?? timeStepsMs.at(-1);
  const ticks = [];
  for (let time = Math.ceil(startMs / stepMs) * stepMs; time <= startMs + spanMs; time += stepMs) {
    ticks.push({ share: (time - startMs) / (spanMs || 1), label: clockTime(time) });
  }
  return ticks;
}

function linePath(values, length, top) {
  return values.map((value, i) => {
    if (value == null) return '';
    const point = `${((i / Math.max(1, length - 1)) * plotSize).toFixed(1)} ${((1 - value / top) * plotSize).toFixed(1)}`;
    // With round caps, a segment of no length draws a value without neighbors as a dot.
    return values[i - 1] == null ? `M${point}h0` : `L${point}`;
  }).join('');
}

/** The same data for screen readers and for copying: the peak of each interval. */
function peakTable(series, length, timeAt, format) {
  const size = Math.ceil(length / tableRows);
  const peak = (values, start) => {
    const known = values.slice(start, start + size).filter(value => value != null);
    return known.length ? Math.max(...known) : null;
  };
  return table(Array.from({ length: Math.ceil(length / size) }, (_, row) => row * size), start => start, {
    'From (UTC)': start => clockTime(timeAt(start)),
    ...Object.fromEntries(series.map(({ name, values }) => [`${name} (peak)`, start => format(peak(values, start))])),
  });
}
