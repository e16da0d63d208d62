// The trusted client CAs and their certificate revocation lists (CRLs).

import { addAuthority, editAuthority, fetchCrl, importCrl, removeAuthority } from './actions-authorities.js';
import { get, path, readExpiries } from './api.js';
import { accessBadge } from './client-access.js';
import { changeButton } from './dialog.js';
import { h, link } from './dom.js';
import { table } from './listing.js';
import { address } from './routes.js';
import { duration, msUntil, number, shortId } from './text.js';
import { badge, detailsHeader, expiry, facts, none, pageHeader, panel, pemPanel, tags, timestamp } from './widgets.js';

/** @param {import('./router.js').View} view */
export default async view => {
  // Only this list has the expiry dates. It leaves out expired CAs.
  const { items } = await readExpiries({ kind: 'authority' });
  const expires = ({ fingerprint }) => {
    const listed = items.find(item => item.id === fingerprint);
    return listed ? expiry(listed.ends_at, true) : badge('bad', 'Expired');
  };
  return view.id ? details(view, expires) : all(view, expires);
};

function crlStatus({ crl, crl_fetch: lastFetch }) {
  if (crl && msUntil(crl.next_update) < 0) return badge('bad', 'Overdue');
  if (lastFetch?.error) return badge('warn', 'Fetch failed');
  return crl ? badge('ok', 'Current') : none();
}

const all = async (view, expires) => [
  pageHeader(view.title, 'Members accept every client certificate that one of these certificate authorities issues.',
    changeButton('Add CA', addAuthority, 'primary')),
  panel(null, null, table(await get('/authorities', { recursion: 1 }), authority => authority.fingerprint, {
    Name: authority => link(address('authorities', authority.fingerprint), authority.name || shortId(authority.fingerprint)),
    Fingerprint: authority => h('code.unbroken', shortId(authority.fingerprint)),
    'Client access': accessBadge,
    CRL: crlStatus,
    Expires: expires,
    Actions: authority => changeButton('Edit', () => editAuthority(authority), 'small'),
  }, 'No CAs are trusted. Add one to accept client certificates from your own PKI.')),
];

async function details(view, expires) {
  const authority = await get(path`/authorities/${view.id}`), { crl } = authority;
  return [
    detailsHeader(view, authority.name || shortId(authority.fingerprint), null,
      changeButton('Edit', () => editAuthority(authority)), changeButton('Remove', () => removeAuthority(authority), 'danger')),
    panel(null, null, facts({
      Fingerprint: h('code', authority.fingerprint),
      Description: authority.description,
      'Client access': accessBadge(authority),
      Projects: authority.restricted && tags(authority.projects),
      Expires: expires(authority),
    })),
    panel('Certificate revocation list',
      h('div.actions', authority.crl_url && changeButton('Fetch now', () => fetchCrl(authority), 'small'),
        changeButton('Import CRL', () => importCrl(authority), 'small')),
      facts({
        Status: crlStatus(authority),
        'Revoked certificates': crl && number(crl.entries),
        'Next update': timestamp(crl?.next_update),
        Source: authority.crl_url ? `${authority.crl_url}, every ${duration(authority.crl_refresh_seconds * 1000)}` : 'Imported manually',
        'Last fetch error': authority.crl_fetch?.error,
        'When overdue': authority.crl_overdue === 'warn' ? 'Accept certificates and warn' : 'Reject certificates',
      })),
    pemPanel('CA certificate', authority.certificate),
  ];
}
