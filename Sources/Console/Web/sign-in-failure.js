// Works out why a token did not sign in. The server tells an unauthenticated caller little, so this also reads the token's claims.

import { describeReason } from './reasons.js';
import { dateTime, list, now, sentence } from './text.js';
import { audiencesOf, claimsOf } from './token-claims.js';
import { send } from './transport.js';

export const notAToken = 'This is not a complete token. A token has three parts separated by dots. Check that you copied all of it.';

/** @param {import('./transport.js').ApiError} error */
export async function explainSignInFailure(error, token) {
  if (/insufficient_scope/.test(error.challenge)) {
    return 'This token is valid, but it has no scope for the console. Use a token with the read or admin scope, or one that holds a role.';
  }
  if (!/invalid_token/.test(error.challenge)) return sentence(error.message);
  const claims = claimsOf(token);
  const verdict = await send('../1.0/tokens/verify', { method: 'POST', body: { token, audience: '**' } }).catch(() => ({}));
  const reason = /error_description="(\w+)"/.exec(error.challenge)?.[1] ?? verdict.reason;
  if (reason === 'malformed') return notAToken;
  if (claims.exp * 1000 <= now()) return `This token expired on ${dateTime(claims.exp * 1000)} UTC. Create a new one.`;
  if (reason === 'not_yet_valid') return `This token is not valid until ${dateTime(claims.nbf * 1000)} UTC.`;
  if (claims.cnf && (verdict.valid || reason === 'certificate_binding_mismatch')) {
    return 'This token is bound to a client certificate that your browser did not present.';
  }
  if (verdict.valid) {
    const audiences = audiencesOf(claims);
    return audiences.length
      ? `This token is for another service: its audience is ${list(audiences)}. Use a token for this cluster.`
      : 'This token is valid, but not for this cluster’s API. It needs the audience @cluster, or the imported secret that signed it only verifies tokens.';
  }
  if (reason && reason !== 'invalid_token') return `This token was rejected: ${describeReason(reason)}.`;
  return 'This token was revoked, or it was not signed by a key that this cluster trusts. For the exact reason, run “credence token explain” on a member.';
}
