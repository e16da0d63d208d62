// The stored tokens.

import { revokeAccess } from './actions-access.js';
import { createAPIKey, keyExpiry, rotateAPIKey } from './actions-api-keys.js';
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
const keyHint = token => h('code', `${token.prefix ? `${token.prefix}_` : ''}…${token.last_four ?? ''}`);

const statuses = { active: ['ok', 'Active'], expired: ['neutral', 'Expired'], revoked: ['bad', 'Revoked'] };
const statusField = { name: 'status', label: 'Status', options: [['', 'Any status'], ...Object.entries(statuses).map(([name, [, label]]) => [name, label])] };
const status = token => badge(...statuses[statusOf(token)]);

function statusOf(token) {
  if (token.revoked) return 'revoked';
  return hasExpired(token) ? 'expired' : 'active';
}

/** The member finds exact names, IDs and subjects in an index, so this also reaches tokens that the search has not read yet. */
async function exactMatches(text, { order, ...filter }) {
  const lists = await Promise.all(['name_or_id', 'subject'].map(name => get('/tokens', { ...filter, [name]: text, limit: 50 })));
  return lists.flat();
}

async function all(view) {
  const wanted = view.query.get('status'), filter = { order: 'newest', scope: view.query.get('scope') || null, ...unusedQuery(view) };
  const admits = token => !wanted || statusOf(token) === wanted, text = view.query.get('about');
  const { items: found, next, isPartial } = await searchPages('/tokens', view, ['id', 'name', 'subject'], filter, admits);
  const exact = isPartial && text && !view.query.get('after') ? (await exactMatches(text, filter)).filter(admits) : [];
  const items = [...new Map([...exact, ...found].map(token => [token.id, token])).values()];
  return [
    pageHeader(view.title, hasScope('read')
      ? 'API keys, and tokens that have a name or the admin scope, newest first. Other tokens are not stored.'
      : 'API keys and named tokens that were issued through your role, newest first. Other tokens are not stored.',
    changeButtonIf(may('revoke'), 'Revoke access', revokeAccess), changeButtonIf(may('tokens'), 'Create API key', createAPIKey),
    changeButtonIf(may('tokens'), 'Create token', createToken, 'primary')),
    panel(null, null,
      searchForm(view, { name: 'about', label: 'Search tokens', placeholder: 'Name, subject or ID' },
        { name: 'scope', label: 'Grants scope', placeholder: 'Any scope' }, statusField, unusedField),
      table(items, {
        Name: token => [link(address('tokens', token.id), token.name || token.id), token.api_key && h('div.small.muted', 'API key ', keyHint(token))],
        Subject: token => token.subject,
        Scopes: token => tags(token.scopes),
        Status: status,
        Expires: token => expiry(keyExpiry(token.expires_at)),
        'Last used': lastUse,
        Actions: token => isActive(token) && changeButtonIf(may('revoke', token.subject), 'Revoke', () => revokeToken(token), 'small'),
      }, isPartial ? 'No tokens match so far. Go to the next page to search older ones.' : view.query.size ? 'No tokens match your search.' : 'No tokens are stored.'),
      pager(view, 'after', next)),
  ];
}

async function details(view) {
  const token = await get(path`/tokens/${view.id}`);
  return [
    detailsHeader(view, token.name || token.id, status(token),
      changeButtonIf(may('revoke', token.subject), 'Revoke access', () => revokeAccess(token.subject, 'owner')),
      isActive(token) && token.api_key && changeButtonIf(may('tokens', token.subject), 'Rotate', () => rotateAPIKey(token)),
      isActive(token) && changeButtonIf(may('revoke', token.subject), token.api_key ? 'Revoke key' : 'Revoke token', () => revokeToken(token), 'danger')),
    panel(null, null, facts({
      ID: h('code', token.id),
      'API key': token.api_key && keyHint(token),
      Subject: token.subject,
      Scopes: tags(token.scopes),
      Audience: token.audience?.length ? tags(token.audience) : null,
      Metadata: token.metadata && h('code', JSON.stringify(token.metadata)),
      Expires: expiry(keyExpiry(token.expires_at)),
      'Previous secret ends': token.previous_expires_at && timestamp(token.previous_expires_at),
      'Last used': lastUse(token),
      'Signing key': token.key_id && itemLink(canOpen('keys') && address('keys', token.key_id), h('code', token.key_id)),
      Created: timestamp(token.created_at),
      'Created by': creator(token),
      'Issued through role': token.role && link(address('roles', token.role), token.role),
    })),
  ];
}
