// Sign-in with a token, an identity provider or the browser's client certificate.

import { h } from './dom.js';
import { beginProviderSignIn, signIn } from './session.js';
import { explainSignInFailure, notAToken } from './sign-in-failure.js';
import { sentence } from './text.js';
import { copyable } from './widgets.js';

export const refreshMs = Infinity;

export default view => {
  const { certificate, providers = [], hasEnded } = view.signedOut?.details ?? {};
  const problem = view.state.problem ?? view.signedOut?.problem;
  const hasOtherMethods = Boolean(certificate) || providers.length > 0;
  const fail = message => {
    view.state.problem = message;
    view.refresh();
  };
  const failWith = error => fail(sentence(error.message));
  const enter = () => dispatchEvent(new Event('credence-signed-in'));
  const submitToken = event => {
    event.preventDefault();
    const field = event.target.elements.token, token = field.value.trim().replace(/^Bearer\s+/i, '');
    // The browser would refuse to put anything else in a header.
    if (!/^[!-~]+$/.test(token)) return fail(notAToken);
    signIn(token).then(() => {
      field.value = '';
      enter();
    }, async error => fail(await explainSignInFailure(error, token)));
  };

  return h('section.panel.sign-in',
    h('h1', 'Sign in'),
    h('p.muted', hasEnded ? 'Your session has expired or was revoked. Sign in again.' : `Console of ${location.host}`),
    h('p.error', { role: 'alert', hidden: !problem }, problem),
    hasOtherMethods && h('div.methods',
      certificate && h('button.primary', { onclick: () => signIn('').then(enter, failWith) }, `Continue with certificate ${certificate.name}`),
      providers.map((name, i) =>
        h(certificate || i > 0 ? 'button' : 'button.primary', { onclick: () => beginProviderSignIn(name).catch(failWith) }, `Continue with ${name}`)),
      h('p.divider', 'or')),
    h('form', { onsubmit: submitToken },
      // Password managers store a password under a user name.
      h('input', { autocomplete: 'username', value: location.host, hidden: true, 'aria-label': 'Member' }),
      h('div.field',
        h('label', { for: 'token' }, 'Token'),
        h('input', { id: 'token', name: 'token', type: 'password', autocomplete: 'current-password', required: true })),
      h(hasOtherMethods ? 'button' : 'button.primary', 'Sign in')),
    h('footer',
      h('p.muted', 'Credence verifies and revokes client certificates, JWTs and API keys.'),
      h('h2', 'Need a token?'),
      h('p.muted', 'Run this command on a member. For read-only access, use ', h('code.unbroken', '--scope read'), ' and ',
        h('code.unbroken', '--audience @cluster'), '.'),
      copyable('credence token create --subject "$USER" --scope admin --expires-in 8h')));
};
