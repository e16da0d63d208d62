// The access that a client certificate, a trusted CA or an enrollment token grants: its form fields, CLI options and label.

import { commaList } from './input.js';
import { limitHint } from './permissions.js';
import { hasScope } from './session.js';
import { EMPTY } from './shell.js';
import { badge } from './widgets.js';

/** @param {{ restricted?: boolean, projects?: string[] }} [current] a new item is restricted unless the user decides otherwise */
export const accessFields = (current = { restricted: true }) => [
  {
    name: 'restricted', label: 'Restricted', type: 'checkbox', value: current.restricted, when: () => hasScope('admin'),
    hint: 'A restricted client has no administrative access.',
  },
  {
    name: 'projects', label: 'Projects', value: current.projects?.join(', '), when: values => values.restricted,
    hint: limitHint('certificates', 'projects') ?? 'The projects that a restricted certificate can use, separated by commas.',
  },
];

/** A dialog's `warning`. An edit passes the type of its item, which is not among its fields. */
export const accessWarning = (text, type) => values => !values.restricted && (values.type ?? type ?? 'client') === 'client' && text;
export const certificateWarning = type => accessWarning('This client will be a cluster administrator.', type);

export const typeField = { name: 'type', label: 'Type', options: [['client', 'Client'], ['metrics', 'Metrics only']] };

/** The request fields for a new item. */
export const accessBody = ({ restricted, projects }) => ({ restricted, projects: restricted ? commaList(projects) : [] });
/** The CLI options for a new item. */
export const accessOptions = values => ({ restricted: values.restricted, project: accessBody(values).projects.join(',') });

/** The request fields for an edit. Unchanged values are undefined. */
export const accessChanges = ({ restricted, projects }) => ({ restricted, projects: commaList(projects) });
/** The CLI options for an edit. */
export const accessChangeOptions = ({ restricted, projects }) => ({
  restricted: restricted === true,
  'no-restricted': restricted === false,
  project: projects == null ? null : commaList(projects).join(',') || EMPTY,
});

export function accessBadge({ type, restricted }) {
  if (type === 'server') return badge('neutral', 'Cluster member');
  if (type === 'metrics') return badge('neutral', 'Metrics only');
  return restricted ? badge('neutral', 'Restricted') : badge('accent', 'Administrator');
}
