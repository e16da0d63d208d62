// The frame: which page is shown, when it asks again, and who answers.

import { get, isCurrent, listen, member, session, signIn, signInByAnswer, signOut } from './api.js';
import { present } from './dialog.js';
import { h, mark, morph, morphChildren, s } from './dom.js';
import * as overview from './page-overview.js';
import { clock, now, span, when } from './text.js';

const pages = {
  '': () => overview, 'sign-in': () => import('./page-sign-in.js'), explain: () => import('./page-explain.js'), trusted: () => import('./page-trusted.js'),
  revoked: () => import('./page-revoked.js'), members: () => import('./page-members.js'), changes: () => import('./page-changes.js'), load: () => import('./page-load.js'),
};
const oftenest = 250, awayAfter = 4000, lastCall = 600000;
const byId = id => document.getElementById(id);
const main = byId('main');

let view = null;

function route() {
  const [path, query] = location.hash.replace(/^#\/?/, '').split('?');
  if (path === 'main') return main.focus();
  const [name, ...rest] = path.split('/').map(decodeURIComponent);
  view?.state.leave?.();
  view = { name: pages[name] ? name : '', path: rest, query: new URLSearchParams(query), state: {}, again: refresh, parts, draw };
  const links = [...byId('nav').children], heading = links.find(one => one.hash === `#/${view.name}`).firstChild.data.trim();
  for (const one of links) one.hash === `#/${view.name}` ? one.setAttribute('aria-current', 'page') : one.removeAttribute('aria-current');
  view.heading = heading;
  setTimeout((mine => () => mine === view && !mine.shown && !mine.problem && main.replaceChildren(h('h1', heading), h('p.loading', { 'aria-label': 'Loading' })))(view), 300);
  byId('nav').hidden = byId('menu').hidden = false;
  byId('nav').hidePopover?.();
  scrollTo(0, 0);
  refresh();
}

/** Asks again and shows what has changed. While an answer is awaited, one more round is remembered, not many. */
async function refresh() {
  const mine = view;
  if (mine.busy) return (mine.stale = true);
  Object.assign(mine, { busy: true, stale: false, askedAt: Date.now() });
  try {
    mine.module ??= await pages[mine.name]();
    draw(mine, await mine.module.default(mine));
    Object.assign(mine, { problem: null, asOf: now() });
  } catch (error) {
    if (error.status === 401 && mine.name !== 'sign-in') return askWho(error);
    if (error.status == null) console.error(error);
    if (mine === view) failed(mine, error);
  } finally {
    mine.busy = false;
  }
  if (mine === view && mine.stale) setTimeout(refresh, oftenest);
}

function draw(mine, content) {
  if (mine !== view || !content) return;
  main.classList.remove('old');
  morphChildren(main, [content].flat(9).filter(Boolean));
  count(mine);
  if (mine.shown) return;
  mine.shown = true;
  const heading = main.querySelector('h1');
  document.title = `${heading.textContent} | Credence`;
  heading.tabIndex = -1;
  if (mine.path.length || mine.name || history.length > 1) heading.focus({ preventScroll: true });
}

/** The member's own words, with what was known before beneath them. */
function failed(mine, error) {
  mine.problem = error;
  const card = h('section.card.refused', { id: 'problem', role: 'alert' }, h('h2', mark('no', '', 'bad'), ' ', error.message || String(error)),
    error.request && h('p.small.muted', `Request ${error.request}`), mine.shown && mine.asOf && h('p', `What follows is as of ${when(mine.asOf, true)}.`),
    h('div.actions', h('button', { onclick: refresh }, 'Try again')));
  if (!mine.shown) main.replaceChildren(h('h1', mine.heading ?? 'Credence'), card);
  else if (byId('problem')) morph(byId('problem'), card);
  else main.prepend(card);
  // What is left on the screen is no news, and changes would go nowhere.
  main.classList.toggle('old', error.status === 0);
  if (error.status === 0) for (const one of main.querySelectorAll('.change')) one.disabled = true;
}

/** Waits for several answers. One that is refused is handed on as what it is, so that the rest can be shown. */
async function parts(...asked) {
  const answers = await Promise.all(asked.map(one => one && one.catch(error => error)));
  const signedOut = answers.find(one => one?.status === 401);
  const away = answers.every(one => !one || one.status === 0) && answers.find(Boolean);
  if (signedOut || away) throw signedOut || away;
  return answers.map(one => one || {});
}

function askWho(error) {
  if (view.name === 'sign-in') return;
  byId('nav').hidden = byId('menu').hidden = true;
  view = { name: 'sign-in', path: [], query: new URLSearchParams(), state: {}, again: refresh, parts, draw, refusal: error, problem: session.problem };
  session.problem = null;
  refresh();
}

function count({ name, state }) {
  if (name !== '') return;
  const open = state.alarms.length;
  morph(byId('nav').children[0], h('a', { href: '#/', 'aria-current': 'page' }, 'Overview',
    open > 0 && h('span.warn', mark('warn'), ` ${open}`, h('span.word', open > 1 ? ' things need you' : ' thing needs you'))));
}

function answering() {
  const { name, age, lost, heardAt, elsewhere, bound } = member;
  byId('clock').textContent = clock(now());
  if (!name) return;
  const silence = now() - (lost || heardAt);
  const isAway = lost > 0, left = isAway || age == null ? 0 : Math.max(0, 1 - age / bound);
  const says = isAway ? ` has not answered for ${span(silence)}. Shown is what it said at ${when(heardAt, true)}.`
    : !isCurrent() ? ` is not current${age == null ? '' : `: its last proof is ${span(age)} old`}. What it shows may be old, and nothing can be changed.`
    : ` answers · proved current ${span(age)} ago`;
  const isBad = !says.startsWith(' answers');
  byId('answering').parentNode.classList.toggle('away', isBad);
  morphChildren(byId('answering'), [
    s('svg.dial', { viewBox: '0 0 24 24', 'aria-hidden': 'true' }, s('circle.ring', { cx: 12, cy: 12, r: 9 }), s('circle.proof', { '--left': left, pathLength: 1, cx: 12, cy: 12, r: 9 })),
    h('span', h('strong', name), says, isBad && elsewhere.length > 0 && [' Ask ', elsewhere.map((one, i) => [i > 0 && ', ', h('a', { href: one.url }, one.name)]), '.']),
  ]);
}

const prefersDark = matchMedia('(prefers-color-scheme: dark)');
prefersDark.addEventListener('change', who);

function who() {
  const theme = document.documentElement.dataset.theme ?? (prefersDark.matches ? 'dark' : 'light');
  const other = theme === 'dark' ? 'light' : 'dark';
  morphChildren(byId('who'), [
    session.user && h('p.small.muted', session.user, session.scopes.includes('admin') ? ', administrator' : ', reader', session.isLimited && ': you signed in without a majority. Sign out and in again to change something.'),
    h('button.small', { onclick: () => { localStorage.setItem('theme', (document.documentElement.dataset.theme = other)); who(); } }, other === 'dark' ? 'Dark' : 'Light'),
    session.user && h('button.small', { onclick: () => signOut().then(() => location.reload(), error => failed(view, error)) }, 'Sign out'),
  ].filter(Boolean));
}

/** Of hundreds of members, the line at the top has room for these. */
const elsewhereMax = 4;

/** What every page needs to know of the cluster: how old a proof may be, and where else to ask. */
async function learn() {
  const [settings, status] = await Promise.all([get('/cluster/settings'), get('/cluster/status')]);
  member.bound = settings.max_staleness_milliseconds;
  member.elsewhere = status.members.filter(one => one.name !== member.name && one.addresses[0] && one.role !== 'verifier')
    .sort((a, b) => (a.role === 'replica') - (b.role === 'replica')).slice(0, elsewhereMax)
    .map(one => ({ name: one.name, url: new URL(`https://${one.addresses[0]}/ui/`).href }));
}

async function begin() {
  try {
    await signInByAnswer().catch(error => (session.problem = error.message));
    if (!session.user) await signIn();
  } catch (error) {
    return error.status === 401 ? askWho(error) : failed(view, error);
  }
  start();
}

let begun = false;
export function start() {
  route();
  who();
  learn().catch(() => {});
  if (begun) return;
  begun = true;
  let waiting = null;
  listen(() => {
    view.changedAt = now();
    waiting ??= setTimeout(() => { waiting = null; refresh(); }, oftenest);
  });
}

/** Nobody should lose what they were typing. */
function warn() {
  const left = session.endsAt - now();
  if (!session.user || session.isRenewable || session.warned === session.endsAt || left > lastCall || byId('dialog').open) return;
  session.warned = session.endsAt;
  present(h('h2', { id: 'dialog-heading' }, `You are signed out at ${when(session.endsAt)}.`), h('p', 'Finish what you are doing, or sign in again now.'),
    h('div.actions', h('button', 'Later'), h('button.primary', { onclick: () => askWho(null) }, 'Sign in again')));
}

const theme = localStorage.getItem('theme');
if (theme) document.documentElement.dataset.theme = theme;
view = { state: {}, name: '', path: [] };
addEventListener('hashchange', () => session.user && route());
addEventListener('credence', () => {
  answering();
  if (session.refusal) askWho(session.refusal);
});
addEventListener('credence-changed', () => { view.changedAt = now(); refresh(); });
setInterval(() => {
  answering();
  warn();
  const often = view.module?.every ?? 30000;
  if (session.user && !document.hidden && Date.now() - view.askedAt > (view.problem?.status === 0 ? awayAfter : often)) refresh();
}, 500);
begin();
