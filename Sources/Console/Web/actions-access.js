// The dialogs that revoke whatever a text identifies. The server resolves the text and plans, exactly as for `credence revoke`.

import { post } from './api.js';
import { openDialog, presentResult } from './dialog.js';
import { reasonField } from './fields.js';
import { optional, seconds } from './input.js';
import { extractPem, hasPrivateKey } from './pem.js';
import { entryList, lossText, permanence, remainder } from './plan.js';
import { propagation } from './propagation.js';
import { couldBeSecret } from './secret-text.js';
import { hasScope } from './session.js';
import { cli } from './shell.js';
import { kindLabel, now, shortId } from './text.js';

const keyAdvice = 'The text contains a private key, so it was not sent. Paste only the certificate or the token that you want to revoke. '
  + 'To revoke everything in a leak, including the certificate of that key, run credence revoke - < FILE.';

const noMatchAdvice = 'No credential matches. If this is a token or a certificate, it may be incomplete. Copy it again, and paste it alone. '
  + 'If it is a subject that only looks like a secret, run credence revoke --kind owner --unseen SUBJECT, which stores it in the audit log.';
const secretWarning = 'The text will be stored in the audit log. If it is part of a secret, cancel and paste the whole secret.';

/** The limit of OpenID Connect. A longer text is more likely a file, which may have a key in an unknown encoding. */
const unseenSubjectLengthMax = 255;
/** Part of a JWT, an API key or a PEM block. A prefix with hexadecimal digits is more likely a subject. */
const damagedCredential = /\beyJ[\w-]{8}|\bcrd_|\w_(?![0-9a-fA-F]{32})(?:[0-9A-Za-z]\s*){32}|-----BEGIN/;
/** The output of `openssl x509 -text`. The member does not recognize it without its line breaks. */
const certificateDump = /^Certificate:\s+Data:.*-----END CERTIFICATE-----$/s;
const stopsListedMax = 10;
/** The server revokes a limited number of items per request. */
const roundsMax = 50;

const matchName = match => match.name || shortId(match.id);
const matchTarget = ({ kind, id, subject }) => (kind === 'owner' ? { Subject: id } : { Type: kindLabel(kind), Subject: subject, ID: id });
const plan = body => post('/revoke', { ...body, dry_run: true });

/**
 * @param {string} [text] fills in the identifier
 * @param {string} [kind] the kind of that identifier
 * @param {string} [fingerprint] of a certificate with the name `text`. It is the default, and the user can select the name instead.
 */
export const revokeAccess = (text, kind, fingerprint) => openDialog({
  title: 'Revoke access',
  description: 'The next step shows what will be revoked.',
  fields: [
    {
      name: 'text', label: 'Subject, name, ID or token', value: fingerprint ?? text, required: true,
      presets: fingerprint && text !== fingerprint && [[fingerprint, 'Only this certificate'], [text, 'Everything with this name']],
    },
    {
      name: 'descendants', label: 'Also revoke everything it issued', type: 'checkbox', when: () => hasScope('admin'),
      hint: 'Select this after a theft. It covers tokens that are not stored, at any depth.',
    },
    {
      name: 'since', label: 'Time since the theft', when: values => values.descendants,
      hint: 'Optional, for example 12h or 3d. What it issued to others before then stays valid.',
    },
  ],
  command: values => {
    const hidesText = values.text !== text && values.text !== fingerprint && couldBeSecret(values.text);
    return cli('revoke', { ...flags(values), 'dry-run': true }, hidesText ? 'TEXT' : values.text);
  },
  button: 'Next', isPreview: true,
  submit: async values => {
    const { since } = flags(values);
    // Only the member can tell which certificate belongs to a key, so the rest of the text is not sent either.
    if (hasPrivateKey(values.text)) throw new Error(keyAdvice);
    const body = { text: values.text, with_descendants: values.descendants, since: since ? Math.floor(now() / 1000) - seconds(since) : undefined };
    const knownKind = new Map([[text, kind], [fingerprint, 'certificate']]).get(values.text);
    const found = await plan({ ...body, kind: knownKind, unseen: Boolean(knownKind) });
    if (found.outcome !== 'no_match') return { body, found };
    const readings = await otherReadings(body, found);
    if (!readings.length) throw new Error(noMatchAdvice);
    if (readings[0].isCertain) return readings[0];
    return { body, found, readings };
  },
  then: ({ body, found, readings }, values) => (readings ? chooseReading(found, readings, flags(values)) : proceed(body, found, flags(values))),
});

const proceed = (body, found, options) => (found.outcome === 'ambiguous' ? choose : confirm)(body, found, options);

function certificateIn(text) {
  try {
    return extractPem(text, 'certificate');
  } catch {
    return null;
  }
}

const serialsIn = found => found.serial_matches ?? [];

/** What a text that matches nothing could still revoke, each with its plan. */
async function otherReadings(body, unmatched) {
  const { text } = body;
  const certificate = certificateIn(text);
  const readings = [];
  const offer = (label, request, isCertain) => readings.push({ label, body: { ...body, ...request }, isCertain });
  for (const { owner, fingerprint } of serialsIn(unmatched)) if (owner) offer(owner, { text: fingerprint, kind: 'certificate' });
  for (const name of unmatched.near_matches ?? []) offer(`The similar name “${name}”`, { text: name });
  if (certificate) {
    offer('The certificate in this text', { text: certificate }, certificateDump.test(text) || !text.includes('-----BEGIN'));
  } else if (text.length <= unseenSubjectLengthMax && !damagedCredential.test(text)) {
    offer('An unnamed token with this ID', { unseen: true, kind: 'token' });
    offer('A CA’s client certificate with this fingerprint', { unseen: true, kind: 'certificate' });
    offer('All tokens whose sub claim is exactly the text that you entered', { unseen: true, kind: 'owner' });
  }
  const planned = await Promise.all(readings.map(async reading => ({ ...reading, found: await plan(reading.body) })));
  return planned.filter(({ found }) => found.outcome !== 'no_match');
}

/** Nothing is preselected. Revoking a serial number or half a key as a subject would succeed, and stop nothing. */
function chooseReading(unmatched, readings, options) {
  const preview = ({ text, kind, unseen } = {}) => cli('revoke', { kind, unseen, ...options, 'dry-run': true }, kind === 'certificate' || (text && !couldBeSecret(text)) ? text : 'TEXT');
  openDialog({
    title: 'No credential matches',
    description: ['Select what you meant. The next step shows what will be revoked.', ...serialsIn(unmatched).map(({ summary }) => summary)],
    fields: [{ name: 'choice', label: 'Revoke instead', options: [['', 'Nothing'], ...readings.map(({ label }, index) => [String(index), label])] }],
    warning: ({ choice }) => readings[choice]?.body.kind === 'owner' && couldBeSecret(readings[choice].body.text) && secretWarning,
    command: ({ choice }) => preview(readings[choice]?.body),
    button: 'Next', isPreview: true, isEdit: true,
    submit: async ({ choice }) => readings[choice],
    then: ({ body, found }) => proceed(body, found, options),
  });
}

const flags = values => ({ 'with-descendants': values.descendants, since: values.descendants ? values.since : '' });

/** A request for exactly this match. A whole token or certificate is sent again, because it may not be stored. */
function exactly(body, { kind, id, matched_by: way }) {
  const isWhole = kind === 'token' ? way === 'secret' : kind === 'certificate' && body.text.includes('-----BEGIN');
  return { ...body, kind, unseen: true, text: isWhole ? body.text : id };
}

const command = ({ kind, id, matched_by: way }, options) =>
  cli('revoke credential', { kind, unseen: way === 'format', ...options }, kind === 'token' && way === 'secret' ? 'TOKEN' : id);

function choose(body, { matches }, options) {
  const label = match => [
    kindLabel(match.kind), matchName(match), match.subject && `of ${match.subject}`, match.id !== match.name && `(${shortId(match.id)})`,
  ].filter(Boolean).join(' ');
  openDialog({
    title: 'Which one do you mean?',
    fields: [{ name: 'choice', label: 'Match', value: '0', options: matches.map((match, index) => [String(index), label(match)]) }],
    command: ({ choice }) => command(matches[choice], { ...options, 'dry-run': true }),
    button: 'Next', isPreview: true,
    submit: ({ choice }) => plan(exactly(body, matches[choice])),
    then: found => confirm(body, found, options),
  });
}

function confirm(body, found, options) {
  const [match] = found.matches, isLeak = found.matches.length > 1, name = isLeak ? `${found.matches.length} credentials` : matchName(match);
  openDialog({
    title: `Revoke ${name}?`,
    target: !isLeak && matchTarget(match),
    description: [
      entryList('Stops working', found.stops.slice(0, stopsListedMax), found.stops_count),
      ...remainder(found),
      found.ends.api_keys > 1 ? lossText(found.ends) : permanence(found.ends),
    ],
    fields: [reasonField],
    confirmation: () => (match.kind === 'key' ? match.id : null),
    command: ({ reason }) => (isLeak ? cli('revoke', { ...options, reason }, 'TEXT') : command(match, { ...options, reason })),
    button: 'Revoke access', isDestructive: true,
    submit: ({ reason }, key) => revokeUntilComplete({ ...(isLeak ? body : exactly(body, match)), reason: optional(reason) }, key),
    then: result => presentResult(`Revoked ${name}`, remainder(result), propagation(result)),
  });
}

/** The member continues an incomplete request that has the same idempotency key. */
async function revokeUntilComplete(body, key) {
  for (let round = 0; round < roundsMax; round++) {
    const result = await post('/revoke', body, key);
    if (result.outcome === 'revoked') return result;
  }
  throw new Error('Some credentials still work. Select “Revoke access” again to continue.');
}
