// The dialogs that manage trusted client CAs and their certificate revocation lists (CRLs).

import { path, post, remove, request } from './api.js';
import { withCommands } from './certificate-status.js';
import { accessBody, accessChangeOptions, accessChanges, accessFields, accessOptions, accessWarning, typeField } from './client-access.js';
import { closeDialog, openDialog, presentResult, returnTo } from './dialog.js';
import { h } from './dom.js';
import { openEditDialog } from './edit-dialog.js';
import { forceField, pemField } from './fields.js';
import { durationText, optional, seconds } from './input.js';
import { extractDer } from './pem.js';
import { cleared, cli } from './shell.js';
import { notice } from './widgets.js';

/** Shows whom the change affects. */
function presentImpact(result) {
  if (!result?.warnings?.length) return closeDialog();
  presentResult('The change was made', notice('warn', 'Effects on clients', result.warnings.map(text => h('p', withCommands(text)))));
}

const crlFields = (authority = {}) => [
  { name: 'crlUrl', label: 'CRL URL', value: authority.crl_url, hint: 'Optional. The leader fetches the CRL from this HTTP or HTTPS URL.' },
  {
    name: 'crlOverdue', label: 'When the CRL is overdue or missing', value: authority.crl_overdue,
    options: [['refuse', 'Reject the CA’s certificates'], ['warn', 'Accept them and warn']],
  },
  pemField('certificate', {
    name: 'crlCa', label: 'CA of the CRL server', value: authority.crl_ca?.trim(),
    hint: 'Optional. Needed if the HTTPS server uses a private CA.',
  }),
];

const authorityWarning = type => accessWarning('Every client with a certificate from this CA will be a cluster administrator.', type);

export const addAuthority = () => openDialog({
  title: 'Add a trusted CA',
  description: 'Every member will accept all client certificates that this CA issues.',
  fields: [
    { name: 'name', label: 'Name', required: true },
    pemField('certificate', { name: 'certificate', label: 'CA certificate', required: true }),
    typeField, ...accessFields(), ...crlFields(),
  ],
  warning: authorityWarning(),
  command: values => cli('authority add', {
    name: values.name, type: values.type, ...accessOptions(values), 'crl-url': values.crlUrl, 'crl-overdue': values.crlOverdue,
    'crl-ca': values.crlCa && 'SERVER_CA_FILE',
  }, 'FILE'),
  button: 'Add CA',
  submit: (values, key) => post('/authorities', {
    name: values.name, certificate: values.certificate, type: values.type, ...accessBody(values),
    crl_url: optional(values.crlUrl), crl_ca: optional(values.crlCa), crl_overdue: values.crlOverdue,
  }, key),
  then: presentImpact,
});

export const editAuthority = ({ fingerprint }) => openEditDialog(path`/authorities/${fingerprint}`, (authority, save) => ({
  title: `Edit CA ${authority.name}`,
  target: { Fingerprint: authority.fingerprint },
  fields: [
    { name: 'name', label: 'Name', value: authority.name, required: true },
    { name: 'description', label: 'Description', value: authority.description },
    ...accessFields(authority), ...crlFields(authority),
    { name: 'crlRefresh', label: 'CRL refresh interval', value: durationText(authority.crl_refresh_seconds), required: true },
  ],
  warning: authorityWarning(authority.type),
  command: (_, changed) => cli('authority edit', {
    name: changed.name, description: cleared(changed.description), ...accessChangeOptions(changed),
    'crl-url': cleared(changed.crlUrl), 'crl-overdue': changed.crlOverdue, 'crl-refresh': changed.crlRefresh,
    'crl-ca': changed.crlCa ? 'FILE' : cleared(changed.crlCa),
  }, authority.fingerprint),
  submit: (_, key, changed) => save({
    name: changed.name, description: changed.description, ...accessChanges(changed),
    crl_url: changed.crlUrl, crl_ca: changed.crlCa,
    crl_overdue: changed.crlOverdue, crl_refresh_seconds: seconds(changed.crlRefresh),
  }, key),
  then: presentImpact,
}));

/** A single CRL is sent in DER, because PEM would add a third to its size and could exceed the member's limit. */
function crlFile(pem) {
  const lists = extractDer(pem, 'crl');
  return lists.length === 1 ? new Blob(lists, { type: 'application/pkix-crl' }) : new Blob([pem], { type: 'application/x-pem-file' });
}

export const importCrl = ({ fingerprint, name }) => openDialog({
  title: `Import a CRL for ${name}`,
  target: { Fingerprint: fingerprint },
  description: 'A complete CRL replaces the current one on every member, and a delta CRL updates it.',
  fields: [pemField('crl', { name: 'crl', label: 'CRL', required: true })],
  command: () => cli('authority import-crl', {}, fingerprint, 'FILE'),
  button: 'Import',
  submit: ({ crl }, key) => request(path`/authorities/${fingerprint}/crl`, { method: 'PUT', file: crlFile(crl), key }),
  then: presentImpact,
});

export const fetchCrl = ({ fingerprint, name, crl_url: url }) => openDialog({
  title: `Fetch the CRL of ${name} now?`,
  target: { Fingerprint: fingerprint },
  description: `The CRL is downloaded from ${url} and takes effect on every member.`,
  command: () => cli('authority fetch-crl', {}, fingerprint),
  button: 'Fetch',
  submit: (_, key) => post(path`/authorities/${fingerprint}/crl/fetch`, {}, key),
  then: presentImpact,
});

export const removeAuthority = ({ fingerprint, name, siblings }) => openDialog({
  title: `Remove CA ${name}?`,
  target: { Fingerprint: fingerprint },
  description: siblings?.length
    ? 'The CA stays trusted through its other certificate, which takes over the CRL and its URL.'
    : 'Members will stop accepting the certificates that it issued, unless they are trusted individually.',
  fields: [forceField],
  command: ({ force }) => cli('authority remove', { force }, fingerprint),
  button: 'Remove', isDestructive: true,
  submit: ({ force }, key) => remove(path`/authorities/${fingerprint}` + (force ? '?force=true' : ''), key),
  then: result => {
    returnTo('#/authorities')();
    if (result.warnings?.length) addEventListener('hashchange', () => presentImpact(result), { once: true });
  },
});
