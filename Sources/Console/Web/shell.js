// Builds the commands that the console offers for copying. Every value is quoted, because names come from other users.

/** Pass this as an option's value to write `--option ''`. An empty string leaves the option out. */
export const EMPTY = Symbol('empty value');

// A terminal acts on these even inside quotes, or they hide part of the command.
const controls = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const escapeBytes = text => Array.from(new TextEncoder().encode(text), byte => `\\x${byte.toString(16).padStart(2, '0')}`).join('');

/** Quotes a value as one shell word. Backslashes go outside the quotes, because fish interprets them inside. */
function quote(value) {
  const text = String(value);
  if (/^[\w@+:,./-][\w@%+=:,./-]*$/.test(text)) return text;
  return `'${text.replace(/['\\]/g, "'\\$&'").replace(controls, control => `'$'${escapeBytes(control)}''`)}'`;
}

function option(name, value) {
  if (value === true) return `--${name}`;
  if (value === EMPTY) return `--${name} ''`;
  // Without the equals sign, a value that starts with a hyphen would be read as another option.
  return `--${name}${String(value).startsWith('-') ? '=' : ' '}${quote(value)}`;
}

/**
 * `cli('subject suspend', { reason }, name)`.
 *
 * @param {string} subcommand a literal, never user input
 * @param {object} options true is a flag, an array repeats the option, and null, false or '' leaves it out
 */
export function cli(subcommand, options = {}, ...operands) {
  const words = Object.entries(options).flatMap(([name, values]) =>
    [values].flat().filter(value => value != null && value !== '' && value !== false).map(value => option(name, value)));
  const separator = operands.some(operand => String(operand).startsWith('-')) ? ['--'] : [];
  return ['credence', subcommand, ...words, ...separator, ...operands.map(quote)].join(' ');
}

/** The option for a field of an edit dialog: absent if it is unchanged, and explicitly empty if it was cleared. */
export const cleared = value => (value === '' ? EMPTY : value);

/** Turns a name into a file name in the current directory. */
export const fileName = name => name.replace(/[^\w.-]+/g, '_').replace(/^[.-]+/, '') || 'client';
