// The search box and the filters above a list.

import { present } from './dialog.js';
import { h } from './dom.js';
import { addressWith, canOpen } from './routes.js';
import { screenSearch } from './search-screening.js';
import { hasExactMatch } from './token-search.js';

/**
 * Each field is a query parameter of the page. On a narrow screen, the filters are collapsed unless one is set.
 *
 * @typedef {{ name: string, label: string, placeholder?: string, options?: string[][] }} SearchField
 * @param {SearchField} box
 * @param {...SearchField} filters
 */
export function searchForm(view, box, ...filters) {
  const hasFilters = filters.length > 0;
  const isFiltered = filters.some(({ name }) => view.query.get(name));
  const field = (selector, { name, label, placeholder, options }) => {
    const id = `search-${name}`;
    const current = view.query.get(name) ?? '';
    const control = options
      ? h('select', { id, name, onchange: event => event.target.form.requestSubmit() },
        options.map(([value, text]) => h('option', { value, selected: value === current }, text)))
      : h('input', { id, name, type: 'search', value: current, placeholder, spellcheck: 'false', autocomplete: 'off' });
    return h(selector, h(hasFilters ? 'label' : 'label.visually-hidden', { for: id }, label), control);
  };
  return h('form.search', { role: 'search', onsubmit: event => submit(view, event) },
    hasFilters && h('label.checkbox.filter-switch', h('input', { type: 'checkbox', checked: isFiltered }), 'Show filters'),
    field('div.field', box), filters.map(filter => field('div.field.filter', filter)), h('button', 'Search'));
}

async function submit(view, event) {
  event.preventDefault();
  const form = event.currentTarget;
  const query = Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, value.trim() || null]));
  const edited = [...form.querySelectorAll('input[type=search]')].filter(({ name }) => query[name] && query[name] !== view.query.get(name));
  const results = await Promise.all(edited.map(async input => ({ input, ...await screenSearch(query[input.name]) })));
  // The user may have left the page meanwhile.
  if (!form.isConnected) return;

  const search = () => go(view, addressWith(view, query));
  const secret = results.find(({ verdict }) => verdict === 'secret');
  if (secret) showTokenOf(view, secret);
  else if (results.some(({ verdict }) => verdict === 'unsure')) confirmSearch(search);
  else search();
}

function go(view, target) {
  if (location.hash === target) view.reload();
  else location.hash = target;
}

async function showTokenOf(view, { input, tokenId, isReplaced, isRejected }) {
  input.value = view.query.get(input.name) ?? '';
  const name = tokenId && await pageForToken(view, tokenId);
  if (view.isClosed) return;
  const show = name && (() => go(view, addressWith({ name }, { about: tokenId })));
  if (isReplaced) return presentReplaced(isRejected, show);
  if (show) return show();
  present('This text is a secret',
    h('p', 'The console could not match it to a token that you can see. It does not search for secrets, because a search becomes part of the URL.'),
    h('button.primary', 'Close'));
}

/** A token that is not stored can still have a revocation. */
async function pageForToken(view, tokenId) {
  if (view.name !== 'revocations') return canOpen('tokens') ? 'tokens' : null;
  const isListed = canOpen('tokens') && await hasExactMatch(tokenId).catch(() => false);
  return isListed ? 'tokens' : 'revocations';
}

const presentReplaced = (isRejected, showKey) => present('This secret was replaced',
  h('p', isRejected ? 'A rotation replaced this secret, and it is rejected.' : 'A rotation replaced this secret. It works until the overlap ends.',
    ' The status of its key applies to the new secret.'),
  h('button', 'Close'), showKey && h('button.primary', { onclick: showKey }, 'Search for its key'));

const confirmSearch = search => present('Is this text a secret?',
  h('p', 'It could be a key, but the console could not match it to one that you can see. ',
    'A search becomes part of the URL and of the browser’s history, so continue only if the text is a name or an ID.'),
  h('button', 'Cancel'), h('button.primary', { onclick: search }, 'It is not a secret'));
