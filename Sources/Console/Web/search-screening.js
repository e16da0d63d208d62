// Decides whether a search text may become part of a URL, where the browser's history and the logs of proxies would keep it.
// Until then, the text is sent only in the body of a request.

import { post } from './api.js';
import { hasPrivateKey } from './pem.js';
import { may } from './permissions.js';
import { canOpen } from './routes.js';
import { couldBeSecret, extractToken, hasSecretFormat, keyCandidates } from './secret-text.js';
import { claimsOf } from './token-claims.js';

/** A text that is no longer than the displayed end of a key is not a secret. */
const harmlessLengthMax = 4;
/** Each candidate costs one request. */
const candidatesMax = 8;

/** @returns {Promise<{ verdict: 'plain' | 'unsure' | 'secret', tokenId?: string, isReplaced?: boolean, isRejected?: boolean }>} */
export async function screenSearch(text) {
  if (text.length <= harmlessLengthMax) return { verdict: 'plain' };
  // The lookups below would send it in pieces.
  if (hasPrivateKey(text)) return { verdict: 'secret' };
  const { jti } = claimsOf(extractToken(text));
  if (typeof jti === 'string') return { verdict: 'secret', tokenId: jti };
  try {
    const key = await findKey(text);
    if (key || hasSecretFormat(text)) return { verdict: 'secret', ...key };
    const isPlain = !couldBeSecret(text) || await identifiesToken(text);
    return { verdict: isPlain ? 'plain' : await verdictOfDryRun(text) };
  } catch {
    // The member did not respond, or the text is a key of another role.
    return { verdict: hasSecretFormat(text) ? 'secret' : 'unsure' };
  }
}

/** Unlike a verification, an explanation does not count as a use of the key. It has no steps if the user may not request it. */
const explain = async body => (canOpen('debugger') ? (await post('/tokens/explain', body)).steps : []);

async function findKey(text) {
  const candidates = keyCandidates(text).filter(candidate => candidate.length > harmlessLengthMax);
  const keys = await Promise.all(candidates.slice(0, candidatesMax).map(keyWithSecret));
  return keys.find(Boolean);
}

/** The stored API key that has this secret, or had it before a rotation. */
async function keyWithSecret(token) {
  const steps = await explain({ token });
  const key = steps.find(step => step.token_id);
  if (!key) return null;
  return {
    tokenId: key.token_id,
    isReplaced: key.secret_replaced,
    isRejected: steps.some(({ check, outcome }) => outcome === 'fail' && check !== 'freshness'),
  };
}

/** The dry run of a revocation recognizes every stored subject, name, fingerprint and secret, and changes nothing. */
async function verdictOfDryRun(text) {
  if (!may('revoke')) return 'unsure';
  const { matches } = await post('/revoke', { text, dry_run: true });
  if (matches.some(match => match.matched_by === 'secret')) return 'secret';
  return matches.some(match => match.matched_by !== 'format') ? 'plain' : 'unsure';
}

/** Whether the text is the ID or the name of a token. The member checks the size only of a text that it takes for a secret. */
async function identifiesToken(text) {
  const steps = await explain({ token: text, accept_id: true });
  return steps.length > 0 && !steps.some(({ check }) => check === 'size');
}
