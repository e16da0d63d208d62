// The overview's alerts: doctor findings, and certificates that expire soon.

import { importCrl } from './actions-authorities.js';
import { renewalCommand } from './actions-certificates.js';
import { removeMember } from './actions-members.js';
import { get, path } from './api.js';
import { withCommands } from './certificate-status.js';
import { changeButton } from './dialog.js';
import { h, link } from './dom.js';
import { foldedNotice, groupedNotices } from './grouped-notices.js';
import { needsAttention } from './health.js';
import { arePeers, isUnreachable } from './member-text.js';
import { address, addressOfItem } from './routes.js';
import { capitalize, count, dateTime, dayMs, duration, kindLabel, msUntil, relative, sentence, shortId } from './text.js';
import { copyable, notice } from './widgets.js';

const expiryAlertMs = 7 * dayMs;
const expiryAlertsMax = 4;

const crlCheck = 'CRL of ';
const authorityCheck = 'trusted CA ';
const authorityChecks = [crlCheck, authorityCheck];
const topics = [[crlCheck, 'CRLs'], [authorityCheck, 'Trusted CAs'], ['member ', 'Members'], ['seen from', 'Connections']];

/** A finding has only the name of its CA. The CAs are read only if there is an alert for one. */
export function readAlertedAuthorities(findings) {
  const isNeeded = findings.some(finding => needsAttention(finding) && authorityChecks.some(prefix => finding.check.startsWith(prefix)));
  return isNeeded ? get('/authorities', { recursion: 1 }).catch(() => []) : [];
}

function authorityActions({ check, detail }, authorities) {
  // Several CAs can have the same name.
  const authority = authorities.find(({ name, problems }) =>
    authorityChecks.some(prefix => check === prefix + name) && problems?.some(problem => problem.detail === detail));
  return authority && h('div.actions',
    check.startsWith(crlCheck) && changeButton('Import CRL', () => importCrl(authority)),
    h('a.button', { href: address('authorities', authority.fingerprint) }, 'Show CA'));
}

/** @param {import('./health.js').Health} health */
export function findingAlerts(findings, members, health, authorities) {
  const online = members.filter(peer => !isUnreachable(peer));
  // That the others cannot reach an offline member is not a separate problem.
  const isPartitioned = online.some(a => a.hears && online.some(b => arePeers(a, b) && !a.hears.includes(b.name)));
  const shown = findings
    .filter(finding => needsAttention(finding) && !health.explains?.includes(finding.check))
    .filter(finding => isPartitioned || !finding.check.startsWith('seen from'));
  return groupedNotices(shown.map(finding => {
    const peer = members.find(candidate => isUnreachable(candidate) && finding.check === `member ${candidate.name}`);
    if (peer) return unreachableAlert(peer);
    return {
      tone: finding.outcome === 'failure' ? 'bad' : 'warn', kind: finding.alarm, title: `${capitalize(finding.check)}: ${finding.detail}`,
      topic: topics.find(([prefix]) => finding.check.startsWith(prefix))?.[1],
      content: [finding.advice && h('p', withCommands(sentence(finding.advice))), authorityActions(finding, authorities)],
    };
  }));
}

const unreachableAlert = peer => ({
  tone: 'warn', kind: 'unreachable', topic: 'Members', title: `${peer.name} is unreachable`,
  content: [
    h('p', peer.last_contact_ms != null && `The last contact was ${duration(peer.last_contact_ms)} ago. `,
      `Start Credence on its machine${peer.addresses[0] ? ` (${peer.addresses[0]})` : ''}, and it catches up automatically. `,
      'If the machine is lost, remove the member and add a new one.'),
    copyable('systemctl start credence'),
    h('div.actions', changeButton(`Remove ${peer.name}`, () => removeMember(peer))),
  ],
});

/** Selects the certificates that must be renewed soon, and reads the entries that their renewal commands need. */
export function readExpiring(items) {
  const expiring = items.filter(item =>
    !item.renews && item.kind === 'certificate' && item.ends_at && msUntil(item.ends_at) < expiryAlertMs);
  return Promise.all(expiring.map(async (item, i) => ({
    ...item, entry: i < expiryAlertsMax && await get(path`/certificates/${item.id}`).catch(() => null),
  })));
}

export function expiryAlerts(expiring) {
  const alerts = expiring.slice(0, expiryAlertsMax).map(item => ({
    key: item.id, title: `${kindLabel(item.kind)} ${item.name || shortId(item.id)} expires ${relative(item.ends_at)}`,
    content: [
      h('p', `It is not renewed automatically. After ${dateTime(item.ends_at)} UTC, it is rejected.`,
        item.entry && (item.entry.issued_by_cluster
          ? ' This command renews it with the same access:' : ' Get a new certificate from its issuer, and replace it with this command:')),
      item.entry && copyable(renewalCommand(item.entry)),
      h('div.actions', h('a.button', { href: addressOfItem(item) }, 'Details')),
    ],
  }));
  if (alerts.length < 2) return alerts.map(({ title, content }) => notice('warn', title, content));
  const more = expiring.length - alerts.length;
  return [foldedNotice('warn', 'Certificates expire within 7 days', alerts,
    more > 0 && h('p', `At least ${count(more, 'more certificate expires', 'more certificates expire')}. `, link('#/certificates', 'All certificates')))];
}
