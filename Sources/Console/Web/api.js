// Every request to the member. The token that opens them is in memory only, for ten minutes; a cookie that no script can read gets the next.

import { now, setClock } from './text.js';

const page = location.href.split(/[?#]/)[0];
// Only what is answered from memory shows at once that the member is away. Long lists and changes may take their time.
const isQuick = path => /sign-in$|doctor$|status$/.test(path);
const patience = path => (isQuick(path) ? 6000 : 60000);

/** What the answers say about who answers. `lost` is when a request went unanswered for the first time since; times are in milliseconds. */
export const member = { name: null, age: null, bound: 5000, index: 0, stale: null, heardAt: 0, lost: 0, elsewhere: [] };
/** Whether the member has lately proved that it knows of every change. */
export const isCurrent = () => !member.stale && member.age != null && member.age <= member.bound;
/** Who is signed in, or why nobody is any more. */
export const session = { user: null, scopes: [], endsAt: 0, isRenewable: false, refusal: null };

class Refusal extends Error {
  constructor(status, message, request, details) {
    super(message);
    Object.assign(this, { status, request, details });
  }
}

const changed = () => dispatchEvent(new Event('credence'));
let token = null, renewAt = 0, signingIn = null;

async function send(path, { method = 'GET', body, key, signal, timeout = patience(path), bearer, raw } = {}) {
  const headers = { Accept: 'application/json' };
  if (body !== undefined) headers['Content-Type'] = 'application/json';
  if (key) headers['Idempotency-Key'] = key;
  if (bearer) {
    headers.Authorization = `Bearer ${bearer}`;
    if (member.index) headers['Credence-Min-Index'] = member.index;
  }
  const unanswered = error => {
    if (error.name === 'SyntaxError') throw new Refusal(502, `The answer is not from ${member.name ?? 'the member'}: look at the proxy in front of it.`);
    if (error.name === 'TimeoutError' && !isQuick(path)) throw new Refusal(504, `${member.name} takes too long to answer this.`);
    if (!signal?.aborted) {
      member.lost ||= now();
      changed();
    }
    throw new Refusal(0, `${member.name ?? 'The member'} does not answer.`);
  };
  const answer = await fetch(new URL(path, page), {
    method, headers, body: body === undefined ? undefined : JSON.stringify(body), cache: 'no-store', redirect: 'error',
    signal: signal ?? AbortSignal.timeout(timeout),
  }).catch(unanswered);
  hear(answer.headers);
  if (answer.ok && raw) return answer;
  // An answer that breaks off is none. A refusal is one without its words too.
  const data = await answer.json().catch(answer.ok ? unanswered : () => ({}));
  if (answer.ok) return 'metadata' in data ? data.metadata : data;
  const isUnknown = answer.status === 404 && data.error === 'not found';
  const words = isUnknown ? `${member.name} does not know this: it may be older than this page.` : data.error || `The answer was ${answer.status}, without a reason.`;
  const refusal = new Refusal(answer.status, words, answer.headers.get('X-Request-Id'), data.metadata);
  refusal.isOfToken = answer.status === 401 || /invalid_token/.test(answer.headers.get('WWW-Authenticate'));
  throw refusal;
}

function hear(headers) {
  const age = headers.get('Credence-Age');
  if (headers.has('Credence-Member')) {
    member.name = decodeURIComponent(headers.get('Credence-Member'));
    member.index = Math.max(member.index, Number(headers.get('Credence-Index')));
    member.age = age == null ? null : Number(age);
    member.stale = headers.get('Warning');
  }
  setClock(headers.get('Date'));
  Object.assign(member, { heardAt: now(), lost: 0 });
  changed();
}

/** Asks for a token with the cookie. With a token of somebody's, or an empty text for the browser's certificate, it signs in by that. */
export const signIn = proof => take(proof == null ? resume : () => send('sign-in', { method: 'POST', body: {}, bearer: proof }), proof != null);

/** Whoever has signed in at an identity provider stays so for as long as that lets him. */
async function resume() {
  const given = await send('sign-in');
  if (!given.renewable || (given.token && Date.parse(given.ends_at) - now() > 60000)) return given;
  return send('sign-in-answer', { method: 'POST', body: {} }).catch(() => ({ ...given, renewable: false }));
}

async function take(ask, isNew) {
  signingIn ??= ask().finally(() => (signingIn = null));
  const given = await signingIn;
  token = given.token;
  if (!token) {
    // The browser drops a cookie that has ended, so only the page knows that there was one.
    const hasEnded = Boolean(given.refused || session.endsAt);
    const words = hasEnded ? 'You are signed out: what you signed in with is no longer good.' : 'Sign in';
    Object.assign(session, { user: null, refusal: new Refusal(401, words, null, { ...given, hasEnded }) });
    changed();
    throw session.refusal;
  }
  // It ends with a second, and part of the first one is over already.
  renewAt = Date.now() + Math.min(given.expires_in * 900, (given.expires_in - 1) * 1000);
  // Without a majority nobody gets more than a look, whatever he may do otherwise.
  if (isNew) session.isLimited = member.stale != null;
  Object.assign(session, { user: given.user, scopes: given.scopes, endsAt: Date.parse(given.ends_at), isRenewable: given.renewable, refusal: null });
  changed();
  return given;
}

/** Leaves for an identity provider, which sends the browser back here with an answer in the address. */
export async function signInAt(provider) {
  const body = { provider, redirect: new URL('.', page).href, page: location.hash };
  location.assign((await send('sign-in-provider', { method: 'POST', body })).location);
}

/** Signs in by such an answer, if there is one. It leaves the address and the history first. */
export async function signInByAnswer() {
  const answer = location.search.slice(1);
  if (!/(^|&)state=/.test(answer)) return;
  history.replaceState(null, '', location.pathname);
  const given = await take(() => send('sign-in-answer', { method: 'POST', body: { answer } }), true);
  history.replaceState(null, '', given.page || location.pathname);
}

export async function signOut() {
  await send('sign-in', { method: 'DELETE' });
  token = null;
}

export async function request(path, options) {
  if (!token || Date.now() > renewAt) await signIn();
  const ask = () => send('../1.0' + path, { ...options, bearer: token });
  return ask().catch(async error => {
    if (!error.isOfToken) throw error;
    await signIn();
    return ask();
  });
}

export const get = (path, query) => request(path + (query ? '?' + parameters(query) : ''));
export const parameters = query => new URLSearchParams(Object.entries(query).filter(([, value]) => value != null));
export const post = (path, body, options) => request(path, { method: 'POST', body, ...options });

const order = ['read', 'write', 'sign', 'admin'];
export const may = scope => session.scopes.some(one => order.indexOf(one) >= order.indexOf(scope));

/** Calls `tell` whenever something has happened in the cluster. A page that nobody sees for half a minute asks for nothing. */
export async function listen(tell) {
  let last = null, stop = null, hiding;
  document.addEventListener('visibilitychange', () => {
    clearTimeout(hiding);
    if (document.hidden) hiding = setTimeout(() => stop?.abort(), 30000);
  });
  const visible = () => new Promise(go => {
    const look = () => document.hidden || (document.removeEventListener('visibilitychange', look), go());
    document.addEventListener('visibilitychange', look);
    look();
  });
  for (;;) {
    await visible();
    if (!session.user) {
      await pause();
      continue;
    }
    stop = new AbortController();
    try {
      const types = may('admin') ? 'cluster,lifecycle' : 'cluster';
      const { body } = await request(`/events?type=${types}${last ? `&after=${last}` : ''}`, { signal: stop.signal, raw: true });
      let rest = '';
      for await (const piece of chunks(body.pipeThrough(new TextDecoderStream()).getReader())) {
        const events = (rest + piece).split('\n\n');
        rest = events.pop();
        for (const event of events) {
          last = /^id: (\d+)/m.exec(event)?.[1] ?? last;
          if (/^event: /m.test(event)) tell(event);
        }
      }
    } catch (error) {
      if (error.status === 409) last = null;
    }
    await pause();
  }
}
const pause = () => new Promise(go => setTimeout(go, 1000));

async function* chunks(reader) {
  for (let piece; !(piece = await reader.read()).done;) yield piece.value;
}
