// The dialog that creates a token.

import { post } from './api.js';
import { openDialog } from './dialog.js';
import { h } from './dom.js';
import { durationText, optional, seconds, words } from './input.js';
import { allowedPatterns, lifetimeMax, limitHint } from './permissions.js';
import { withRoleWarnings } from './role-warnings.js';
import { presentSecret } from './secret.js';
import { hasScope } from './session.js';
import { cli } from './shell.js';
import { dateTime } from './text.js';

const usualSeconds = 8 * 3_600;

/** The audience of a user whose roles allow exactly one. */
function onlyAudience() {
  const patterns = allowedPatterns('tokens', 'audiences');
  return patterns.length === 1 && !patterns[0].includes('*') ? patterns[0] : undefined;
}

/** The fields that tokens and API keys have in common. */
export const grantFields = (template, isKey = false) => [
  { name: 'name', label: 'Name', required: true, hint: `Identifies the ${isKey ? 'key' : 'token'} in the list.` },
  {
    name: 'subject', label: 'Subject', value: template.subject, required: true,
    hint: limitHint('tokens', 'subjects') ?? `The user or service that the ${isKey ? 'key' : 'token'} represents (sub).`,
  },
  {
    name: 'scopes', label: 'Scopes', value: template.scopes?.join(' '), required: true,
    hint: limitHint('tokens', 'scopes')
      ?? `Separated by spaces, for example orders:read.${isKey ? '' : ' This cluster’s API uses the scopes read, write, sign and admin.'}`,
  },
  {
    name: 'audience', label: 'Audience', value: template.audience?.join(' ') ?? onlyAudience(), required: isKey || !hasScope('admin'),
    hint: limitHint('tokens', 'audiences') ?? `The services that the ${isKey ? 'key' : 'token'} is for (aud), separated by spaces.`
      + (isKey ? '' : ' Use @cluster for this cluster’s API. Required with the scopes read, write and sign.'),
  },
];

/** @param {{ subject?: string, scopes?: string[], audience?: string[], lifetimeSeconds?: number }} [template] values to start from */
export const createToken = (template = {}) => openDialog({
  title: template.subject ? 'Create a similar token' : 'Create a token',
  description: template.subject && 'Only the fields below are copied. Custom claims, projects and a certificate binding are not.',
  fields: [
    ...grantFields(template),
    {
      name: 'lifetime', label: 'Lifetime', required: true,
      hint: lifetimeMax('tokens') < Infinity ? `Your role allows at most ${durationText(lifetimeMax('tokens'))}.` : 'For example 30m, 8h or 7d.',
      value: durationText(Math.min(template.lifetimeSeconds > 0 ? Math.round(template.lifetimeSeconds) : usualSeconds, lifetimeMax('tokens'))),
    },
  ],
  command: ({ name, subject, scopes, audience, lifetime }) =>
    cli('token create', { name, subject, scope: words(scopes).join(','), audience: words(audience), 'expires-in': lifetime }),
  button: 'Create token',
  submit: ({ name, subject, scopes, audience, lifetime }, key) => withRoleWarnings(
    post('/tokens', { name, subject, scopes: words(scopes), audience: optional(words(audience)), expires_in: seconds(lifetime) }, key), words(scopes)),
  then: (created, { name }) =>
    presentSecret(`Token ${name} created`, created.token, h('p.small.muted', `ID: ${created.id}. Expires ${dateTime(created.expires_at)} UTC.`),
      created.notices),
});
