# Envoy verifies each request with a Credence member on the same host, over plain HTTP (docs/guides/proxies.md).
#
#   envoy --config-path envoy.yaml
#
# Replace these values:
#   127.0.0.1, 8080          the listen address
#   127.0.0.1, 9000          the protected application
#   127.0.0.1, 8451          the member, started with --listen-loopback 8451
#   orders:read              the required scopes, separated by spaces
#   api.example              the required audience
#   /stream/                 the path prefix of WebSockets and other streams
#   /healthz                 a path that needs no credential
#   https://app.example      the origin whose pages may call the application (CORS)
#
# The member rejects a URL longer than about 8 KiB with 414. To reach members over TLS, set tls_maximum_protocol_version
# to TLSv1_3, because Envoy uses at most TLS 1.2 towards an upstream by default.

static_resources:
  listeners:
  - name: guard
    address: { socket_address: { address: 127.0.0.1, port_value: 8080 } }
    filter_chains:
    - filters:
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
              response_headers_to_remove: [access-control-allow-origin]
              response_headers_to_add:
              - header: { key: Access-Control-Expose-Headers, value: "WWW-Authenticate, Retry-After" }
              - header: { key: Vary, value: Origin }
              typed_per_filter_config:
                envoy.filters.http.cors:
                  "@type": type.googleapis.com/envoy.extensions.filters.http.cors.v3.CorsPolicy
                  allow_origin_string_match: [{ exact: "https://app.example" }]
                  allow_methods: "*"
                  allow_headers: Authorization, X-API-Key, Content-Type
                  forward_not_matching_preflights: false
              routes:
              - match: { path: /healthz }
                # Many applications accept a WebSocket on any path.
                route: { cluster: application, upgrade_configs: [{ upgrade_type: websocket, enabled: false }] }
                request_headers_to_remove: [authorization, x-api-key]
                typed_per_filter_config:
                  envoy.filters.http.ext_authz:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthzPerRoute
                    disabled: true
              # Pass the token only to streaming routes, which must verify it again. Elsewhere it could only leak.
              - match: { prefix: /stream/ }
                route: { cluster: application, timeout: 0s }
              - match: { prefix: / }
                route: { cluster: application }
                request_headers_to_remove: [authorization, x-api-key]
          http_filters:
          # Remove the client's identity headers in every spelling: PHP and CGI applications read X_Auth_Subject and
          # X.Auth.Subject as X-Auth-Subject. This filter must come before ext_authz, which sets the real headers.
          - name: envoy.filters.http.header_mutation
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutation
              mutations:
                request_mutations:
                - remove_on_match: { key_matcher: { safe_regex: { regex: "x[^a-z0-9]auth[^a-z0-9].*" } } }
          # This responds to a CORS preflight, which a browser sends without a credential. It comes before ext_authz, so
          # that a page can also read a rejection.
          - name: envoy.filters.http.cors
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.cors.v3.Cors
          - name: envoy.filters.http.ext_authz
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz
              transport_api_version: V3
              # Deny the request if the member does not respond or returns 5xx.
              failure_mode_allow: false
              status_on_error: { code: ServiceUnavailable }
              allowed_headers: { patterns: [{ exact: x-api-key }] }
              http_service:
                server_uri: { uri: "http://127.0.0.1:8451", cluster: member, timeout: 3s }
                # Wait while the member restarts.
                retry_policy: { retry_on: "connect-failure,reset", num_retries: 30, retry_back_off: { base_interval: 0.25s, max_interval: 0.5s } }
                # Envoy appends the client's path and query to this prefix. The member ignores them.
                path_prefix: /auth/envoy
                authorization_request:
                  # These replace any headers of the same name from the client.
                  headers_to_add:
                  - { key: Credence-Scope, value: orders:read }
                  - { key: Credence-Audience, value: api.example }
                  - { key: Credence-From, value: x-api-key }
                authorization_response:
                  # These replace any headers of the same name from the client. X-Auth-Claims needs Credence-Claims above.
                  allowed_upstream_headers:
                    patterns:
                    - { exact: x-auth-subject }
                    - { exact: x-auth-scopes }
                    - { exact: x-auth-method }
                    - { exact: x-auth-token-id }
                    - { exact: x-auth-projects }
                    - { exact: x-auth-claims }
                  # Envoy also passes on WWW-Authenticate, which gives the reason for a rejection.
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
    circuit_breakers: { thresholds: [{ max_retries: 1024 }] }
    connect_timeout: 1s
    load_assignment:
      cluster_name: member
      endpoints: [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address: 127.0.0.1, port_value: 8451 } } } }] }]
