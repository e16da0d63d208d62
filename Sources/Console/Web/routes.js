// The pages of the console and their addresses.

import { queryString } from './api.js';
import { may } from './permissions.js';
import { hasScope } from './session.js';

const credentials = ['tokens', 'certificates', 'revoke'];

/**
 * `name` is the first segment of the address and also selects the module, `page-NAME.js`.
 * A user without the read scope can open a page only with a role that has one of its `permissions`.
 */
export const sections = [
  { pages: [{ name: 'overview', title: 'Overview' }] },
  {
    title: 'Trust',
    pages: [
      { name: 'certificates', title: 'Certificates', permissions: ['certificates'] },
      { name: 'authorities', title: 'Trusted CAs' },
      { name: 'tokens', title: 'Tokens', permissions: ['tokens'] },
      { name: 'clients', title: 'Clients', permissions: ['clients'] },
      { name: 'people', title: 'People' },
      { name: 'roles', title: 'Roles', permissions: [...credentials, 'clients', 'audit', 'backup', 'introspect'] },
      { name: 'keys', title: 'Signing keys' },
      { name: 'issuers', title: 'Issuers' },
    ],
  },
  {
    title: 'Security',
    pages: [
      { name: 'revocations', title: 'Revocations', permissions: credentials },
      { name: 'debugger', title: 'Token debugger', permissions: ['tokens', 'revoke'] },
      { name: 'audit', title: 'Audit log', permissions: ['audit'] },
    ],
  },
  {
    title: 'Cluster',
    pages: [
      { name: 'members', title: 'Members' },
      { name: 'metrics', title: 'Metrics' },
      { name: 'settings', title: 'Settings' },
    ],
  },
];

/** A page with a `parent` is not in the navigation, and shows only single items. */
const subjectPage = { name: 'subjects', title: 'Subject', parent: 'tokens', permissions: ['tokens', 'revoke', 'audit'] };
const listedPages = sections.flatMap(section => section.pages);
const pages = [...listedPages, subjectPage];

export const canOpen = name => hasScope('read') || Boolean(pages.find(page => page.name === name).permissions?.some(permission => may(permission)));
/** The first page that the user can open. */
export const homePage = () => (listedPages.find(page => canOpen(page.name)) ?? pages[0]).name;

/** The page for each kind of item that `/1.0/expiries` and `/1.0/access` return. */
const pageOfKind = new Map([
  ['token', 'tokens'], ['certificate', 'certificates'], ['authority', 'authorities'], ['client', 'clients'],
  ['key', 'keys'], ['imported_key', 'keys'], ['issuer', 'issuers'],
]);
/** Bookmarks from version 0.2 keep working. */
const renamed = new Map([['explain', 'debugger'], ['revoked', 'revocations'], ['changes', 'audit'], ['load', 'metrics']]);

/** The address of a page, or of one item on it. */
export const address = (name, id) => (name === 'overview' ? '#/' : `#/${name}${id == null ? '' : `/${encodeURIComponent(id)}`}`);

/** The address of a view with other query parameters. */
export const addressWith = ({ name, id }, query) => `${address(name, id)}?${queryString(query)}`;

/** The address of an item's details, or null if it has none. */
export function addressOfItem({ kind, id, name }) {
  if (kind === 'member') return address('members', name);
  if (kind === 'role') return address('roles', name);
  return pageOfKind.has(kind) ? address(pageOfKind.get(kind), id) : null;
}

/** @returns {{ name: string, title: string, id?: string, query: URLSearchParams }} the overview if the address is unknown */
export function parseAddress(hash) {
  const [path, search] = hash.replace(/^#\/?/, '').split('?');
  const query = new URLSearchParams(search);
  let [name, id, oldId] = path.split('/').map(decodeSegment);
  if (name === 'trusted') [name, id] = [pageOfKind.get(id ?? query.get('kind')) ?? 'tokens', oldId];
  const page = pages.find(candidate => candidate.name === (renamed.get(name) ?? name)) ?? pages[0];
  if (page.parent && !id) return parseAddress(address(page.parent));
  return { ...page, id: id || undefined, query };
}

function decodeSegment(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
