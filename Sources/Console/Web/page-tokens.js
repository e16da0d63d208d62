// The stored tokens.

import { revokeAccess } from './actions-access.js';
import { revokeToken } from './actions-revocations.js';
import { createToken } from './actions-tokens.js';
import { get, path } from './api.js';
import { changeButtonIf } from './dialog.js';
import { h, link } from './dom.js';
import { lastUse, unusedField, unusedQuery } from './last-use.js';
import { pager, searchForm, searchPages, table } from './listing.js';
import { may } from './permissions.js';
import { address, canOpen } from './routes.js';
import { hasScope } from './session.js';
import { msUntil, principal } from './text.js';
import { badge, detailsHeader, expiry, facts, itemLink, pageHeader, panel, tags, timestamp } from './widgets.js';

/** @param {import('./router.js').View} view */
export default view => (view.id ? details(view) : all(view));

const hasExpired = token => Boolean(token.expires_at) && msUntil(token.expires_at) <= 0;
const isActive = token => statusOf(token) === 'active';
const creator = token => principal(token.created_by, token.created_by_name);

const statuses = { active: ['ok', 'Active'], expired: ['neutral', 'Expired'], revoked: ['bad', 'Revoked'] };
const statusField = { name: 'status', label: 'Status', options: [['', 'Any status'], ...Object.entries(statuses).map(([name, [, label]]) => [name, label])] };
const status = token => badge(...statuses[statusOf(token)]);

function statusOf(token) {
  if (token.revoked) return 'revoked';
  return hasExpired(token) ? 'expired' : 'active';
}

async function all(view) {
  const wanted = view.query.get('status'), filter = { order: 'newest', scope: view.query.get('scope') || null, ...unusedQuery(view) };
  const { items, next } = await searchPages('/tokens', view, ['id', 'name', 'subject'], filter, token => !wanted || statusOf(token) === wanted);
  return [
    pageHeader(view.title, hasScope('read')
      ? 'Tokens that have a name or the admin scope, newest first. Other tokens are not stored.'
      : 'Named tokens that were issued through your role, newest first. Other tokens are not stored.',
    changeButtonIf(may('revoke'), 'Revoke access', revokeAccess), changeButtonIf(may('tokens'), 'Create token', createToken, 'primary')),
    panel(null, null,
      searchForm(view, { name: 'about', label: 'Search tokens', placeholder: 'Name, subject or ID' },
        { name: 'scope', label: 'Grants scope', placeholder: 'Any scope' }, statusField, unusedField),
      table(items, {
        Name: token => link(address('tokens', token.id), token.name || token.id),
        Subject: token => token.subject,
        Scopes: token => tags(token.scopes),
        Status: status,
        Expires: token => expiry(token.expires_at),
        'Last used': lastUse,
        Actions: token => isActive(token) && changeButtonIf(may('revoke', token.subject), 'Revoke', () => revokeToken(token), 'small'),
      }, view.query.size ? 'No tokens match your search.' : 'No tokens are stored.'),
      pager(view, 'after', next)),
  ];
}

async function details(view) {
  const token = await get(path`/tokens/${view.id}`);
  return [
    detailsHeader(view, token.name || token.id, status(token),
      changeButtonIf(may('revoke', token.subject), 'Revoke access', () => revokeAccess(token.subject, 'owner')),
      isActive(token) && changeButtonIf(may('revoke', token.subject), 'Revoke token', () => revokeToken(token), 'danger')),
    panel(null, null, facts({
      ID: h('code', token.id),
      Subject: token.subject,
      Scopes: tags(token.scopes),
      Expires: expiry(token.expires_at),
      'Last used': lastUse(token),
      'Signing key': token.key_id && itemLink(canOpen('keys') && address('keys', token.key_id), h('code', token.key_id)),
      Created: timestamp(token.created_at),
      'Created by': creator(token),
      'Issued through role': token.role && link(address('roles', token.role), token.role),
    })),
  ];
}
