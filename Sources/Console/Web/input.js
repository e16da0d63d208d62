// Parses what users type into dialogs.

const unitSeconds = { w: 604_800, d: 86_400, h: 3_600, m: 60, s: 1 };

/** Splits on spaces and commas. An unchanged field (undefined) stays undefined. */
export const words = text => text?.split(/[\s,]+/).filter(Boolean);
/** Splits on commas only, for values that may contain spaces. */
export const commaList = text => text?.split(',').map(part => part.trim()).filter(Boolean);
/** Splits into lines, for values that may contain spaces and commas. */
export const lines = text => text?.split('\n').map(line => line.trim()).filter(Boolean);
/** Leaves an empty field out of a request. */
export const optional = value => (value?.length ? value : undefined);

const unitNames = [
  [/^s(ec(ond)?s?)?$/, 1], [/^m(in(ute)?s?)?$/, 60], [/^h((ou)?rs?)?$/, 3_600], [/^d(ays?)?$/, 86_400], [/^w((ee)?ks?)?$/, 7 * 86_400],
  [/^mo(nths?)?$/, 30 * 86_400], [/^y((ea)?rs?)?$/, 365 * 86_400],
];

/** Parses the durations of the CLI, such as `90`, `1h30m`, `1.5h`, `2 months` and `P30D`, into seconds. An empty field is undefined. */
export function seconds(text) {
  if (!text) return undefined;
  if (/^\d+$/.test(text)) return Number(text);
  const iso = /^p([\d.ymwd]*)(?:t([\d.hms]+))?$/.exec(text.toLowerCase());
  let total = 0;
  const plain = iso ? iso[1].replaceAll('m', 'mo') + (iso[2] ?? '') : text.trim();
  const rest = plain.replace(/(\d+(?:\.\d+)?) *([a-z]+)[ ,]*(?:and )?/giy, (_, amount, unit) => {
    if (unit === 'M') throw new Error('The unit M is ambiguous. Write min or months.');
    total += amount * unitNames.find(([pattern]) => pattern.test(unit.toLowerCase()))?.[1];
    return '';
  });
  if (rest || !plain || !Number.isFinite(total)) throw new Error(`“${text}” is not a valid duration. Use a number with a unit, such as 30m, 8h or 7d.`);
  return Math.floor(total + 1e-6);
}

/** The inverse of `seconds`, in the largest unit up to days that is exact. */
export function durationText(total) {
  const unit = ['d', 'h', 'm'].find(name => total > 0 && total % unitSeconds[name] === 0) ?? 's';
  return `${total / unitSeconds[unit]}${unit}`;
}

export function wholeNumber(text) {
  if (!/^-?\d{1,15}$/.test(text)) throw new Error(`“${text}” is not a whole number.`);
  return Number(text);
}

function rejectRounded(name, value) {
  if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
  throw new RangeError(`The number in “${name}” is too large for the console, which would round it. Use the CLI to read and set this value.`);
}

/** An empty or unchanged field gives undefined. Invalid JSON throws an error with this message. */
export function parseJSON(text, message) {
  if (!text) return undefined;
  try {
    return JSON.parse(text, rejectRounded);
  } catch (error) {
    if (error instanceof RangeError) throw error;
    throw new Error(message);
  }
}
