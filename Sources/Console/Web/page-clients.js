// The OAuth clients.

import { revokeAccess } from './actions-access.js';
import { createClient, editClient, removeClient, rotateClientSecret } from './actions-clients.js';
import { get, path } from './api.js';
import { changeButtonIf } from './dialog.js';
import { h, link } from './dom.js';
import { lastUse, unusedField, unusedQuery, usedOn } from './last-use.js';
import { table } from './listing.js';
import { may } from './permissions.js';
import { address } from './routes.js';
import { emptyText, partialNote, searchPager, searchPages } from './scan.js';
import { searchForm } from './search-form.js';
import { msUntil, principal } from './text.js';
import { badge, detailsHeader, facts, pageHeader, panel, tags, timestamp } from './widgets.js';

/** @param {import('./router.js').View} view */
export default view => (view.id ? details(view) : all(view));

async function all(view) {
  const found = await searchPages('/clients', view, ['client_id', 'name'], { order: 'newest', ...unusedQuery(view) });
  return [
    pageHeader(view.title, 'Applications that get tokens with an OAuth 2.0 client ID and secret, newest first.', changeButtonIf(may('clients'), 'Create client', createClient, 'primary')),
    panel(null, null,
      searchForm(view, { name: 'about', label: 'Search clients', placeholder: 'Name or client ID' }, unusedField),
      partialNote(view, found, 'after'),
      table(found.items, client => client.client_id, {
        Name: client => [link(address('clients', client.client_id), client.name), client.blocked_by && [' ', badge('warn', 'Exceeds its role')]],
        'Client ID': client => h('code', client.client_id),
        Scopes: client => tags(client.scopes),
        Audiences: client => tags(client.audiences),
        'Secret created': client => timestamp(client.secret_since),
        'Last used': lastUse,
        Actions: client => changeButtonIf(may('clients'), 'Edit', () => editClient(client), 'small'),
      }, emptyText(view, found, 'clients', 'There are no clients yet.')),
      searchPager(view, found, 'after')),
  ];
}

async function details(view) {
  const client = await get(path`/clients/${view.id}`), overlapEnd = client.former_secret_until;
  return [
    detailsHeader(view, client.name, null,
      changeButtonIf(may('clients'), 'Edit', () => editClient(client)), changeButtonIf(may('clients'), 'Rotate secret', () => rotateClientSecret(client)),
      changeButtonIf(may('revoke', client.client_id), 'Revoke access', () => revokeAccess(client.client_id)), changeButtonIf(may('clients'), 'Remove', () => removeClient(client), 'danger')),
    panel(null, null, facts({
      'Client ID': h('code', client.client_id),
      Scopes: tags(client.scopes),
      Audiences: tags(client.audiences, 'Not listed'),
      Role: client.role,
      Status: client.blocked_by && 'Stopped, because it exceeds its role',
      'Exchange from': client.exchange_from?.length > 0 && tags(client.exchange_from),
      'Fixed claims': client.claims && h('code', JSON.stringify(client.claims)),
      'Token type (typ)': client.token_type,
      'Secret created': timestamp(client.secret_since),
      'Last used': lastUse({ ...client, previous_secret_last_used_on: null }),
      'Previous secret last used': usedOn(client.previous_secret_last_used_on),
      'Previous secret valid until': overlapEnd && msUntil(overlapEnd) > 0 && timestamp(overlapEnd),
      Created: timestamp(client.created_at),
      'Created by': principal(client.created_by, client.created_by_name),
    })),
  ];
}
