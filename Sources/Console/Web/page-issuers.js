// The external issuers whose tokens the cluster accepts, and their rules.

import { addIssuer, addRule, editIssuer, editRule, removeIssuer, removeRule } from './actions-issuers.js';
import { revokeAccess } from './actions-access.js';
import { get, path } from './api.js';
import { changeButton } from './dialog.js';
import { h, link } from './dom.js';
import { table } from './listing.js';
import { address } from './routes.js';
import { count, dateTime, duration, principal, sentence } from './text.js';
import { badge, detailsHeader, facts, none, notice, pageHeader, panel, tags, timestamp } from './widgets.js';

/** @param {import('./router.js').View} view */
export default view => (view.id ? details(view) : all(view));

const keyStatus = issuer => (issuer.fault ? badge('warn', 'Fetch failed') : badge('ok', count(issuer.keys.length, 'key')));
const conditions = rule => tags(Object.entries(rule.match).map(([claim, values]) => `${claim} = ${values.join(' or ')}`), 'Any token');

const all = async view => [
  pageHeader(view.title, 'External identity providers whose tokens this cluster accepts. Rules decide which scopes those tokens get.',
    changeButton('Add issuer', addIssuer, 'primary')),
  panel(null, null, table(await get('/issuers', { recursion: 1 }), issuer => issuer.name, {
    Name: issuer => link(address('issuers', issuer.name), issuer.name),
    'Issuer URL': issuer => issuer.issuer,
    Audiences: issuer => tags(issuer.audiences),
    Rules: issuer => (issuer.rules.length ? count(issuer.rules.length, 'rule') : badge('warn', 'No rules')),
    'Scopes granted': issuer => tags([...new Set(issuer.rules.flatMap(rule => rule.scopes))]),
    Keys: keyStatus,
    Actions: issuer => changeButton('Edit', () => editIssuer(issuer), 'small'),
  }, 'There are no external issuers. Add one to accept tokens from an OpenID Connect provider, GitHub Actions or Kubernetes.')),
];

async function details(view) {
  const issuer = await get(path`/issuers/${view.id}`), isFetched = issuer.source !== 'file';
  return [
    detailsHeader(view, issuer.name, null,
      changeButton('Edit', () => editIssuer(issuer)), changeButton('Revoke its tokens', () => revokeAccess(issuer.name, 'issuer'), 'danger'),
      changeButton('Remove', () => removeIssuer(issuer), 'danger')),
    issuer.fault && notice('warn', `Fetching the keys has failed since ${dateTime(issuer.fault_since)} UTC`,
      h('p', sentence(issuer.fault), ' The cached keys stay valid.')),
    panel(null, null, facts({
      'Issuer URL': issuer.issuer,
      Audiences: tags(issuer.audiences),
      'Client ID': issuer.client_id,
      'Sign-in scopes': issuer.login_scopes && tags(issuer.login_scopes),
      'Discovery URL': issuer.discovery_url,
      'Audience claim': issuer.audience_claim,
      'Subject claim': issuer.subject_claim,
      Keys: tags(issuer.keys.map(key => key.id ?? '(no key ID)')),
      'Skipped keys': issuer.skipped_keys?.map(key => key.reason).join('; ') || undefined,
      'Key source': isFetched ? `${issuer.keys_url ?? 'OpenID Connect discovery'}, every ${duration(issuer.refresh_seconds * 1000)}` : 'A file',
      'Keys fetched': isFetched && timestamp(issuer.fetched_at),
      Created: timestamp(issuer.created_at),
      'Created by': principal(issuer.created_by, issuer.created_by_name),
    })),
    panel('Rules', changeButton('Add rule', () => addRule(issuer), 'small'), table(issuer.rules, rule => rule.name, {
      Name: rule => rule.name,
      Conditions: conditions,
      Scopes: rule => tags(rule.scopes),
      Audiences: rule => tags(rule.audiences, 'Only this cluster'),
      Projects: rule => (rule.projects.length ? tags(rule.projects) : none('Not restricted')),
      Actions: rule => [changeButton('Edit rule', () => editRule(issuer, rule), 'small'), ' ', changeButton('Remove rule', () => removeRule(issuer, rule), 'small')],
    }, 'There are no rules, so all tokens from this issuer are rejected.')),
  ];
}
