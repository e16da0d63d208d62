// The trusted client CAs and their certificate revocation lists (CRLs).

import { addAuthority, editAuthority, fetchCrl, importCrl, overduePolicies, removeAuthority } from './actions-authorities.js';
import { get, path } from './api.js';
import { crlBadge, historyButton, identityFacts, problemNotice, statusBadge } from './certificate-status.js';
import { accessBadge } from './client-access.js';
import { changeButton } from './dialog.js';
import { h, link } from './dom.js';
import { table } from './listing.js';
import { address } from './routes.js';
import { duration, number, shortId } from './text.js';
import { badge, detailsHeader, expiry, facts, pageHeader, panel, pemPanel, tags, timestamp } from './widgets.js';

/** @param {import('./router.js').View} view */
export default view => (view.id ? details(view) : all(view));

const acceptedUntil = authority => (authority.accepts_clients === false
  ? badge('bad', 'Rejected now') : authority.accepted_until && expiry(authority.accepted_until));

const byName = (first, second) => first.name.localeCompare(second.name);

const all = async view => [
  pageHeader(view.title, 'Members accept every client certificate that one of these certificate authorities issues.',
    changeButton('Add CA', addAuthority, 'primary')),
  panel(null, null, table((await get('/authorities', { recursion: 1 })).sort(byName), authority => authority.fingerprint, {
    Name: authority => link(address('authorities', authority.fingerprint), authority.name || shortId(authority.fingerprint)),
    Fingerprint: authority => h('code.unbroken', shortId(authority.fingerprint)),
    'Client access': accessBadge,
    Status: statusBadge,
    CRL: crlBadge,
    'Clients accepted until': acceptedUntil,
    Actions: authority => changeButton('Edit', () => editAuthority(authority), 'small'),
  }, 'No CAs are trusted. Add one to accept client certificates from your own PKI.')),
];

async function details(view) {
  const authority = await get(path`/authorities/${view.id}`), { crl } = authority;
  const siblings = await Promise.all((authority.siblings ?? []).map(id => get(path`/authorities/${id}`)));
  const source = [authority, ...siblings].find(certificate => certificate.crl_url);
  return [
    detailsHeader(view, authority.name || shortId(authority.fingerprint), statusBadge(authority), historyButton(authority),
      changeButton('Edit', () => editAuthority(authority)), changeButton('Remove', () => removeAuthority(authority), 'danger')),
    h('div.alerts', { hidden: !authority.problems?.length }, authority.problems?.map(problemNotice)),
    panel(null, null, facts({
      Fingerprint: h('code', authority.fingerprint),
      Description: authority.description,
      'Client access': accessBadge(authority),
      Projects: authority.restricted && tags(authority.projects),
      ...identityFacts(authority),
      Expires: authority.expires_at && expiry(authority.expires_at),
      'Clients accepted until': acceptedUntil(authority),
      'Other certificates of this CA': siblings.length > 0
        && h('span.tags', siblings.map(({ fingerprint }) => link(address('authorities', fingerprint), shortId(fingerprint)))),
    })),
    panel('Certificate revocation list',
      h('div.actions', source && changeButton('Fetch now', () => fetchCrl(source), 'small'),
        changeButton('Import CRL', () => importCrl(authority), 'small')),
      facts({
        Status: crlBadge(authority),
        'Revoked certificates': crl && number(crl.entries),
        'Still revoked by earlier CRLs': crl?.kept_entries && number(crl.kept_entries),
        'Next update': timestamp(crl?.next_update),
        'Delta CRL issued': crl?.delta && timestamp(crl.delta.this_update),
        Source: source ? `${source.crl_url}, every ${duration(source.crl_refresh_seconds * 1000)}` : 'Imported manually',
        'Server verified by': source?.crl_url.startsWith('https:') && (source.crl_ca ? 'A private CA' : 'The system CAs'),
        'Last fetch error': authority.crl_fetch?.error,
        'When overdue': overduePolicies[authority.crl_overdue],
      })),
    pemPanel('CA certificate', authority.certificate),
  ];
}
