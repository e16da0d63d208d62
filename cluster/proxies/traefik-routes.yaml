# Traefik verifies each request with a Credence member on the same host, over plain HTTP (docs/guides/proxies.md).
# This file is for the file provider. Do not name it traefik.yaml, which Traefik reads as its static configuration.
#
#   traefik --entryPoints.web.address=127.0.0.1:8080 --entryPoints.web.asDefault --entryPoints.member.address=127.0.0.2:8451 \
#     --providers.file.filename=traefik-routes.yaml
#
# Replace these values:
#   127.0.0.1:9000                             the protected application
#   127.0.0.1:8451                             the member, started with --listen-loopback 8451
#   127.0.0.2:8451                             the entry point `member`; each Traefik process on a host needs its own
#   scope=orders:read&audience=api.example     the required scope and audience
#   /stream/                                   the path prefix of WebSockets and other streams
#   /healthz                                   a path that needs no credential
#   https://app.example                        the origin whose pages may call the application (CORS)
#
# Traefik returns 502 instead of 503 if it cannot reach the member. Before Traefik 3.6.9, delete maxResponseBodySize.

http:
  routers:
    # Allow no CONNECT and no upgrade except WebSocket. A client could send any identity over such a connection.
    orders:
      rule: "!Method(`CONNECT`)"
      service: application
      middlewares: [no-upgrade, cors, credence, without-token]
    orders-websocket:
      rule: "Method(`GET`) && HeaderRegexp(`Upgrade`, `(?i)^websocket$`)"
      service: application
      middlewares: [websocket-only, credence, without-token]
    # Streaming routes keep the token, because they must verify it again. The longest matching rule wins.
    streams:
      rule: "!Method(`CONNECT`) && PathPrefix(`/stream/`)"
      service: application
      middlewares: [no-upgrade, cors, credence]
    streams-websocket:
      rule: "Method(`GET`) && HeaderRegexp(`Upgrade`, `(?i)^websocket$`) && PathPrefix(`/stream/`)"
      service: application
      middlewares: [websocket-only, credence]
    # Every router needs the middleware credence or no-identity. Otherwise it passes on the client's own X-Auth-Subject.
    public:
      rule: "Method(`GET`) && Path(`/healthz`)"
      service: application
      middlewares: [no-upgrade, cors, no-identity, without-token]
    # forwardAuth cannot retry, so it reaches the member through this router, which waits while the member restarts.
    member: { entryPoints: [member], rule: "PathPrefix(`/`)", service: member, middlewares: [retry] }
  middlewares:
    retry: { retry: { attempts: 10, initialInterval: 300ms } }
    # This responds to a CORS preflight, which a browser sends without a credential. It comes before the middleware
    # credence, so that a page can also read a rejection.
    cors:
      headers:
        accessControlAllowOriginList: ["https://app.example"]
        accessControlAllowMethods: ["*"]
        accessControlAllowHeaders: [Authorization, X-API-Key, Content-Type]
        # Traefik replaces the application's list. The wildcard keeps the headers in that list readable.
        # If you also allow cookies, browsers ignore the wildcard, so list the headers.
        accessControlExposeHeaders: [WWW-Authenticate, Retry-After, "*"]
        # Every response names the same origin, so caches need no Vary: Origin. If you allow a second origin, the application
        # must send that header. Do not set addVaryHeader, which drops all but the first of the application's Vary lines.
        # A cache could then serve one customer's response to another.
        customResponseHeaders: { Access-Control-Allow-Origin: "https://app.example" }
    no-upgrade: { headers: { customRequestHeaders: { Connection: "", Upgrade: "" } } }
    websocket-only: { headers: { customRequestHeaders: { Connection: Upgrade, Upgrade: websocket } } }
    credence:
      forwardAuth:
        address: "http://127.0.0.2:8451/auth/verify?scope=orders:read&audience=api.example&from=x-api-key"
        # Do not forward client headers that change how the member handles the request.
        authRequestHeaders: [Authorization, X-API-Key]
        trustForwardHeader: false
        maxResponseBodySize: 1048576
        # The member's headers replace the client's in every spelling. PHP reads X_Auth.Subject as X-Auth-Subject.
        authResponseHeadersRegex: &identity "(?i)^x.auth.(subject|scopes|method|token.id|projects|claims|name|restricted|authority|uri|dns|email)$"
    # Only forwardAuth can remove headers by a pattern. The member's health check always succeeds.
    no-identity:
      forwardAuth:
        address: "http://127.0.0.2:8451/healthz"
        authRequestHeaders: [Accept]
        trustForwardHeader: false
        maxResponseBodySize: 1048576
        authResponseHeadersRegex: *identity
    # Do not pass the token to the application, so that it cannot leak from there.
    without-token: { headers: { customRequestHeaders: { Authorization: "", X-API-Key: "" } } }
  services:
    member: { loadBalancer: { servers: [{ url: "http://127.0.0.1:8451" }] } }
    application: { loadBalancer: { servers: [{ url: "http://127.0.0.1:9000" }] } }
