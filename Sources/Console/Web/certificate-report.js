// The debugger's report on a client certificate.

import { post } from './api.js';
import { withCommands } from './certificate-status.js';
import { checksPanel, describeStep } from './check-list.js';
import { h } from './dom.js';
import { describeReason } from './reasons.js';
import { hasScope } from './session.js';
import { sentence } from './text.js';
import { notice } from './widgets.js';

/** @param {string} message */
export const cannotExplain = message => h('div', { role: 'status' }, notice('warn', 'This cannot be explained', h('p', sentence(message))));

/** @typedef {{ valid: boolean, reason?: string, steps: import('./check-list.js').Step[] }} Explanation */

/** @param {string} certificate PEM, or the fingerprint of a trusted certificate */
export async function certificateReport(certificate) {
  if (!hasScope('admin')) return cannotExplain('Sign in with the admin scope to check a certificate.');
  try {
    return render(await post('/certificates/explain', { certificate }));
  } catch (error) {
    if (error.status === 400 || error.status === 404) return cannotExplain(error.message);
    throw error;
  }
}

/**
 * The report on the trust store entry with this fingerprint, or null. The text could be an API key, so it must stay out of URLs.
 *
 * @param {string} text
 */
export async function fingerprintReport(text) {
  if (!hasScope('admin') || !/^[0-9a-f]{64}$/i.test(text)) return null;
  try {
    return render(await post('/certificates/explain', { certificate: text.toLowerCase() }));
  } catch (error) {
    if (error.status === 400 || error.status === 404) return null;
    throw error;
  }
}

/** @param {Explanation} result */
function render(result) {
  const verdict = result.valid ? 'Certificate accepted' : `Rejected: ${describeReason(result.reason)}`;
  const decisive = result.steps.find(({ check, outcome }) => (result.valid ? check === 'rights' : outcome === 'fail'));
  return [
    h('div', { role: 'status' }, notice(result.valid ? 'ok' : 'bad', verdict, decisive && h('p', withCommands(describeStep(decisive))))),
    checksPanel(result.steps),
  ];
}
