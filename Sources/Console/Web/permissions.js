// What the user's roles allow. This only decides what the console offers, because the member checks every request.

import { hasScope, session } from './session.js';

const wildcards = { '*': '[^/]*', '**': '.*' };
const matches = (text, pattern) =>
  new RegExp(`^${pattern.replace(/\*\*?|[\\^$.+?()[\]{}|]/g, part => wildcards[part] ?? `\\${part}`)}$`, 's').test(text);

export const rolesAllowing = permission => session.roles.filter(role => role.allow.includes(permission));

/** @param {string} [subject] the token subject or certificate name that the action concerns */
export const may = (permission, subject) => hasScope('admin')
  || rolesAllowing(permission).some(role => subject == null || role.subjects.some(pattern => matches(subject, pattern)));

/** The longest lifetime in seconds that one of the user's roles can give. */
export function lifetimeMax(permission) {
  const roles = rolesAllowing(permission);
  return roles.length ? Math.max(...roles.map(role => role.expires_in_max || Infinity)) : Infinity;
}

/** The patterns of one kind, such as `subjects`, in the roles that have this permission. */
export const allowedPatterns = (permission, kind) => [...new Set(rolesAllowing(permission).flatMap(role => role[kind]))];

/** A hint for a field that the user's roles limit. Undefined for an administrator. */
export const limitHint = (permission, kind) =>
  (hasScope('admin') ? undefined : `Your role allows: ${allowedPatterns(permission, kind).join(', ') || 'none'}`);
