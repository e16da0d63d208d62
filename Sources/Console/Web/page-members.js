// Who serves, who votes, who is silent?

import { get, may, member } from './api.js';
import { isSilent, standing } from './cluster-map.js';
import { change } from './dialog.js';
import { h, link, mark } from './dom.js';
import { table } from './listing.js';
import { many, number, span, when } from './text.js';

export const every = 2000;

export default async ({ path, parts }) => {
  // What somebody wanted each to be is not told without a majority; all that matters then is.
  const [status, roles] = await parts(get('/cluster/status'), get('/cluster/members', { recursion: 1 }));
  if (!status.members) throw status;
  const members = status.members.map(one => ({ ...one, wanted: roles.find?.(other => other.server_name === one.name)?.role }));
  return path.length ? one(members.find(other => other.name === path[0]), path[0]) : all(members, status);
};

const voting = one => (one.role === 'voter' ? 'votes' : one.role);

function all(members, status) {
  const voters = members.filter(one => one.role === 'voter'), up = voters.filter(one => !isSilent(one)), needed = Math.floor(voters.length / 2) + 1, spare = up.length - needed;
  const then = spare < 0 ? 'nothing can be changed' : spare ? `${spare} more may fail` : 'no other may fail';
  return [
    h('header.lead', h('h1', 'Members'),
      h('p', `${up.length} of ${voters.length} voters are up, ${needed} are needed: ${then}. ${status.leader ? `${status.leader} leads.` : 'Nobody leads.'}`),
      h('div.actions', change('Add a member…', 'addMember'), change(`Back up ${member.name}…`, 'backup'))),
    table(['Member', 'State', 'Votes', 'Behind', 'Clock', 'Version', 'Accepted', 'Refused'], members.map(one => h(isSilent(one) ? 'tr.warn' : 'tr',
      h('th', { scope: 'row' }, mark(isSilent(one) ? 'warn' : 'yes'), ' ', link(`#/members/${encodeURIComponent(one.name)}`, one.name)), h('td', standing(one)), h('td', voting(one)),
      h('td', isSilent(one) || one.lag == null ? 'not known' : one.lag ? many(one.lag, 'entry', 'entries') : 'no'), h('td', clock(one)), h('td', one.version ?? 'not known'),
      h('td', number(one.accepted_total)), h('td', number(one.refused_total))))),
  ];
}

function clock(one) {
  const error = one.clock_error_ms ?? one.clock_skew_ms;
  return error == null || isSilent(one) ? 'not known' : Math.abs(error) < 500 ? 'right' : `${span(error)} ${error < 0 ? 'behind' : 'ahead'}`;
}

function one(found, name) {
  if (!found) return [h('h1', `There is no member ${name}`), h('p', link('#/members', 'All members'))];
  const facts = { State: standing(found), Role: voting(found), Addresses: found.addresses.join(', ') || 'none', Version: found.version ?? 'not known', Clock: clock(found),
    'Its certificate ends': found.certificate_expires_at ? `${when(found.certificate_expires_at)}; it is renewed by itself` : 'not known', 'Hears': found.hears?.join(', ') ?? 'not known' };
  const does = isSilent(found) ? `${found.name} has not been heard here. It may be well and only cut off: look at its machine.`
    : found.leader ? 'It leads: all changes go through it.' : 'It follows the leader.';
  return [
    h('header.lead', h('h1', found.name), h('p', does)),
    h('table.facts', h('tbody', Object.entries(facts).map(([label, value]) => h('tr', h('th', { scope: 'row' }, label), h('td', value))))),
    may('admin') && h('div.actions.pad', found.role === 'voter' && !found.leader && !isSilent(found) && change(`Let ${name} lead…`, 'transfer', found),
      found.role !== 'verifier' && change('Change its role…', 'role', { name, role: found.wanted }), change(`Remove ${name}…`, 'removeMember', found)),
    h('p.pad', link('#/members', 'All members')),
  ];
}
