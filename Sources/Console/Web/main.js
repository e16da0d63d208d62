// Starts the console: resumes the session, shows the first page, and keeps it up to date.

import { clusterStatus, get } from './api.js';
import { present } from './dialog.js';
import { h } from './dom.js';
import { watchEvents } from './events.js';
import { applySavedTheme, drawAccount, drawConnection } from './frame.js';
import { noteChange, refreshIfDue, showCurrentRoute, showSignIn, showStartupError } from './router.js';
import { completeProviderSignIn, hasScope, session, signIn } from './session.js';
import { clockTime, now } from './text.js';
import { isUpToDate, member } from './transport.js';

const tickMs = 500;
const eventDelayMs = 1_000;
const expiryWarningMs = 600_000;
const clusterRefreshMs = { healthy: 30_000, degraded: 2_000 };

let isWatching = false;
let clusterReadAt = 0;
let warnedAboutEnd = 0;

async function start() {
  try {
    const problem = await completeProviderSignIn().then(() => null, error => error.message);
    if (!session.user) await signIn().catch(error => Promise.reject(Object.assign(error, { problem })));
  } catch (error) {
    return error.status === 401 ? showSignIn(error) : showStartupError(error, start);
  }
  dispatchEvent(new Event('credence-signed-in'));
}

function enter() {
  showCurrentRoute();
  drawAccount();
  readCluster();
  if (isWatching) return;
  isWatching = true;
  let timer = null;
  watchEvents(() => {
    timer ??= setTimeout(() => {
      timer = null;
      noteChange();
    }, eventDelayMs);
  });
}

/** Reads what the status bar needs on every page: the staleness settings, and which other members are reachable. */
async function readCluster() {
  clusterReadAt = Infinity;
  // A role cannot read these, but the headers of any response show whether the member is up to date.
  const [, settings] = await Promise.allSettled(hasScope('read') ? [clusterStatus(), get('/cluster/settings')] : [get('/cluster/time')]);
  clusterReadAt = Date.now();
  if (!settings?.value) return;
  member.maxStalenessMs = settings.value.max_staleness_milliseconds;
  member.servesWhenStale = settings.value.staleness_policy === 'serve';
}

/** Warns once before the session expires, so that the user does not lose what they are typing. */
function warnBeforeExpiry() {
  const isDue = !session.isRenewable && session.endsAt - now() < expiryWarningMs;
  if (!isDue || warnedAboutEnd === session.endsAt || document.getElementById('dialog').open) return;
  warnedAboutEnd = session.endsAt;
  present(`Your session expires at ${clockTime(session.endsAt)} UTC`,
    h('p', 'Finish your work before then, or sign in again now.'),
    h('button', 'Later'), h('button.primary', { onclick: () => showSignIn(null) }, 'Sign in again'));
}

function tick() {
  drawConnection();
  if (!session.user || document.hidden) return;
  warnBeforeExpiry();
  refreshIfDue();
  if (Date.now() - clusterReadAt > clusterRefreshMs[isUpToDate() ? 'healthy' : 'degraded']) readCluster();
}

applySavedTheme();
addEventListener('hashchange', () => session.user && showCurrentRoute());
addEventListener('credence-signed-in', enter);
addEventListener('credence-signed-out', () => showSignIn(session.signedOut));
addEventListener('credence-connection', drawConnection);
addEventListener('credence-changed', event => noteChange(event.detail));
setInterval(tick, tickMs);
start();
