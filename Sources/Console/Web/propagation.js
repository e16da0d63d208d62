// Shows which members enforce a revocation.

import { get, path } from './api.js';
import { presentResult } from './dialog.js';
import { h, icon } from './dom.js';
import { morph } from './morph.js';
import { duration, list, sentence } from './text.js';
import { member } from './transport.js';

export const propagationPollMs = 250;

const isEnforcing = ({ reason }) => reason === 'applied' || reason === 'stale';

function describe({ reason, after_ms: afterMs }) {
  if (reason === 'applied') return afterMs == null ? 'Applied' : `Applied after ${duration(afterMs)}`;
  return reason === 'stale' ? 'Rejects all tokens, because it is not up to date' : 'May still accept the credential';
}

/** @param revocation the response of `GET /1.0/revocations/ID` */
export function propagation({ members, effective_everywhere: isComplete }) {
  const waiting = members.filter(peer => !isEnforcing(peer)).map(peer => peer.name);
  const done = members.length - waiting.length;
  return h('section.propagation', { role: 'status' },
    h('h3', isComplete ? 'In effect on every member' : `In effect on ${done} of ${members.length} members. Waiting for ${list(waiting)}.`),
    h('progress', { max: members.length, value: done, 'aria-label': 'Members that enforce the revocation' }),
    h('ul.member-list', members.map(peer =>
      h('li', icon(isEnforcing(peer) ? 'ok' : 'warn'), h('strong', peer.name), h('span', describe(peer))))),
    !isComplete && h('p.small.muted', member.servesWhenStale
      ? 'An unreachable member keeps accepting the credential until it reconnects, because staleness_policy is serve.'
      : `An unreachable member rejects all tokens after ${duration(member.maxStalenessMs)} without contact.`));
}

/** An element that follows a revocation until it is in effect everywhere, or until the element leaves the document. */
export function livePropagation(id) {
  const container = h('div', h('p', 'Waiting for the members…'));
  const poll = async () => {
    const result = await get(path`/revocations/${id}`).catch(error => error);
    if (!container.isConnected) return;
    morph(container.firstChild, result instanceof Error
      ? h('p', `The revocation is committed, but its status on the members is unknown. ${sentence(result.message)}`)
      : propagation(result));
    if (!result.effective_everywhere) setTimeout(poll, propagationPollMs);
  };
  setTimeout(poll);
  return container;
}

/** A `then` for dialogs that create a revocation. */
export const presentPropagation = ({ id }) => presentResult('Revoked', livePropagation(id));
