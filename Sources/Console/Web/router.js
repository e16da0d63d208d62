// Shows the page for the current address, refreshes it, and reports when it cannot be loaded.
//
// A page module exports a default function that takes a view and returns the page's elements. It may export `refreshMs`.
// A page whose list changes all the time exports `holdsRows`. Its rows then move only when the user refreshes it or makes a change.

import { hasOutdatedRead } from './costly-read.js';
import { h, icon } from './dom.js';
import { drawNavigation } from './frame.js';
import { holdRows, isListInUse } from './held-rows.js';
import { morph, morphChildren } from './morph.js';
import { address, canOpen, homePage, parseAddress } from './routes.js';
import { clockTime, now } from './text.js';

/**
 * @typedef {object} View
 * @property {string} name the page
 * @property {string} [id] the item whose details are shown
 * @property {URLSearchParams} query
 * @property {object} state kept for the page until the user leaves it
 * @property {boolean} [isClosed] the user has left the page, so long work can stop
 * @property {object} kept like `state`, but `reload` empties it
 * @property {() => void} refresh updates the page, without moving rows that are held
 * @property {() => void} reload reads everything again, and lets rows move
 * @property {number} [changedAt] when the cluster last reported a change
 */

const refreshMsDefault = 30_000;
const refreshMsMin = 250;
const retryMs = 4_000;
const placeholderDelayMs = 300;
const main = document.getElementById('main');
const reloadButton = document.getElementById('reload');
reloadButton.onclick = () => {
  main.focus({ preventScroll: true });
  reload();
};

/** @type {View | null} */
let current = null;

export function showCurrentRoute() {
  if (location.hash === '#main' && current && current.name !== 'sign-in') return main.focus();
  if (!canOpen(parseAddress(location.hash).name)) history.replaceState(null, '', address(homePage()));
  const route = parseAddress(location.hash);
  document.body.classList.remove('signed-out');
  drawNavigation(route.parent ?? route.name);
  show(route);
}

/** @param {Error | null} signedOut why there is no session, with the sign-in methods in its `details` */
export function showSignIn(signedOut) {
  if (current?.name === 'sign-in') return;
  document.body.classList.add('signed-out');
  document.getElementById('dialog').close();
  show({ name: 'sign-in', title: 'Sign in', signedOut });
}

export function showStartupError(error, retry) {
  main.replaceChildren(h('h1', 'Cannot load the console'), errorNotice(error, retry));
}

/** @param {{ reloads?: boolean }} [options] `reloads` is for a change that the user made, and expects to see */
export function noteChange({ reloads } = {}) {
  if (!current) return;
  if (reloads) current.startsOver = true;
  current.changedAt = now();
  // A dialog that removes an item leaves its page, which must not load the item again.
  if (parseAddress(location.hash).id === current.id) refresh();
}

export function refreshIfDue() {
  if (!current) return;
  const interval = current.error?.status === 0 ? retryMs : current.module?.refreshMs ?? refreshMsDefault;
  if (Date.now() - current.requestedAt > interval) refresh();
}

function show(route) {
  if (current) current.isClosed = true;
  const view = current = { ...route, state: {}, kept: {}, refresh, reload };
  reloadButton.hidden = true;
  document.title = `${view.title} | Credence`;
  main.ariaBusy = 'true';
  setTimeout(() => {
    if (view === current && !view.isShown && !view.error) main.replaceChildren(h('h1', view.title), h('div.loading'));
  }, placeholderDelayMs);
  scrollTo(0, 0);
  refresh();
}

function reload() {
  current.startsOver = true;
  refresh();
}

/** Loads the page again. Calls that arrive during a load cause one more load, not one each. */
async function refresh() {
  const view = current;
  if (view.isLoading) {
    view.needsRefresh = true;
    return;
  }
  if (view.startsOver) Object.assign(view, { startsOver: false, kept: {}, mayMoveRows: true });
  Object.assign(view, { isLoading: true, needsRefresh: false, requestedAt: Date.now() });
  try {
    view.module ??= await import(`./page-${view.name}.js`);
    const content = await view.module.default(view);
    Object.assign(view, { error: null, loadedAt: now() });
    if (view === current) draw(view, content);
  } catch (error) {
    if (error.status === 401 && view.name !== 'sign-in') return showSignIn(error);
    if (error.status == null) console.error(error);
    view.error = error;
    if (view === current) drawError(view, error);
  } finally {
    view.isLoading = false;
  }
  if (view === current && view.needsRefresh) setTimeout(refresh, refreshMsMin);
}

function draw(view, content) {
  const elements = [content].flat(Infinity).filter(Boolean);
  main.classList.remove('outdated');
  main.ariaBusy = null;
  document.getElementById('load-error')?.remove();
  if (view.isShown) return update(view, h('div', elements));
  view.isShown = true;
  view.mayMoveRows = false;
  main.replaceChildren(...elements);
  (main.querySelector('.sign-in #token') ?? main.querySelector('h1')).focus({ preventScroll: true });
}

function update(view, next) {
  const mustHold = !view.mayMoveRows && (view.module.holdsRows || isListInUse(main));
  const isHeld = mustHold && holdRows(main, next);
  view.mayMoveRows = false;
  reloadButton.hidden = !isHeld && !hasOutdatedRead(view);
  morphChildren(main, [...next.childNodes]);
}

/** Shows the error above the last content that loaded. */
function drawError(view, error) {
  const notice = errorNotice(error, refresh, view.isShown && view.loadedAt);
  const previous = document.getElementById('load-error');
  main.ariaBusy = null;
  if (!view.isShown) main.replaceChildren(h('h1', view.title), notice);
  else if (previous) morph(previous, notice);
  else main.prepend(notice);
  main.classList.toggle('outdated', error.status === 0);
}

const errorNotice = (error, retry, loadedAt) => h('section.notice.bad', { id: 'load-error', role: 'alert' }, icon('bad'),
  h('div',
    h('h2', error.message || String(error)),
    loadedAt && h('p', `The data below is from ${clockTime(loadedAt, true)} UTC.`),
    error.requestId && h('p.small.muted', `Request ID: ${error.requestId}`),
    h('div.actions', h('button', { onclick: retry }, 'Try again'))));
