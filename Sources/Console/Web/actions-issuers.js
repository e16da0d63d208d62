// The dialogs that manage external issuers and their rules.

import { path, post, remove } from './api.js';
import { openDialog, returnTo } from './dialog.js';
import { openEditDialog } from './edit-dialog.js';
import { pemField } from './fields.js';
import { forceField } from './fields.js';
import { commaList, durationText, lines, optional, seconds, words } from './input.js';
import { presentRoleWarnings, withRoleWarnings } from './role-warnings.js';
import { address } from './routes.js';
import { cleared, cli } from './shell.js';

const issuerFields = (issuer = {}) => [
  {
    name: 'audiences', label: 'Audiences', value: issuer.audiences?.join(' '),
    hint: 'A token must have one of these audiences (aud), separated by spaces. Required unless you set a client ID.',
  },
  { name: 'clientId', label: 'Client ID', value: issuer.client_id, hint: 'Optional. Lets users sign in with this provider.' },
  {
    name: 'loginScopes', label: 'Sign-in scopes', value: issuer.login_scopes?.join(' '),
    hint: 'Optional. Separated by spaces. The default is profile, email and offline_access.',
  },
  { name: 'discoveryUrl', label: 'Discovery URL', value: issuer.discovery_url, hint: 'Optional. Needed if the discovery document is not below the issuer URL.' },
  { name: 'audienceClaim', label: 'Audience claim', value: issuer.audience_claim, hint: 'Optional. The claim that holds the audience in tokens without aud.' },
  { name: 'subjectClaim', label: 'Subject claim', value: issuer.subject_claim, hint: 'Optional. The claim that holds the subject in tokens without sub.' },
  { name: 'keysUrl', label: 'JWKS URL', value: issuer.keys_url, hint: 'Optional. By default, the keys are found by OpenID Connect discovery.' },
  pemField('certificate', { name: 'ca', label: 'CA certificate', value: issuer.ca?.trim(), hint: 'Optional. Needed if the issuer’s server uses a private CA.' }),
];

export const addIssuer = () => openDialog({
  title: 'Add an issuer',
  description: 'The issuer’s tokens are rejected until you add a rule that matches them.',
  fields: [
    { name: 'name', label: 'Name', required: true, hint: 'The subjects of its tokens become NAME:SUB.' },
    { name: 'issuer', label: 'Issuer URL', required: true, hint: 'It must match the iss claim exactly.' },
    ...issuerFields(),
  ],
  command: ({ name, issuer, audiences, clientId, loginScopes, discoveryUrl, audienceClaim, subjectClaim, keysUrl, ca }) => cli('issuer add', {
    issuer, audience: words(audiences), 'client-id': clientId, 'login-scope': words(loginScopes), 'discovery-url': discoveryUrl,
    'audience-claim': audienceClaim, 'subject-claim': subjectClaim, 'keys-url': keysUrl, 'issuer-ca': ca && 'FILE',
  }, name),
  button: 'Add issuer',
  submit: ({ name, issuer, audiences, clientId, loginScopes, discoveryUrl, audienceClaim, subjectClaim, keysUrl, ca }, key) => post('/issuers', {
    name, issuer, audiences: optional(words(audiences)), client_id: optional(clientId), keys_url: optional(keysUrl), ca: optional(ca),
    login_scopes: optional(words(loginScopes)), discovery_url: optional(discoveryUrl),
    audience_claim: optional(audienceClaim), subject_claim: optional(subjectClaim),
  }, key),
  then: (_, { name }) => returnTo(address('issuers', name))(),
});

export const editIssuer = ({ name }) => openEditDialog(path`/issuers/${name}`, (issuer, save) => ({
  title: `Edit issuer ${issuer.name}`,
  fields: [
    ...issuerFields(issuer),
    { name: 'refresh', label: 'Key refresh interval', value: durationText(issuer.refresh_seconds), required: true },
  ],
  command: (_, { audiences, clientId, loginScopes, discoveryUrl, audienceClaim, subjectClaim, keysUrl, ca, refresh }) => cli('issuer edit', {
    audience: words(audiences), 'client-id': cleared(clientId), 'keys-url': cleared(keysUrl), 'issuer-ca': ca ? 'FILE' : cleared(ca), refresh,
    'login-scope': loginScopes ? words(loginScopes) : cleared(loginScopes), 'discovery-url': cleared(discoveryUrl),
    'audience-claim': cleared(audienceClaim), 'subject-claim': cleared(subjectClaim),
  }, issuer.name),
  submit: (_, key, { audiences, clientId, loginScopes, discoveryUrl, audienceClaim, subjectClaim, keysUrl, ca, refresh }) => save({
    audiences: words(audiences), client_id: clientId, keys_url: keysUrl, ca, refresh_seconds: seconds(refresh),
    login_scopes: words(loginScopes), discovery_url: discoveryUrl, audience_claim: audienceClaim, subject_claim: subjectClaim,
  }, key),
}));

export const removeIssuer = ({ name }) => openDialog({
  title: `Remove issuer ${name}?`,
  description: 'Members will reject its tokens, and all tokens that were obtained with them.',
  command: () => cli('issuer remove', {}, name),
  button: 'Remove', isDestructive: true,
  submit: (_, key) => remove(path`/issuers/${name}`, key),
  then: returnTo('#/issuers'),
});

/** Turns lines of CLAIM=VALUE into the values allowed for each claim. */
function parseConditions(text) {
  const conditions = new Map();
  for (const line of lines(text)) {
    const [, claim, value] = /^([^=]+)=(.*)$/.exec(line) ?? [];
    if (!claim) throw new Error(`“${line}” is not a valid condition. Write CLAIM=VALUE.`);
    conditions.set(claim, [...conditions.get(claim) ?? [], value]);
  }
  return Object.fromEntries(conditions);
}

const conditionLines = match => Object.entries(match).flatMap(([claim, values]) => values.map(value => `${claim}=${value}`)).join('\n');

const ruleFields = (rule = {}) => [
  {
    name: 'conditions', label: 'Conditions', type: 'textarea', value: conditionLines(rule.match ?? {}), required: true,
    hint: 'One CLAIM=VALUE per line. Every claim must match; repeat a claim to allow several values. * matches anything except /, and ** matches anything.',
  },
  { name: 'scopes', label: 'Scopes', value: rule.scopes?.join(' '), required: true, hint: 'Separated by spaces.' },
  {
    name: 'audiences', label: 'Audiences', type: 'textarea', value: rule.audiences?.join('\n'),
    hint: 'The audiences (aud) for which matching tokens may be exchanged, one per line. Use @cluster for this cluster’s API. Required with the scopes read, write and sign.',
  },
  { name: 'projects', label: 'Projects', value: rule.projects?.join(', '), hint: 'Optional. Restricts the tokens to these projects, separated by commas.' },
];

export const addRule = issuer => openDialog({
  title: `Add a rule to ${issuer.name}`,
  description: 'A token gets the scopes of every rule that it matches.',
  fields: [...ruleFields(), { name: 'name', label: 'Name', hint: 'Optional. The default is a number.' }],
  command: ({ conditions, scopes, audiences, projects, name }) => cli('issuer rule add', {
    match: lines(conditions), scope: words(scopes).join(','), audience: lines(audiences), project: commaList(projects), name,
  }, issuer.name),
  button: 'Add rule',
  submit: ({ conditions, scopes, audiences, projects, name }, key) => withRoleWarnings(post(path`/issuers/${issuer.name}/rules`, {
    match: parseConditions(conditions), scopes: words(scopes), projects: optional(commaList(projects)), name: optional(name),
    audiences: optional(lines(audiences)),
  }, key), words(scopes)),
  then: presentRoleWarnings,
});

/** The API replaces all rules together, so that the edited one keeps its place. */
export const editRule = ({ name: issuerName }, { name }) => openEditDialog(path`/issuers/${issuerName}`, (issuer, save) => {
  const stored = issuer.rules.find(rule => rule.name === name);
  if (!stored) throw new Error(`The rule ${name} has been removed.`);
  const edited = ({ conditions, scopes, audiences, projects }) => ({
    ...stored, match: conditions === undefined ? stored.match : parseConditions(conditions), scopes: words(scopes) ?? stored.scopes,
    audiences: lines(audiences) ?? stored.audiences, projects: commaList(projects) ?? stored.projects,
  });
  return {
    title: `Edit rule ${name} of ${issuer.name}`,
    description: 'If the rule grants less afterwards, the tokens that were obtained through it are rejected. Other tokens keep working.',
    fields: ruleFields(stored),
    // A mistake in such a rule signs out its administrators, who then cannot correct it.
    confirmation: () => stored.scopes.includes('admin') && name,
    submit: (values, key, changed) =>
      withRoleWarnings(save({ rules: issuer.rules.map(rule => (rule === stored ? edited(changed) : rule)) }, key), words(values.scopes)),
    then: presentRoleWarnings,
  };
});

export const removeRule = (issuer, rule) => openDialog({
  title: `Remove rule ${rule.name} of ${issuer.name}?`,
  description: `Tokens from ${issuer.name} will no longer get scopes from this rule.`,
  fields: [forceField],
  command: ({ force }) => cli('issuer rule remove', { force }, issuer.name, rule.name),
  button: 'Remove', isDestructive: true,
  submit: ({ force }, key) => remove(path`/issuers/${issuer.name}/rules/${rule.name}` + (force ? '?force=true' : ''), key),
});
