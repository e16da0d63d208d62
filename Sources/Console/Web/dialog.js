// Every change goes through one dialog: what happens, what cannot be undone, the command that does the same, and then whether it holds.

import { isCurrent, may, member } from './api.js';
import { command, copyButton, h, morphChildren } from './dom.js';

/** Why nothing can be changed through this member now; null when it can. */
const whyNot = () => (member.lost ? `${member.name} does not answer` : !isCurrent() ? `${member.name} is not current` : null);

/** A button that changes something. Who may not do it sees none. `action` is a function of actions.js. */
export function change(label, action, about, kind = '') {
  if (!may('admin')) return null;
  const reason = whyNot();
  return h(`button.change${kind && '.' + kind}`, {
    type: 'button', disabled: reason != null, title: reason, 'aria-describedby': reason && 'answering',
    onclick: async ({ currentTarget: button }) => {
      // Some ask the member first what there is to change. A disabled button would lose the focus for good.
      if (button.ariaBusy === 'true') return;
      button.ariaBusy = 'true';
      try {
        await (await import('./actions.js'))[action](about);
      } catch (error) {
        present(h('h2', { id: 'dialog-heading' }, error.message), error.request && h('p.small.muted', `Request ${error.request}`), h('div.actions', h('button', 'Close')));
      }
      button.ariaBusy = 'false';
    },
  }, label);
}

/**
 * @param fields `[{ name, label, value, options, type, lines, hint, required, unless }]`
 * @param typed what must be typed before it is done, as a function of the values
 * @param line the command for the values
 * @param act does it, with the values and an idempotency key
 * @param done what to show when it is done; without it the dialog closes
 */
export function ask({ heading, says, fields = [], typed = () => null, line, act, button, done }) {
  const dialog = document.getElementById('dialog'), form = h('form', { method: 'dialog', onsubmit: submit, oninput: input });
  const values = Object.fromEntries(fields.map(one => [one.name, one.value ?? '']));
  let key = crypto.randomUUID(), problem = null, isBusy = false;
  const close = () => dialog.close();

  function draw() {
    const name = typed(values);
    morphChildren(form, [
      h('h2', { id: 'dialog-heading' }, heading), ...[says].flat().filter(Boolean).map(one => h('p', one)),
      ...fields.map(one => field(one, values, one.unless?.(values))),
      name ? field({ name: 'typed', label: `Type ${name} to go on`, required: true }, values) : h('div', { hidden: true }),
      h('div.same', h('p.small.muted', 'The same on the command line:'), command(line(values))),
      h('p.bad', { role: 'alert', hidden: !problem }, problem),
      h('div.actions', h('button', { type: 'button', onclick: close }, 'Cancel'), h('button.primary', { disabled: isBusy || (name && values.typed !== name) }, isBusy ? 'Working…' : button)),
    ]);
  }
  function input({ target }) {
    values[target.name] = target.type === 'checkbox' ? target.checked : target.value;
    draw();
  }
  async function submit(event) {
    event.preventDefault();
    if (isBusy) return;
    [isBusy, problem] = [true, null];
    draw();
    try {
      const result = await act(values, key);
      if (done) form.replaceWith(h('form', { method: 'dialog' }, done(result, values), h('div.actions', h('button.primary', 'Done'))));
      else close();
      dispatchEvent(new Event('credence-changed'));
    } catch (error) {
      // Unless it was refused, it may have happened: the same key makes the next attempt the same change.
      if (error.status >= 400 && error.status < 500) key = crypto.randomUUID();
      problem = error.message + (error.request ? ` (request ${error.request})` : '');
      isBusy = false;
      draw();
    }
  }
  draw();
  present(form);
}

/** A form as it is, or what is to stand in one. */
export function present(...content) {
  const dialog = document.getElementById('dialog');
  dialog.replaceChildren(content[0].nodeName === 'FORM' ? content[0] : h('form', { method: 'dialog' }, content));
  // A secret that was shown is gone with the dialog.
  dialog.onclose = () => dialog.open || dialog.replaceChildren();
  if (!dialog.open) dialog.showModal();
}

function field({ name, label, value, options, hint, lines, unless, type = 'text', ...more }, values, isHidden) {
  const id = `field-${name}`, about = hint && `${id}-hint`;
  if (type === 'checkbox') return h('label.check', h('input', { id, name, type }), ` ${label}`);
  const common = { id, name, autocomplete: type === 'password' ? 'new-password' : 'off', spellcheck: 'false', 'aria-describedby': about, ...more, required: more.required && !isHidden };
  return h('div.field', { hidden: isHidden }, h('label', { for: id }, label),
    options ? h('select', { id, name }, options.map(([one, text]) => h('option', { value: one, selected: one === value }, text)))
    : lines ? h('textarea', { rows: lines, ...common }) : h('input', { type, value: values[name], ...common }),
    hint && h('p.small.muted', { id: about }, hint));
}

export const secret = text => h('div.command', h('code.secret', text), copyButton(text));
