# Traefik checks client certificates with a Credence member or verifier on the same host (docs/guides/proxies.md).
# This file is for the file provider.
#
#   traefik --entryPoints.certificates.address=127.0.0.1:9443 --entryPoints.bound.address=127.0.0.1:9444 \
#     --providers.file.filename=traefik-mtls.yaml
#
# Replace these values:
#   127.0.0.1:9000                             the protected application
#   127.0.0.1:8451                             the member, started with --listen-loopback 8451
#   /etc/proxy/server.crt and server.key       the proxy's own server certificate
#   project=plant                              the required project
#   scope=orders:read&audience=api.example     the required scope and audience of a bound token
#
# Traefik returns 500 instead of 503 if it cannot reach the member. Before Traefik 3.6.9, delete maxResponseBodySize.

tls:
  stores:
    default:
      defaultCertificate: { certFile: /etc/proxy/server.crt, keyFile: /etc/proxy/server.key }
  options:
    # Traefik checks that the client has the certificate's private key. The member decides whether it is trusted.
    default: { clientAuth: { clientAuthType: RequestClientCert } }

http:
  routers:
    # Allow no CONNECT and no upgrade except WebSocket. A client could send any identity over such a connection.
    certificates:
      entryPoints: [certificates]
      rule: "!Method(`CONNECT`)"
      tls: {}
      service: application
      middlewares: [remove-client-headers, pass-certificate, credence-certificate]
    certificates-websocket:
      entryPoints: [certificates]
      rule: "Method(`GET`) && HeaderRegexp(`Upgrade`, `(?i)^websocket$`)"
      tls: {}
      service: application
      middlewares: [remove-client-headers, websocket-only, pass-certificate, credence-certificate]
    # For certificate-bound tokens. Delete these two routers if you use none.
    bound:
      entryPoints: [bound]
      rule: "!Method(`CONNECT`)"
      tls: {}
      service: application
      middlewares: [remove-client-headers, pass-certificate, credence-bound, without-token]
    bound-websocket:
      entryPoints: [bound]
      rule: "Method(`GET`) && HeaderRegexp(`Upgrade`, `(?i)^websocket$`)"
      tls: {}
      service: application
      middlewares: [remove-client-headers, websocket-only, pass-certificate, credence-bound, without-token]
  middlewares:
    # pass-certificate sets no header for a client without a certificate, so the client's own must be removed first.
    remove-client-headers:
      headers: { customRequestHeaders: { Connection: "", Upgrade: "", X-Forwarded-Tls-Client-Cert: "" } }
    websocket-only: { headers: { customRequestHeaders: { Connection: Upgrade, Upgrade: websocket } } }
    pass-certificate: { passTLSClientCert: { pem: true } }
    credence-certificate:
      forwardAuth:
        address: "http://127.0.0.1:8451/auth/certificate/x-forwarded-tls-client-cert?project=plant"
        # Do not forward client headers that change how the member handles the request.
        authRequestHeaders: [X-Forwarded-Tls-Client-Cert]
        # With false, Traefik would drop the header that pass-certificate has set.
        trustForwardHeader: true
        maxResponseBodySize: 1048576
        # The member's headers replace the client's in every spelling. PHP reads X_Auth.Subject as X-Auth-Subject.
        authResponseHeadersRegex: "(?i)^x.auth."
    credence-bound:
      forwardAuth:
        address: "http://127.0.0.1:8451/auth/bound/x-forwarded-tls-client-cert?scope=orders:read&audience=api.example"
        authRequestHeaders: [X-Forwarded-Tls-Client-Cert, Authorization]
        trustForwardHeader: true
        maxResponseBodySize: 1048576
        authResponseHeadersRegex: "(?i)^x.auth."
    # Do not pass the token to the application, so that it cannot leak from there.
    without-token: { headers: { customRequestHeaders: { Authorization: "" } } }
  services:
    application: { loadBalancer: { servers: [{ url: "http://127.0.0.1:9000" }] } }
