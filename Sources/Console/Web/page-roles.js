// The roles, which delegate a limited part of administration.

import { createRole, editRole, removeRole } from './actions-roles.js';
import { get, path } from './api.js';
import { changeButton } from './dialog.js';
import { h, link } from './dom.js';
import { durationText } from './input.js';
import { table } from './listing.js';
import { address } from './routes.js';
import { emptyText, partialNote, searchPager, searchPages } from './scan.js';
import { searchForm } from './search-form.js';
import { principal } from './text.js';
import { detailsHeader, facts, none, pageHeader, panel, tags, timestamp } from './widgets.js';

/** @param {import('./router.js').View} view */
export default view => (view.id ? details(view) : all(view));

const lifetime = role => (role.expires_in_max ? durationText(role.expires_in_max) : none());

async function all(view) {
  const found = await searchPages('/roles', view, ['name']);
  return [
    pageHeader(view.title, 'Limited administrative permissions. A token, client or user holds a role through the scope role:NAME.',
      changeButton('Create role', createRole, 'primary')),
    panel(null, null,
      searchForm(view, { name: 'about', label: 'Search roles', placeholder: 'Name' }),
      partialNote(view, found, 'after'),
      table(found.items, role => role.name, {
        Name: role => link(address('roles', role.name), role.name),
        Permissions: role => tags(role.allow),
        Subjects: role => tags(role.subjects),
        Scopes: role => tags(role.scopes),
        Audiences: role => tags(role.audiences),
        'Maximum lifetime': lifetime,
        Actions: role => changeButton('Edit', () => editRole(role), 'small'),
      }, emptyText(view, found, 'roles', 'There are no roles yet.')),
      searchPager(view, found, 'after')),
  ];
}

async function details(view) {
  const role = await get(path`/roles/${view.id}`);
  return [
    detailsHeader(view, role.name, null,
      changeButton('Edit', () => editRole(role)), changeButton('Remove', () => removeRole(role), 'danger')),
    panel(null, null, facts({
      'Held through the scope': h('code', `role:${role.name}`),
      Permissions: tags(role.allow),
      Subjects: tags(role.subjects),
      Scopes: tags(role.scopes),
      Audiences: tags(role.audiences),
      Projects: tags(role.projects),
      'Maximum lifetime': lifetime(role),
      ID: h('code', role.id),
      Created: timestamp(role.created_at),
      'Created by': principal(role.created_by),
    })),
  ];
}
