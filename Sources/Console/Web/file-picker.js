// A button that reads a certificate, a CSR or a CRL from a file.

import { h } from './dom.js';
import { extractPem } from './pem.js';

/** The file becomes the text of a field, which must stay responsive. */
const fileBytesMax = 2 * 1024 * 1024;

/**
 * @param {File} file
 * @param {import('./pem.js').PublicKind} kind
 */
async function readPem(file, kind) {
  if (file.size > fileBytesMax) {
    throw new Error(`This file is too large for the console.${kind === 'crl' ? ' Run the equivalent command instead.' : ''}`);
  }
  return extractPem(new Uint8Array(await file.arrayBuffer()), kind);
}

/**
 * A field's label with the button next to it.
 *
 * @param {object} options
 * @param {string} options.id the ID of the field's control
 * @param {string} options.label
 * @param {import('./pem.js').PublicKind} options.kind
 * @param {string} [options.button]
 * @param {(pem: string) => void} options.onRead
 * @param {(error: Error) => void} options.onError
 */
export function labelWithFilePicker({ id, label, kind, button = 'Choose file', onRead, onError }) {
  /** @param {{ target: HTMLInputElement }} event */
  const onchange = ({ target }) => {
    const files = [...target.files ?? []];
    if (files.length) Promise.all(files.map(file => readPem(file, kind))).then(texts => onRead(texts.join('')), onError);
    // Otherwise, choosing the same file again would not fire an event.
    target.value = '';
  };
  /** @param {Event} event The form must not take the file's name for a value. */
  const oninput = event => event.stopPropagation();
  const onclick = () => document.getElementById(`${id}-file`)?.click();
  return h('div.field-header',
    h('label', { for: id }, label),
    h('button.small', { type: 'button', 'aria-label': `${button} for ${label}`, onclick }, button),
    h('input', { id: `${id}-file`, type: 'file', multiple: kind === 'crl', hidden: true, onchange, oninput }));
}
