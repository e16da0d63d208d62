// Decides whether a search text may become part of a URL, where the browser's history and the logs of proxies would keep it.
// Until then, the text is sent only in the body of a request.

import { post } from './api.js';
import { canOpen } from './routes.js';
import { couldBeSecret, extractToken, hasSecretFormat } from './secret-text.js';
import { claimsOf } from './token-claims.js';

/** A text that is no longer than the displayed end of a key is not a secret. */
const harmlessLengthMax = 4;

/** @returns {Promise<{ verdict: 'plain' | 'unsure' | 'secret', tokenId?: string }>} */
export async function screenSearch(text) {
  if (text.length <= harmlessLengthMax) return { verdict: 'plain' };
  const token = extractToken(text);
  const { jti } = claimsOf(token);
  if (typeof jti === 'string') return { verdict: 'secret', tokenId: jti };
  try {
    const tokenId = await idOfKey(token);
    if (tokenId || hasSecretFormat(text)) return { verdict: 'secret', tokenId };
    const isPlain = !couldBeSecret(text) || await identifiesToken(text);
    return { verdict: isPlain ? 'plain' : 'unsure' };
  } catch {
    // The member did not respond, or the text is a key of another role.
    return { verdict: hasSecretFormat(text) ? 'secret' : 'unsure' };
  }
}

/** Unlike a verification, an explanation does not count as a use of the key. It has no steps if the user may not request it. */
const explain = async body => (canOpen('debugger') ? (await post('/tokens/explain', body)).steps : []);

/** The ID of the stored API key that has this secret, or had it before a rotation. */
async function idOfKey(token) {
  const step = (await explain({ token })).find(({ check }) => check === 'key');
  return /\(ID ([\w-]+)\)[^"]*$/.exec(step?.detail ?? '')?.[1];
}

/** Whether the text is the ID or the name of a token. The member checks the size only of a text that it takes for a secret. */
async function identifiesToken(text) {
  const steps = await explain({ token: text, accept_id: true });
  return steps.length > 0 && !steps.some(({ check }) => check === 'size');
}
