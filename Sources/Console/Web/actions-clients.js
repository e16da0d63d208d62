// The dialogs that manage OAuth clients.

import { rotationReport } from './actions-api-keys.js';
import { path, post, remove } from './api.js';
import { openDialog, returnTo } from './dialog.js';
import { h } from './dom.js';
import { openEditDialog } from './edit-dialog.js';
import { overlapField, overlapWarning } from './fields.js';
import { lines, optional, parseJSON, seconds, words } from './input.js';
import { limitHint } from './permissions.js';
import { presentRoleWarnings, withRoleWarnings } from './role-warnings.js';
import { presentSecret } from './secret.js';
import { hasScope } from './session.js';
import { cleared, cli } from './shell.js';

const defaultTokenType = 'at+jwt';

const clientFields = (client = {}) => [
  { name: 'name', label: 'Name', value: client.name, required: true },
  {
    name: 'scopes', label: 'Scopes', value: client.scopes?.join(' '),
    hint: 'The scopes that this client’s tokens may have, separated by spaces.',
  },
  {
    name: 'audiences', label: 'Audiences', type: 'textarea', value: client.audiences?.join('\n'),
    hint: 'The audiences (aud) that this client’s tokens may have, one pattern per line. Use @cluster for this cluster’s API. Required unless the client has the admin scope or a role.',
  },
  {
    name: 'exchangeFrom', label: 'Exchange from', type: 'textarea', value: client.exchange_from?.join('\n'), when: () => hasScope('admin'),
    hint: 'Optional. The client may exchange a token with one of these audiences for a token with its own audiences. One per line.',
  },
  {
    name: 'claims', label: 'Fixed claims', value: client.claims && JSON.stringify(client.claims), when: () => hasScope('admin'),
    hint: 'Optional. A JSON object that is added to the client’s new tokens, such as {"policy": "readonly"}.',
  },
  { name: 'tokenType', label: 'Token type (typ)', value: client.token_type ?? defaultTokenType, options: [defaultTokenType, 'JWT'].map(type => [type, type]) },
];

const parseClaims = text => parseJSON(text, 'The claims are not valid JSON. Enter an object, such as {"policy": "readonly"}.');
const unlessDefault = tokenType => (tokenType === defaultTokenType ? undefined : tokenType);

/** The option for a list of an edit dialog. */
const repeated = text => (text === '' ? cleared(text) : lines(text));

const presentClientSecret = ({ client_id: id, client_secret: secret, notices, ...rotation }) =>
  presentSecret('Client secret', secret, h('p', 'Client ID: ', h('code', id)), notices, rotationReport(rotation));

export const createClient = () => openDialog({
  title: 'Create a client',
  description: 'The client gets an ID and a secret for the OAuth 2.0 client credentials grant.',
  fields: clientFields().toSpliced(1, 0, {
    name: 'id', label: 'Client ID',
    hint: `Optional. Services see it as the subject, for example shop/checkout. ${limitHint('clients', 'subjects') ?? 'The default is a random ID.'}`,
  }),
  command: ({ name, id, scopes, audiences, exchangeFrom, claims, tokenType }) => cli('client create', {
    id, scope: words(scopes).join(','), audience: lines(audiences), 'exchange-from': lines(exchangeFrom), claims, 'token-type': unlessDefault(tokenType),
  }, name),
  button: 'Create client',
  submit: ({ name, id, scopes, audiences, exchangeFrom, claims, tokenType }, key) => withRoleWarnings(post('/clients', {
    name, client_id: optional(id), scopes: words(scopes), audiences: optional(lines(audiences)), exchange_from: optional(lines(exchangeFrom)),
    claims: parseClaims(claims), token_type: unlessDefault(tokenType),
  }, key), words(scopes)),
  then: presentClientSecret,
});

export const editClient = ({ client_id: id }) => openEditDialog(path`/clients/${id}`, (client, save) => ({
  title: `Edit client ${client.name}`,
  target: { 'Client ID': client.client_id },
  description: 'If you remove a scope, an audience or a fixed claim, the client’s existing tokens that have it are rejected.',
  fields: clientFields(client),
  command: (_, { name, scopes, audiences, exchangeFrom, claims, tokenType }) => cli('client edit', {
    name, scope: cleared(words(scopes)?.join(',')), audience: repeated(audiences), 'exchange-from': repeated(exchangeFrom),
    claims: claims === '' ? '{}' : claims, 'token-type': tokenType,
  }, client.client_id),
  submit: (_, key, { name, scopes, audiences, exchangeFrom, claims, tokenType }) => withRoleWarnings(save({
    name, scopes: words(scopes), audiences: lines(audiences), exchange_from: lines(exchangeFrom),
    claims: claims === '' ? {} : parseClaims(claims), token_type: tokenType,
  }, key), words(scopes)),
  then: presentRoleWarnings,
}));

export const rotateClientSecret = ({ client_id: id, name }) => openDialog({
  title: `Rotate the secret of ${name}`,
  target: { 'Client ID': id },
  description: 'Tokens that the client has already obtained stay valid. After a leak, also revoke its ID as a subject.',
  fields: [overlapField],
  warning: overlapWarning,
  command: ({ overlap }) => cli('client rotate', { overlap }, id),
  button: 'Rotate secret',
  submit: ({ overlap }, key) => post(path`/clients/${id}/secret`, { overlap_seconds: seconds(overlap) }, key),
  then: presentClientSecret,
});

export const removeClient = ({ client_id: id, name }) => openDialog({
  title: `Remove client ${name}?`,
  target: { 'Client ID': id },
  description: 'Its secret stops working, and all tokens issued to it are rejected.',
  command: () => cli('client remove', {}, id),
  button: 'Remove', isDestructive: true,
  submit: (_, key) => remove(path`/clients/${id}`, key),
  then: returnTo('#/clients'),
});
