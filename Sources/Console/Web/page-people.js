// The people who have signed in at an identity provider.

import { revokeAccess } from './actions-access.js';
import { toggleSuspension } from './actions-api-keys.js';
import { get, settle } from './api.js';
import { auditTable, gapNotice, readAudit } from './audit-list.js';
import { namesById } from './change-text.js';
import { changeButton } from './dialog.js';
import { h, link } from './dom.js';
import { listNote, rowsMax, table } from './listing.js';
import { may } from './permissions.js';
import { address, addressOfItem } from './routes.js';
import { emptyText, partialNote, searchPager, searchPages } from './scan.js';
import { searchForm } from './search-form.js';
import { hasScope } from './session.js';
import { kindLabel } from './text.js';
import { badge, detailsHeader, empty, facts, itemLink, none, pageHeader, panel, tags, unavailable } from './widgets.js';

/**
 * @typedef {object} Person
 * @property {string} subject
 * @property {string | null} email
 * @property {string | null} name
 * @property {string[]} scopes
 * @property {string} signed_in_at
 * @property {boolean} suspended
 */
/** @typedef {{ id: string, title: string }} View */
/** @typedef {{ kind: string, id: string, name: string, subject?: string, scopes?: string[], state: string, own: boolean }} Item */

/** @param {View} view */
export default view => (view.id ? details(view) : all(view));

/** @param {Person} person */
const signInDay = person => person.signed_in_at.slice(0, 'YYYY-MM-DD'.length);

/** @param {Person} person */
const suspendButton = ({ subject, suspended }, style = '') =>
  changeButton(suspended ? 'Resume' : 'Suspend', () => toggleSuspension(subject, suspended, false), style);

/** @type {Record<string, (person: Person) => unknown>} */
const personColumns = {
  Person: person => link(address('people', person.subject), person.email ?? person.subject),
  Name: person => person.name ?? none(),
  'Scopes and roles': person => tags(person.scopes),
  'Last sign-in': signInDay,
  Status: person => (person.suspended ? badge('warn', 'Suspended') : badge('ok', 'Not suspended')),
  Actions: person => suspendButton(person, 'small'),
};

/** @type {Record<string, (item: Item) => unknown>} */
const itemColumns = {
  Name: item => itemLink(addressOfItem(item), item.name),
  Type: item => kindLabel(item.kind),
  Subject: item => item.subject ?? none(),
  Scopes: item => tags(item.scopes),
  Status: item => (item.state === 'works' ? badge('ok', 'Active') : badge('neutral', item.state)),
};

/** @param {View} view */
async function all(view) {
  const found = await searchPages('/people', view, ['subject', 'email', 'name']);
  const whenEmpty = emptyText(view, found, 'people', 'No one has signed in with an identity provider yet.');
  return [
    pageHeader(view.title, 'Everyone who has signed in with an identity provider, latest first.'),
    panel(null, null,
      searchForm(view, { name: 'about', label: 'Search people', placeholder: 'Address, name or subject' }),
      partialNote(view, found, 'after'),
      table(found.items, (/** @type {Person} */ person) => person.subject, personColumns, whenEmpty),
      searchPager(view, found, 'after')),
  ];
}

/** @param {View} view */
async function details(view) {
  const subject = view.id;
  const [[person], [access], history] = await Promise.all([
    get('/people', { subject }),
    hasScope('admin') ? settle(get('/access', { of: subject })) : [],
    may('audit') && readAudit(view, { actor: subject }),
  ]);
  if (!person) return [detailsHeader(view, 'Person not found'), panel(null, null, empty('No one with this subject has signed in.'))];
  return [
    detailsHeader(view, person.email ?? person.subject, person.suspended && badge('warn', 'Suspended'),
      suspendButton(person), changeButton('Revoke access', () => revokeAccess(subject, 'owner'), 'danger')),
    panel(null, null, facts({
      Subject: h('code', person.subject),
      Name: person.name,
      'Verified address': person.email ?? none(),
      'Scopes and roles': tags(person.scopes),
      'Last sign-in': signInDay(person),
    })),
    access && panel('Issued by this person', null, issuedTable(access)),
    history && [gapNotice(history.missing), panel('Changes', null, auditTable(view, history, namesById({ entries: history.items })))],
  ];
}

/** @param {{ items: Item[] } | Error} access */
function issuedTable(access) {
  if (access instanceof Error) return unavailable(access);
  const issued = access.items.filter(item => !item.own);
  return [
    issued.length > rowsMax && listNote(`Only the first ${rowsMax} are shown.`),
    table(issued.slice(0, rowsMax), (/** @type {Item} */ item) => item.id, itemColumns, 'This person has issued nothing that is stored.'),
  ];
}
