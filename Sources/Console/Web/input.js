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

/** Parses `90`, `30m`, `8h` or `7d` into seconds. An empty field is undefined. */
export function seconds(text) {
  if (!text) return undefined;
  const [, amount, unit] = /^(\d+)([smhdw]?)$/.exec(text) ?? [];
  if (!amount) throw new Error(`“${text}” is not a valid duration. Use a number with a unit, such as 30m, 8h or 7d.`);
  return amount * unitSeconds[unit || 's'];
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
