# Envoy checks client certificates with a Credence member or verifier on the same host (docs/guides/proxies.md).
#
#   envoy --config-path envoy-mtls.yaml
#
# Replace these values:
#   127.0.0.1, 9443                          the listen address
#   127.0.0.1, 9000                          the protected application
#   127.0.0.1, 8451                          the member, started with --listen-loopback 8451
#   /etc/proxy/server.crt and server.key     the proxy's own server certificate
#   plant                                    the required project

static_resources:
  listeners:
  - name: guard
    address: { socket_address: { address: 127.0.0.1, port_value: 9443 } }
    filter_chains:
    - transport_socket:
        name: envoy.transport_sockets.tls
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
          common_tls_context:
            # Envoy's defaults reject client certificates with Ed25519 or P-521 keys.
            tls_params:
              ecdh_curves: [X25519, P-256, P-384, P-521]
              signature_algorithms:
              - ecdsa_secp256r1_sha256
              - ecdsa_secp384r1_sha384
              - ecdsa_secp521r1_sha512
              - ed25519
              - rsa_pss_rsae_sha256
              - rsa_pss_rsae_sha384
              - rsa_pss_rsae_sha512
              - rsa_pkcs1_sha256
              - rsa_pkcs1_sha384
              - rsa_pkcs1_sha512
            tls_certificates:
            - certificate_chain: { filename: /etc/proxy/server.crt }
              private_key: { filename: /etc/proxy/server.key }
            # Envoy checks that the client has the certificate's private key. The member decides whether it is trusted.
            validation_context: { trust_chain_verification: ACCEPT_UNTRUSTED }
      filters:
      - name: envoy.filters.network.http_connection_manager
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: guard
          # Many applications treat underscores as dashes, so a client must not be able to send X_Auth_Subject.
          common_http_protocol_options: { headers_with_underscores_action: DROP_HEADER }
          # Allow WebSocket upgrades only. An h2c upgrade would carry more requests that are never verified.
          upgrade_configs: [{ upgrade_type: websocket }]
          route_config:
            virtual_hosts:
            - name: application
              domains: ["*"]
              routes:
              - match: { prefix: / }
                route: { cluster: application }
          http_filters:
          # Remove the client's identity headers in every spelling: PHP and CGI applications read X_Auth_Subject and
          # X.Auth.Subject as X-Auth-Subject. This filter must come before ext_authz, which sets the real headers.
          - name: envoy.filters.http.header_mutation
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutation
              mutations:
                request_mutations:
                - remove_on_match: { key_matcher: { safe_regex: { regex: "x[^a-z0-9]auth[^a-z0-9].*" } } }
                # The member must see only the certificate of the handshake.
                - remove: client-cert
          - name: envoy.filters.http.ext_authz
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz
              transport_api_version: V3
              # Deny the request if the member does not respond or returns 5xx.
              failure_mode_allow: false
              status_on_error: { code: ServiceUnavailable }
              http_service:
                server_uri: { uri: "http://127.0.0.1:8451", cluster: member, timeout: 2s }
                # Envoy appends the client's path and query to this prefix. The member ignores them.
                path_prefix: /auth/envoy-certificate
                authorization_request:
                  # These replace any headers of the same name from the client.
                  headers_to_add:
                  - { key: Client-Cert, value: "%DOWNSTREAM_PEER_CERT%" }
                  - { key: Credence-Project, value: plant }
                authorization_response:
                  # These replace any headers of the same name from the client. Every 200 response contains all of them.
                  allowed_upstream_headers:
                    patterns:
                    - { exact: x-auth-subject }
                    - { exact: x-auth-name }
                    - { exact: x-auth-restricted }
                    - { exact: x-auth-projects }
                    - { exact: x-auth-method }
                    - { exact: x-auth-authority }
                    - { exact: x-auth-uri }
                    - { exact: x-auth-dns }
                    - { exact: x-auth-email }
                  allowed_client_headers: { patterns: [{ exact: retry-after }] }
          - name: envoy.filters.http.router
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
  clusters:
  - name: application
    connect_timeout: 1s
    load_assignment:
      cluster_name: application
      endpoints: [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address: 127.0.0.1, port_value: 9000 } } } }] }]
  - name: member
    connect_timeout: 1s
    load_assignment:
      cluster_name: member
      endpoints: [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address: 127.0.0.1, port_value: 8451 } } } }] }]
