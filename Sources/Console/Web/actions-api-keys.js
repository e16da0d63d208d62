// The dialogs that create, edit and rotate an API key, and that suspend its subject.

import { grantFields } from './actions-tokens.js';
import { patch, path, post } from './api.js';
import { closeDialog, openDialog, presentResult } from './dialog.js';
import { h } from './dom.js';
import { openEditDialog } from './edit-dialog.js';
import { overlapField, overlapWarning, reasonField } from './fields.js';
import { durationText, optional, parseJSON, seconds, words } from './input.js';
import { lifetimeMax } from './permissions.js';
import { remainder } from './plan.js';
import { presentSecret } from './secret.js';
import { hasScope } from './session.js';
import { cleared, cli } from './shell.js';
import { dateTime } from './text.js';
import { tokenName, tokenStatuses, tokenTarget } from './token-text.js';
import { notice } from './widgets.js';

/** The API reports the end of the year 9999 for a key that does not expire. */
export const keyExpiry = time => (time?.startsWith('9999-') ? null : time);

const parseMetadata = text => parseJSON(text, 'The metadata is not valid JSON. Enter an object, such as {"plan": "pro"}.');

const unconfirmed = 'The change is stored, but not every member has confirmed it. Check the Members page.';

async function everywhere(change) {
  const result = await change;
  if (!result.effective_everywhere) throw new Error(unconfirmed);
  return result;
}

/** Edits a key, and returns whether its role can reverse the edit. That is the only notice of this route. */
async function saveEdit(save, body, key) {
  const { result, headers } = await save(body, key, { withHeaders: true });
  await everywhere(result);
  return headers.has('Credence-Notice');
}

const presentReversible = () => presentResult('Saved', notice('warn', 'The role of this key can reverse the change',
  h('p', 'To prevent that, edit the key and clear its role, or revoke it.')));

export const previousSecrets = secrets => secrets?.map(({ last_four: end, expires_at: expiresAt, last_used_on: day }) =>
  h('p', end ? ['The secret ', h('code', `…${end}`)] : 'A previous secret', ` expires ${dateTime(expiresAt)} UTC. `, day ? `Last used on ${day}.` : 'No use has been reported.'));

export const rotationReport = result => [previousSecrets(result.previous_secrets), result.effective_everywhere === false && notice('warn', unconfirmed)];

const presentKey = (title, { token, id, expires_at: expiresAt, ...rotation }) =>
  presentSecret(title, token, h('p.small.muted', `ID: ${id}. ${keyExpiry(expiresAt) ? `Expires ${dateTime(expiresAt)} UTC.` : 'It does not expire.'}`),
    rotationReport(rotation));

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

export const rotateAPIKey = token => openDialog({
  title: `Rotate the API key ${tokenName(token)}`,
  target: tokenTarget(token),
  description: 'The key gets a new secret, and keeps its ID, scopes and expiry.',
  fields: [overlapField],
  warning: overlapWarning,
  command: ({ overlap }) => cli('token rotate', { overlap }, token.id),
  button: 'Rotate key',
  submit: ({ overlap }, key) => post(path`/tokens/${token.id}/rotate`, { overlap_seconds: seconds(overlap) }, key),
  then: rotated => presentKey(`API key ${tokenName(token)} rotated`, rotated),
});

function lifetimeField({ expires_at: expiresAt }) {
  const stored = keyExpiry(expiresAt) ? `The key’s expiry is now ${dateTime(expiresAt, true)} UTC.` : 'The key now has no expiry.';
  return { name: 'lifetime', label: 'Expires in', stored, hint: `For example 90d, or never. If this is empty, the expiry stays the same. ${stored}` };
}

function statusLabel(token) {
  const [, label] = tokenStatuses[token.status];
  return token.disabled && token.status !== 'disabled' ? `${label} and disabled` : label;
}

export const editAPIKey = ({ id }) => openEditDialog(path`/tokens/${id}`, (token, save) => ({
  title: `Edit the API key ${tokenName(token)}`,
  target: { ...tokenTarget(token), Status: statusLabel(token) },
  description: 'The secret stays the same.',
  fields: [
    ...grantFields(token, true).filter(field => field.name !== 'subject').map(field => (field.name === 'name' ? { ...field, value: token.name } : field)),
    lifetimeField(token),
    { name: 'metadata', label: 'Metadata', value: token.metadata && JSON.stringify(token.metadata) },
    { name: 'role', label: 'Role', value: token.role ?? '', when: () => hasScope('admin'), hint: 'Holders of this role can manage the key.' },
  ],
  command: (_, { name, scopes, audience, lifetime, metadata, role }) => cli('token edit', {
    name, scope: words(scopes)?.join(','), audience: words(audience), 'expires-at': lifetime, metadata: metadata === '' ? '{}' : metadata, role: cleared(role),
  }, token.id),
  submit: (_, key, { name, scopes, audience, lifetime, metadata, role }) => saveEdit(save, {
    name, scopes: words(scopes), audience: words(audience), role, metadata: metadata === '' ? {} : parseMetadata(metadata),
    ...(lifetime === 'never' ? { expires_at: null } : { expires_in: seconds(lifetime) }),
  }, key),
  then: isReversible => (isReversible ? presentReversible() : closeDialog()),
}));

export function toggleAPIKey(token) {
  const { id, disabled } = token;
  openDialog({
    title: `${disabled ? 'Enable' : 'Disable'} the API key ${tokenName(token)}?`,
    target: tokenTarget(token),
    description: !disabled && 'Every member rejects the key until it is enabled again.',
    fields: [reasonField],
    command: ({ reason }) => cli('token edit', { enable: disabled, disable: !disabled, reason }, id),
    button: disabled ? 'Enable key' : 'Disable key', isDestructive: !disabled,
    submit: ({ reason }, key) => everywhere(patch(path`/tokens/${id}`, { disabled: !disabled, reason: optional(reason) }, key)),
  });
}

/** @param {boolean} isUnseen the user sees no stored token of the subject, which can still have others */
export const toggleSuspension = (subject, isSuspended, isUnseen) => openDialog(suspensionDialog(subject, isSuspended, isUnseen));

function suspensionDialog(subject, isSuspended, isUnseen) {
  const unseen = isUnseen && !isSuspended;
  const button = isSuspended ? 'Resume' : 'Suspend', verb = button.toLowerCase();

  async function submit({ reason }, key) {
    try {
      return await everywhere(post(`/subjects/${verb}`, { subject, unseen, reason: optional(reason) }, key));
    } catch (error) {
      const mayBeTypo = error.status === 404 && !isSuspended && !unseen;
      if (mayBeTypo) error.nextDialog = { ...suspensionDialog(subject, false, true), button: 'Suspend anyway', edits: { reason } };
      throw error;
    }
  }

  return {
    title: `${button} ${subject}?`,
    description: !isSuspended && 'Every member rejects all of its tokens and API keys, including later ones, until it is resumed. '
      + 'For a person, that includes the unnamed tokens that they created.',
    fields: [reasonField],
    warning: () => unseen && 'No stored token that you can see has this subject. Check its spelling.',
    command: ({ reason }) => cli(`subject ${verb}`, { unseen, reason }, subject),
    button, isDestructive: !isSuspended, submit,
    then: result => (result.still_works_count || result.warnings.length
      ? presentResult(isSuspended ? 'Resumed' : 'Suspended', remainder(result)) : closeDialog()),
  };
}
