// Builds elements. Strings always become text nodes, never HTML.

const svgNamespace = 'http://www.w3.org/2000/svg';

// Control and bidirectional characters are shown as code points, so that one name cannot look like another.
const invisible = /[\0-\x08\x0b-\x1f\x7f-\x9f\xad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]/g;
const visible = text => String(text).replace(invisible, c => `‹${c.charCodeAt(0).toString(16).padStart(4, '0')}›`);

/** Creates an element: `h('p.muted.small', { title }, 'text', element, [more])`. Null and false children and attributes are left out. */
export const h = (selector, ...rest) => build(document.createElement(selector.split('.')[0]), selector, rest);
/** Like `h`, for SVG. */
export const svg = (selector, ...rest) => build(document.createElementNS(svgNamespace, selector.split('.')[0]), selector, rest);

function build(element, selector, rest) {
  const classes = selector.split('.').slice(1).join(' ').trim();
  if (classes) element.setAttribute('class', classes);
  if (element.localName === 'h1') element.tabIndex = -1;
  const attributes = rest[0]?.constructor === Object ? rest.shift() : {};
  for (const [name, value] of Object.entries(attributes)) {
    if (value == null || value === false) continue;
    if (name.startsWith('on') || name === 'value') element[name] = value;
    else if (name.startsWith('--')) element.style.setProperty(name, value);
    else element.setAttribute(name, value === true ? '' : value);
  }
  for (const child of rest.flat(Infinity)) {
    if (child != null && child !== false) element.append(child instanceof Node ? child : visible(child));
  }
  return element;
}

export const link = (href, ...content) => h('a', { href }, ...content);

/** An icon from the sprite in index.html. Pass a label if no text next to it says the same. */
export const icon = (name, label) =>
  svg(`svg.icon.icon-${name}`, label ? { role: 'img', 'aria-label': label } : { 'aria-hidden': 'true' }, svg('use', { href: `#icon-${name}` }));
