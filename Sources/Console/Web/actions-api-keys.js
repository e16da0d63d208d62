// The dialogs that create and rotate an API key.

import { grantFields } from './actions-tokens.js';
import { path, post } from './api.js';
import { openDialog } from './dialog.js';
import { h } from './dom.js';
import { durationText, optional, seconds, words } from './input.js';
import { lifetimeMax } from './permissions.js';
import { presentSecret } from './secret.js';
import { cli } from './shell.js';
import { dateTime } from './text.js';

/** The API reports the end of the year 9999 for a key that does not expire. */
export const keyExpiry = time => (time?.startsWith('9999-') ? null : time);

function parseMetadata(text) {
  if (!text) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    throw new Error('The metadata is not valid JSON. Enter an object, such as {"plan": "pro"}.');
  }
}

const presentKey = (title, { token, id, expires_at: expiresAt }) =>
  presentSecret(title, token, h('p.small.muted', `ID: ${id}. ${keyExpiry(expiresAt) ? `Expires ${dateTime(expiresAt)} UTC.` : 'It does not expire.'}`));

export const createAPIKey = () => openDialog({
  title: 'Create an API key',
  description: 'A key is a short random string for a customer or a script. It cannot call Credence itself.',
  fields: [
    ...grantFields({}, true),
    {
      name: 'lifetime', label: 'Lifetime',
      hint: lifetimeMax('tokens') < Infinity
        ? `Your role allows at most ${durationText(lifetimeMax('tokens'))}, which is also the default.`
        : 'For example 90d. If this is empty, the key lasts as long as the cluster allows.',
    },
    { name: 'prefix', label: 'Prefix', hint: 'Optional. It lets people and secret scanners recognize the key. The default is crd.' },
    { name: 'metadata', label: 'Metadata', hint: 'Optional. A JSON object that services receive with the key.' },
  ],
  command: ({ name, subject, scopes, audience, lifetime, prefix, metadata }) =>
    cli('token create', { 'api-key': true, name, subject, scope: words(scopes).join(','), audience: words(audience), 'expires-in': lifetime, prefix, metadata }),
  button: 'Create key',
  submit: ({ name, subject, scopes, audience, lifetime, prefix, metadata }, key) => post('/tokens', {
    api_key: true, name, subject, scopes: words(scopes), audience: words(audience), expires_in: seconds(lifetime),
    prefix: optional(prefix), metadata: parseMetadata(metadata),
  }, key),
  then: (created, { name }) => presentKey(`API key ${name} created`, created),
});

export const rotateAPIKey = ({ id, name }) => openDialog({
  title: `Rotate the API key ${name}`,
  description: 'The key gets a new secret, and keeps its ID, scopes and expiry.',
  fields: [{
    name: 'overlap', label: 'Overlap',
    hint: 'How long the old secret keeps working, for example 7d. If this is empty, it stops working immediately.',
  }],
  command: ({ overlap }) => cli('token rotate', { overlap }, id),
  button: 'Rotate key',
  submit: ({ overlap }, key) => post(path`/tokens/${id}/rotate`, { overlap_seconds: seconds(overlap) }, key),
  then: rotated => presentKey(`API key ${name} rotated`, rotated),
});
