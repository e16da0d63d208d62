// The checks in the explanation of a token or a certificate.

import { withCommands } from './certificate-status.js';
import { h, icon } from './dom.js';
import { capitalize, dateTime, sentence } from './text.js';
import { panel } from './widgets.js';

/** @typedef {{ check: string, outcome: 'pass' | 'fail' | 'skipped', detail: string, hint?: string }} Step */

/** @type {Record<string, string>} */
const checkLabels = {
  form: 'Format', key: 'Key', times: 'Validity period', binding: 'Certificate binding', freshness: 'Member up to date',
  list: 'Trust store', authority: 'Trusted CA', validity: 'Validity period', crl: 'CRL', rights: 'Access',
};
const outcomes = { pass: { icon: 'ok', label: 'passed' }, fail: { icon: 'bad', label: 'failed' }, skipped: { icon: 'none', label: 'skipped' } };

/**
 * Drops the Unix time in front of each date, and shortens long IDs.
 *
 * @param {string} text
 */
const readable = text => text
  .replace(/\d{9,11} \((\d{4}-[^)]*Z)\)/g, (_, time) => dateTime(time, true))
  .replace(/([\w-]{12})[\w-]{28,}/g, '$1…');

/** @param {Step} step */
export const describeStep = ({ detail, hint }) => [readable(detail), hint].filter(Boolean).map(sentence).join(' ');

/** @param {Step[]} steps */
export function checksPanel(steps) {
  const tally = Object.entries(outcomes)
    .map(([outcome, { label }]) => ({ label, total: steps.filter(step => step.outcome === outcome).length }))
    .filter(({ total }) => total > 0).map(({ total, label }) => `${total} ${label}`);
  return panel('Checks', h('span.small.muted', tally.join(', ')), h('ol.checks', steps.map(({ check, outcome, detail, hint }) =>
    h(outcome === 'fail' ? 'li.failed' : 'li',
      icon(outcomes[outcome].icon, outcomes[outcome].label),
      h('strong', checkLabels[check] ?? capitalize(check)),
      h('div', h('p', readable(detail)), hint && h('p', h('strong', withCommands(sentence(hint)))))))));
}
