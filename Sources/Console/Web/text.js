// How times, names and the cluster's own words read.

let ahead = 0;
/** The member's time in milliseconds: the clock of whoever looks may be wrong. */
export const now = () => Date.now() + ahead;
export const setClock = date => { if (date) ahead = Date.parse(date) + 500 - Date.now(); };

const days = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];
const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const iso = time => new Date(time).toISOString();
const dayOf = time => Math.floor(time / 864e5);

/** All times are UTC, as in every log. `02:47`, `Thu 16:20`, `18 Mar`, `11 Jan 2028`. */
export function when(time, seconds) {
  const t = typeof time === 'string' ? Date.parse(time) : time;
  if (!Number.isFinite(t)) return 'at an unknown time';
  const date = new Date(t), today = new Date(now()), clock = iso(t).slice(11, seconds ? 19 : 16), apart = Math.abs(dayOf(t) - dayOf(now()));
  if (!apart) return clock;
  if (apart < 6) return `${days[date.getUTCDay()]} ${clock}`;
  const day = `${date.getUTCDate()} ${months[date.getUTCMonth()]}`;
  return date.getUTCFullYear() === today.getUTCFullYear() ? day : `${day} ${date.getUTCFullYear()}`;
}

export const clock = time => `${days[new Date(time).getUTCDay()]} ${new Date(time).getUTCDate()} ${months[new Date(time).getUTCMonth()]}, ${iso(time).slice(11, 19)} UTC`;
export const exact = time => iso(typeof time === 'string' ? Date.parse(time) : time).slice(0, 19).replace('T', ' ') + ' UTC';

/** `0.4 s`, `38 s`, `2 min 10 s`, `3 h 47 min`, `9 days`. */
export function span(milliseconds) {
  const seconds = Math.floor(Math.abs(milliseconds) / 1000);
  if (seconds < 10) return `${Number((Math.abs(milliseconds) / 1000).toFixed(1))} s`;
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return pair(seconds, 60, 'min', 's');
  if (seconds < 172800) return pair(Math.floor(seconds / 60), 60, 'h', 'min');
  return `${Math.round(seconds / 86400)} days`;
}
/** Rounded to its greatest part, for what is far. */
export function about(milliseconds) {
  const unit = [36e5, 6e4].find(one => Math.abs(milliseconds) >= one) ?? 1;
  return span(Math.round(milliseconds / unit) * unit);
}
const pair = (count, size, great, small) => `${Math.floor(count / size)} ${great}${count % size ? ` ${count % size} ${small}` : ''}`;

export const number = value => (value == null ? '–' : value.toLocaleString('en'));
export const many = (count, one, more = one + 's') => `${number(count)} ${count === 1 ? one : more}`;
export const bytes = count => (count == null ? '–' : count < 1 << 20 ? `${Math.ceil(count / 1024)} KiB` : count < 2 ** 30 ? `${(count / 2 ** 20).toFixed(1)} MiB` : `${(count / 2 ** 30).toFixed(1)} GiB`);
/** Long ids by their beginning, as the command takes them. */
export const short = id => (/^[0-9a-f]{40,}$/.test(id) ? id.slice(0, 12) : id);
export const list = words => (words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`);

/** One word for a shell, quoted if it must be. */
export const word = text => (/^[\w@%+=:,./-]+$/.test(text) ? text : `'${String(text).replaceAll("'", `'\\''`)}'`);
/** `shell('credence revoke', { reason }, id)`: options that are empty are left out, and those with a list repeated. */
export function shell(verb, options = {}, ...operands) {
  const set = Object.entries(options).flatMap(([name, values]) => [values].flat().map(value => [name, value]))
    .filter(([, value]) => value != null && value !== '' && value !== false);
  // An operand that begins with a hyphen would be taken for an option.
  const bare = operands.some(one => String(one).startsWith('-')) ? ['--'] : [];
  return [verb, ...set.map(([name, value]) => (value === true ? `--${name}` : `--${name} ${word(value)}`)), ...bare, ...operands.map(word)].join(' ');
}

/** What there is to trust, as the member names it. */
export const kinds = {
  certificate: 'Certificate', token: 'Token', client: 'Client with a secret', authority: 'Authority', key: 'Token key', add_token: 'Invitation', join_token: 'Join token', member: 'Member', cluster: 'Cluster',
};
const passing = ['token', 'add_token', 'join_token'];
/** How something ends, in words. What is made for a time needs nobody when that is over. */
export const renewal = ({ kind, renews, ends_at: end }) => (!end ? '' : renews ? 'renews itself' : passing.includes(kind) ? 'ends for good' : 'nobody renews it');
/** Whether somebody must act before it ends, within 30 days. */
export const needsSomebody = one => renewal(one) === 'nobody renews it' && Date.parse(one.ends_at) - now() < 30 * 864e5;
/** Where the console shows one of them; null where there is no more to see. */
export const placeOf = ({ kind, id, name }) => (kind === 'member' ? `#/members/${encodeURIComponent(name)}` : kind === 'cluster' ? null : `#/trusted/${kind}/${encodeURIComponent(id)}`);

const reasons = {
  malformed: 'not a whole token', unsupported_algorithm: 'unknown algorithm', unknown_key: 'unknown key', key_retired: 'its key is retired',
  algorithm_mismatch: 'wrong algorithm', bad_signature: 'bad signature', expired: 'expired', not_yet_valid: 'not valid yet', missing_claim: 'incomplete',
  unknown_certificate: 'unknown certificate', unknown_client: 'unknown client', certificate_expired: 'its certificate has expired',
  certificate_revoked: 'its certificate is revoked', crl_overdue: 'a revocation list is overdue', token_revoked: 'revoked',
  subject_revoked: 'its subject is revoked', issuer_mismatch: 'made by somebody else', audience_mismatch: 'meant for another service',
  insufficient_scope: 'it may not do this', no_rule_met: 'no rule for its issuer fits', certificate_binding_mismatch: 'bound to another certificate',
  member_stale: 'this member is not current', clock_unsure: 'this member does not know the time',
};
export const reason = code => reasons[code] ?? String(code).replaceAll('_', ' ');
