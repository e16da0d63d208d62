// The dialog that changes one cluster setting.

import { openEditDialog } from './edit-dialog.js';
import { wholeNumber } from './input.js';
import { cli } from './shell.js';

const parsers = { integer: wholeNumber, boolean: text => text === 'true', string: text => text };

/** @param {{ name: string, type: keyof parsers, description: string }} setting */
export const editSetting = ({ name, type, description }) => openEditDialog('/cluster/settings', (settings, save) => ({
  title: 'Change a setting',
  description: 'The new value takes effect on every member.',
  fields: [{
    name: 'value', label: name, value: String(settings[name] ?? ''), hint: description || undefined, required: type === 'integer',
    options: type === 'boolean' ? [['true', 'true'], ['false', 'false']] : undefined,
  }],
  command: values => cli('config set', {}, `${name}=${values.value}`),
  submit: (values, key) => save({ [name]: (parsers[type] ?? parsers.string)(values.value) }, key),
}));
