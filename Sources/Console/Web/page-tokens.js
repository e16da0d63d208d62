// The stored tokens.

import { revokeAccess } from './actions-access.js';
import { createAPIKey, editAPIKey, keyExpiry, previousSecrets, rotateAPIKey, toggleAPIKey } from './actions-api-keys.js';
import { revokeToken } from './actions-revocations.js';
import { createToken } from './actions-tokens.js';
import { clusterStatus, post } from './api.js';
import { changeButtonIf } from './dialog.js';
import { h, link } from './dom.js';
import { lastUse, unusedField, unusedQuery } from './last-use.js';
import { subjectLink } from './links.js';
import { changedAddress, listNote, table } from './listing.js';
import { may } from './permissions.js';
import { describeReason } from './reasons.js';
import { address, canOpen } from './routes.js';
import { emptyText, partialNote, searchPager } from './scan.js';
import { searchForm } from './search-form.js';
import { hasScope } from './session.js';
import { count, number, principal, sentence } from './text.js';
import { tokenColumns } from './token-columns.js';
import { findTokens, readToken } from './token-search.js';
import { hasEnded, isConsoleSession, keyHint, tokenName, tokenStatus, tokenStatuses } from './token-text.js';
import { detailsHeader, empty, expiry, facts, itemLink, notice, pageHeader, panel, tags, timestamp } from './widgets.js';

export const holdsRows = true;

/** @param {import('./router.js').View} view */
export default view => (view.id ? details(view) : all(view));

const canRotate = token => token.api_key && !['revoked', 'expired'].includes(token.status);
const creator = token => principal(token.created_by, token.created_by_name);

const statusField = {
  name: 'status', label: 'Status', options: [['', 'Any status'], ...Object.entries(tokenStatuses).map(([name, [, label]]) => [name, label])],
};

async function all(view) {
  const { query, kept } = view;
  const filter = { scope: query.get('scope') || null, status: query.get('status') || null, ...unusedQuery(view) };
  const [found, status] = await Promise.all([findTokens(view, filter), hasScope('read') ? clusterStatus() : {}]);
  const tokens = withRevoked(found.items, kept);
  const showsSessions = query.has('sessions') || query.has('about');
  const shown = showsSessions ? tokens : tokens.filter(token => !isConsoleSession(token));
  const hiddenCount = tokens.length - shown.length;
  const revoke = token => revokeToken(token, {
    keepsRows: true,
    onRevoked: () => view.kept.revoked?.set(token.id, { ...token, status: 'revoked', blocked_by: null }),
  });
  return [
    pageHeader(view.title, hasScope('read')
      ? 'API keys, and tokens that have a name or the admin scope, newest first. Other tokens are not stored.'
      : 'API keys and named tokens that were issued through your role, newest first. Other tokens are not stored.',
    changeButtonIf(may('revoke'), 'Revoke access', revokeAccess), changeButtonIf(may('tokens'), 'Create API key', createAPIKey),
    changeButtonIf(may('tokens'), 'Create token', createToken, 'primary')),
    panel(null, null,
      searchForm(view, { name: 'about', label: 'Search tokens', placeholder: 'Name, subject, ID or key' },
        { name: 'scope', label: 'Grants scope', placeholder: 'Any scope' }, statusField, unusedField),
      query.get('about') ? matchNote(view, found) : countNote(view, status.stored_tokens, hiddenCount),
      partialNote(view, found, 'after'),
      table(shown, token => token.id, tokenColumns(revoke),
        hiddenCount ? 'This page has only console sign-ins.' : emptyText(view, found, 'tokens', 'No tokens are stored.')),
      searchPager(view, found, 'after')),
  ];
}

/** Updates the tokens that the user has revoked, even if the list is not read again or newer tokens have displaced them. */
function withRevoked(tokens, kept) {
  kept.revoked ??= new Map();
  const byId = new Map([...tokens.map(token => [token.id, token]), ...kept.revoked]);
  return [...byId.values()];
}

function matchNote(view, { items, isExact, isOldestFirst }) {
  if (!isExact) return items.length > 0 && listNote('Partial matches. They contain your text, and can belong to other subjects.');
  return listNote(isOldestFirst ? 'Exact matches, oldest first. ' : 'Exact matches. ',
    link(changedAddress(view, { scan: 1, after: null }), 'Search for partial matches'));
}

const countNote = (view, storedCount, hiddenCount) => storedCount != null && listNote(`${number(storedCount)} stored in total. `,
  hiddenCount > 0 && link(changedAddress(view, { sessions: 1 }), `Show ${count(hiddenCount, 'console sign-in')}`));

async function details(view) {
  const token = await readToken(view.id);
  if (!token) {
    return [detailsHeader(view, 'Token not found'), panel(null, null, empty(`No token that you can see has the ID ${view.id}. It may have expired or been deleted.`))];
  }
  const explanation = token.api_key && await post('/tokens/explain', { token: token.id, accept_id: true });
  const failure = explanation?.steps.find(step => step.outcome === 'fail' && step.check !== 'freshness');
  const mayEdit = token.api_key && token.status !== 'revoked' && may('tokens', token.subject);
  return [
    detailsHeader(view, tokenName(token), tokenStatus(token),
      mayEdit && changeButtonIf(true, 'Edit', () => editAPIKey(token)),
      mayEdit && changeButtonIf(true, token.disabled ? 'Enable' : 'Disable', () => toggleAPIKey(token)),
      canRotate(token) && changeButtonIf(may('tokens', token.subject), 'Rotate', () => rotateAPIKey(token)),
      !hasEnded(token) && changeButtonIf(may('revoke', token.subject), token.api_key ? 'Revoke key' : 'Revoke token', () => revokeToken(token), 'danger')),
    failure && notice('warn', 'This key is rejected', h('p', sentence(failure.detail.replace(/\d+ \((\d{4}-\S+Z)\)/g, '$1')))),
    panel(null, null, facts({
      ID: h('code', token.id),
      'API key': token.api_key && keyHint(token),
      Subject: subjectLink(token.subject),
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
