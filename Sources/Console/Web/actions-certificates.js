// The dialogs that add, issue, edit and remove client certificates.

import { path, post, remove } from './api.js';
import { accessBody, accessChangeOptions, accessChanges, accessFields, accessOptions, typeField } from './client-access.js';
import { openDialog, presentResult, returnTo } from './dialog.js';
import { h } from './dom.js';
import { openEditDialog } from './edit-dialog.js';
import { pemField } from './fields.js';
import { optional, wholeNumber } from './input.js';
import { encodeInvitation } from './invitations.js';
import { lifetimeMax, limitHint } from './permissions.js';
import { renewableField } from './renewal-status.js';
import { presentSecret } from './secret.js';
import { cleared, cli, fileName } from './shell.js';
import { copyable } from './widgets.js';

const nameField = { name: 'name', label: 'Name', required: true };
const limitedNameField = () => ({ ...nameField, hint: limitHint('certificates', 'subjects') });
const usualDays = () => Math.max(1, Math.min(90, Math.floor(lifetimeMax('certificates') / 86_400)));

export const addCertificate = () => openDialog({
  title: 'Add a certificate',
  description: 'Trust an existing client certificate on every member.',
  fields: [
    pemField('certificate', { name: 'certificate', label: 'Certificate', required: true }),
    { name: 'name', label: 'Name', hint: 'Optional. The default is the common name.' },
    typeField, ...accessFields(),
  ],
  command: values => cli('trust add-certificate', { name: values.name, type: values.type, ...accessOptions(values) }, 'FILE'),
  button: 'Add certificate',
  submit: (values, key) =>
    post('/certificates', { name: optional(values.name), type: values.type, certificate: values.certificate, ...accessBody(values) }, key),
});

export const issueCertificate = () => openDialog({
  title: 'Issue a certificate',
  description: 'The cluster CA signs a certificate signing request (CSR), and every member trusts the new certificate.',
  fields: [
    limitedNameField(),
    pemField('request', { name: 'request', label: 'Certificate signing request', required: true }),
    { name: 'days', label: 'Lifetime in days', value: String(usualDays()), required: true },
    renewableField(false),
    ...accessFields(),
  ],
  command: values => cli('trust issue', { name: values.name, csr: 'FILE', 'expires-in': `${values.days}d`, renewable: values.renewable, ...accessOptions(values) }),
  button: 'Issue certificate',
  submit: (values, key) => post('/certificates/issue', {
    name: values.name, certificate_request: values.request, days: wholeNumber(values.days), renewable: values.renewable,
    ...accessBody(values),
  }, key),
  then: (issued, { name }) => presentResult(`Certificate ${name} issued`, h('p', 'Give it to the owner of the private key.'), copyable(issued.certificate)),
});

export const createEnrollmentToken = () => openDialog({
  title: 'Create an enrollment token',
  description: 'A client uses this token once to add its own certificate, for example with “incus remote add”.',
  fields: [limitedNameField(), ...accessFields()],
  command: values => cli('trust add', accessOptions(values), values.name),
  button: 'Create token',
  submit: (values, key) => post('/certificates', { name: values.name, type: 'client', token: true, ...accessBody(values) }, key),
  then: (operation, { name }) => presentSecret(`Enrollment token for ${name}`, encodeInvitation({ client_name: name }, operation.metadata)),
});

export const editCertificate = ({ fingerprint }) => openEditDialog(path`/certificates/${fingerprint}`, (certificate, save) => ({
  title: `Edit certificate ${certificate.name}`,
  target: { Fingerprint: certificate.fingerprint },
  fields: [
    { ...nameField, value: certificate.name },
    { name: 'description', label: 'Description', value: certificate.description },
    ...accessFields(certificate),
    { ...renewableField(certificate.renewable), when: () => certificate.issued_by_cluster !== false },
    pemField('certificate', {
      name: 'certificate', label: 'Replacement certificate',
      hint: 'Optional. The current certificate is no longer trusted after it is replaced.',
    }),
  ],
  command: (values, changed) => cli('trust edit', {
    name: changed.name, description: cleared(changed.description), ...accessChangeOptions(values, changed), certificate: changed.certificate && 'FILE',
    renewable: changed.renewable === true, 'no-renewable': changed.renewable === false,
  }, certificate.fingerprint),
  submit: (values, key, changed) => save({
    name: changed.name, description: changed.description, certificate: optional(changed.certificate), ...accessChanges(values, changed),
    renewable: changed.renewable,
  }, key),
  // A replacement has a different fingerprint, and so a different address.
  then: (_, values) => returnTo(values.certificate ? '#/certificates' : location.hash)(),
}));

export const removeCertificate = ({ fingerprint, name, renewable, previous }) => openDialog({
  title: `Remove certificate ${name}?`,
  target: { Fingerprint: fingerprint },
  description: renewable || previous
    ? 'Members stop trusting it and the tokens signed with its key. Its current and previous certificates are also revoked.'
    : 'Members stop trusting it and the tokens signed with its key. If the cluster CA issued it, the cluster’s CRL lists it until you add it again. If its key was compromised, revoke it instead.',
  command: () => cli('trust remove', {}, fingerprint),
  button: 'Remove', isDestructive: true,
  submit: (_, key) => remove(path`/certificates/${fingerprint}`, key),
  then: returnTo('#/certificates'),
});

/** A command that renews a certificate with exactly the issuer and the access that it has now. */
export function renewalCommand({ fingerprint, name, type, restricted, projects, issued_by_cluster: isIssuedByCluster }) {
  // `trust issue` cannot express these, and would grant more or leave the issuer's CRL. Replacing the certificate keeps the entry's access.
  const needsReplacement = !isIssuedByCluster || type !== 'client' || projects.some(project => project.includes(','));
  if (needsReplacement) return cli('trust edit', { certificate: 'NEW.crt' }, fingerprint);
  return cli('trust issue', { name, restricted, admin: !restricted, project: restricted && projects.join(','), out: fileName(name) });
}
