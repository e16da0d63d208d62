// The trusted client certificates, and the enrollment tokens that add them.

import { revokeAccess } from './actions-access.js';
import { addCertificate, createEnrollmentToken, editCertificate, issueCertificate, removeCertificate } from './actions-certificates.js';
import { get, path, readExpiries } from './api.js';
import { historyButton, identityFacts, statusBadge } from './certificate-status.js';
import { accessBadge } from './client-access.js';
import { costlyRead } from './costly-read.js';
import { changeButton, changeButtonIf } from './dialog.js';
import { h, link } from './dom.js';
import { expiryChart } from './expiry-chart.js';
import { invitationPanel, readInvitations } from './invitations.js';
import { lastUse } from './last-use.js';
import { pager, rowsMax, table } from './listing.js';
import { may, rolesAllowing } from './permissions.js';
import { renewalAdvice, renewalBadge } from './renewal-status.js';
import { address, addressWith } from './routes.js';
import { emptyText } from './scan.js';
import { searchForm } from './search-form.js';
import { hasScope } from './session.js';
import { count, msUntil, shortId } from './text.js';
import { detailsHeader, expiry, facts, none, pageHeader, panel, pemPanel, tags } from './widgets.js';

/** A shorter list is easier to read than a chart of it. */
const chartedMin = 20;

export const holdsRows = true;

/** @param {import('./router.js').View} view */
export default view => (view.id ? details(view) : all(view));

const hasEnded = ({ status }) => status === 'expired' || status === 'revoked';

function access({ may: type, projects }) {
  const hasProjectAccess = type !== 'metrics' && projects?.length > 0;
  return hasProjectAccess ? tags(projects) : accessBadge({ type, restricted: type !== 'admin' });
}

async function all(view) {
  const about = view.query.get('about');
  const project = view.query.get('project');
  const [page, enrollments] = await Promise.all([
    costlyRead(view, () => get('/expiries', {
      kind: 'certificate', about, with_project: project, issuers: true, include_ended: about ? true : null,
      after: view.query.get('after'), limit: rowsMax,
    })),
    readInvitations('add_token', about),
  ]);
  return [
    pageHeader(view.title, 'Client certificates for mutual TLS (mTLS), ordered by expiry.',
      changeButtonIf(may('certificates'), 'Create enrollment token', createEnrollmentToken),
      changeButtonIf(may('certificates'), 'Issue from CSR', issueCertificate),
      changeButton('Add certificate', addCertificate, 'primary')),
    page.total >= chartedMin && expiryChart(page.weeks),
    panel(count(page.total, 'certificate'), null,
      searchForm(view, { name: 'about', label: 'Search certificates', placeholder: 'Name or fingerprint, also if expired or revoked' },
        { name: 'project', label: 'Restricted to project', placeholder: 'Exact name' }),
      table(page.items, item => item.id, {
        Name: item => link(address('certificates', item.id), item.name || shortId(item.id)),
        Access: access,
        Issuer: item => item.issuer_name || none('Unnamed'),
        Status: statusBadge,
        Expires: item => h('span.unbroken', expiry(item.ends_at, !item.renews && !hasEnded(item))),
        'Last used': lastUse,
        Renewal: item => (hasEnded(item) ? none() : renewalBadge(item)),
      }, emptyText(view, {}, 'certificates', 'No client certificates are trusted yet.')),
      pager(view, 'after', page.next_after)),
    invitationPanel('add_token', enrollments, about),
  ];
}

/**
 * Only the list of expiries has the renewal status. It leaves out expired and revoked certificates.
 * The member has to search it, so it is read again only when the certificate has changed or expired.
 */
async function readListed(certificate, kept) {
  const version = JSON.stringify(certificate);
  const hasExpired = kept.listed?.ends_at != null && msUntil(kept.listed.ends_at) < 0;
  if (kept.version !== version || hasExpired) {
    const { items } = await readExpiries({ kind: 'certificate', about: certificate.fingerprint });
    kept.listed = items.find(item => item.id === certificate.fingerprint);
    kept.version = version;
  }
  return kept.listed;
}

async function details(view) {
  const certificate = await get(path`/certificates/${view.id}`), { fingerprint, name, previous } = certificate;
  const listed = await readListed(certificate, view.kept);
  const isClient = certificate.type !== 'server';
  const mayRemove = hasScope('admin') || certificate.restricted && rolesAllowing('certificates').some(role => role.name === certificate.role);
  return [
    detailsHeader(view, name || shortId(fingerprint), isClient && statusBadge(certificate),
      isClient && historyButton(certificate),
      isClient && hasScope('admin') && h('a.button', { href: addressWith({ name: 'debugger' }, { certificate: fingerprint }) }, 'Explain'),
      isClient && changeButton('Edit', () => editCertificate(certificate)),
      isClient && changeButtonIf(mayRemove, 'Remove', () => removeCertificate(certificate)),
      isClient && changeButtonIf(may('revoke', name), 'Revoke access', () => revokeAccess(name || fingerprint, undefined, fingerprint), 'danger')),
    panel(null, null, facts({
      Fingerprint: h('code', fingerprint),
      'Rejected because': certificate.status_detail,
      Description: certificate.description,
      Access: accessBadge(certificate),
      Projects: certificate.restricted && tags(certificate.projects),
      'Issued through role': certificate.role && link(address('roles', certificate.role), certificate.role),
      'Last used': isClient && lastUse(certificate),
      ...identityFacts(certificate),
      Expires: listed ? expiry(listed.ends_at, !listed.renews) : certificate.expires_at && expiry(certificate.expires_at),
      Renewal: listed && h('span', renewalBadge(listed), ' ', renewalAdvice(listed)),
      'Previous certificate': previous && h('span', h('code', shortId(previous.fingerprint)), ', trusted until ', expiry(previous.trusted_until)),
    })),
    pemPanel('Certificate', certificate.certificate),
  ];
}
