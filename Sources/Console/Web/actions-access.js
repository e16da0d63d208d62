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
import { kindLabel, list, now, shortId } from './text.js';
import { notice } from './widgets.js';

const keyAdvice = 'The text contains a private key, so it was not sent. Paste only the certificate or the token that you want to revoke. '
  + 'To revoke everything in a leak, including the certificate of that key, run credence revoke - < FILE.';

const fileAdvice = 'The text matches nothing, and looks like part of a file. Paste only the certificate, the token or the name. '
  + 'To revoke it as a subject, run credence revoke --kind owner --unseen SUBJECT.';

/** The limit of OpenID Connect. A longer text is more likely a file, which may have a key in an unknown encoding. */
const guessedSubjectLengthMax = 255;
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
    const knownKinds = new Map([[text, kind], [fingerprint, 'certificate']]);
    const found = await plan({ ...body, kind: knownKinds.get(values.text) });
    if (found.outcome !== 'no_match') return { body, found };
    // Text around a certificate hides it from the member, and must not become a subject.
    if (values.text.includes('-----BEGIN')) {
      const ofCertificate = { ...body, text: extractPem(values.text, 'certificate') };
      const match = await plan(ofCertificate);
      if (match.outcome === 'no_match') throw new Error(match.message);
      return { body: ofCertificate, found: match };
    }
    if (values.text.includes('eyJ')) throw new Error(found.message);
    if (values.text !== text && values.text.length > guessedSubjectLengthMax) throw new Error(fileAdvice);
    // The user can still revoke an ID or a subject that is not stored, after a warning.
    let unseen = await plan({ ...body, unseen: true });
    if (unseen.outcome === 'no_match') unseen = await plan({ ...body, unseen: true, kind: 'owner' });
    if (unseen.outcome === 'no_match') throw new Error(found.message);
    return { body, found: { ...unseen, near_matches: found.near_matches } };
  },
  then: ({ body, found }, values) => (found.outcome === 'ambiguous' ? choose : confirm)(body, found, flags(values)),
});

const flags = values => ({ 'with-descendants': values.descendants, since: values.descendants ? values.since : '' });

/** A request for exactly this match. A whole token is sent again, because it may not be stored. */
const exactly = (body, { kind, id, matched_by: way }) => ({ ...body, kind, unseen: true, text: kind === 'token' && way === 'secret' ? body.text : id });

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
      found.near_matches?.length > 0 && notice('warn', `Did you mean ${list(found.near_matches, 'or')}?`),
      entryList('Stops working', found.stops.slice(0, stopsListedMax), found.stops_count),
      ...remainder(found),
      found.ends.api_keys > 1 ? lossText(found.ends) : permanence(found.ends),
    ],
    fields: [reasonField],
    confirmation: () => (match.kind === 'key' ? match.id : null),
    command: ({ reason }) => (isLeak ? cli('revoke', { ...options, reason }, 'TEXT') : command(match, { ...options, reason })),
    button: 'Revoke access', isDestructive: true,
    submit: ({ reason }) => revokeUntilComplete({ ...(isLeak ? body : exactly(body, match)), reason: optional(reason) }),
    then: result => presentResult(`Revoked ${name}`, remainder(result), propagation(result)),
  });
}

/** The request is safe to repeat, so it needs no idempotency key. */
async function revokeUntilComplete(body) {
  for (let round = 0; round < roundsMax; round++) {
    const result = await post('/revoke', body);
    if (result.outcome === 'revoked') return result;
  }
  throw new Error('Some credentials still work. Select “Revoke access” again to continue.');
}
