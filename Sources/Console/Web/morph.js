// Updates elements in place. Focus, selection, typed text and open `<details>` are preserved.
//
// An element with `data-key` is only ever updated from one with the same key, so a focused row or button never changes its target.

const handlers = ['onclick', 'onsubmit', 'oninput', 'onchange', 'onpaste'];

const identity = node => JSON.stringify([node.nodeName, node.id, node.dataset?.key]);

/** Updates `node` to match `target`. */
export function morph(node, target) {
  if (identity(node) !== identity(target)) return node.replaceWith(target);
  if (node.nodeType === Node.TEXT_NODE) {
    if (node.data !== target.data) node.data = target.data;
    return;
  }
  for (const { name } of [...node.attributes]) {
    if (name !== 'open' && !target.hasAttribute(name)) node.removeAttribute(name);
  }
  for (const { name, value } of target.attributes) {
    if (name !== 'style' && name !== 'open' && node.getAttribute(name) !== value) node.setAttribute(name, value);
  }
  // The content security policy forbids setting the style attribute, but allows this.
  if (node.style.cssText !== target.style.cssText) node.style.cssText = target.style.cssText;
  for (const name of handlers) node[name] = target[name];
  morphChildren(node, [...target.childNodes]);
}

export function morphChildren(parent, targets) {
  const unmatched = Map.groupBy(parent.childNodes, identity);
  const nodes = targets.map(target => {
    const node = unmatched.get(identity(target))?.shift();
    if (node) morph(node, target);
    return node ?? target;
  });
  for (const node of [...unmatched.values()].flat()) node.remove();
  // Moving a node takes the focus from it, so nodes that are already in order are left alone.
  nodes.forEach((node, i) => {
    if (parent.childNodes[i] !== node) parent.insertBefore(node, parent.childNodes[i] ?? null);
  });
}

/** A copy of an element with its event handlers. As a target, it leaves the original as it is. */
export function copyOf(node) {
  const copy = node.cloneNode(false);
  for (const name of handlers) copy[name] = node[name];
  for (const child of node.childNodes) copy.appendChild(copyOf(child));
  return copy;
}
