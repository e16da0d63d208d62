// The overview: whether the cluster is healthy, and what to do if it is not.

import { revokeAccess } from './actions-access.js';
import { expiryAlerts, findingAlerts, readAlertedAuthorities, readExpiring } from './alerts.js';
import { clusterStatus, get, readExpiries, settle } from './api.js';
import { describeEntry, isRoutine, namesById } from './change-text.js';
import { clusterMap } from './cluster-map.js';
import { changeButton } from './dialog.js';
import { h, icon, link } from './dom.js';
import { assessHealth } from './health.js';
import { subjectLink } from './links.js';
import { rowsMax } from './listing.js';
import { isUnreachable, quorumOf } from './member-text.js';
import { addressOfItem } from './routes.js';
import { hasScope } from './session.js';
import { clockTime, dateTime, kindLabel, msUntil, now, number, relative, shortId } from './text.js';
import { empty, expiryWarningMs, itemLink, panel, unavailable } from './widgets.js';

export const refreshMs = 2_000;
const listAgeMs = { min: 1_000, max: 30_000 };
const listedMax = 5;

/** @param {import('./router.js').View} view */
export default async view => {
  const { state } = view;
  const [reported, status, ...lists] = await settle(get('/doctor'), clusterStatus(), ...requestLists(view));
  const [expiries, audit] = state.lists = lists.map((result, i) => keepLastGood(result, state.lists?.[i]));
  const expiring = expiries.expiring ?? [];
  // The alerts for expiring certificates say more than the doctor's finding. They can be missing if many renewable ones expire sooner.
  const isCovered = finding => finding.check === 'expiring client certificates' && expiring.some(item => item.kind === 'certificate');
  const findings = reported instanceof Error ? reported : reported.filter(finding => !isCovered(finding));
  const health = assessHealth(findings, status, expiring.length);
  const knownFindings = findings instanceof Error ? [] : findings;
  const authorities = health.level === 'outage' ? [] : await readAlertedAuthorities(knownFindings);
  const alerts = [
    ...findingAlerts(knownFindings, status.members ?? [], health, authorities),
    // Routine renewals would only distract from an outage.
    ...(health.level === 'outage' ? [] : expiryAlerts(expiring)),
  ];
  return [
    banner(health),
    status.members && statistics(status),
    h('div.overview',
      alerts.length > 0 && h('div.alerts', alerts),
      panel('Cluster', link('#/members', 'All members'), status.members ? clusterMap(status.members) : unavailable(status)),
      h('div.stack',
        panel('Expiring in the next 30 days', asOf(expiries), expiries.items ? upcoming(expiries, view) : unavailable(expiries)),
        audit && panel('Recent changes', asOf(audit) || link('#/audit', 'Audit log'), audit.entries ? recent(audit.entries, status) : unavailable(audit)))),
  ];
};

/** The lists change only with an event, so they are not requested on every refresh. */
function requestLists({ state, changedAt = 0 }) {
  const ageMs = now() - (state.requestedAt ?? 0);
  if (ageMs > listAgeMs.max || (changedAt >= state.requestedAt && ageMs > listAgeMs.min)) {
    state.requestedAt = now();
    state.requests = [
      readUpcoming(),
      hasScope('admin') ? get('/audit', { before: '', limit: rowsMax }) : null,
    ];
    for (const request of state.requests) request?.catch(() => (state.requestedAt = 0));
  }
  return state.requests;
}

async function readUpcoming() {
  const { items, next_after: next } = await readExpiries({ limit: rowsMax });
  const hasMore = next != null;
  // Tokens that expire sooner can fill the whole page.
  const certificates = hasMore ? (await readExpiries({ kind: 'certificate', limit: rowsMax })).items : items;
  return { items, hasMore, expiring: await readExpiring(certificates) };
}

/** A list that cannot be read now keeps its last content. */
function keepLastGood(result, previous) {
  if (!(result instanceof Error)) return result && { ...result, readAt: now() };
  return previous?.readAt ? { ...previous, isOutdated: true } : result;
}

const asOf = result => result.isOutdated && h('span.small.bad', `As of ${clockTime(result.readAt, true)} UTC`);

const banner = ({ level, title, summary, steps }) => h(`section.banner.level-${level}`,
  icon(level === 'outage' ? 'bad' : level),
  h('div', h('h1', title), h('p', summary), steps && h('ol', steps.map(step => h('li', step)))),
  level !== 'outage' && h('div.actions', h('a.button', { href: '#/debugger' }, 'Debug a token'), changeButton('Revoke access', revokeAccess)));

function statistics(status) {
  const { voters, online, needed } = quorumOf(status);
  const total = field => number(status.members.reduce((sum, peer) => sum + (isUnreachable(peer) ? 0 : peer[field] ?? 0), 0));
  const tile = (label, value, note) => h('div.panel', h('dt', label), h('dd.value', value), h('dd.small.muted', note));
  return h('dl.statistics',
    tile('Keys and tokens', status.stored_tokens == null ? 'Unknown' : number(status.stored_tokens), link('#/tokens', 'API keys and named tokens')),
    tile('Tokens accepted', total('accepted_total'), 'Since each member started'),
    tile('Tokens rejected', total('refused_total'), 'Since each member started'),
    tile('Voters online', `${online.length} of ${voters.length}`, `${needed} needed for a quorum`));
}

// Console sessions, join tokens and enrollment tokens are meant to expire.
const isShortLived = ({ kind, name }) => (kind === 'token' && name === 'console') || kind === 'add_token' || kind === 'join_token';

const expiresSoon = item => Boolean(item.ends_at) && msUntil(item.ends_at) < expiryWarningMs;

function upcoming({ items, hasMore }, { state, reload }) {
  const all = items.filter(item => !isShortLived(item) && expiresSoon(item)), shown = state.showsAllExpiries ? all : all.slice(0, listedMax);
  // Only the first page of the list is read.
  const isPartial = hasMore && expiresSoon(items.at(-1)), hidden = all.length - shown.length;
  if (!all.length && !isPartial) return empty('Nothing expires in the next 30 days.');
  const showAll = () => {
    state.showsAllExpiries = true;
    reload();
  };
  const rest = hidden
    ? h('li', { 'data-key': 'rest' },
      h('span.muted', `${isPartial ? 'At least ' : ''}${number(hidden)} more`), h('button.small', { onclick: showAll }, 'Show more'))
    : isPartial && h('li', { 'data-key': 'rest' },
      h('span.muted', 'More may expire. See ', link('#/tokens', 'Tokens'), ' and ', link('#/certificates', 'Certificates'), '.'));
  return h('ul.rows', { 'data-list': 'expiring' }, shown.map(item => h('li', { 'data-key': `${item.kind} ${item.id}` },
    h('span', h('span.muted', `${kindLabel(item.kind)} `), itemLink(addressOfItem(item), item.name || shortId(item.id)),
      item.subject && [' of ', subjectLink(item.subject)]),
    h('span.muted', { title: `${dateTime(item.ends_at)} UTC` }, relative(item.ends_at), item.renews && (item.renewal_status === 'overdue' ? ', renewal overdue' : ', renewed automatically')))), rest);
}

function recent(entries, status) {
  const shown = entries.filter(entry => !isRoutine(entry)).slice(0, listedMax), names = namesById({ status, entries });
  if (!shown.length) return empty('There has only been routine activity recently.');
  return h('ul.rows', { 'data-list': 'recent' }, shown.map(entry => h('li', { 'data-key': entry.index },
    h('span', describeEntry(entry, names)), entry.time && h('span.muted', relative(entry.time)))));
}
