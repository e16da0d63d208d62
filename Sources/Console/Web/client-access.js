// The access that a client certificate, a trusted CA or an enrollment token grants: its form fields, CLI options and label.

import { commaList } from './input.js';
import { limitHint } from './permissions.js';
import { hasScope } from './session.js';
import { EMPTY } from './shell.js';
import { badge } from './widgets.js';

/** A role cannot add an administrator, and a new metrics certificate is always restricted. */
const hasChoice = ({ type }) => hasScope('admin') && type !== 'metrics';
const isRestricted = values => !hasChoice(values) || values.access === 'restricted';

/** @param {{ type: string, restricted: boolean, projects: string[] }} [current] without it, the user must select the access */
export const accessFields = current => [
  {
    name: 'access', label: 'Access', required: true, when: hasChoice, value: current && (current.restricted ? 'restricted' : 'unrestricted'),
    options: [
      ...(current ? [] : [['', 'Select…']]),
      ['restricted', 'Restricted to projects'],
      ['unrestricted', current?.type === 'metrics' ? 'Metrics of all projects' : 'Cluster administrator'],
    ],
  },
  {
    name: 'projects', label: 'Projects', value: current?.projects?.join(', '), when: isRestricted,
    hint: limitHint('certificates', 'projects') ?? 'The projects that a restricted certificate can use, separated by commas.',
  },
];

export const typeField = { name: 'type', label: 'Type', options: [['client', 'Client'], ['metrics', 'Metrics only']] };

const isUnrestricted = values => hasChoice(values) && values.access === 'unrestricted';

/** The request fields for a new item. */
export const accessBody = values => ({ restricted: !isUnrestricted(values), projects: isRestricted(values) ? commaList(values.projects) : [] });
/** The CLI options for a new item. */
export const accessOptions = values => ({ restricted: isRestricted(values), admin: isUnrestricted(values), project: accessBody(values).projects.join(',') });

/** The request fields for an edit. Unchanged values are undefined, and so are projects that were typed and then hidden. */
export const accessChanges = (values, { access, projects }) =>
  ({ restricted: access && access === 'restricted', projects: isRestricted(values) ? commaList(projects) : undefined });
/** The CLI options for an edit. */
export function accessChangeOptions(values, changed) {
  const { restricted, projects } = accessChanges(values, changed);
  return { restricted, admin: restricted === false, project: projects && (projects.join(',') || EMPTY) };
}

export function accessBadge({ type, restricted }) {
  if (type === 'server') return badge('neutral', 'Cluster member');
  if (type === 'metrics') return badge('neutral', 'Metrics only');
  return restricted ? badge('neutral', 'Restricted') : badge('accent', 'Administrator');
}
