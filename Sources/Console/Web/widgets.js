// The building blocks that pages share.

import { h, icon, link } from './dom.js';
import { date, dateTime, dayMs, msUntil, relative, sentence } from './text.js';

const copiedMs = 2_000;
export const expiryWarningMs = 30 * dayMs;

const actionBar = actions => actions.some(Boolean) && h('div.actions', actions);

export const pageHeader = (title, description, ...actions) =>
  h('header.page-header', h('div', h('h1', title), description && h('p.muted', description)), actionBar(actions));

/** The header of an item's details, with a link back to the list if there is a `view`. */
export const detailsHeader = (view, title, status, ...actions) => h('header.page-header',
  h('div', view && h('a.back', { href: `#/${view.name}` }, `← ${view.title}`), h('div.titled', h('h1', title), status)), actionBar(actions));

/** A card with a heading. `aside` is shown next to the heading. */
export const panel = (title, aside, ...content) =>
  h('section.panel', { 'data-key': title ?? 'panel' }, title && h('header', h('h2', title), aside), content);
export const empty = text => h('p.empty', text);
export const unavailable = error => empty(`Not available. ${sentence(error.message)}`);

/** @param {'ok' | 'warn' | 'bad' | 'neutral'} tone */
export const badge = (tone, text) => h(`span.badge.${tone}`, text);
/** @param {'ok' | 'warn' | 'bad'} tone */
export const notice = (tone, title, ...content) => h(`section.notice.${tone}`, { 'data-key': title }, icon(tone), h('div', h('h2', title), content));
export const none = (text = 'None') => h('span.muted', text);
export const tags = (values, whenEmpty) => (values?.length ? h('span.tags', values.map(value => h('code.tag', value))) : none(whenEmpty));
export const itemLink = (href, ...text) => (href ? link(href, ...text) : text);

/** A list of labels and values. Entries without a value are left out. */
export const facts = entries => h('dl.facts', Object.entries(entries)
  .filter(([, value]) => value != null && value !== false && value !== '')
  .map(([label, value]) => h('div', h('dt', label), h('dd', value))));

export const timestamp = time => time && h('time', { datetime: time, title: `${dateTime(time, true)} UTC` }, dateTime(time));

/** An expiry date with the time left. With `warns`, it is highlighted when it is near. */
export function expiry(time, warns = false) {
  if (!time) return none('Never');
  const isNear = warns && msUntil(time) < expiryWarningMs;
  return h('span', { title: `${dateTime(time, true)} UTC` },
    h('time', { datetime: time }, date(time)), ' ', h(`span.unbroken.${isNear ? 'warn' : 'muted'}`, `(${relative(time)})`));
}

export function copyButton(text, label = 'Copy') {
  const copy = async ({ currentTarget: button }) => {
    button.textContent = await navigator.clipboard.writeText(text).then(() => 'Copied', () => 'Copy failed');
    setTimeout(() => (button.textContent = label), copiedMs);
  };
  return h('button', { type: 'button', onclick: copy }, label);
}

/** Keeps a line from breaking inside an option such as `--name`. */
export const wrapAtSpaces = text => text.split(/((?<= )--[a-z-]{1,24})/).map((part, i) => (i % 2 ? h('span.unbroken', part) : part));

/** Text to copy. Build commands with `cli` from shell.js. */
export const copyable = text => h('div.copyable', h('code', wrapAtSpaces(text)), copyButton(text));
export const pemPanel = (title, pem) => pem && panel(title, copyButton(pem), h('pre', pem));
