// Shows many alerts in little space.

import { h } from './dom.js';
import { count } from './text.js';
import { notice } from './widgets.js';

/**
 * @typedef {object} Alert
 * @property {'warn' | 'bad'} tone
 * @property {string | null} kind Alerts of the same kind and tone share a notice.
 * @property {string} [topic] This names what the alert is about, such as "CRLs".
 * @property {string} title
 * @property {string} [key] This identifies the alert if its title does not.
 * @property {unknown[]} content
 */

/**
 * Each alert is one line, which opens to show its content.
 *
 * @param {Alert['tone']} tone
 * @param {string} title
 * @param {Pick<Alert, 'key' | 'title' | 'content'>[]} alerts
 * @param {unknown} [footer]
 */
export function foldedNotice(tone, title, alerts, footer) {
  const lines = alerts.map(alert =>
    h('details', { 'data-key': alert.key ?? alert.title }, h('summary', alert.title), h('div', alert.content)));
  return notice(tone, title, h('div.folded', lines), footer);
}

/** @param {Alert[]} group */
function groupNotice(group) {
  const { tone, topic, title, content } = group[0];
  if (group.length === 1) return notice(tone, title, content);
  const noun = tone === 'bad' ? 'failure' : 'warning';
  const hasOneTopic = topic && group.every(alert => alert.topic === topic);
  const heading = hasOneTopic ? `${topic}: ${count(group.length, noun)}` : count(group.length, `related ${noun}`);
  return foldedNotice(tone, heading, group.toSorted((a, b) => a.title.localeCompare(b.title, 'en', { numeric: true })));
}

/**
 * Failures come first.
 *
 * @param {Alert[]} alerts
 */
export function groupedNotices(alerts) {
  return ['bad', 'warn'].flatMap(tone => {
    // An alert without a kind is its own key, so it gets its own notice.
    const groups = Map.groupBy(alerts.filter(alert => alert.tone === tone), alert => alert.kind ?? alert);
    return [...groups.values()].map(groupNotice);
  });
}
