// What can be changed, each as a dialog. Loaded when the first button is pressed.

import { get, member, post, request } from './api.js';
import { ask, secret } from './dialog.js';
import { h, morph } from './dom.js';
import { turned } from './page-revoked.js';
import { qr } from './qr.js';
import { exact, list, now, shell, short } from './text.js';

const path = id => encodeURIComponent(id);
const words = text => String(text ?? '').split(/[\s,]+/).filter(Boolean);
const units = { s: 1, m: 60, h: 3600, d: 86400, w: 604800 };
const seconds = text => {
  const found = /^(\d+)\s*([smhdw]?)$/.exec(text.trim());
  if (!found) throw new Error(`${text || 'Nothing'} is no time: write 30m, 8h or 7d.`);
  return found[1] * units[found[2] || 's'];
};
const reason = { name: 'reason', label: 'Why, for the record' };

// ---- Making what lets somebody in. The secret is on the screen once.

const once = (heading, text, ...more) => [h('h2', { id: 'dialog-heading' }, heading), h('p', 'It is shown this once. Copy it now, or scan it.'), secret(text), qr(text), more];

export const newToken = (like = {}) => ask({
  heading: like.subject ? 'Make a token like this one' : 'New token', says: like.subject && 'It gets a new id, so no revocation of the old one touches it.',
  fields: [
    { name: 'subject', label: 'Whom it speaks for', value: like.subject, required: true },
    { name: 'name', label: 'Its name in the list', required: true },
    { name: 'scopes', label: 'What it may do', value: like.scopes?.join(' ') ?? 'read', required: true, hint: 'read, write, sign, admin, or scopes of your own' },
    { name: 'audience', label: 'Whom it is meant for', value: like.audience?.join(' '), hint: 'Empty: any service' },
    { name: 'expires', label: 'It ends after', value: like.seconds ? `${Math.round(like.seconds / 60)}m` : '8h', required: true },
  ],
  line: one => shell('credence token create', { subject: one.subject, scope: words(one.scopes).join(','), audience: words(one.audience), 'expires-in': one.expires, name: one.name }),
  button: 'Make token',
  act: (one, key) => post('/tokens', { subject: one.subject, scopes: words(one.scopes), name: one.name, expires_in: seconds(one.expires), ...(one.audience && { audience: words(one.audience) }) }, { key }),
  done: (made, one) => once(`Token ${one.name}`, made.token, h('p.small.muted', `Id ${made.id}, until ${exact(made.expires_at)}.`)),
});

/** As the command builds them: base64 of JSON. */
const invitationText = (name, { secret, fingerprint, addresses, expiresAt }) =>
  btoa(String.fromCharCode(...new TextEncoder().encode(JSON.stringify({ ...name, fingerprint, addresses, secret, expires_at: expiresAt ?? '0001-01-01T00:00:00Z' }))));

export const invite = () => ask({
  heading: 'Invite somebody with a certificate of their own', says: 'Whoever has the invitation adds one certificate with it: lxc remote add, or incus remote add.',
  fields: [{ name: 'name', label: 'Name', required: true }, { name: 'restricted', label: 'May administer nothing', type: 'checkbox' }],
  line: one => shell('credence trust add', { restricted: one.restricted === true }, one.name), button: 'Make invitation',
  act: (one, key) => post('/certificates', { name: one.name, type: 'client', token: true, restricted: one.restricted === true }, { key }),
  done: (made, one) => once(`Invitation for ${one.name}`, invitationText({ client_name: one.name }, made.metadata)),
});

export const trustCertificate = () => ask({
  heading: 'Trust a certificate', says: 'Its holder administers the cluster, unless you say that they may not.',
  fields: [
    { name: 'certificate', label: 'Certificate', hint: 'The text of the file, from BEGIN to END', required: true, lines: 4 }, { name: 'name', label: 'Name', required: true },
    { name: 'restricted', label: 'May administer nothing', type: 'checkbox' }],
  line: one => shell('credence trust add-certificate', { name: one.name, restricted: one.restricted === true }, 'FILE'), button: 'Trust it',
  act: (one, key) => post('/certificates', { name: one.name, type: 'client', certificate: one.certificate, restricted: one.restricted === true }, { key }),
});

export const addMember = () => ask({
  heading: 'Add a member', says: 'On the new machine, credence init asks for the join token. The member votes as soon as it has caught up, if a vote is free.',
  fields: [{ name: 'name', label: 'Name of the new member', required: true }], line: one => shell('credence cluster add', {}, one.name), button: 'Make join token',
  act: (one, key) => post('/cluster/members', { server_name: one.name }, { key }),
  done: (made, one) => once(`Join token for ${one.name}`, invitationText({ server_name: one.name }, made.metadata), h('p.small.muted', `Good once, until ${exact(made.metadata.expiresAt)}.`)),
});

// ---- Taking away. It is done when every member refuses.

function follow({ id }) {
  const place = h('div', h('p', 'Every member is told…'));
  const look = async () => {
    const effect = await get(`/revocations/${path(id)}`).catch(error => ({ error }));
    if (!place.isConnected) return;
    if (effect.error) morph(place.firstChild, h('p', `It is revoked. Which members refuse it by now is not known: ${effect.error.message}`));
    else morph(place.firstChild, turned(effect));
    if (!effect.effective_everywhere) setTimeout(look, 250);
  };
  setTimeout(look);
  return [h('h2', { id: 'dialog-heading' }, 'Revoked'), place];
}

const targets = {
  token_id: ["One of the cluster's own tokens, by its id", 'token', { unseen: true }], subject: ['All tokens of a subject until now', 'subject'],
  certificate: ['A client certificate', 'certificate'], key_id: ['A signing key, and all that it signed', 'key'], everything: ['Every token until now', 'everything'],
};

/** The cluster takes any text for an id, so a token's name would be revoked and the token not. */
function named(kind, text) {
  if (kind !== 'token_id' || /^([\w-]{22}|[\w-]{43})$/.test(text)) return text;
  throw new Error('That is no id as the cluster makes them. Find a token by its name under Trusted, or use the command.');
}

export const revoke = ({ kind = 'token_id', value = '' }) => ask({
  heading: 'Revoke', says: 'Every member refuses it from then on. A token or a key that is revoked stays revoked.',
  fields: [{ name: 'kind', label: 'What', value: kind, options: Object.entries(targets).map(([name, [label]]) => [name, label]) },
    { name: 'value', label: 'Which', value, required: true, unless: one => one.kind === 'everything' }, reason],
  typed: one => (one.kind === 'everything' ? 'everything' : one.kind === 'key_id' ? one.value : null),
  line: one => (one.kind === 'everything' ? shell('credence revoke everything', { before: 'now', reason: one.reason })
    : shell(`credence revoke ${targets[one.kind][1]}`, { ...targets[one.kind][2], reason: one.reason }, one.value)),
  button: 'Revoke',
  // The member's time: with a browser whose clock is behind, what was issued last would go on working.
  act: (one, key) => post('/revocations', {
    ...(one.kind === 'everything' ? { before: Math.ceil(now() / 1000) } : { [one.kind]: named(one.kind, one.value.trim()) }), ...(one.reason && { reason: one.reason }),
  }, { key }),
  done: follow,
});

/** By the token itself where that is at hand: only of the cluster's own is the id what `jti` says. */
export const revokeToken = ({ token, id, subject }) => ask({
  heading: 'Revoke this token?', says: `Every member refuses it from then on, for good. Other tokens${subject ? ` of ${subject}` : ''} go on working.`, fields: [reason],
  line: one => shell('credence revoke token', { unseen: id != null, reason: one.reason }, id ?? 'TOKEN'), button: 'Revoke it',
  act: (one, key) => post('/revocations', { ...(token ? { token } : { token_id: id }), ...(one.reason && { reason: one.reason }) }, { key }), done: follow,
});

// An authority, an issuer or an imported key serves people who did nothing wrong.
const servesOthers = item => ['authority', 'issuer', 'imported_key'].includes(item.kind);
const revokedBy = { certificate: 'certificate', token: 'token_id' };
/** What is made meanwhile is found in another round. */
const roundsMax = 10;

/** @returns the last revocation, if there was one. Those come last: a member that has it has all before it. */
async function end(items, because, key) {
  let last = null;
  for (const { kind, id } of items.filter(one => !revokedBy[one.kind])) await request(`/${removals[kind][0]}/${path(id)}`, { method: 'DELETE' });
  for (const { kind, id } of items.filter(one => revokedBy[one.kind])) last = await post('/revocations', { [revokedBy[kind]]: id, ...because }, { key: key + id });
  return last;
}

/** A laptop is lost, or somebody leaves: all that they get in with, in one go. */
export async function revokeAccess({ holder }) {
  if (!holder) {
    return ask({
      heading: 'Whose access ends?', says: 'A laptop is lost, or somebody leaves. Next you see all that would end.', fields: [{ name: 'holder', label: 'Name of a person or a certificate', required: true }],
      line: one => shell('credence access list', {}, one.holder), button: 'Next', act: async one => { setTimeout(revokeAccess, 0, { holder: one.holder.trim() }); },
    });
  }
  const access = await get('/access', { of: holder });
  // People remember a part of a name.
  const alike = access.items.length ? [] : (await get('/expiries', { about: holder, limit: 5 })).items.map(one => one.name || short(one.id));
  const own = access.items.filter(one => one.own && one.state === 'works'), made = access.items.filter(one => !one.own && one.state === 'works');
  const text = one => `${one.kind.replaceAll('_', ' ')} ${one.name || short(one.id)}`;
  ask({
    heading: `Take away all access of ${holder}?`,
    says: [
      !access.items.length && `Nothing is on record for ${holder}. ${alike.length ? `Did you mean ${list(alike).replace(' and ', ' or ')}?` : 'Is the name right?'}`,
      `What ends: ${list([...own.map(text), `every token of ${holder} that was issued until now`])}.`,
      made.length > 0 && `What ${holder} made for others goes on working: ${list(made.map(text))}. A thief may have made it, or have a copy.`,
      made.some(servesOthers) && 'Authorities, issuers and imported keys stay in any case: look at them under Trusted.'],
    fields: [...(made.every(servesOthers) ? [] : [{ name: 'descendants', label: 'End that too', type: 'checkbox' }]), reason],
    line: one => shell('credence access revoke', { 'with-descendants': one.descendants === true, reason: one.reason }, holder), button: 'Take it away',
    act: async (one, key) => {
      const because = one.reason && { reason: one.reason };
      const working = async () => (await get('/access', { of: holder, consistency: 'linearizable' })).items.filter(item => item.state === 'works' && !servesOthers(item));
      const held = async () => (await working()).filter(item => item.own && item.kind !== 'token');
      for (let round = 0, left; (left = await held()).length; round++) {
        if (round === roundsMax) throw new Error('There is more to take away. Try again.');
        await end(left, because, key);
      }
      // Also what is on no list.
      let last = await post('/revocations', { subject: holder, ...because }, { key });
      for (let round = 0; round < roundsMax; round++) {
        const left = one.descendants ? (await working()).filter(item => !item.own) : [];
        if (!left.length) return last;
        last = await end(left, because, key) ?? last;
      }
      throw new Error('More is made for others as fast as it is revoked. Try again.');
    },
    done: follow,
  });
}

const removals = {
  authority: ['authorities', 'credence authority remove', 'Who shows a certificate of this authority is refused from then on.'],
  issuer: ['issuers', 'credence issuer remove', 'Its tokens are refused from then on, and what was made from them.'],
  client: ['clients', 'credence client remove', 'The tokens that it got are refused from then on.'],
  add_token: ['operations', 'credence trust revoke-token', 'The invitation opens nothing any more.'],
  join_token: ['operations', 'credence cluster revoke-token', 'No member can join with it any more.'],
};
export const remove = ({ kind, id, name }) => ask({
  heading: `Remove ${name}?`, says: removals[kind][2], line: () => shell(removals[kind][1], {}, kind === 'client' ? id : name), button: 'Remove',
  act: async (_, key) => {
    await request(`/${removals[kind][0]}/${path(id)}`, { method: 'DELETE', key });
    location.hash = '#/trusted';
  },
});

export const withdraw = item => ask({
  heading: 'Withdraw this revocation?', says: `What was issued to ${item.subject ?? short(item.certificate)} before works again, unless it was revoked by itself.`,
  line: () => shell('credence revocation remove', {}, item.id), button: 'Withdraw',
  act: async (_, key) => {
    await request(`/revocations/${path(item.id)}`, { method: 'DELETE', key });
    location.hash = '#/revoked';
  },
});

// ---- Members

export const removeMember = ({ name }) => ask({
  heading: `Remove ${name}?`, says: 'It loses its vote, and its key opens nothing any more. To come back, it needs an empty data directory and a new join token.', typed: () => name,
  line: () => shell('credence cluster remove', {}, name), button: `Remove ${name}`, act: (_, key) => request(`/cluster/members/${path(name)}`, { method: 'DELETE', key }),
});

export const transfer = ({ name }) => ask({
  heading: `Let ${name} lead?`, says: 'Changes wait for a moment; tokens are verified all the time.', line: () => shell('credence cluster transfer', {}, name), button: `Let ${name} lead`,
  act: (_, key) => post('/cluster/leader', { member: name }, { key }),
});

export const role = ({ name, role: current }) => ask({
  heading: `Role of ${name}`, says: 'Voters decide about changes: more than half of them must be up. A replica only verifies.',
  fields: [{ name: 'role', label: 'Role', value: current, options: [['automatic', 'automatic: votes when a vote is free'], ['voter', 'voter'], ['replica', 'replica']] }],
  line: one => shell('credence cluster role', {}, name, one.role), button: 'Change', act: (one, key) => request(`/cluster/members/${path(name)}`, { method: 'PATCH', body: { role: one.role }, key }),
});

export const backup = () => ask({
  heading: `Back up ${member.name}`, says: 'Restoring needs the passphrase. It is kept nowhere: write it down, elsewhere than the file.',
  fields: [{ name: 'passphrase', label: 'Passphrase', type: 'password', required: true }], line: () => 'credence snapshot save --passphrase-file FILE credence.snapshot', button: 'Save',
  act: async one => {
    const answer = await post('/snapshot', { passphrase: one.passphrase }, { raw: true, timeout: 600000 });
    const url = URL.createObjectURL(await answer.blob());
    const name = /filename="([\w.-]+)"/.exec(answer.headers.get('Content-Disposition'))?.[1] ?? 'credence.snapshot';
    h('a', { href: url, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(url), 60000);
  },
});
