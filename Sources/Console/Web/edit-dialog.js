// A dialog that edits one item. It never overwrites a change that the user has not seen.

import { request } from './api.js';
import { errorText, openDialog, present, watchUser } from './dialog.js';
import { h } from './dom.js';
import { initialValue } from './fields.js';

const preconditionFailed = 412;
const quotedLengthMax = 80;

/**
 * Reads the item, and opens a dialog for it.
 *
 * @param {string} route has the item and its ETag, and accepts PATCH
 * @param {(item: object, save: Function) => object} describe returns the options of `openDialog`. Their `submit` passes the changed
 *   fields to `save(body, key, requestOptions)`.
 */
export async function openEditDialog(route, describe) {
  const hasMovedOn = watchUser();
  try {
    const version = await readVersion(route);
    if (hasMovedOn()) return;
    openDialog(dialogFor(version, describe));
  } catch (error) {
    if (hasMovedOn()) return;
    present('Could not read the current values', h('p', errorText(error)), h('button', 'Close'));
  }
}

async function readVersion(route) {
  const { result: item, headers } = await request(route, { withHeaders: true });
  // A proxy that compresses responses marks their tags as weak.
  const etag = headers.get('ETag')?.replace(/^W\//, '');
  return { route, item, etag };
}

function dialogFor({ route, item, etag }, describe) {
  const options = describe(item, save);
  let edits = {};

  async function save(body, key, requestOptions) {
    try {
      return await request(route, { method: 'PATCH', body, key, etag, ...requestOptions });
    } catch (error) {
      if (error.status === preconditionFailed) error.nextDialog = conflictDialog(options, dialogFor(await readVersion(route), describe), edits);
      throw error;
    }
  }

  function submit(values, key, changed) {
    edits = changed;
    return options.submit(values, key, changed);
  }

  return { ...options, button: 'Save', isEdit: true, submit };
}

const storedValue = field => field.stored ?? initialValue(field);

/** Shows the current values. The user's edits are kept, but those of fields that the other change has touched are only offered for copying. */
function conflictDialog(previous, current, edits) {
  const previousValues = new Map(previous.fields.map(field => [field.name, storedValue(field)]));
  const touched = current.fields.filter(field => storedValue(field) !== previousValues.get(field.name));
  const keptEdits = { ...edits };
  for (const { name } of touched) delete keptEdits[name];
  const changes = [...touched.map(describeChange), ...changedFacts(previous.target, current.target)];
  const problem = [
    'Not saved, because another change was made while this dialog was open.',
    ...changes,
    changes.length ? 'Check the values, and repeat your edit if it still applies.' : 'The values shown here did not change. Save again to apply your edit.',
  ].join(' ');
  const fields = current.fields.map(field => (touched.includes(field) ? { ...field, unsaved: edits[field.name] } : field));
  return { ...current, fields, edits: keptEdits, problem };
}

const changedFacts = (previous = {}, current = {}) => Object.entries(current)
  .filter(([label, value]) => value && value !== previous[label])
  .map(([label, value]) => `“${label}” is now “${value}”.`);

function describeChange(field) {
  if (field.stored) return field.stored;
  const value = initialValue(field);
  if (field.type === 'checkbox') return `The option “${field.label}” is now ${value ? 'on' : 'off'}.`;
  if (value.length > quotedLengthMax) return `The field “${field.label}” has a new value.`;
  return `The field “${field.label}” is now ${value ? `“${value}”` : 'empty'}.`;
}
