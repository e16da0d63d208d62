// The form controls of a dialog.

import { h } from './dom.js';
import { labelWithFilePicker } from './file-picker.js';
import { copyable } from './widgets.js';

/**
 * @typedef {object} Field
 * @property {string} name
 * @property {string} label
 * @property {string | boolean} [value] the initial value
 * @property {'text' | 'password' | 'checkbox' | 'textarea'} [type]
 * @property {import('./pem.js').PublicKind} [pem] for a text area: it gets a file picker, and only items of this kind are submitted
 * @property {string[][]} [options] pairs of value and label, for a drop-down list
 * @property {string[][]} [presets] pairs of value and label, for buttons that fill in a text field
 * @property {string} [hint]
 * @property {string} [stored] a sentence that states the stored value, if the field starts empty
 * @property {string} [unsaved] the user's text, which a concurrent change has displaced
 * @property {boolean} [required]
 * @property {(values: object) => boolean} [when] the field is hidden while this is false
 */

export const reasonField = { name: 'reason', label: 'Reason', hint: 'Optional. It is recorded in the audit log.' };
export const forceField = { name: 'force', label: 'Remove it even if this gives some clients more access', type: 'checkbox' };

export const overlapField = {
  name: 'overlap', label: 'Overlap', value: '1d', required: true, presets: [['0', 'None'], ['1h', '1 hour'], ['1d', '1 day'], ['7d', '7 days']],
  hint: 'How long the old secret keeps working. Select None if it has leaked.',
};
export const overlapWarning = ({ overlap }) => /^0+ *[a-z]*$/i.test(overlap) && 'All earlier secrets stop working immediately.';

/** @param {Field} field */
export const initialValue = field => field.value ?? (field.type === 'checkbox' ? false : field.options?.[0][0] ?? '');

/** Passwords are used exactly as typed. Other text is trimmed. */
export function readControl({ type, checked, value }) {
  if (type === 'checkbox') return checked;
  return type === 'password' ? value : value.trim();
}

/** @returns {Field} */
export const pemField = (pem, field) => ({ type: 'textarea', pem, hint: 'Paste PEM, or choose a PEM or DER file. Private keys are never sent.', ...field });

/**
 * @param {Field} field
 * @param {(error: Error | null) => void} [onFile] receives the outcome of reading a file
 */
export function renderField(field, values, onFile) {
  const { name, label, type = 'text', options, hint, required, when } = field;
  const value = values[name];
  const id = `field-${name}`, hidden = when ? !when(values) : false;
  const common = { id, name, required: required && !hidden, 'aria-describedby': hint && `${id}-hint` };
  const text = { ...common, value, spellcheck: 'false', autocomplete: type === 'password' ? 'new-password' : 'off' };
  const hintText = hint && h('p.small.muted', { id: `${id}-hint` }, hint);
  if (type === 'checkbox') {
    return h('div.field', { hidden }, h('label.checkbox', h('input', { ...common, type, checked: value }), label), hintText);
  }
  let control;
  if (options) control = h('select', common, options.map(([key, title]) => h('option', { value: key, selected: key === value }, title)));
  else control = type === 'textarea' ? h('textarea', { ...text, rows: 4 }) : h('input', { ...text, type });
  const unsaved = Boolean(field.unsaved) && h('div', h('p.small.muted', 'Your value, which was not saved:'), copyable(field.unsaved));
  const heading = field.pem ? pemLabel(field, id, onFile) : h('label', { for: id }, label);
  return h('div.field', { hidden }, heading, control, field.presets && presetButtons(field, value), hintText, unsaved);
}

function fill(control, value) {
  control.value = value;
  control.dispatchEvent(new Event('input', { bubbles: true }));
}

function pemLabel({ label, pem: kind }, id, onFile) {
  const onRead = pem => {
    const control = document.getElementById(id);
    // The user may have closed the dialog meanwhile.
    if (control) fill(control, pem);
    onFile(null);
  };
  return labelWithFilePicker({ id, label, kind, onRead, onError: onFile });
}

function presetButtons({ name, presets }, current) {
  return h('div.actions', presets.map(([value, label]) =>
    h('button.small', { type: 'button', 'aria-pressed': String(value === current), onclick: ({ target }) => fill(target.form.elements[name], value) }, label)));
}
