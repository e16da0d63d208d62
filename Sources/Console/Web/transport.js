// Sends HTTP requests to the member that served the page, and tracks what its responses say about its health.

import { hasPrivateKey } from './pem.js';
import { now, setClock } from './text.js';

const pageUrl = location.href.split(/[?#]/)[0];
// A member serves these routes from memory, so a slow response means that it is down. Long lists and changes may take longer.
const isQuick = path => /sign-in$|doctor$|status$/.test(path);
const timeoutMs = path => (isQuick(path) ? 6_000 : 60_000);
// Aborted when the member is found to be down, so that a page does not wait out the longer timeout of its other reads.
let pendingReads = new AbortController();

export const member = {
  name: null,
  /** Time since the member last confirmed that it was up to date. */
  ageMs: null,
  isStale: false,
  /** The highest log index seen. Requests ask for at least this index, so that the page shows its own changes. */
  index: 0,
  /** When the member stopped responding, or 0 while it responds. */
  lostAt: 0,
  maxStalenessMs: 5_000,
  servesWhenStale: false,
  /** The other members that serve a console and were healthy in the last status. */
  healthyPeers: [],
  isTestCopy: false,
};

export const isUpToDate = () => !member.isStale && member.ageMs != null && member.ageMs <= member.maxStalenessMs;

export class ApiError extends Error {
  /**
   * @param {number} status the HTTP status, or 0 if the member did not respond
   * @param {{ requestId?: string, details?: object, challenge?: string, code?: string }} [more] `challenge` is the WWW-Authenticate header
   */
  constructor(status, message, more) {
    super(message);
    Object.assign(this, { status }, more);
  }
}

/**
 * @param {string} path relative to the page
 * @param {object} [options] `body` is sent as JSON and the Blob `file` as it is; `key` is an idempotency key; `etag` makes a change
 *   conditional; `raw` returns the Response; `withHeaders` returns `{ result, headers }`
 * @throws {ApiError}
 */
export async function send(path, { method = 'GET', body, file, key, etag, signal, timeout = timeoutMs(path), bearer, raw, withHeaders } = {}) {
  const headers = { Accept: 'application/json' };
  if (body !== undefined) headers['Content-Type'] = 'application/json';
  if (key) headers['Idempotency-Key'] = key;
  if (etag) headers['If-Match'] = etag;
  if (bearer) headers.Authorization = `Bearer ${bearer}`;
  if (bearer && member.index) headers['Credence-Min-Index'] = member.index;
  const fail = error => Promise.reject(networkError(error, path, signal));
  const deadline = AbortSignal.timeout(timeout);
  const response = await fetch(new URL(path, pageUrl), {
    method, headers, body: file ?? JSON.stringify(body, path.endsWith('/keys/import') ? null : rejectPrivateKey), cache: 'no-store', redirect: 'error',
    signal: signal ?? (method === 'GET' && !raw ? AbortSignal.any([deadline, pendingReads.signal]) : deadline),
  }).catch(fail);
  readHeaders(response.headers);
  if (!response.ok) throw responseError(response, await response.json().catch(() => ({})));
  if (raw) return response;
  const data = await response.json().catch(fail);
  const result = 'metadata' in data ? data.metadata : data;
  return withHeaders ? { result, headers: response.headers } : result;
}

/** Only the import of a signing key may send a private key. In any other request, it was pasted by mistake. */
function rejectPrivateKey(_, value) {
  if (typeof value === 'string' && hasPrivateKey(value)) throw new ApiError(400, 'The text contains a private key, so it was not sent.');
  return value;
}

function networkError(error, path, signal) {
  const name = member.name ?? 'The member';
  if (error.name === 'SyntaxError') {
    return new ApiError(502, `The response did not come from ${member.name ?? 'the member'}. Check the proxy in front of it.`);
  }
  if (error.name === 'TimeoutError' && !isQuick(path)) return new ApiError(504, `${name} did not respond in time.`);
  if (error.name === 'TimeoutError') {
    pendingReads.abort();
    pendingReads = new AbortController();
  }
  if (!signal?.aborted) {
    member.lostAt ||= now();
    dispatchEvent(new Event('credence-connection'));
  }
  return new ApiError(0, `${name} is not responding.`);
}

function responseError({ status, headers }, data) {
  const challenge = headers.get('WWW-Authenticate') ?? '';
  const code = headers.get('Credence-Error') ?? undefined;
  const message = code === 'unknown_route'
    ? `Not found. The item may have been removed, or ${member.name} may run an older version than this page.`
    : data.error || `The request failed with HTTP status ${status}.`;
  return new ApiError(status, message, {
    requestId: headers.get('X-Request-Id'), details: data.metadata, challenge, code,
  });
}

function readHeaders(headers) {
  if (headers.has('Credence-Member')) {
    member.name = decodeURIComponent(headers.get('Credence-Member'));
    member.index = Math.max(member.index, Number(headers.get('Credence-Index')));
    member.ageMs = headers.has('Credence-Age') ? Number(headers.get('Credence-Age')) : null;
    member.isStale = /^110 /.test(headers.get('Warning'));
  }
  setClock(headers.get('Date'));
  member.lostAt = 0;
  dispatchEvent(new Event('credence-connection'));
}
