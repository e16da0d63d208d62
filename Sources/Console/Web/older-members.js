// Recovers the fields that members before 0.8.0 do not send. Behind a load balancer, such a member can respond to a newer page.
// No other module may decide by the text of a member. These texts are released, and a flow checks them against that binary.

const serialSummary =
  /(?:The certificate .*? has this serial number|The CRL of CA .*? already lists this serial number|If this is a serial number .*? its CRL)\./g;
const serialOwner = /(The certificate .*?) has this serial number\. To revoke it, run `[^`]*\b([0-9a-f]{12,64})\b/g;

/**
 * The value of the header Credence-Error, for a response without one. OlderMemberTests checks the same two texts.
 * @param {string | undefined} message
 * @param {string} challenge
 */
export function errorCode(message, challenge) {
  if (message === 'not found') {
    return 'unknown_route';
  }
  return challenge.includes('limits of the role') ? 'role_forbids' : undefined;
}

/**
 * The field serial_matches of a revocation's plan.
 * @param {string} message
 */
export function serialMatches(message) {
  const owners = [...message.matchAll(serialOwner)];
  return [...message.matchAll(serialSummary)].map(([summary], index) => ({
    summary,
    owner: owners[index]?.[1],
    fingerprint: owners[index]?.[2],
  }));
}

/**
 * A step of a token's explanation, with the fields token_id, secret_replaced and revocation_id.
 * @param {{ check: string, detail: string }} step
 */
export function completeStep(step) {
  if (step.check === 'revocation') {
    return { revocation_id: /\b(?:entry|revocation) (\d[\w.-]*\w|\d)/.exec(step.detail)?.[1], ...step };
  }
  if (step.check === 'key') {
    const tokenId = /\(ID ([\w-]+)\)[^"]*$/.exec(step.detail)?.[1];
    return { token_id: tokenId, secret_replaced: /^a (previous secret|rotation replaced)/.test(step.detail), ...step };
  }
  return step;
}
