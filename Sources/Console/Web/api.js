// Authenticated requests to the /1.0 API.

import { apiToken, signIn } from './session.js';
import { member, send } from './transport.js';

/** Sends a request with the session's token. If the token is rejected, renews it and tries once more. */
export async function request(path, options) {
  const attempt = bearer => send(`../1.0${path}`, { ...options, bearer });
  return attempt(await apiToken()).catch(async error => {
    if (error.status !== 401 && !/invalid_token/.test(error.challenge)) throw error;
    return attempt((await signIn()).token);
  });
}

/** Leaves out null and undefined values. */
export const queryString = query => new URLSearchParams(Object.entries(query).filter(([, value]) => value != null));
/** A template tag that encodes each value as one path segment: path`/tokens/${id}`. */
export const path = (literals, ...values) => String.raw(literals, ...values.map(encodeURIComponent));

export const get = (route, query) => request(query ? `${route}?${queryString(query)}` : route);
/** The last parameter of these three is an idempotency key. */
export const post = (route, body, key) => request(route, { method: 'POST', body, key });
export const patch = (route, body, key) => request(route, { method: 'PATCH', body, key });
export const remove = (route, key) => request(route, { method: 'DELETE', key });

/** One page of `/expiries` without its totals, for which the member would read every item. */
export const readExpiries = query => get('/expiries', { ...query, totals: false });

/** Reads the cluster status, and notes which other members the status bar may offer as alternatives. */
export async function clusterStatus() {
  const status = await get('/cluster/status');
  member.isTestCopy = status.test_copy === true;
  const isHealthy = peer => peer.state === 'online' && peer.age_ms != null && peer.age_ms <= member.maxStalenessMs;
  member.healthyPeers = status.members
    .filter(peer => peer.name !== member.name && peer.role !== 'verifier' && peer.addresses.length > 0 && isHealthy(peer))
    .sort((a, b) => (a.role === 'replica') - (b.role === 'replica'));
  return status;
}

/**
 * Waits for several requests. A failed one yields its Error, so that the page can show the rest.
 * Throws as soon as the session has ended or the member does not respond.
 */
export const settle = (...requests) => Promise.all(requests.map(pending =>
  pending?.catch(error => ([0, 401].includes(error.status) ? Promise.reject(error) : error))));
