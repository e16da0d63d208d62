// A service that verifies each request with Credence (docs/guides/protect-your-service.md). It needs Node.js 18 or later.
//
//   CREDENCE_URLS=https://10.0.0.1:8443,https://10.0.0.2:8443 CREDENCE_CA=authority.crt node service.mjs
import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { setTimeout as sleep } from "node:timers/promises";

// retryAt is when a demoted member is tried again. It is 0 for a working member.
const members = process.env.CREDENCE_URLS.split(",").map((text) => ({ url: new URL(text), retryAt: 0 }));
if (members.some(({ url }) => !["http:", "https:"].includes(url.protocol) || url.pathname !== "/")) {
  throw new Error("each address in CREDENCE_URLS must be https://HOST:PORT or http://127.0.0.1:PORT");
}
const agents = { "http:": new http.Agent({ keepAlive: true }), "https:": new https.Agent({ keepAlive: true }) };
const now = () => performance.now();
let ca;

// Follows a CA rotation. While the file is being replaced, it keeps the previous CAs.
function loadCA() {
  try {
    const pem = readFileSync(process.env.CREDENCE_CA, "utf8");
    if (!pem.includes("-----END CERTIFICATE-----")) throw new Error("CREDENCE_CA contains no certificate");
    ca = pem;
  } catch (error) {
    if (!ca) throw error;
  }
  return ca;
}
if (process.env.CREDENCE_CA) loadCA();

// Returns one member's decision, or throws. Unlike fetch, http.get follows no redirects and accepts a CA.
async function ask(member, authorization, scope, timeout) {
  const url = new URL(`/auth/verify?${new URLSearchParams({ scope, audience: "api.example" })}`, member.url);
  const sent = now();
  const { statusCode: status, headers } = await new Promise((resolve, reject) => {
    const options = {
      headers: authorization ? { authorization } : {},
      agent: agents[url.protocol],
      ca: ca && loadCA(),
      signal: AbortSignal.timeout(timeout),
    };
    // Reading the body lets the connection be reused.
    (url.protocol === "https:" ? https : http).get(url, options, (response) => resolve(response.resume())).on("error", reject);
  });
  const accepted = status === 200 && headers["x-auth-subject"];
  const rejected = [401, 403].includes(status) && !headers["credence-stale"];
  if (!headers["credence-member"] || !(accepted || rejected)) throw new Error(`HTTP ${status} is not the decision of a member`);
  const validFor = headers["credence-valid-for"];
  return { status, headers, member, validUntil: sent + (/^\d+$/.test(validFor) ? Number(validFor) : 0) };
}

// Returns the members in order of preference, with the demoted ones last.
function inOrder() {
  const time = now();
  const rank = ({ retryAt }) => (retryAt > time ? retryAt : 0);
  const order = [...members].sort((a, b) => rank(a) - rank(b));
  if (order[0].retryAt && !rank(order[0])) order[0].retryAt = time + 30_000; // Only this request tries the member again.
  return order;
}

// Returns a decision with the status 200, 401, 403 or 503.
// If an acceptance is stale or ends before validBeyond, the other members are asked for a better one.
async function verify(authorization, scope, validBeyond = 0) {
  let best = { status: 503, headers: {}, validUntil: 0 };
  for (const member of inOrder()) {
    try {
      const decision = await ask(member, authorization, scope, best.member && member.retryAt ? 250 : 1000);
      const isFinal = decision.status !== 200 || (decision.validUntil > validBeyond && !decision.headers.warning);
      if (isFinal || decision.validUntil > best.validUntil) best = decision;
      if (isFinal) break;
    } catch (error) {
      console.error(`${member.url.host}: ${error.cause ?? error}`);
    }
    member.retryAt = now() + 30_000;
  }
  if (best.member) best.member.retryAt = 0;
  return best;
}

// Runs body with a signal that is aborted when the token is rejected, or when its last acceptance lapses.
async function whileValid(authorization, scope, validUntil, body) {
  const controller = new AbortController();
  const end = () => controller.abort();
  let lapse = setTimeout(end, validUntil - now());
  async function renew() {
    const { status, validUntil: extended } = await verify(authorization, scope, validUntil + 50);
    if (controller.signal.aborted) return;
    if (status === 401 || status === 403) return end();
    if (extended > validUntil) {
      validUntil = extended;
      clearTimeout(lapse);
      lapse = setTimeout(end, validUntil - now());
    }
    renewal = schedule();
  }
  const schedule = () => setTimeout(renew, Math.min(1000, Math.max(100, (validUntil - now()) / 3)));
  let renewal = schedule();
  try {
    return await body(controller.signal);
  } finally {
    end();
    [lapse, renewal].forEach(clearTimeout);
  }
}

http.createServer(async (request, response) => {
  const [authorization, isStream] = [request.headers.authorization, request.url === "/events"];
  const { status, headers, validUntil } = await verify(authorization, "orders:read", isStream ? now() + 500 : 0);
  response.statusCode = isStream && status === 200 && validUntil <= now() ? 503 : status;
  response.setHeader("Content-Type", isStream ? "text/event-stream" : "text/plain; charset=utf-8");
  if (headers["www-authenticate"]) response.setHeader("WWW-Authenticate", headers["www-authenticate"]);
  if (response.statusCode !== 200) return response.end();
  if (!isStream) return response.end(`Hello, ${decodeURIComponent(headers["x-auth-subject"])}\n`);
  await whileValid(authorization, "orders:read", validUntil, async (signal) => {
    while (!signal.aborted && !response.destroyed) {
      response.write("data: tick\n\n");
      await sleep(200, null, { signal }).catch(() => {});
    }
  });
  response.destroy();
}).listen(process.env.PORT ?? 9000, "127.0.0.1");
