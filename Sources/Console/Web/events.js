// Follows the member's stream of server-sent events. EventSource cannot send an Authorization header, so this uses fetch.

import { request } from './api.js';
import { may } from './permissions.js';
import { hasScope, session } from './session.js';

const reconnectMs = 1_000;
const hiddenMsMax = 30_000;

/** Calls `onEvent` whenever something happens in the cluster. A tab that stays hidden closes its stream. */
export async function watchEvents(onEvent) {
  let lastId = null, connection = null, hiddenTimer;
  document.addEventListener('visibilitychange', () => {
    clearTimeout(hiddenTimer);
    if (document.hidden) hiddenTimer = setTimeout(() => connection?.abort(), hiddenMsMax);
  });
  for (;; await new Promise(resolve => setTimeout(resolve, reconnectMs))) {
    const types = [hasScope('read') && 'cluster', may('audit') && 'lifecycle'].filter(Boolean);
    if (document.hidden || !session.user || !types.length) continue;
    connection = new AbortController();
    const route = `/events?type=${types.join(',')}${lastId ? `&after=${lastId}` : ''}`;
    try {
      for await (const event of readEvents(await request(route, { signal: connection.signal, raw: true }))) {
        lastId = /^id: (\d+)/m.exec(event)?.[1] ?? lastId;
        if (/^event: /m.test(event)) onEvent();
      }
    } catch (error) {
      // The member no longer has the events after this ID.
      if (error.status === 409) lastId = null;
    }
  }
}

async function* readEvents(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let partial = '';
  for (let chunk; !(chunk = await reader.read()).done;) {
    const events = (partial + chunk.value).split('\n\n');
    partial = events.pop();
    yield* events;
  }
}
