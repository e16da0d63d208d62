// Who is trusted, and until when?

import { get, may } from './api.js';
import { change } from './dialog.js';
import { h, link, mark, s, title } from './dom.js';
import { pager, rowsMax, search, table } from './listing.js';
import { about, kinds, list, many, needsSomebody, now, number, placeOf, renewal, short, when } from './text.js';

const folders = { certificate: 'certificates', authority: 'authorities', key: 'keys', token: 'tokens', client: 'clients', issuer: 'issuers', add_token: 'operations', join_token: 'operations' };

export default async view => (view.path.length > 1 ? one(...view.path) : all(view));

async function all(view) {
  const { query } = view, [kind, text, after] = ['kind', 'about', 'after'].map(name => query.get(name) || null);
  const [{ total, weeks, items, next_after: next }, issuers] = await Promise.all([
    get('/expiries', { kind, about: text, after, limit: rowsMax }), kind || after ? [] : get('/issuers', { recursion: 1 })]);
  const fitting = issuers.filter(one => `${one.name} ${one.issuer}`.includes(text ?? ''));
  return [
    h('header.lead', h('h1', 'Trusted'), h('p', `${many(total, 'entry', 'entries')}${text || kind ? ' that fit' : ''}, the one that ends first on top.`),
      h('div.actions', change('New token…', 'newToken', {}, 'primary'), change('Invite…', 'invite'), change('Trust a certificate…', 'trustCertificate'))),
    search(view, ['about', 'Name, subject or id'], ['kind', 'Kind', [['', 'All'], ...Object.entries(kinds)]]),
    fitting.length > 0 && h('section.pad', title('Tokens of other issuers'), table(['Issuer', 'Who may what', 'Its keys'], fitting.map(issuer))),
    weeks.length > 0 && total > 0 && ending(weeks),
    items.length ? table(['What', 'Name', 'May', 'Ends', 'Renewal'], items.map(row))
      : !fitting.length && h('p.pad', text || kind ? 'Nothing that is trusted fits.' : 'Nobody is trusted yet but the members. Make a token, or invite somebody.'),
    pager(view, 'after', next, ['First', 'Next']),
  ];
}

function row(one) {
  const name = one.name || short(one.id), place = placeOf(one), left = one.ends_at ? Date.parse(one.ends_at) - now() : null;
  return h('tr', h('td', kinds[one.kind] ?? one.kind), h('th', { scope: 'row' }, place ? link(place, name) : name),
    h('td', one.may || '–'), h('td', left == null ? 'never' : left > 0 ? `${when(one.ends_at)}, in ${about(left)}` : 'now'),
    h(needsSomebody(one) ? 'td.warn' : 'td', renewal(one)));
}

const rule = ({ match, scopes, projects }) => `${list(Object.entries(match).map(([claim, values]) => `${claim} is ${values.join(' or ')}`)) || 'anybody'}: `
  + `${list(scopes)}${projects.length ? ` in ${list(projects)}` : ''}`;

const issuer = one => h('tr', h('th', { scope: 'row' }, link(`#/trusted/issuer/${encodeURIComponent(one.name)}`, one.name)),
  h('td', one.rules.length ? one.rules.map(each => h('p', rule(each))) : 'nobody: it has no rule'),
  one.fault ? h('td.warn', mark('warn'), ` not fetched since ${when(one.fault_since)}: ${one.fault}`) : h('td', one.source === 'file' ? 'from a file' : `as of ${when(one.fetched_at)}`));

/** How many end in each week: those that renew themselves, and on top of them those that do not. */
function ending(weeks) {
  const top = Math.max(1, ...weeks.map(([auto, manual]) => auto + manual)), wide = 600 / weeks.length, high = 60;
  const manual = weeks.slice(0, 4).reduce((sum, one) => sum + one[1], 0);
  return h('figure.weeks', title('Ends in each week', h('span.small.muted', `${weeks.length} weeks from today, at most ${number(top)} in one`)),
    s('svg', { viewBox: `0 0 600 ${high}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': weeks.map((one, i) => `Week ${i + 1}: ${one[0] + one[1]}, ${one[1]} of them by hand.`).join(' ') },
      weeks.map(([auto, hand], i) => [['auto', auto, 0], ['hand', hand, auto]].map(([name, count, below]) => count > 0 &&
        s(`rect.${name}`, { x: i * wide + 2, width: wide - 4, height: Math.max(2, (count / top) * high), y: high - Math.max(2, ((count + below) / top) * high) })))),
    h('figcaption.small', manual ? `${many(manual, 'entry ends', 'entries end')} within four weeks and ${manual === 1 ? 'does' : 'do'} not renew by ${manual === 1 ? 'itself' : 'themselves'}.` : 'What ends within four weeks renews itself.'));
}

const hidden = ['certificate', 'public_key', 'jwk', 'pem', 'name', 'ca'];

async function one(kind, id) {
  if (!folders[kind]) return [h('h1', 'There is nothing here'), h('p', link('#/trusted', 'All that is trusted'))];
  const found = await get(`/${folders[kind]}/${encodeURIComponent(id)}`), name = found.name || found.metadata?.name || found.metadata?.serverName || short(id), holder = found.subject ?? found.name;
  if (kind === 'issuer') Object.assign(found, { keys: found.keys.map(key => key.id ?? 'one without a name'), rules: found.rules.map(rule).join('; ') });
  if (kind === 'certificate') {
    const entry = (await get('/expiries', { kind, about: id })).items.find(other => other.id === id);
    Object.assign(found, { may: entry?.may, ends: entry?.ends_at });
  }
  const canEnd = kind !== 'certificate' || found.type !== 'server', isRemoved = !['certificate', 'key', 'token'].includes(kind);
  const stands = found.revoked ? h('span.bad', mark('no'), ' Every member refuses it: it is revoked.') : found.type === 'server' ? 'It is the certificate of a member.' : 'It is trusted.';
  return [
    h('header.lead', h('h1', `${kinds[kind] ?? 'Issuer'} ${name}`), h('p', stands)),
    h('table.facts', h('tbody', Object.entries(found).filter(([key, value]) => !hidden.includes(key) && value != null && value !== '' && value.length !== 0).map(([key, value]) =>
      h('tr', h('th', { scope: 'row' }, key[0].toUpperCase() + key.slice(1).replaceAll('_', ' ')), h('td', shown(value)))))),
    may('admin') && canEnd && !found.revoked && h('div.actions.pad',
      isRemoved ? change('Remove it…', 'remove', { kind, id, name }) : kind === 'token' ? change('Revoke this token…', 'revokeToken', { id, subject: found.subject }) : change(`Revoke this ${kind}…`, 'revoke', { kind: kind === 'key' ? 'key_id' : 'certificate', value: id }),
      holder && ['certificate', 'token'].includes(kind) && change(`Take away all access of ${holder}…`, 'revokeAccess', { holder })),
    h('p.pad', link('#/trusted', 'All that is trusted')),
  ];
}

function shown(value) {
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (Array.isArray(value)) return list(value.map(String));
  if (/^\d{4}-\d\d-\d\dT/.test(value)) return `${when(value)} (${value})`;
  return typeof value === 'object' ? JSON.stringify(value) : /^[\w-]{22,}$/.test(value) ? h('code', value) : String(value);
}
