// Why is this token refused? The token stays in this page's memory while it is shown, and its signature is never on the screen.

import { get, member, post } from './api.js';
import { isSilent, standing } from './cluster-map.js';
import { change } from './dialog.js';
import { copyButton, h, mark, title } from './dom.js';
import { exact, list, now, reason, span, when } from './text.js';

export const every = 5000;
// With a signature of 32 bytes at least. A mail or a terminal may have broken it into lines, which are joined where that finds none.
const whole = /eyJ[\w-]+\.[\w-]+\.[\w-]{43,}/;
const find = text => (whole.exec(text) ?? whole.exec(text.replace(/\s+/g, '')))?.[0] ?? text.trim();
/** Pasted, dropped, or filled in by a phone's keyboard or a password manager: anything but a single key. */
const isInserted = ({ inputType = '', data }) => data?.length !== 1 && !inputType.startsWith('delete');
const hidden = '.(signature hidden)';
const checks = {
  size: 'Size', form: 'Shape', header: 'Header', algorithm: 'Algorithm', key: 'Key known', signature: 'Signature', claims: 'What it claims', issuer: 'Issuer',
  times: 'Time', revocation: 'Revocation', binding: 'Binding', audience: 'Audience', scope: 'Scope', freshness: 'Proof of freshness',
};
const outcomes = { pass: ['yes', 'passed'], fail: ['no', 'failed'], skipped: ['none', 'not asked'] };

export default async view => {
  const { state } = view;
  const answer = state.token && await explain(state);
  return [h('h1', 'Explain a token'), form(view), answer && h('div.explain', answer)];
};

function form(view) {
  const { state } = view;
  const paste = ({ target }) => {
    // What was copied along with it stays here, and so does the signature.
    if (target.value.endsWith(hidden)) return;
    state.token = find(target.value);
    target.value = state.token.replace(/^([^.]+\.[^.]+)\..*$/, `$1${hidden}`);
    view.again();
  };
  const expect = ({ target }) => {
    state[target.name] = target.value.trim();
    view.again();
  };
  return h('form.paste', { onsubmit: event => event.preventDefault() },
    h('label', { for: 'token' }, 'Token'),
    h('textarea', { id: 'token', rows: 2, spellcheck: 'false', autocomplete: 'off', 'aria-describedby': 'token-note', onchange: paste,
      onpaste: ({ target }) => target.select(), oninput: event => isInserted(event) && paste(event) }),
    h('p.small.muted', { id: 'token-note' }, 'Paste a token, or whatever has one in it. Its signature is checked, but never shown.'),
    h('details', h('summary', 'Ask as a service would'), h('div.pair',
      ...[['scope', 'Scope that it needs'], ['audience', 'Its name for itself (audience)']].map(([name, label]) =>
        h('div.field', h('label', { for: name }, label), h('input', { id: name, name, onchange: expect, spellcheck: 'false', autocomplete: 'off' }))))));
}

async function explain({ token, scope, audience }) {
  const asked = { token, ...(scope && { scope }), ...(audience && { audience }) };
  const [found, status] = await Promise.all([post('/tokens/explain', asked), get('/cluster/status')]);
  const claims = claimsOf(token), failed = found.steps.find(one => one.outcome === 'fail');
  const entry = /revoked by entry (\S+) at/.exec(failed?.detail)?.[1];
  const revocation = entry && await get(`/revocations/${encodeURIComponent(entry)}`).then(one => one.kind && one, () => null);
  // Of a token that somebody else has signed, the member says whose it is, what it may do and what its id is: not its claims.
  const taken = found.valid ? await post('/tokens/verify', { token }) : {};
  const verdict = found.valid ? 'Accepted' : `Refused: ${reason(found.reason)}`;
  const because = taken.valid ? permits(taken, claims, audience) : says(found, failed, claims, revocation);
  const members = status.members.map(one => [one, opinion(one, found, status, revocation)]);
  const like = { subject: taken.subject ?? claims.sub, scopes: taken.scopes ?? scopesOf(claims), audience: [claims.aud ?? []].flat(), seconds: claims.exp - (claims.iat ?? claims.nbf) };
  const ticket = [`Token ${claims.jti ?? ''} of ${like.subject ?? 'nobody'}: ${verdict}.`, h('p', because).textContent, members.map(([one, [, text]]) => `${one.name} ${text}`).join(', ') + '.',
    `Asked ${member.name} at ${exact(now())}.`].join('\n');
  const counts = Object.entries(outcomes).map(([name, [, word]]) => [found.steps.filter(one => one.outcome === name).length, word]).filter(([count]) => count);
  return [
    h(found.valid ? 'section.card.verdict' : 'section.card.refused.verdict', { role: 'status' },
      h(found.valid ? 'h2' : 'h2.bad', mark(found.valid ? 'yes' : 'no'), ' ', verdict), h('p', because),
      h('div.actions', claims.sub && change('Make one like it…', 'newToken', like, found.valid ? '' : 'primary'),
        found.valid && change('Revoke it…', 'revokeToken', { token, id: taken.token_id, subject: taken.subject }), copyButton(ticket, 'Copy as text for a ticket'))),
    h('div.stack.facts',
      claims.exp && h('section', title('Its time', h('span.small.muted', span((claims.exp - (claims.iat ?? claims.nbf)) * 1000))), life(claims, revocation)),
      h('section', title('What each member says'), h('ul.members', members.map(([one, [shape, text]]) =>
        h(shape === 'warn' ? 'li.warn' : 'li', mark(shape), h('strong', one.name), h('span', text)))))),
    h('section', title('Checks, in order', h('span.small.muted', counts.map(([count, word]) => `${count} ${word}`).join(', '))),
      h('table.checks', h('tbody', found.steps.map(one => h(one.outcome === 'fail' ? 'tr.failed' : 'tr',
        h('th', { scope: 'row' }, mark(outcomes[one.outcome][0], outcomes[one.outcome][1] + ':'), checks[one.check] ?? one.check),
        h('td', readable(one.detail), one.hint && [h('br'), h('strong', sentence(one.hint))])))))),
  ];
}

function claimsOf(token) {
  try {
    const text = atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/'));
    return JSON.parse(new TextDecoder().decode(Uint8Array.from(text, c => c.charCodeAt(0)))) ?? {};
  } catch {
    return {};
  }
}
const scopesOf = claims => (typeof claims.scope === 'string' ? claims.scope.split(' ') : [claims.Allow ?? []].flat());

/** Unix seconds stand beside each date; the date is enough for people, and so is the beginning of an id. */
const readable = text => text.replace(/\d{9,11} \((\d{4}-[^)]*Z)\)/g, (_, date) => when(date, true)).replace(/([\w-]{12})[\w-]{28,}/g, '$1…');
const sentence = text => text[0].toUpperCase() + text.slice(1) + (text.endsWith('.') ? '' : '.');

function says(found, failed, claims, revocation) {
  if (revocation) {
    const what = revocation.kind === 'token' ? 'this token' : revocation.kind === 'everything' ? 'every token issued until then' : `the ${revocation.kind} of this token`;
    const who = revocation.created_by_name ?? revocation.created_by;
    return [h('strong', who === 'uid:0' ? 'root' : who), ` revoked ${what}`, claims.sub && [', of ', h('strong', claims.sub), ','],
      ` at ${when(revocation.created_at, true)}, ${span(now() - Date.parse(revocation.created_at))} ago`,
      revocation.reason && `: “${revocation.reason}”`, '. ', revocation.kind === 'token' && 'Only this token is revoked: a new one works.'];
  }
  if (failed) return [sentence(readable(failed.detail)), failed.hint && ` ${sentence(failed.hint)}`];
  return found.valid ? 'It has passed every check that was asked for.' : `${member.name} cannot tell now. Ask another member.`;
}

/** Whoever looks at a good token was mostly refused somewhere, so it says where it is no good. */
function permits({ subject, scopes, expires_at: end }, claims, audience) {
  const services = [claims.aud ?? []].flat();
  return ['It speaks for ', h('strong', subject), scopes.length > 0 && `, may ${list(scopes)}`,
    end ? ` and ends at ${when(end, true)}, in ${span(Date.parse(end) - now())}.` : ' and has no end.',
    !audience && services.length > 0 && ` It is meant for ${list(services)}: a service that asks under another name refuses it.`];
}

/** Members that hold the same entries say the same; who is silent or behind is not spoken for. */
function opinion(one, found, status, revocation) {
  const verdict = found.valid ? ['yes', 'accepts'] : ['no', `refuses: ${reason(found.reason)}`];
  if (one.name === member.name) return verdict;
  if (isSilent(one)) return ['warn', standing(one)];
  if (one.age_ms == null || one.age_ms > member.bound) return ['no', 'refuses: it is not current'];
  if (found.reason === 'member_stale') return ['none', 'not known here: ask it'];
  return (one.match_index ?? 0) >= (revocation?.index ?? status.applied_index) ? verdict : ['warn', 'has not heard of it yet'];
}

function life(claims, revocation) {
  const from = (claims.iat ?? claims.nbf) * 1000, to = claims.exp * 1000;
  const share = time => Math.max(0, Math.min(100, ((time - from) / (to - from)) * 100));
  const stop = revocation ? Date.parse(revocation.created_at) : null;
  // The revocation's word stands above that of now, so that the two may be close.
  const at = (time, kind, text) => h(`span.at.${kind}${share(time) > 55 ? '.before' : ''}`, { '--x': `${share(time)}%` }, text);
  return h(stop ? 'div.life.stopped' : 'div.life', { '--stop': `${share(stop ?? now())}%` },
    stop && at(stop, 'bad', `revoked ${when(stop)}`), at(now(), 'now', `now ${when(now())}`), h('div.bar'),
    h('div.ends-at', h('span', `issued ${when(from)}`), h('span', `${to > now() ? 'ends' : 'ended'} ${when(to)}`)));
}
