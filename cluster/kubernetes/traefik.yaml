# Traefik verifies each request to an application with a Credence member (docs/guides/proxies.md). It needs Traefik's
# Kubernetes CRD provider. First store the cluster CA, with which Traefik verifies the members:
#
#   kubectl exec credence-0 -- credence cluster certificate --authority > authority.crt
#   kubectl create secret generic credence-ca --from-file ca.crt=authority.crt
#
# Replace the host, the application's service and port, and the required scope and audience. Add your `tls` and `entryPoints`.
# If Credence runs in another namespace, replace `default` in the address. If the members have your own server certificate,
# store its CA instead, and use a name from that certificate in the address.
# Add a NetworkPolicy that lets only Traefik reach the application. Otherwise, any pod can send it any identity.
# cluster/proxies/traefik-routes.yaml has the rules for CORS, streaming routes and public paths.
apiVersion: traefik.io/v1alpha1
kind: IngressRoute
metadata: { name: orders }
spec:
  routes:
  # Allow no CONNECT and no upgrade except WebSocket. A client could send any identity over such a connection.
  - match: "Host(`api.example`) && !Method(`CONNECT`)"
    kind: Rule
    middlewares: [{ name: no-upgrade }, { name: credence }, { name: without-token }]
    services: [{ name: orders, port: 80 }]
  - match: "Host(`api.example`) && Method(`GET`) && HeaderRegexp(`Upgrade`, `(?i)^websocket$`)"
    kind: Rule
    middlewares: [{ name: websocket-only }, { name: credence }, { name: without-token }]
    services: [{ name: orders, port: 80 }]
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata: { name: no-upgrade }
spec:
  headers: { customRequestHeaders: { Connection: "", Upgrade: "" } }
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata: { name: websocket-only }
spec:
  headers: { customRequestHeaders: { Connection: Upgrade, Upgrade: websocket } }
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata: { name: credence }
spec:
  forwardAuth:
    address: "https://credence.default.svc/auth/verify?scope=orders:read&audience=api.example&from=x-api-key"
    tls: { caSecret: credence-ca }
    # Do not forward client headers that change how the member handles the request.
    authRequestHeaders: [Authorization, X-API-Key]
    trustForwardHeader: false
    # Delete this line if your CRDs are older than Traefik 3.6.9.
    maxResponseBodySize: 1048576
    # The member's headers replace the client's in every spelling. PHP reads X_Auth.Subject as X-Auth-Subject.
    authResponseHeadersRegex: "(?i)^x.auth.(subject|scopes|method|token.id|projects|claims|name|restricted|authority|uri|dns|email)$"
---
# Do not pass the token to the application, so that it cannot leak from there.
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata: { name: without-token }
spec:
  headers: { customRequestHeaders: { Authorization: "", X-API-Key: "" } }
