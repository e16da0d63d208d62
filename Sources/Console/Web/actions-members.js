// The dialogs that manage members and download a backup.

import { get, path, post, remove, request } from './api.js';
import { openDialog, returnTo, watchUser } from './dialog.js';
import { h } from './dom.js';
import { openEditDialog } from './edit-dialog.js';
import { encodeInvitation } from './invitations.js';
import { presentSecret } from './secret.js';
import { cli } from './shell.js';
import { dateTime } from './text.js';
import { member } from './transport.js';
import { notice } from './widgets.js';

const backupTimeoutMs = 600_000;
const downloadStartMs = 60_000;

export const addMember = () => openDialog({
  title: 'Add a member',
  description: 'This creates a join token. Run “credence init” on the new machine and enter the token when prompted.',
  fields: [
    { name: 'name', label: 'Name of the new member', required: true },
    {
      name: 'verifier', label: 'Verifier', type: 'checkbox',
      hint: 'For an application host. A verifier only verifies tokens, receives no cluster secrets and cannot make changes.',
    },
  ],
  warning: ({ verifier }) => !verifier && 'The new member receives the cluster’s keys, and can act as a cluster administrator.',
  command: ({ name, verifier }) => cli('cluster add', { verifier }, name),
  button: 'Create join token',
  submit: ({ name, verifier }, key) => post('/cluster/members', { server_name: name, verifier }, key),
  then: ({ metadata }, { name }) => presentSecret(`Join token for ${name}`, encodeInvitation({ server_name: name }, metadata),
    h('p.small.muted', `It can be used once, until ${dateTime(metadata.expiresAt)} UTC.`)),
});

export async function removeMember({ name }) {
  const hasMovedOn = watchUser();
  const warning = await get(path`/cluster/members/${name}`).then(
    record => record.removal_warning,
    () => `The console could not check whether other members have all entries. To keep them, run \`credence audit export FILE\` on ${name}.`);
  if (hasMovedOn()) return;
  confirmRemoval(name, warning);
}

const confirmRemoval = (name, warning) => openDialog({
  title: `Remove member ${name}?`,
  description: [
    'The member can no longer vote or authenticate to the cluster. To rejoin, it needs an empty data directory and a new join token.',
    warning && notice('warn', 'Export the audit log first', h('p', warning.split('`').map((part, i) => (i % 2 ? h('code', part) : part)))),
  ],
  confirmation: () => name,
  command: () => cli('cluster remove', {}, name),
  button: 'Remove', isDestructive: true,
  submit: (_, key) => remove(path`/cluster/members/${name}`, key),
  then: returnTo('#/members'),
});

export const transferLeadership = ({ name }) => openDialog({
  title: `Transfer leadership to ${name}?`,
  description: 'Changes pause briefly. Token verification continues.',
  command: () => cli('cluster transfer', {}, name),
  button: 'Transfer',
  submit: (_, key) => post('/cluster/leader', { member: name }, key),
});

export const changeRole = ({ name }) => openEditDialog(path`/cluster/members/${name}`, (record, save) => ({
  title: `Change the role of ${name}`,
  description: 'A majority of the voters must be online for the cluster to work. Replicas serve requests but do not vote.',
  fields: [{
    name: 'role', label: 'Role', value: record.role,
    options: [['automatic', 'Automatic (votes when a voter is needed)'], ['voter', 'Voter'], ['replica', 'Replica']],
  }],
  command: ({ role }) => cli('cluster role', {}, name, role),
  submit: ({ role }, key) => save({ role }, key),
}));

export const downloadBackup = () => openDialog({
  title: `Download a backup from ${member.name}`,
  description: 'You need this passphrase to restore the backup. Credence does not store it, so keep it safe and separate from the file.',
  fields: [{ name: 'passphrase', label: 'Passphrase', type: 'password', required: true }],
  command: () => cli('snapshot save', { 'snapshot-passphrase-file': 'FILE' }, 'credence.snapshot'),
  button: 'Download',
  submit: async ({ passphrase }) => {
    const response = await request('/snapshot', { method: 'POST', body: { passphrase }, raw: true, timeout: backupTimeoutMs });
    const url = URL.createObjectURL(await response.blob());
    const name = /filename="([\w.-]+)"/.exec(response.headers.get('Content-Disposition'))?.[1] ?? 'credence.snapshot';
    h('a', { href: url, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(url), downloadStartMs);
  },
});
