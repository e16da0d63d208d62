// One subject, with its credentials and its history. No request of this page scans the tokens or the audit log.

import { revokeAccess } from './actions-access.js';
import { toggleSuspension } from './actions-api-keys.js';
import { revokeToken } from './actions-revocations.js';
import { get, settle } from './api.js';
import { auditTable, gapNotice, readAudit } from './audit-list.js';
import { namesById } from './change-text.js';
import { changeButtonIf } from './dialog.js';
import { h } from './dom.js';
import { pager, rowsMax, table } from './listing.js';
import { may } from './permissions.js';
import { canOpen } from './routes.js';
import { firstPage } from './scan.js';
import { credentialPanel, readCredentials } from './subject-credentials.js';
import { dateTime, principal } from './text.js';
import { tokenColumns } from './token-columns.js';
import { badge, detailsHeader, notice, panel } from './widgets.js';

export const holdsRows = true;

/** @param {import('./router.js').View} view */
export default async view => {
  const subject = view.id;
  const mayRevoke = may('revoke', subject);
  const mayReadHistory = may('audit') || may('tokens', subject) || mayRevoke;
  const [tokens, [suspension], history, [credentials]] = await Promise.all([
    canOpen('tokens') ? get('/tokens', { subject, order: 'newest', after: view.query.get('after'), limit: rowsMax + 1 }) : [],
    canOpen('revocations') ? get('/subjects/suspended', { subject }) : [],
    mayReadHistory && readAudit(view, { subject }),
    settle(readCredentials(subject)),
  ]);
  const isUnseen = canOpen('tokens') && !tokens.length;
  return [
    detailsHeader(canOpen('tokens') && { name: 'tokens', title: 'Tokens' }, subject, suspension && badge('warn', 'Suspended'),
      changeButtonIf(mayRevoke, suspension ? 'Resume subject' : 'Suspend subject', () => toggleSuspension(subject, Boolean(suspension), isUnseen)),
      changeButtonIf(mayRevoke, 'Revoke access', () => revokeAccess(subject, 'owner'), 'danger')),
    canOpen('tokens') && tokenPanel(view, firstPage(tokens, 'id')),
    // Above the tokens, a new notice would move their buttons.
    suspension && suspensionNotice(suspension),
    credentialPanel(credentials),
    history && [gapNotice(history.missing), panel('History', null, auditTable(view, history, namesById({ entries: history.items, tokens })))],
  ];
};

const suspensionNotice = ({ created_by: actor, created_by_name: name, created_at: time, reason }) => notice('warn', 'All tokens and API keys of this subject are rejected',
  h('p', `${principal(actor, name)} suspended it on ${dateTime(time)} UTC.`, reason && ` Reason: “${reason}”.`),
  h('p', 'A suspension does not cover certificates or OAuth clients with this name. To stop them, revoke them.'));

function tokenPanel(view, { items, next }) {
  const columns = tokenColumns(revokeToken);
  delete columns.Subject;
  return panel('API keys and tokens', null,
    table(items, token => token.id, columns, 'No stored token that you can see has this subject. Tokens without a name are not stored.'),
    pager(view, 'after', next));
}
