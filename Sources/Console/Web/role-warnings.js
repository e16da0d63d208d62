// Warns about a role:NAME scope that names no role. Such a scope is valid, but grants nothing.

import { get } from './api.js';
import { closeDialog, presentResult } from './dialog.js';
import { h } from './dom.js';
import { notice } from './widgets.js';

const rolesMax = 1_024;
const prefix = 'role:';

/** Adds `notices` to the result of a change that gave out these scopes. The change has been made, so a failed lookup is ignored. */
export async function withRoleWarnings(change, scopes = []) {
  const result = await change;
  const names = scopes.filter(scope => scope.startsWith(prefix)).map(scope => scope.slice(prefix.length));
  const roles = names.length ? await get('/roles', { limit: rolesMax }).catch(() => null) : null;
  const unknown = roles ? names.filter(name => !roles.some(role => role.name === name)) : [];
  const advice = 'Its scope grants nothing. Create the role before the credentials that hold it.';
  return { ...result, notices: unknown.map(name => notice('warn', `There is no role named ${name}`, h('p', advice))) };
}

/** A `then` for dialogs that have no other result to show. */
export const presentRoleWarnings = ({ notices }) => (notices.length ? presentResult('Saved', notices) : closeDialog());
