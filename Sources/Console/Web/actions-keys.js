// The dialogs that manage signing keys.

import { path, post, remove } from './api.js';
import { openDialog, returnTo } from './dialog.js';
import { openEditDialog } from './edit-dialog.js';
import { optional, seconds } from './input.js';
import { cli } from './shell.js';

const algorithms = ['ES256', 'ES384', 'ES512', 'EdDSA', 'RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'HS256', 'HS384', 'HS512']
  .map(name => [name, name]);

export const rotateKey = currentAlgorithm => openDialog({
  title: 'Rotate the signing key',
  description: 'The new key is published first and starts signing later. The old key still verifies the tokens that it signed.',
  fields: [
    { name: 'algorithm', label: 'Algorithm', value: currentAlgorithm, options: algorithms },
    {
      name: 'delay', label: 'Activation delay',
      hint: 'Optional. The minimum time before the new key signs. The default is 2h when it replaces a key pair.',
    },
  ],
  command: ({ algorithm, delay }) => cli('key rotate', { algorithm, 'activate-in': delay }),
  button: 'Rotate key',
  submit: ({ algorithm, delay }, key) => post('/keys', { algorithm, activate_in: seconds(delay) }, key),
});

export const setDefaultAlgorithm = () => openEditDialog('/cluster/settings', (settings, save) => ({
  title: 'Set the default algorithm',
  description: 'It is used for tokens that do not request an algorithm.',
  fields: [{ name: 'algorithm', label: 'Algorithm', value: settings.token_algorithm, options: [['automatic', 'Automatic (prefers ES256)'], ...algorithms] }],
  command: ({ algorithm }) => cli('key default', {}, algorithm),
  submit: ({ algorithm }, key) => save({ token_algorithm: algorithm }, key),
}));

function parseJwk(text) {
  try {
    return JSON.parse(text);
  } catch {
    // The parser's own message would quote part of the key.
    throw new Error('The key is not valid JSON.');
  }
}

export const importKey = () => openDialog({
  title: 'Import a key',
  description: 'Every member will accept the tokens that this key signed. Use the CLI for encrypted keys and for Forest or Lotus keystores.',
  fields: [
    { name: 'kind', label: 'Format', options: [['pem', 'PEM'], ['jwk', 'JSON Web Key (JWK)']] },
    { name: 'material', label: 'Private key', type: 'textarea', required: true },
    { name: 'algorithm', label: 'Algorithm', options: [['', 'Detect from the key'], ...algorithms], hint: 'Required for RSA keys.' },
    { name: 'kid', label: 'Key ID', when: values => values.kind === 'pem', hint: 'Optional. The kid header of the key’s existing tokens.' },
    {
      name: 'access', label: 'Access of a secret', when: values => values.kind === 'jwk',
      options: [['', 'Default'], ['no-admin', 'Only verify tokens for services'], ['admin', 'Cluster administrator']],
      hint: 'Only for an HS256 secret without a kid. By default, a new secret only verifies tokens, and a stored secret keeps its access.',
    },
  ],
  warning: ({ kind, access }) => (kind === 'pem' || !access) && 'Anyone who has a signing key, or an admin token that it signed, will be a cluster administrator.',
  command: ({ kind, algorithm, kid, access }) => cli('key import', { kind, algorithm, ...(kind === 'pem' ? { kid } : access && { [access]: true }) }, 'FILE'),
  button: 'Import key',
  submit: ({ kind, material, algorithm, kid, access }, key) => post('/keys/import', {
    kind, algorithm: optional(algorithm),
    ...(kind === 'pem' ? { pem: material, kid: optional(kid) } : { jwk: parseJwk(material), admin: access ? access === 'admin' : undefined }),
  }, key),
});

export const retireKey = ({ id, name, algorithm }) => openDialog({
  title: 'Retire this signing key?',
  target: { Name: name, 'Key ID': id, Algorithm: algorithm },
  description: 'The key stops signing. Its tokens stay valid until the grace period ends.',
  fields: [{ name: 'grace', label: 'Grace period', hint: 'Optional. The default is the maximum token lifetime. Use 0 to reject its tokens immediately.' }],
  command: ({ grace }) => cli('key retire', { in: grace }, id),
  button: 'Retire', isDestructive: true,
  submit: ({ grace }, key) => post(path`/keys/${id}/retire`, { retire_in: seconds(grace) }, key),
});

export function deleteKey({ id, name, algorithm, state }) {
  const force = state !== 'retired';
  openDialog({
    title: 'Delete this signing key?',
    target: { Name: name, 'Key ID': id, Algorithm: algorithm },
    description: [force && 'This key is not retired. All tokens that it signed will be rejected immediately.', 'A deleted key cannot be restored.'],
    confirmation: () => force && 'delete',
    command: () => cli('key remove', { force }, id),
    button: 'Delete', isDestructive: true,
    submit: (_, key) => remove(path`/keys/${id}` + (force ? '?force=true' : ''), key),
    then: returnTo('#/keys'),
  });
}
