// Who are you? With a token, or with the certificate that the browser has.

import { signIn, signInAt } from './api.js';
import { command, h } from './dom.js';
import { start } from './main.js';
import { list } from './text.js';

export const every = Infinity;

export default async view => {
  const known = view.refusal?.details?.certificate;
  const enter = proof => async event => {
    event.preventDefault();
    const field = event.target.elements?.token;
    try {
      await signIn(proof ?? field.value.trim());
      if (field) field.value = '';
      start();
    } catch (error) {
      view.problem = error.message;
      view.again();
    }
  };
  const leave = provider => () => signInAt(provider).catch(error => {
    view.problem = error.message;
    view.again();
  });
  const providers = view.refusal?.details?.providers ?? [];
  return [
    h('h1', 'Sign in'), view.refusal?.details?.hasEnded && h('p', view.refusal.message),
    known && h('form.enter', { onsubmit: enter('') }, h('button.primary', `Continue as ${known.name}, ${known.scopes.includes('admin') ? 'administrator' : list(known.scopes)}`), h('p.small.muted', 'By the certificate that your browser has.')),
    providers.length > 0 && h('section.enter', h('div.actions', providers.map((name, i) => h(known || i ? 'button' : 'button.primary', { onclick: leave(name) }, `Continue with ${name}`)))),
    h('form.enter', { onsubmit: enter() },
      // Password managers keep what they fill in under a name.
      h('input', { autocomplete: 'username', value: location.host, hidden: true, 'aria-label': 'Member' }),
      h('label', { for: 'token' }, 'Token'),
      h('input', { id: 'token', name: 'token', type: 'password', autocomplete: 'current-password', required: true, spellcheck: 'false' }),
      view.problem && h('p.bad', { role: 'alert' }, view.problem),
      h('div.actions', h(known || providers.length ? 'button' : 'button.primary', 'Sign in'))),
    h('section.enter', h('p', 'You have none? On a member’s machine, or wherever the command works:'), command('credence token create --subject $USER --scope admin --expires-in 8h'),
      h('p.small.muted', 'With --scope read for somebody who only looks. The console forgets the token at once, and you are signed out when it ends.')),
  ];
};
