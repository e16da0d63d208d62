// The members of the cluster, and the join tokens that add more.

import { addMember, changeRole, downloadBackup, removeMember, transferLeadership } from './actions-members.js';
import { clusterStatus, get, settle } from './api.js';
import { changeButton } from './dialog.js';
import { h, link } from './dom.js';
import { invitationPanel, readInvitations } from './invitations.js';
import { table } from './listing.js';
import { isUnreachable, quorumOf, stateBadge } from './member-text.js';
import { address } from './routes.js';
import { capitalize, count, number } from './text.js';
import { member } from './transport.js';
import { badge, detailsHeader, empty, expiry, facts, none, notice, pageHeader, panel, tags } from './widgets.js';

export const refreshMs = 2_000;

/** @param {import('./router.js').View} view */
export default async view => {
  // Without a quorum, only the status is available.
  const [status, extra] = await settle(clusterStatus(), view.id ? get('/cluster/members', { recursion: 1 }) : readInvitations('join_token'));
  if (status instanceof Error) throw status;
  return view.id ? details(view, status, extra instanceof Error ? [] : extra) : all(view, status, extra);
};

const unknown = () => none('Unknown');
const role = peer => h('span.tags', capitalize(peer.role), peer.leader && badge('accent', 'Leader'));
const lag = peer => (isUnreachable(peer) || peer.lag == null ? unknown() : count(peer.lag, 'entry', 'entries'));

function clockSkew(peer) {
  const ms = peer.clock_error_ms ?? peer.clock_skew_ms;
  return ms == null || isUnreachable(peer) ? unknown() : `${ms > 0 ? '+' : ''}${number(ms)} ms`;
}

function quorumSummary(status) {
  const { voters, online, needed, spare } = quorumOf(status);
  let tolerance = `The cluster can tolerate ${count(spare, 'failure')}.`;
  if (spare <= 0) tolerance = spare < 0 ? 'Changes are not possible.' : 'The cluster cannot tolerate another failure.';
  return `${online.length} of ${count(voters.length, 'voter is', 'voters are')} online, and a quorum needs ${needed}. ${tolerance}`;
}

const all = (view, status, joinTokens) => [
  pageHeader(view.title, quorumSummary(status), changeButton('Download backup', downloadBackup), changeButton('Add member', addMember, 'primary')),
  panel(null, null, table(status.members, peer => peer.name, {
    Name: peer => link(address('members', peer.name), peer.name),
    State: stateBadge,
    Role: role,
    Address: peer => peer.addresses[0] ?? none(),
    Lag: lag,
    'Clock skew': clockSkew,
    Version: peer => peer.version ?? unknown(),
    Accepted: peer => number(peer.accepted_total),
    Rejected: peer => number(peer.refused_total),
  })),
  invitationPanel('join_token', joinTokens),
];

function details(view, status, entries) {
  const peer = status.members.find(candidate => candidate.name === view.id);
  if (!peer) return [detailsHeader(view, 'Member not found'), panel(null, null, empty(`There is no member named ${view.id}.`))];
  const configuredRole = entries.find(entry => entry.server_name === peer.name)?.role;
  return [
    detailsHeader(view, peer.name, stateBadge(peer),
      peer.role === 'voter' && !peer.leader && !isUnreachable(peer) && changeButton('Make leader', () => transferLeadership(peer)),
      peer.role !== 'verifier' && changeButton('Change role', () => changeRole(peer)),
      changeButton('Remove', () => removeMember(peer), 'danger')),
    isUnreachable(peer) && notice('warn', `${member.name} cannot reach ${peer.name}`, h('p', 'Check its process, its machine and the network.')),
    panel(null, null, facts({
      Role: role(peer),
      'Configured role': configuredRole && capitalize(configuredRole),
      Addresses: tags(peer.addresses),
      'Can reach': peer.hears ? tags(peer.hears) : unknown(),
      Lag: lag(peer),
      'Clock skew': clockSkew(peer),
      Version: peer.version ?? unknown(),
      'Tokens accepted': number(peer.accepted_total),
      'Tokens rejected': number(peer.refused_total),
      'Certificate expires': peer.certificate_expires_at && [expiry(peer.certificate_expires_at), ', renewed automatically'],
    })),
  ];
}
