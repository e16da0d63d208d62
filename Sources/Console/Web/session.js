// Signs in and out. The page keeps a short-lived API token in memory and renews it with a cookie that scripts cannot read.

import { now } from './text.js';
import { ApiError, member, send } from './transport.js';

const providerRenewalMs = 60_000;
const standardScopes = ['read', 'write', 'sign', 'admin'];

/** `signedOut` is the 401 error that explains why there is no user. */
export const session = { user: null, cluster: '', scopes: [], roles: [], endsAt: 0, isRenewable: false, isLimited: false, signedOut: null };

let token = null;
let renewAt = 0;
let pending = null;

/** Each standard scope includes the ones before it. */
export const hasScope = scope => session.scopes.some(held => standardScopes.indexOf(held) >= standardScopes.indexOf(scope));

/** Returns the API token, after renewing it if it is about to expire. */
export async function apiToken() {
  if (!token || Date.now() > renewAt) await signIn();
  return token;
}

/** @param {string} [credential] a token, or '' for the browser's client certificate. Without it, the cookie resumes the session. */
export function signIn(credential) {
  if (credential == null) return adopt(resume, false);
  return adopt(() => send('sign-in', { method: 'POST', body: {}, bearer: credential }), true);
}

/** A session from an identity provider is renewed there shortly before it expires. */
async function resume() {
  const grant = await send('sign-in');
  if (!grant.renewable || (grant.token && Date.parse(grant.ends_at) - now() > providerRenewalMs)) return grant;
  return send('sign-in-answer', { method: 'POST', body: {} }).catch(() => ({ ...grant, renewable: false }));
}

async function adopt(requestGrant, isNewSession) {
  pending ??= requestGrant().finally(() => (pending = null));
  const grant = await pending;
  token = grant.token;
  if (!token) throw endSession(grant);
  // Tokens expire on a whole second, and part of the first second has already passed.
  renewAt = Date.now() + Math.min(grant.expires_in * 900, (grant.expires_in - 1) * 1000);
  // Without a quorum, a new session gets no standard scope above read.
  if (isNewSession) session.isLimited = member.isStale && grant.scopes.includes('read');
  Object.assign(session, {
    user: grant.user, cluster: grant.cluster, scopes: grant.scopes, roles: grant.roles ?? [], endsAt: Date.parse(grant.ends_at), isRenewable: grant.renewable,
    signedOut: null,
  });
  return grant;
}

function endSession(grant) {
  const wasSignedIn = session.user != null;
  // The browser deletes an expired cookie, so only the page knows that there was a session.
  const hasEnded = Boolean(grant.refused || session.endsAt);
  session.user = null;
  session.signedOut = new ApiError(401, 'You are not signed in.', { details: { ...grant, hasEnded } });
  if (wasSignedIn) dispatchEvent(new Event('credence-signed-out'));
  return session.signedOut;
}

/** Sends the browser to an identity provider, which redirects it back with the result in the query string. */
export async function beginProviderSignIn(provider) {
  const body = { provider, redirect: new URL('.', location.href).href, page: location.hash };
  location.assign((await send('sign-in-provider', { method: 'POST', body })).location);
}

/** Signs in with a provider's result, if the address has one. The result is first removed from the address and the history. */
export async function completeProviderSignIn() {
  const answer = location.search.slice(1);
  if (!/(^|&)state=/.test(answer)) return;
  history.replaceState(null, '', location.pathname);
  const grant = await adopt(() => send('sign-in-answer', { method: 'POST', body: { answer } }), true);
  history.replaceState(null, '', grant.page || location.pathname);
}

export async function signOut() {
  await send('sign-in', { method: 'DELETE' });
  token = null;
}
