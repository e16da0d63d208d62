// A service that verifies each request with Credence (docs/guides/protect-your-service.md). It needs Node.js 18 or later.
//
//   CREDENCE_URLS=https://10.0.0.1:8443,https://10.0.0.2:8443 NODE_EXTRA_CA_CERTS=ca.crt node service.mjs
import { createServer } from "node:http";

const members = process.env.CREDENCE_URLS.split(",");
let preferred = 0; // The member that responded last.

// Returns the status (200, 401, 403 or 503) and the response headers.
async function verify(authorization, scope) {
  const query = new URLSearchParams({ scope, audience: "reports.example" });
  const first = preferred;
  for (let attempt = 0; attempt < members.length; attempt++) {
    const index = (first + attempt) % members.length;
    try {
      const response = await fetch(`${members[index]}/auth/verify?${query}`, {
        headers: authorization ? { authorization } : {},
        redirect: "error",
        signal: AbortSignal.timeout(1000),
      });
      await response.arrayBuffer(); // Lets the connection be reused.
      if ([200, 401, 403].includes(response.status)) {
        preferred = index;
        return response;
      }
    } catch (error) {
      console.error(`${members[index]}: ${error.cause ?? error}`);
    }
  }
  return { status: 503, headers: new Headers() };
}

createServer(async (request, response) => {
  const { status, headers } = await verify(request.headers.authorization, "reports");
  response.statusCode = status;
  response.setHeader("Content-Type", "text/plain; charset=utf-8");
  if (headers.has("WWW-Authenticate")) response.setHeader("WWW-Authenticate", headers.get("WWW-Authenticate"));
  if (status !== 200) return response.end();
  response.end(`Hello, ${decodeURIComponent(headers.get("X-Auth-Subject"))}\n`);
}).listen(process.env.PORT ?? 9000, "127.0.0.1");
