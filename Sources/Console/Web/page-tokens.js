// The stored tokens.

import { revokeAccess } from './actions-access.js';
import { createAPIKey, editAPIKey, keyExpiry, previousSecrets, rotateAPIKey, toggleAPIKey, toggleSuspension } from './actions-api-keys.js';
import { revokeToken } from './actions-revocations.js';
import { createToken } from './actions-tokens.js';
import { get, path, post } from './api.js';
import { changeButtonIf } from './dialog.js';
import { h, link } from './dom.js';
import { lastUse, unusedField, unusedQuery } from './last-use.js';
import { pager, searchPages, table } from './listing.js';
import { may } from './permissions.js';
import { describeReason } from './reasons.js';
import { address, canOpen } from './routes.js';
import { searchForm } from './search-form.js';
import { hasScope } from './session.js';
import { principal, sentence } from './text.js';
import { keyHint } from './token-text.js';
import { badge, detailsHeader, expiry, facts, itemLink, notice, pageHeader, panel, tags, timestamp } from './widgets.js';

export const holdsRows = true;

/** @param {import('./router.js').View} view */
export default view => (view.id ? details(view) : all(view));

const hasEnded = token => token.status !== 'active' && !token.blocked_by;
const canRotate = token => token.api_key && !['revoked', 'expired'].includes(token.status);
const creator = token => principal(token.created_by, token.created_by_name);

const statuses = {
  active: ['ok', 'Active'], suspended: ['warn', 'Suspended'], disabled: ['warn', 'Disabled'], expired: ['neutral', 'Expired'], revoked: ['bad', 'Revoked'],
};
const statusField = { name: 'status', label: 'Status', options: [['', 'Any status'], ...Object.entries(statuses).map(([name, [, label]]) => [name, label])] };
const status = token => badge(...statuses[token.status]);

const exactMatchesMax = 50;

/** The member finds exact matches in its indexes, so this also reaches tokens that the search has not read yet. */
async function exactMatches(text, { order, ...filter }) {
  const lists = await Promise.all(['name_or_id', 'subject', 'last_four'].map(name => get('/tokens', { ...filter, [name]: text, limit: exactMatchesMax })));
  // More matches than that stay in the order of the pages.
  return lists.filter(list => list.length < exactMatchesMax).flat();
}

async function all(view) {
  const wanted = view.query.get('status'), filter = { order: 'newest', scope: view.query.get('scope') || null, ...unusedQuery(view) };
  const admits = token => !wanted || token.status === wanted, text = view.query.get('about');
  const { items: found, next, isPartial } = await searchPages('/tokens', view, ['id', 'name', 'subject'], filter, admits);
  const exact = new Map((text ? await exactMatches(text, filter) : []).filter(admits).map(token => [token.id, token]));
  const items = [...(view.query.get('after') ? [] : exact.values()), ...found.filter(token => !exact.has(token.id))];
  return [
    pageHeader(view.title, hasScope('read')
      ? 'API keys, and tokens that have a name or the admin scope, newest first. Other tokens are not stored.'
      : 'API keys and named tokens that were issued through your role, newest first. Other tokens are not stored.',
    changeButtonIf(may('revoke'), 'Revoke access', revokeAccess), changeButtonIf(may('tokens'), 'Create API key', createAPIKey),
    changeButtonIf(may('tokens'), 'Create token', createToken, 'primary')),
    panel(null, null,
      searchForm(view, { name: 'about', label: 'Search tokens', placeholder: 'Name, subject, ID, last 4' },
        { name: 'scope', label: 'Grants scope', placeholder: 'Any scope' }, statusField, unusedField),
      table(items, token => token.id, {
        Name: token => [link(address('tokens', token.id), token.name || token.id), token.api_key && h('div.small.muted', 'API key ', keyHint(token))],
        Subject: token => token.subject,
        Scopes: token => tags(token.scopes),
        Status: status,
        Expires: token => expiry(keyExpiry(token.expires_at)),
        'Last used': lastUse,
        Actions: token => !hasEnded(token) && changeButtonIf(may('revoke', token.subject), 'Revoke', () => revokeToken(token), 'small'),
      }, isPartial ? 'No tokens match so far. Go to the next page to search older ones.' : view.query.size ? 'No tokens match your search.' : 'No tokens are stored.'),
      pager(view, 'after', next)),
  ];
}

async function details(view) {
  const token = await get(path`/tokens/${view.id}`);
  const [[suspension], explanation] = await Promise.all([
    get('/subjects/suspended', { subject: token.subject }), token.api_key && post('/tokens/explain', { token: token.id, accept_id: true }),
  ]);
  const failure = explanation?.steps.find(step => step.outcome === 'fail' && step.check !== 'freshness');
  const mayEdit = token.api_key && token.status !== 'revoked' && may('tokens', token.subject);
  return [
    detailsHeader(view, token.name || token.id, status(token),
      changeButtonIf(may('revoke', token.subject), 'Revoke access', () => revokeAccess(token.subject, 'owner')),
      changeButtonIf(may('revoke', token.subject), suspension ? 'Resume subject' : 'Suspend subject', () => toggleSuspension(token.subject, Boolean(suspension))),
      mayEdit && changeButtonIf(true, 'Edit', () => editAPIKey(token)),
      mayEdit && changeButtonIf(true, token.disabled ? 'Enable' : 'Disable', () => toggleAPIKey(token)),
      canRotate(token) && changeButtonIf(may('tokens', token.subject), 'Rotate', () => rotateAPIKey(token)),
      !hasEnded(token) && changeButtonIf(may('revoke', token.subject), token.api_key ? 'Revoke key' : 'Revoke token', () => revokeToken(token), 'danger')),
    failure && notice('warn', 'This key is rejected', h('p', sentence(failure.detail.replace(/\d+ \((\d{4}-\S+Z)\)/g, '$1')))),
    panel(null, null, facts({
      ID: h('code', token.id),
      'API key': token.api_key && keyHint(token),
      Subject: token.subject,
      'Blocked by': token.blocked_by && describeReason(token.blocked_by),
      History: may('audit') && link(`${address('audit')}?subject=${encodeURIComponent(token.subject)}`, 'Audit log of this subject'),
      Scopes: tags(token.scopes),
      Audience: token.audience?.length ? tags(token.audience) : null,
      Metadata: token.metadata && h('code', JSON.stringify(token.metadata)),
      Expires: expiry(keyExpiry(token.expires_at)),
      'Previous secrets': previousSecrets(token.previous_secrets),
      'Last used': lastUse(token),
      'Signing key': token.key_id && itemLink(canOpen('keys') && address('keys', token.key_id), h('code', token.key_id)),
      Created: timestamp(token.created_at),
      'Created by': creator(token),
      'Issued through role': token.role && link(address('roles', token.role), token.role),
    })),
  ];
}
