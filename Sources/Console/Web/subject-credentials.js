// The certificates and OAuth clients that have the name of a subject.

import { get } from './api.js';
import { h, link } from './dom.js';
import { lastUse } from './last-use.js';
import { listNote, rowsMax, table } from './listing.js';
import { addressOfItem, canOpen } from './routes.js';
import { hasScope } from './session.js';
import { dayMs, now, shortId } from './text.js';
import { tokenStatuses } from './token-text.js';
import { badge, panel, unavailable } from './widgets.js';

const kinds = { certificate: 'Certificate', client: 'OAuth client' };
const states = { ...tokenStatuses, works: tokenStatuses.active, unrevoked: ['neutral', 'Not revoked'] };

export async function readCredentials(subject) {
  const items = await (hasScope('admin') ? readAccess(subject) : readLists(subject));
  return items.filter(item => item.name === subject || item.id === subject);
}

async function readAccess(subject) {
  // A time in the future leaves out what the subject has issued, which for a backend is every key.
  const since = Math.floor((now() + dayMs) / 1000);
  const { items } = await get('/access', { of: subject, since });
  return items.filter(item => item.own && item.kind in kinds);
}

/** These lists do not say whether a credential works. */
async function readLists(subject) {
  const [certificates, clients] = await Promise.all([
    canOpen('certificates') ? get('/certificates', { recursion: 1, filter: `name eq ${subject}` }) : [],
    canOpen('clients') ? get('/clients', { name: subject, limit: rowsMax + 1 }) : [],
  ]);
  const describe = (item, kind, id) => ({ ...item, kind, id, state: item.revoked ? 'revoked' : 'unrevoked' });
  return [
    ...certificates.filter(({ type }) => type !== 'server').map(certificate => describe(certificate, 'certificate', certificate.fingerprint)),
    ...clients.map(client => describe(client, 'client', client.client_id)),
  ];
}

/** @param {object[] | Error} items */
export function credentialPanel(items) {
  const title = 'Certificates and OAuth clients';
  if (items instanceof Error) return panel(title, null, unavailable(items));
  return items.length > 0 && panel(title, null,
    items.length > rowsMax && listNote(`Only the first ${rowsMax} are shown.`),
    table(items.slice(0, rowsMax), item => item.id, {
      ID: item => link(addressOfItem(item), h('code', shortId(item.id))),
      Type: item => kinds[item.kind],
      Status: item => h('span', { 'data-status': true }, badge(...states[item.state])),
      'Last used': lastUse,
    }));
}
