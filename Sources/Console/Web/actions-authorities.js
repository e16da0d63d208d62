// The dialogs that manage trusted client CAs and their certificate revocation lists (CRLs).

import { path, remove, request } from './api.js';
import { withCommands } from './certificate-status.js';
import { accessBadge, accessBody, accessChangeOptions, accessChanges, accessFields, accessOptions, typeField } from './client-access.js';
import { closeDialog, openDialog, presentResult, returnTo } from './dialog.js';
import { h } from './dom.js';
import { openEditDialog } from './edit-dialog.js';
import { forceField, pemField } from './fields.js';
import { durationText, optional, seconds } from './input.js';
import { extractDer } from './pem.js';
import { cleared, cli } from './shell.js';
import { count } from './text.js';
import { notice, tags } from './widgets.js';

/** Adds the member's note to the result of a request with `withHeaders`. A header is read as Latin-1, but the note is in UTF-8. */
async function withNote(pending) {
  const { result, headers } = await pending;
  const bytes = Uint8Array.from(headers.get('Credence-Notice') ?? '', character => character.charCodeAt(0));
  return { ...result, note: new TextDecoder().decode(bytes) };
}

/** Shows whom the change affects. */
function presentImpact(result) {
  const { warnings = [], note, authorities } = result ?? {};
  if (!warnings.length && !note && !authorities) return closeDialog();
  presentResult('The change was made', [
    authorities?.map(describeTrust),
    warnings.length > 0 && notice('warn', 'Effects on clients', warnings.map(text => h('p', withCommands(text)))),
    note && h('p', withCommands(note)),
  ]);
}

const describeTrust = authority => h('p', h('span.tags', h('strong', authority.name), accessBadge(authority), authority.restricted && tags(authority.projects),
  authority.crl ? `CRL with ${count(authority.crl.entries + (authority.crl.kept_entries ?? 0), 'revocation', 'revocations')}` : 'No CRL'));

/** The values of `crl_overdue`, with their labels. The first is the default. */
export const overduePolicies = {
  refuse: 'Reject certificates',
  'ignore-delta': 'Reject, but do not require delta CRLs',
  warn: 'Accept certificates and warn',
};

const crlFields = (authority = {}) => [
  {
    name: 'crlOverdue', label: 'When the CRL is overdue or missing', value: authority.crl_overdue,
    options: Object.entries(overduePolicies),
  },
  pemField('certificate', {
    name: 'crlCa', label: 'CA of the CRL server', value: authority.crl_ca?.trim(),
    hint: 'Optional. Needed if the HTTPS server uses a private CA.',
  }),
];

const urlsOf = ({ crlUrl }) => crlUrl.split('\n').map(line => line.trim()).filter(Boolean);
/** One URL without a file is saved even if its server is down, but only for a single CA. */
const hasOnlyOneUrl = values => !values.crls && urlsOf(values).length <= 1;

function crlOptions(values) {
  if (hasOnlyOneUrl(values)) return { 'crl-url': values.crlUrl };
  return { crl: [values.crls && 'CRL_FILE', ...urlsOf(values)] };
}

function crlBody(values) {
  if (hasOnlyOneUrl(values)) return { crl_url: optional(values.crlUrl) };
  return { crls: values.crls ? [values.crls] : [], crl_urls: urlsOf(values) };
}

export const addAuthority = () => openDialog({
  title: 'Add a trusted CA',
  description: 'Every member will accept all client certificates that this CA issues.',
  fields: [
    pemField('authority', {
      name: 'certificate', label: 'CA certificate', required: true,
      hint: 'One certificate or a chain, optionally with CRLs. Paste PEM, or choose a PEM, DER or PKCS #7 file. Private keys are never sent.',
    }),
    { name: 'name', label: 'Name', hint: 'Optional. The default is the common name. In a chain, it names the issuing CA.' },
    typeField, ...accessFields(),
    pemField('crl', { name: 'crls', label: 'CRL files', hint: 'Optional. In a chain, each CA needs a CRL file or a CRL URL if any has one.' }),
    { name: 'crlUrl', label: 'CRL URL', type: 'textarea', hint: 'Optional, with one HTTP or HTTPS URL on each line. The leader fetches the CRLs from there.' },
    ...crlFields(),
  ],
  command: values => cli('authority add', {
    name: values.name, type: values.type, ...accessOptions(values), ...crlOptions(values), 'crl-overdue': values.crlOverdue,
    'crl-ca': values.crlCa && 'SERVER_CA_FILE',
  }, 'FILE'),
  button: 'Add CA',
  submit: (values, key) => {
    const body = {
      name: optional(values.name), certificate: values.certificate, type: values.type, ...accessBody(values),
      ...crlBody(values), crl_ca: optional(values.crlCa), crl_overdue: values.crlOverdue,
    };
    return withNote(request('/authorities', { method: 'POST', body, key, withHeaders: true }));
  },
  then: presentImpact,
});

export const editAuthority = ({ fingerprint }) => openEditDialog(path`/authorities/${fingerprint}`, (authority, save) => ({
  title: `Edit CA ${authority.name}`,
  target: { Fingerprint: authority.fingerprint },
  fields: [
    { name: 'name', label: 'Name', value: authority.name, required: true },
    { name: 'description', label: 'Description', value: authority.description },
    ...accessFields(authority),
    { name: 'crlUrl', label: 'CRL URL', value: authority.crl_url, hint: 'Optional. The leader fetches the CRL from this HTTP or HTTPS URL.' },
    ...crlFields(authority),
    { name: 'crlRefresh', label: 'CRL refresh interval', value: durationText(authority.crl_refresh_seconds), required: true },
  ],
  command: (values, changed) => cli('authority edit', {
    name: changed.name, description: cleared(changed.description), ...accessChangeOptions(values, changed),
    'crl-url': cleared(changed.crlUrl), 'crl-overdue': changed.crlOverdue, 'crl-refresh': changed.crlRefresh,
    'crl-ca': changed.crlCa ? 'FILE' : cleared(changed.crlCa),
  }, authority.fingerprint),
  submit: (values, key, changed) => {
    const body = {
      name: changed.name, description: changed.description, ...accessChanges(values, changed),
      crl_url: changed.crlUrl, crl_ca: changed.crlCa,
      crl_overdue: changed.crlOverdue, crl_refresh_seconds: seconds(changed.crlRefresh),
    };
    return changed.crlUrl || changed.crlOverdue ? withNote(save(body, key, { withHeaders: true })) : save(body, key);
  },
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
  description: 'Every member will enforce this complete or delta CRL. Earlier revocations stay in effect, unless it releases a hold.',
  fields: [pemField('crl', { name: 'crl', label: 'CRL', required: true })],
  command: () => cli('authority import-crl', {}, fingerprint, 'FILE'),
  button: 'Import',
  submit: ({ crl }, key) => withNote(request(path`/authorities/${fingerprint}/crl`, { method: 'PUT', file: crlFile(crl), key, withHeaders: true })),
  then: presentImpact,
});

export const fetchCrl = ({ fingerprint, name, crl_url: url }) => openDialog({
  title: `Fetch the CRL of ${name} now?`,
  target: { Fingerprint: fingerprint },
  description: `The CRL is downloaded from ${url} and takes effect on every member.`,
  command: () => cli('authority fetch-crl', {}, fingerprint),
  button: 'Fetch',
  submit: (_, key) => withNote(request(path`/authorities/${fingerprint}/crl/fetch`, { method: 'POST', body: {}, key, withHeaders: true })),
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
