// The dialogs that manage roles.

import { path, post, remove } from './api.js';
import { closeDialog, openDialog, presentResult, watchUser } from './dialog.js';
import { h } from './dom.js';
import { openEditDialog } from './edit-dialog.js';
import { durationText, lines, seconds, words } from './input.js';
import { cleared, cli } from './shell.js';
import { count, number, shortId } from './text.js';

const listedMax = 10;
const permissions = {
  tokens: 'Issue tokens',
  certificates: 'Issue restricted certificates',
  clients: 'Manage OAuth clients',
  revoke: 'Revoke subjects, tokens and certificates',
  audit: 'Read the audit log',
  backup: 'Download encrypted backups',
  introspect: 'Introspect tokens',
};

const allowed = values => Object.keys(permissions).filter(name => values[name]);
const issues = values => values.tokens || values.certificates || values.clients;
const repeated = text => (text === '' ? cleared(text) : lines(text));

const limitFields = (role = {}) => [
  ...Object.entries(permissions).map(([name, label]) => ({ name, label, type: 'checkbox', value: role.allow?.includes(name) ?? false })),
  {
    name: 'subjects', label: 'Subjects', type: 'textarea', value: role.subjects?.join('\n'), required: true,
    when: values => issues(values) || values.revoke,
    hint: 'Token subjects, client IDs and certificate names, one pattern per line. * matches any characters except /, and ** matches any characters.',
  },
  {
    name: 'scopes', label: 'Scopes', value: role.scopes?.join(' '), when: values => values.tokens || values.clients,
    hint: 'Patterns such as shop:*, separated by spaces.',
  },
  {
    name: 'audiences', label: 'Audiences', type: 'textarea', value: role.audiences?.join('\n'),
    when: values => values.tokens || values.clients || values.introspect,
    hint: 'One pattern per line. Use ** for any audience.',
  },
  {
    name: 'projects', label: 'Projects', value: role.projects?.join(' '), when: values => values.certificates,
    hint: 'Patterns, separated by spaces.',
  },
  {
    name: 'lifetime', label: 'Maximum lifetime', value: role.expires_in_max ? durationText(role.expires_in_max) : '', when: issues,
    hint: 'For example 30d. If this is empty, only the cluster’s limits apply.',
  },
];

/** Fields that are undefined are left out. */
const limitsBody = (allow, { subjects, scopes, audiences, projects, lifetime }) => ({
  allow, subjects: lines(subjects), scopes: words(scopes), audiences: lines(audiences), projects: words(projects),
  expires_in_max: lifetime === '' ? 0 : seconds(lifetime),
});

const changedPermissions = (values, changed) => (Object.keys(permissions).some(name => name in changed) ? allowed(values) : undefined);

const preview = (name, body) => post(path`/roles/${name}/preview`, body);
const invalidatesAny = effect => effect.invalidated_tokens > 0 || effect.invalidated_enrollment_tokens > 0 || effect.stopped_clients > 0;
const effectText = (start, effect) => `${start} ${count(effect.invalidated_tokens, 'stored token')} and `
  + `${count(effect.invalidated_enrollment_tokens, 'enrollment token')}. Tokens without a name are not counted.`
  + (effect.stopped_clients ? ` It also stops ${count(effect.stopped_clients, 'OAuth client')}.` : '');

export const createRole = () => openDialog({
  title: 'Create a role',
  description: 'Afterwards, give the scope role:NAME to a token, a client or an issuer rule.',
  fields: [{ name: 'name', label: 'Name', required: true }, ...limitFields()],
  command: values => cli('role create', {
    allow: allowed(values).join(','), subject: lines(values.subjects), scope: words(values.scopes).join(','),
    audience: lines(values.audiences), project: words(values.projects).join(','), 'expires-in-max': values.lifetime,
  }, values.name),
  button: 'Create role',
  submit: (values, key) => post('/roles', { name: values.name, ...limitsBody(allowed(values), values) }, key),
});

const editCommand = (role, values, changed) => cli('role edit', {
  allow: changedPermissions(values, changed)?.join(','), subject: repeated(changed.subjects), scope: cleared(words(changed.scopes)?.join(',')),
  audience: repeated(changed.audiences), project: cleared(words(changed.projects)?.join(',')),
  'expires-in-max': changed.lifetime === '' ? 0 : changed.lifetime,
}, role.name);

export const editRole = ({ name }) => openEditDialog(path`/roles/${name}`, (role, save) => ({
  title: `Edit role ${role.name}`,
  description: 'Tokens that were issued through this role are rejected if they exceed its new limits.',
  fields: limitFields(role),
  command: (values, changed) => editCommand(role, values, changed),
  submit: async (values, key, changed) => {
    const body = limitsBody(changedPermissions(values, changed), changed), effect = await preview(role.name, body);
    return invalidatesAny(effect) ? { effect, body, command: editCommand(role, values, changed) } : { saved: await save(body, key) };
  },
  then: result => (result.saved ? closeDialog() : confirmNarrowing(role, result, save)),
}));

const confirmNarrowing = ({ name }, { effect, body, command }, save) => openDialog({
  title: `Narrow role ${name}?`,
  description: effectText('This invalidates', effect),
  command: () => command,
  button: 'Narrow role', isDestructive: true,
  submit: (_, key) => save(body, key),
});

function presentRemainingCertificates({ certificates }) {
  location.hash = '#/roles';
  if (!certificates.length) return closeDialog();
  presentResult('The role was removed',
    h('p', 'These certificates were issued through it and stay trusted.'),
    h('ul.bullets',
      certificates.slice(0, listedMax).map(({ name, fingerprint }) => h('li', h('strong', name), ' ', h('code', shortId(fingerprint)))),
      certificates.length > listedMax && h('li', `and ${number(certificates.length - listedMax)} more`)));
}

export async function removeRole({ name }) {
  const hasMovedOn = watchUser();
  const effect = await preview(name, { remove: true }).catch(() => null);
  if (hasMovedOn()) return;
  openDialog({
    title: `Remove role ${name}?`,
    description: [
      'Its holders lose its permissions, and all tokens issued through it are rejected. Certificates issued through it stay trusted.',
      effect ? effectText('This invalidates', effect) : 'The affected credentials could not be counted.',
    ],
    command: () => cli('role remove', {}, name),
    button: 'Remove', isDestructive: true,
    submit: (_, key) => remove(path`/roles/${name}`, key),
    then: presentRemainingCertificates,
  });
}
