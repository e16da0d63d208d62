// Displays the status and the details that the member reports for a trust store entry or a trusted CA.

import { h } from './dom.js';
import { may } from './permissions.js';
import { addressWith } from './routes.js';
import { capitalize } from './text.js';
import { badge, none, notice, timestamp, wrapAtSpaces } from './widgets.js';

/** @typedef {{ kind: string, outcome: string, detail: string, advice: string }} Problem */

/** @type {Record<string, 'ok' | 'bad' | 'neutral'>} */
const tones = { active: 'ok', blocked: 'bad', revoked: 'bad', expired: 'neutral' };

/** @param {{ status: string, problems?: Problem[] }} item */
export function statusBadge({ status, problems = [] }) {
  if (status === 'active' && problems.some(problem => ['expiring', 'dependent_clients'].includes(problem.kind))) {
    return badge('warn', 'Expiring');
  }
  return badge(tones[status] ?? 'neutral', capitalize(status));
}

/** @param {{ crl_status: string, problems?: Problem[] }} authority */
export function crlBadge({ crl_status: status, problems = [] }) {
  if (problems.some(problem => problem.kind === 'crl_of_other_key')) {
    return badge('warn', 'None for this key');
  }
  if (status === 'none') {
    return none('None');
  }
  if (status === 'delta_missing') {
    return badge('warn', 'Delta missing');
  }
  if (status !== 'current') {
    return badge('bad', capitalize(status));
  }
  const kinds = problems.map(problem => problem.kind);
  if (kinds.includes('crl_fetch_failed')) {
    return badge('warn', 'Fetch failed');
  }
  return kinds.includes('crl_due') ? badge('warn', 'Due soon') : badge('ok', 'Current');
}

/** A name can contain backticks. It is in double quotes in a sentence, and in single quotes in a command. */
const nameOrCommand = /("(?:\\.|[^"\\])*"|`(?:'[^']*'|\\.|[^`'\\])*`)/;

/** @param {string} text has commands in backticks */
export const withCommands = text =>
  text.split(nameOrCommand).map((part, index) => (index % 2 && part.startsWith('`') ? h('code', wrapAtSpaces(part.slice(1, -1))) : part));

/** @param {Problem} problem */
export const problemNotice = ({ outcome, detail, advice }) =>
  notice(outcome === 'failure' ? 'bad' : 'warn', capitalize(detail), h('p', withCommands(advice)));

/** @param {{ subject?: string, issuer?: string, serial?: string, not_before?: string }} certificate */
export const identityFacts = ({ subject, issuer, serial, not_before: notBefore }) => ({
  Subject: subject,
  Issuer: issuer,
  'Serial number': serial && h('code', serial),
  'Valid from': timestamp(notBefore),
});

/**
 * A replacement changes the fingerprint, so only the name finds the whole history.
 *
 * @param {{ name?: string, fingerprint: string }} certificate
 */
export const historyButton = ({ name, fingerprint }) =>
  may('audit') && h('a.button', { href: addressWith({ name: 'audit' }, { subject: name || fingerprint }) }, 'History');
