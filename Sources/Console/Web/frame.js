// The parts around every page: the navigation, the connection status and the account controls.

import { present } from './dialog.js';
import { h, icon, link } from './dom.js';
import { morphChildren } from './morph.js';
import { address, canOpen, sections } from './routes.js';
import { hasScope, session, signOut } from './session.js';
import { dateTime, duration, now } from './text.js';
import { isUpToDate, member } from './transport.js';

const alternativesMax = 4;
const byId = id => document.getElementById(id);
const prefersDark = matchMedia('(prefers-color-scheme: dark)');
prefersDark.addEventListener('change', drawAccount);

export function drawNavigation(currentName) {
  const item = ({ name, title }) => h('a', { href: address(name), 'aria-current': name === currentName && 'page' }, icon(name), title);
  const shown = sections.map(({ title, pages }) => ({ title, pages: pages.filter(page => canOpen(page.name)) })).filter(({ pages }) => pages.length);
  morphChildren(byId('pages'), shown.map(({ title, pages }) => h('div', title && h('p', title), pages.map(item))));
  if (byId('nav').matches(':popover-open')) byId('nav').hidePopover();
}

export function drawConnection() {
  byId('clock').textContent = `${dateTime(now(), true)} UTC`;
  if (!member.name) return;
  const isHealthy = !member.lostAt && isUpToDate();
  byId('top').classList.toggle('bad', !isHealthy);
  for (const button of document.querySelectorAll('.change')) button.disabled = !isHealthy;
  morphChildren(byId('connection'), [icon(isHealthy ? 'ok' : 'bad'), h('span', connectionText(), !isHealthy && alternatives())]);
}

function connectionText() {
  const name = h('strong', member.isTestCopy ? `${member.name} (test copy)` : member.name);
  if (member.lostAt) return [name, ` has not responded for ${duration(now() - member.lostAt)}.`];
  if (!isUpToDate()) return [name, ' cannot confirm that it is up to date. Its data may be stale, and changes are disabled.'];
  return ['Connected to ', name, session.cluster && [' in ', h('strong', session.cluster)]];
}

/** Links only to members that were reachable and up to date in the last status. */
function alternatives() {
  const links = member.healthyPeers.slice(0, alternativesMax).map(peer => link(`https://${peer.addresses[0]}/ui/`, peer.name));
  return links.length > 0 && [' Try the console on ', links.map((peer, i) => [i > 0 && ', ', peer]), '.'];
}

export function applySavedTheme() {
  const theme = localStorage.getItem('theme');
  if (theme) document.documentElement.dataset.theme = theme;
}

function accessText() {
  if (hasScope('admin')) return 'Administrator';
  const names = session.roles.map(role => role.name);
  return names.length ? `${names.length > 1 ? 'Roles' : 'Role'}: ${names.join(', ')}` : 'Read-only access';
}

export function drawAccount() {
  const theme = document.documentElement.dataset.theme ?? (prefersDark.matches ? 'dark' : 'light');
  const switchTheme = () => {
    localStorage.setItem('theme', theme === 'dark' ? 'light' : 'dark');
    applySavedTheme();
    drawAccount();
  };
  const leave = () => signOut().then(() => location.reload(), error =>
    present('Could not sign out', h('p', error.message), h('button', 'Close')));
  morphChildren(byId('account'), [
    h('p', h('strong', session.user), h('span.muted', accessText())),
    session.isLimited && h('p.muted', 'You signed in while the cluster had no quorum. Sign in again to make changes.'),
    h('div.actions',
      h('button.small', { onclick: switchTheme }, theme === 'dark' ? 'Light theme' : 'Dark theme'),
      h('button.small', { onclick: leave }, 'Sign out')),
  ].filter(Boolean));
}
