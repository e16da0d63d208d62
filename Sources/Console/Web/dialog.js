// Every change goes through a dialog that explains its effect, shows the equivalent command, and reports the result.

import { h } from './dom.js';
import { initialValue, readControl, renderField } from './fields.js';
import { morphChildren } from './morph.js';
import { extractPem } from './pem.js';
import { hasScope } from './session.js';
import { sentence } from './text.js';
import { isUpToDate, member } from './transport.js';
import { copyable, facts, notice } from './widgets.js';

const dialog = document.getElementById('dialog');
export const errorText = error => sentence(error.message) + (error.requestId ? ` (Request ID: ${error.requestId})` : '');

/** Only the body scrolls, so the title and the footer are visible in a window of any size. */
const layout = (title, body, footer) => [h('h2', { id: 'dialog-heading' }, title), h('div.dialog-body', body), h('footer', footer)];

/**
 * A button that opens a dialog. Only administrators see it, and it is disabled while the member cannot make changes.
 *
 * @param {string} [style] CSS classes, separated by dots
 */
export const changeButton = (label, open, style) => changeButtonIf(hasScope('admin'), label, open, style);

/** Like `changeButton`, for an action that a role can allow. */
export function changeButtonIf(isAllowed, label, open, style = '') {
  if (!isAllowed) return null;
  const disabled = Boolean(member.lostAt) || !isUpToDate();
  return h(`button.change.${style}`, {
    type: 'button', 'data-key': label, disabled, 'aria-describedby': disabled && 'connection', onclick: () => open(),
  }, label);
}

/**
 * `command` and `submit` receive all values, and also only those that the user changed.
 *
 * @param {object} options
 * @param {string} options.title
 * @param {Record<string, string>} [options.target] identifies the item, unless the title has its unique name
 * @param {any} [options.description] one or more paragraphs or elements
 * @param {import('./fields.js').Field[]} [options.fields]
 * @param {(values: object) => string | false} [options.warning] a consequence of the current values
 * @param {(values: object) => string | null} [options.confirmation] text that the user must type first
 * @param {(values: object, changed: object) => string} [options.command] omitted if the CLI has no equivalent
 * @param {string} options.button
 * @param {boolean} [options.isDestructive]
 * @param {boolean} [options.keepsRows] the change adds no row to a list, so the user keeps their place in it
 * @param {boolean} [options.isPreview] `submit` changes nothing, so its result is dropped if the user has canceled
 * @param {boolean} [options.isEdit] keeps the button disabled until a value has changed
 * @param {object} [options.edits] values that the user has already changed
 * @param {string} [options.problem] an error to show from the start
 * @param {(values: object, key: string, changed: object) => Promise<any>} options.submit `key` is an idempotency key. If it throws an
 *   error that has `nextDialog`, a dialog with those options replaces this one.
 * @param {(result: any, values: object) => void} [options.then] runs on success. By default, the dialog closes.
 */
export function openDialog(options) {
  const { title, description, fields = [], warning, confirmation, command, button, isDestructive, isEdit, submit, then = closeDialog } = options;
  const initial = Object.fromEntries(fields.map(field => [field.name, initialValue(field)]));
  const values = { ...initial, ...options.edits };
  const changed = () => Object.fromEntries(Object.entries(values).filter(([name, value]) => name in initial && value !== initial[name]));
  const form = h('form', { method: 'dialog', onsubmit: onSubmit, oninput: onInput });
  let key = crypto.randomUUID();
  let problem = options.problem;
  let isBusy = false;
  const isShown = () => dialog.open && form.isConnected;

  function draw() {
    const expected = confirmation?.(values), consequence = warning?.(values);
    const disabled = isBusy || Boolean(expected && values.confirmation !== expected) || (isEdit && !Object.keys(changed()).length);
    const body = [
      options.target && facts(options.target),
      [description].flat().filter(Boolean).map(part => (part instanceof Node ? part.cloneNode(true) : h('p', part))),
      fields.map(field => renderField(field, values, onFile)),
      command && h('div.equivalent', h('p.small.muted', 'Equivalent command'), copyable(command(values, changed()))),
    ];
    const footer = [
      h('div', { role: 'status', hidden: !consequence }, consequence && notice('warn', consequence)),
      expected ? renderField({ name: 'confirmation', label: `Type ${expected} to confirm`, required: true }, values) : h('div', { hidden: true }),
      h('p.error', { role: 'alert', hidden: !problem }, problem),
      h('div.actions',
        h('button', { type: 'button', onclick: closeDialog }, 'Cancel'),
        h(isDestructive ? 'button.primary.danger' : 'button.primary', { disabled }, isBusy ? 'Working…' : button)),
    ];
    morphChildren(form, layout(title, body, footer));
  }

  function onInput({ target }) {
    values[target.name] = readControl(target);
    draw();
  }

  function onFile(error) {
    problem = error && errorText(error);
    draw();
  }

  /** Reduces each PEM field to the items that it asks for, so that a private key in the same text stays in the browser. */
  function withPublicPem(entered) {
    const filled = fields.filter(({ name, pem }) => pem && entered[name]);
    return { ...entered, ...Object.fromEntries(filled.map(({ name, pem }) => [name, extractPem(entered[name], pem)])) };
  }

  async function onSubmit(event) {
    event.preventDefault();
    if (isBusy) return;
    const focused = document.activeElement;
    isBusy = true;
    problem = null;
    draw();
    try {
      const result = await submit(withPublicPem(values), key, withPublicPem(changed()));
      if (isShown()) then(result, values);
      else reportLate(() => then(result, values));
      dispatchEvent(new CustomEvent('credence-changed', { detail: { reloads: !options.keepsRows } }));
    } catch (error) {
      if (!isShown()) return reportLate(() => present('An earlier request failed', [h('p', title), h('p.error', errorText(error))], h('button', 'Close')));
      if (error.nextDialog) return openDialog(error.nextDialog);
      // Unless the request was rejected, it may have taken effect. Keeping the key makes the retry the same change.
      if (error.status >= 400 && error.status < 500) key = crypto.randomUUID();
      isBusy = false;
      problem = errorText(error);
      draw();
      // The button lost the focus while it was disabled.
      focused.focus();
    }
  }

  /** Canceling does not stop a request, and its result can be a new secret. The result waits until no other dialog is open. */
  function reportLate(report) {
    if (options.isPreview) return;
    if (dialog.open) dialog.addEventListener('close', () => reportLate(report), { once: true });
    else report();
  }

  draw();
  const followsStep = dialog.open;
  show(form);
  // Pressing Enter twice in one step must not confirm the next one unread.
  if (followsStep && isDestructive) form.querySelector('footer button').focus();
}

/** Call this before a read that precedes a dialog. The result tells whether the user has since left the page or opened another dialog. */
export function watchUser() {
  const address = location.hash;
  return () => dialog.open || location.hash !== address;
}

/** Shows a message in the dialog. Each of the buttons closes it. */
export const present = (title, content, ...buttons) => show(h('form', { method: 'dialog' }, layout(title, content, h('div.actions', buttons))));
export const presentResult = (title, ...content) => present(title, content, h('button.primary', 'Done'));
export const closeDialog = () => dialog.close();

/** A `then` for dialogs that remove the item on the current page. */
export const returnTo = address => () => {
  closeDialog();
  location.hash = address;
};

function show(form) {
  dialog.replaceChildren(form);
  if (!dialog.open) {
    const row = document.activeElement.closest('tr');
    dialog.onclose = () => dialog.open || cleanUp(row);
    dialog.showModal();
  }
  // The browser sets the focus only when the dialog opens, and not when one step replaces another.
  const firstField = form.querySelector('.field:not([hidden]) :is(input:not([hidden]), select, textarea)');
  (firstField ?? form.querySelector('button')).focus({ preventScroll: true });
}

/** @param {Element | null} row the table row from which the dialog was opened */
function cleanUp(row) {
  // A secret must not stay in the document after its dialog closes.
  dialog.replaceChildren();
  // The change may have removed the button that opened the dialog.
  if (document.activeElement !== document.body) return;
  const rowLink = row?.isConnected ? row.querySelector('a') : null;
  (rowLink ?? document.getElementById('main')).focus({ preventScroll: true });
}
