// Is all well, and if not, what do I do?

import { get, may, member } from './api.js';
import { isRoutine, told } from './change-text.js';
import { areNeighbours, clusterMap, isSilent } from './cluster-map.js';
import { change } from './dialog.js';
import { command, h, link, mark, title } from './dom.js';
import { about, kinds, list, many, needsSomebody, now, placeOf, renewal, shell, short, span, when } from './text.js';

export const every = 2000;
const soon = 7 * 864e5, line = 30 * 864e5, patience = 30000;

export default async ({ parts, state, changedAt = 0 }) => {
  // These lists only change with an event; a busy cluster has many a second.
  const age = now() - (state.askedAt ?? 0);
  if (age > patience || (changedAt >= state.askedAt && age > every / 2)) {
    state.askedAt = now();
    state.lists = [get('/expiries', { limit: 100 }), may('admin') && get('/audit', { before: '', limit: 25 })];
    for (const one of state.lists) one && one.catch(() => (state.askedAt = 0));
  }
  const [findings, status, ...lists] = await parts(get('/doctor'), get('/cluster/status'), ...state.lists);
  const [ends, changes] = state.shown = lists.map((one, i) => lasting(one, state.shown?.[i]));
  const ending = endings(ends), verdict = judge(findings, status, ending.length);
  state.alarms = [...alarms(findings, status, verdict), ...ending];
  return [
    h('header.lead', h('h1', verdict.says), h('p', verdict.more), h('div.actions', h('a.button', { href: '#/explain' }, 'Explain a refused token'), change('Take away access…', 'revokeAccess', {}))),
    state.alarms.length > 0 && h('div.alarms', state.alarms),
    h('div.columns',
      h('section.cluster', title('Cluster', link('#/members', 'All members')), status.members ? clusterMap(status.members, member.bound) : missing(status)),
      h('div.stack',
        h('section', title('Ends next', ends.asOf ?? h('span.small.muted', 'in the next 30 days')), ends.items ? endsNext(ends.items) : missing(ends)),
        may('admin') && h('section', title('Latest changes', changes.asOf ?? link('#/changes', 'All changes')), changes.entries ? latest(changes.entries, status) : missing(changes)))),
  ];
};

/** A list that is refused now stays as it was last, and says of when that is. */
function lasting(answer, before) {
  const isKnown = !(answer instanceof Error);
  if (isKnown) return { ...answer, at: now(), asOf: null };
  return before?.at ? { ...before, asOf: h('span.small.bad', `as of ${when(before.at, true)}`) } : answer;
}

export const missing = refusal => h('p.muted.pad', `Not known: ${refusal.message}`);

/**
 * The first sentence, and what it means for whoever reads it. It says no more than the member's own findings do.
 *
 * @returns `covers` are the findings that need no card of their own any more
 */
function judge(findings, status, ending) {
  if (!findings.find) return { says: `${member.name} does not say how it is.`, more: findings.message, covers: [] };
  const [ready, quorum, leader] = ['ready', 'quorum', 'leader'].map(check => findings.find(one => one.check === check) ?? { check, outcome: 'skipped', detail: `${check}: not looked at` });
  const voters = (status.members ?? []).filter(one => one.role === 'voter');
  const either = some => list(some.map(one => one.name)).replace(' and ', ' or ');
  const counted = quorum.detail.replace(/voters online, (\d+) needed/, 'voters are up, $1 are needed'), count = counted.replace(/:.*/, '');
  const covers = ['ready', 'quorum', 'leader'];

  if (quorum.outcome === 'failure') {
    return {
      says: ready.outcome === 'failure' ? 'Every token is refused: too few members are up.' : 'Too few members are up: soon every token is refused.',
      more: `${count}. Start ${either(voters.filter(isSilent)) || 'one that is away'}: the others go on by themselves. Nothing can be changed until then. `
        + `If most machines are lost for ever, stop ${member.name} and run credence member recover there.`,
      covers, isLost: true,
    };
  }
  if (ready.outcome === 'failure') return { says: `${member.name} refuses every token.`, more: `${ready.detail}. Other members may still accept them: ask one.`, covers: ['ready'] };
  if (leader.outcome === 'failure') return { says: 'Tokens are verified, but nothing can be changed.', more: `${leader.detail}. ${leader.advice}`, covers: ['leader'] };
  if (quorum.outcome === 'warning') {
    return {
      says: 'It works, but no other member may fail.',
      more: `${count}. If ${either(voters.filter(one => !isSilent(one))) || 'one'} stops too, every token is refused within ${span(member.bound)}.`, covers,
    };
  }
  const needing = findings.filter(isOpen).length + ending, unseen = findings.filter(one => one.outcome === 'skipped').map(one => one.check);
  if (needing) return { says: `It works, but ${many(needing, 'thing needs', 'things need')} you.`, more: `${count}.`, covers: [] };
  if (ready.outcome !== 'ok' || quorum.outcome !== 'ok') return { says: 'It is not known whether all is well.', more: `${ready.detail}; ${quorum.detail}.`, covers: [] };
  return { says: 'All is well.', more: `${counted}. ${leader.detail}.${unseen.length ? ` Not known: ${list(unseen)}.` : ''}`, covers: [] };
}

const isOpen = finding => finding.outcome === 'warning' || finding.outcome === 'failure';
const card = (says, more, ...actions) => h('section.card.act', h('h2', mark('warn', 'Act:', 'warn'), ' ', says), h('p', more), h('div.actions', actions));

function alarms(findings, status, { covers, isLost }) {
  const up = (status.members ?? []).filter(one => !isSilent(one)), isCut = up.some(one => one.hears && up.some(other => areNeighbours(one, other) && !one.hears.includes(other.name)));
  const open = findings.filter?.(one => isOpen(one) && !covers.includes(one.check)) ?? [];
  // Who does not hear a silent member tells nothing new.
  return open.filter(one => isCut || !one.check.startsWith('seen from')).map(one => {
    const away = one.outcome === 'failure' && status.members?.find(other => isSilent(other) && one.check === `member ${other.name}`);
    if (!away) return card(`${one.check[0].toUpperCase()}${one.check.slice(1)}: ${one.detail}`, one.advice);
    const since = away.last_contact_ms == null ? `${away.name} has not been heard yet` : `${away.name} has been silent for ${span(away.last_contact_ms)}`;
    return card(since, `If its machine${away.addresses[0] ? ` (${away.addresses[0]})` : ''} is up, start Credence there and ${away.name} catches up by itself. ${isLost ? '' : `If the machine is lost, remove ${away.name} and add a new member.`}`,
      command('systemctl start credence'), !isLost && change(`Remove ${away.name}…`, 'removeMember', away));
  });
}

const endings = ({ items = [] }) => items
  .filter(one => !one.renews && ['certificate', 'authority'].includes(one.kind) && Date.parse(one.ends_at) - now() < soon)
  .map(one => {
    const left = Date.parse(one.ends_at) - now(), name = one.name ?? short(one.id);
    return card(`The ${one.kind} of ${name} ${left > 0 ? `ends in ${about(left)}` : 'has ended'}`, `Nobody renews it. From ${when(one.ends_at)} on, ${one.kind === 'authority' ? 'its clients are' : `${name} is`} refused.`,
      one.kind === 'certificate' && command(shell('credence trust issue', { name, out: name })), h('a.button', { href: placeOf(one) }, 'Look at it'));
  });

// Every sign-in to a console is a token of this name, and invitations are made to end.
const isOwn = one => (one.kind === 'token' && one.name === 'console') || one.kind === 'add_token' || one.kind === 'join_token';

function endsNext(items) {
  const shown = items.filter(one => !isOwn(one) && one.ends_at && Date.parse(one.ends_at) - now() < line).slice(0, 5);
  if (!shown.length) return h('p.muted.pad', 'Nothing ends in the next 30 days.');
  return h('ol.ends', shown.map(one => {
    const left = Date.parse(one.ends_at) - now(), isUrgent = needsSomebody(one);
    return h('li',
      h('a', { href: placeOf(one) }, `${kinds[one.kind] ?? one.kind} `, h('strong', one.name || short(one.id))),
      h('span', left > 0 ? `in ${about(left)}` : 'now'),
      h('span.line', { '--at': `${Math.max(0, Math.min(100, (left / line) * 100))}%` }, mark(isUrgent ? 'warn' : 'dot', '', isUrgent ? 'warn' : '')),
      h(isUrgent ? 'span.warn' : 'span', renewal(one)));
  }));
}

function latest(entries, status) {
  const names = Object.fromEntries((status.members ?? []).map(one => [one.id, one.name]));
  const shown = entries.filter(one => !isRoutine(one)).slice(0, 5);
  return h('table.changes', h('tbody', shown.map(one => h('tr', h('th', { scope: 'row' }, one.time ? when(one.time) : ''), h('td', told(one, names))))));
}
