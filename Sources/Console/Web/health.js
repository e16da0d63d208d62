// Sums up the state of the cluster for the top of the overview. It relies on the outcomes of doctor checks, never on their wording.

import { h } from './dom.js';
import { names, quorumOf } from './member-text.js';
import { count, duration, list, sentence } from './text.js';
import { member } from './transport.js';

/**
 * @typedef {object} Health
 * @property {'ok' | 'warn' | 'outage'} level
 * @property {string} title
 * @property {string} summary
 * @property {any[]} [steps] what to do, in order
 * @property {string[]} [explains] the doctor checks that need no alert of their own
 */

/**
 * @param {object[] | Error} findings from /1.0/doctor
 * @param {object | Error} status from /1.0/cluster/status
 * @param {number} expiringCount credentials that expire soon
 * @returns {Health}
 */
export function assessHealth(findings, status, expiringCount) {
  const error = [findings, status].find(result => result instanceof Error);
  if (error) return { level: 'warn', title: 'The cluster’s health is unknown', summary: sentence(error.message) };
  const [ready, leader, commits] = ['ready', 'leader', 'quorum'].map(check => findings.find(finding => finding.check === check) ?? {});
  const quorum = quorumOf(status), isRejecting = ready.outcome === 'failure';
  const online = `${quorum.online.length} of ${count(quorum.voters.length, 'voter')} ${quorum.online.length === 1 ? 'is' : 'are'} online`;

  if (quorum.spare < 0) return quorumLost(quorum, online, isRejecting);
  if (isRejecting) {
    return {
      level: 'outage', title: `Outage: ${member.name} rejects all tokens`, explains: ['ready'],
      summary: [ready.detail, ready.advice].filter(Boolean).map(sentence).join(' '),
    };
  }
  if (leader.outcome === 'failure') {
    return {
      level: 'warn', title: 'The cluster has no leader', explains: ['leader'],
      summary: `Tokens are still verified, but changes are not possible. ${leader.advice && sentence(leader.advice)}`,
    };
  }
  if (commits.outcome === 'failure' && commits.alarm === 'members-do-not-reach-each-other') {
    return {
      level: 'warn', title: 'The cluster cannot tolerate a failure', explains: ['quorum'],
      summary: [commits.detail, commits.advice].map(sentence).join(' '),
    };
  }
  if (commits.outcome === 'failure') {
    return {
      level: 'outage', title: 'Outage: the cluster cannot store changes', explains: ['quorum'],
      summary: `${online}, but too few of them can write. ${member.name} still verifies tokens, but nothing can be revoked.`,
    };
  }
  if (quorum.spare === 0 && quorum.voters.length > 1) {
    return {
      level: 'warn', title: 'The cluster cannot tolerate another failure', explains: ['quorum'],
      summary: `${online}. If ${list(names(quorum.online), 'or')} fails, the cluster loses its quorum.`,
    };
  }
  const issues = findings.filter(needsAttention).length + expiringCount;
  const failures = findings.filter(finding => finding.outcome === 'failure').length;
  const state = failures ? `${count(failures, 'check has', 'checks have')} failed` : 'The cluster is working';
  if (issues) return { level: 'warn', title: `${count(issues, 'issue needs', 'issues need')} attention`, summary: `${state}. ${online}.` };
  if (ready.outcome !== 'ok') return { level: 'warn', title: 'The cluster’s health is unknown', summary: `${online}, but the readiness check did not run.` };
  const skipped = findings.filter(finding => finding.outcome === 'skipped').map(finding => finding.check);
  return {
    level: 'ok', title: 'The cluster is healthy',
    summary: `${online}, and ${skipped.length ? `no check failed. Skipped checks: ${list(skipped)}` : 'all checks passed'}.`,
  };
}

export const needsAttention = finding => finding.outcome === 'warning' || finding.outcome === 'failure';

function quorumLost({ unreachable, needed }, online, isRejecting) {
  const located = unreachable.map(peer => (peer.addresses[0] ? `${peer.name} (${peer.addresses[0]})` : peer.name));
  let effect = `${member.name} will reject all tokens within ${duration(member.maxStalenessMs)}`;
  if (isRejecting) effect = `${member.name} rejects all tokens`;
  else if (member.servesWhenStale) effect = `${member.name} still verifies tokens with the data that it has`;
  return {
    level: 'outage', title: 'Outage: the cluster has lost its quorum',
    summary: `Only ${online}, and ${needed} are needed. ${effect}, and changes are not possible.`,
    steps: [
      `Start Credence on ${list(located)}. The cluster recovers automatically once ${needed} voters are online.`,
      `If they are already running, check the network between them and ${member.name}.`,
      [`Only if a majority of the voters is permanently lost, stop ${member.name} and run `, h('code', 'credence member recover'), ' there.'],
    ],
    explains: ['ready', 'quorum', 'leader', ...names(unreachable).map(name => `member ${name}`)],
  };
}
