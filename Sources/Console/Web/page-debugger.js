// Explains why a token or a certificate is accepted or rejected. The token stays in memory only, and its signature is never displayed.

import { revokeToken } from './actions-revocations.js';
import { createToken } from './actions-tokens.js';
import { clusterStatus, get, path, post } from './api.js';
import { cannotExplain, certificateReport, fingerprintReport } from './certificate-report.js';
import { withCommands } from './certificate-status.js';
import { checksPanel, describeStep } from './check-list.js';
import { changeButtonIf } from './dialog.js';
import { h, icon } from './dom.js';
import { labelWithFilePicker } from './file-picker.js';
import { optional } from './input.js';
import { isStale, isUnreachable, unreachableText } from './member-text.js';
import { extractPem, isPemOrDer, withoutPrivateKeys } from './pem.js';
import { may } from './permissions.js';
import { describeReason } from './reasons.js';
import { address } from './routes.js';
import { extractToken, findToken } from './secret-text.js';
import { hasScope } from './session.js';
import { dateTime, humanize, list, now, principal, relative, sentence } from './text.js';
import { audiencesOf, claimsOf, issuedAtOf, scopesOf } from './token-claims.js';
import { tokenTimeline } from './token-timeline.js';
import { member } from './transport.js';
import { copyButton, notice, pageHeader, panel } from './widgets.js';

export const refreshMs = 5_000;

const hiddenSignature = '.(signature hidden)', hiddenKey = '…(key hidden)';

/** @param {import('./router.js').View} view */
export default async view => {
  const { state } = view;
  // One of `token`, `certificate` and `problem`.
  state.input ??= { certificate: view.query.get('certificate') };
  const { token, certificate, problem } = state.input;
  return [
    pageHeader(view.title, 'Find out why a token or a client certificate is accepted or rejected.'),
    inputForm(view),
    problem && cannotExplain(problem),
    certificate && await certificateReport(certificate),
    token && await report(token, state),
  ];
};

/** True for text that was pasted, dropped or autofilled, and false for a single keystroke. */
const isBulkInput = ({ inputType = '', data }) => data?.length !== 1 && !inputType.startsWith('delete');

function parseInput(text) {
  if (!isPemOrDer(text)) return { token: extractToken(text) };
  // A log can have a certificate or a private key next to the token.
  const token = findToken(withoutPrivateKeys(text));
  if (token) return { token };
  try {
    return { certificate: extractPem(text, 'certificate') };
  } catch (error) {
    return { problem: error.message };
  }
}

function withoutSecret(token) {
  // An imported key has no format of its own, so every long word that is not a JWT is hidden.
  const mayBeKey = /^\S{20,}$/.test(token) && !/^eyJ.*\./.test(token);
  return mayBeKey ? token.slice(0, 4) + hiddenKey : token.replace(/^([^.]+\.[^.]+)\..*$/, `$1${hiddenSignature}`);
}

function inputForm({ state, refresh }) {
  const setInput = (input, control = document.getElementById('token')) => {
    state.input = input;
    state.shownText = input.certificate ?? withoutSecret(input.token ?? '');
    if (control) control.value = state.shownText;
    refresh();
  };
  const readText = ({ target }) => {
    const isUnchanged = target.value === state.shownText || [hiddenSignature, hiddenKey].some(end => target.value.endsWith(end));
    if (!isUnchanged) setInput(parseInput(target.value), target);
  };
  const picker = {
    id: 'token', label: 'Token or certificate', kind: 'certificate', button: 'Choose certificate',
    onRead: certificate => setInput({ certificate }), onError: error => setInput({ problem: error.message }),
  };
  const expectation = (name, label) => {
    const onchange = ({ target }) => {
      state[name] = target.value.trim();
      refresh();
    };
    return h('div.field', { hidden: Boolean(state.input.certificate) }, h('label', { for: name }, label),
      h('input', { id: name, onchange, placeholder: 'Optional', spellcheck: 'false', autocomplete: 'off' }));
  };
  return h('form.panel.debugger-input', { onsubmit: event => event.preventDefault() },
    h('div.field',
      // Only an administrator can have a certificate explained.
      hasScope('admin') ? labelWithFilePicker(picker) : h('label', { for: 'token' }, 'Token'),
      h('textarea', {
        id: 'token', rows: 4, value: state.input.certificate, spellcheck: 'false', autocomplete: 'off', 'aria-describedby': 'token-hint',
        onchange: readText, onpaste: ({ target }) => target.select(), oninput: event => isBulkInput(event) && readText(event),
      }),
      h('p.small.muted', { id: 'token-hint' },
        'Paste a token, an API key, the ID of a key, or a certificate. A token’s secret part is never displayed, and a private key in PEM format is not sent.')),
    expectation('scope', 'Required scope'), expectation('audience', 'Expected audience'), expectation('project', 'Required project'));
}

async function report(token, { scope, audience, project }) {
  const [result, status] = await Promise.all([
    post('/tokens/explain', { token, accept_id: true, scope: optional(scope), audience: optional(audience), project: optional(project) })
      .catch(error => (error.status === 400 || error.code === 'role_forbids' ? error : Promise.reject(error))),
    hasScope('read') ? clusterStatus() : { members: [] },
  ]);
  const ofCertificate = !result.valid && await fingerprintReport(token);
  if (ofCertificate) return ofCertificate;
  if (result instanceof Error) return h('div', { role: 'status' }, notice('warn', 'This token cannot be explained', h('p', sentence(result.message))));
  const failure = result.steps.find(step => step.outcome === 'fail');
  const revocation = await findRevocation(failure);
  // The subject, scopes and ID of an external issuer's token differ from its claims.
  const isID = !result.steps.some(step => step.check === 'size');
  const verified = result.valid && !isID ? await post('/tokens/verify', { token, audience: '**', project: optional(project) }) : {};
  const claims = { ...verified.claims, ...claimsOf(token) };
  const verdict = result.valid ? 'Accepted' : `Rejected: ${describeReason(result.reason)}`;
  const explanation = isID && result.valid ? 'The current secret of the key with this ID is accepted.'
    : verified.scopes ? describeGrant(verified, claims, audience) : describeFailure(result, failure, revocation);
  const opinions = status.members.map(peer => ({ name: peer.name, ...opinionOf(peer, result, status, revocation) }));
  const template = {
    subject: verified.subject ?? claims.sub, scopes: verified.scopes ?? scopesOf(claims), audience: audiencesOf(claims),
    lifetimeSeconds: claims.exp - issuedAtOf(claims),
  };
  // The claims of a token with a bad signature could have been written by anyone.
  const isAuthentic = result.steps.some(step => step.check === 'signature' && step.outcome === 'pass');
  // Only this cluster's own tokens, which have a trace, have their subject in `sub`.
  const knownSubject = verified.subject ?? (isAuthentic && claims.credence_trace && claims.sub);
  // A token can pass a check and still be rejected elsewhere, for example by Credence's own API.
  const caveats = result.valid ? result.steps.filter(step => step.hint).map(step => sentence(step.hint)) : [];
  const summary = [
    `Token ${claims.jti ?? '(no ID)'}, subject ${template.subject ?? '(none)'}. ${verdict}.`, explanation, ...caveats,
    ...opinions.map(({ name, text }) => `${name}: ${text}`), `Checked on ${member.name} at ${dateTime(now(), true)} UTC.`,
  ].join('\n');
  return [
    h('div', { role: 'status' }, notice(result.valid ? 'ok' : 'bad', verdict, h('p', explanation), caveats.map(text => h('p', h('strong', withCommands(text)))), h('div.actions',
      result.valid && changeButtonIf(may('revoke', verified.subject), 'Revoke token',
        () => revokeToken({ token, id: verified.token_id, subject: verified.subject }), 'danger'),
      isAuthentic && template.subject && changeButtonIf(may('tokens', template.subject), 'Create a similar token', () => createToken(template)),
      knownSubject && h('a.button', { href: address('subjects', knownSubject) }, 'Show subject'),
      copyButton(summary, 'Copy summary')))),
    h('div.debugger-report', checksPanel(result.steps), h('div.stack',
      tokenTimeline(claims, revocation),
      opinions.length > 0 && panel('Result on each member', null, h('ul.member-list.padded',
        opinions.map(({ name, tone, text }) => h('li', icon(tone), h('strong', name), h('span', text))))))),
  ];
}

async function findRevocation(failure) {
  const id = failure?.revocation_id;
  const revocation = id && await get(path`/revocations/${id}`).catch(() => null);
  return revocation?.kind ? revocation : null;
}

function describeFailure(result, failure, revocation) {
  if (revocation) {
    const what = { token: 'this token', everything: 'all tokens', descendants: `everything issued by ${revocation.subject}` }[revocation.kind]
      ?? `this token’s ${humanize(revocation.kind)}`;
    return [
      `${principal(revocation.created_by, revocation.created_by_name)} revoked ${what} on ${dateTime(revocation.created_at)} UTC.`,
      revocation.reason && `Reason: “${revocation.reason}”.`,
      revocation.kind === 'token' && 'Other tokens with the same subject are not affected.',
    ].filter(Boolean).join(' ');
  }
  if (failure) return describeStep(failure);
  return result.valid ? 'The token passed all checks.' : `${member.name} cannot verify tokens at the moment.`;
}

/** A valid token is usually debugged because some service rejected it, so this points out its audience. */
function describeGrant({ subject, scopes, expires_at: expiresAt }, claims, expectedAudience) {
  const audiences = audiencesOf(claims);
  return [
    `Subject: ${subject}. Scopes: ${scopes.join(', ') || 'none'}.`,
    expiresAt ? `Expires ${dateTime(expiresAt)} UTC (${relative(expiresAt)}).` : 'It never expires.',
    !expectedAudience && audiences.length > 0 && `Its audience is ${list(audiences)}, so a service that expects another audience rejects it.`,
  ].filter(Boolean).join(' ');
}

/** Infers another member's verdict: members that have applied the same log entries agree. */
function opinionOf(peer, result, status, revocation) {
  const same = result.valid ? { tone: 'ok', text: 'Accepts it' } : { tone: 'bad', text: 'Rejects it' };
  if (peer.name === member.name) return same;
  if (isUnreachable(peer)) return { tone: 'warn', text: unreachableText(peer) };
  if (isStale(peer)) return { tone: 'warn', text: member.servesWhenStale ? 'Not up to date' : 'Not up to date, rejects all tokens' };
  if (result.reason === 'member_stale') return { tone: 'none', text: 'Unknown' };
  return (peer.match_index ?? 0) >= (revocation?.index ?? status.applied_index) ? same : { tone: 'warn', text: 'Still catching up' };
}
