# shellcheck shell=bash
# The servers that cluster/bench compares Credence with. This file is sourced.
# A start function returns 1, after a note, if its program is not available.

need_server_certificate() {
    [ ! -e "$work/server.pem" ] || return 0
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=server -addext subjectAltName=IP:127.0.0.1 -days 2 \
        -keyout "$work/server.key" -out "$work/server.crt" 2>/dev/null
    cat "$work/server.crt" "$work/server.key" >"$work/server.pem"
}

# Debian installs these programs outside the PATH of ordinary users.
system_program() { command -v "$1" || say "/usr/sbin/$1"; } # name

start_haproxy() {
    install_program haproxy haproxy || { cannot "HAProxy is not installed" && return 1; }
    need_server_certificate
    assign_ports haproxy
    openssl pkey -in "$signing_key" -pubout -out "$work/public.pem"
    cat >"$work/haproxy.cfg" <<CONF
global
    nbthread 1
    maxconn 1024
frontend verify
    mode http
    timeout client 30s
    bind 127.0.0.1:${ports[haproxy]} ssl crt $work/server.pem ssl-min-ver TLSv1.3
    http-request set-var(txn.now) date()
    http-request set-var(txn.token) http_auth_bearer
    acl is_signed var(txn.token),jwt_verify("ES256","$work/public.pem") 1
    acl is_current var(txn.token),jwt_payload_query('\$.exp','int'),sub(txn.now) -m int ge 0
    acl has_issuer var(txn.token),jwt_payload_query('\$.iss') -m str $issuer
    acl has_audience var(txn.token),jwt_payload_query('\$.aud') -m str $audience
    acl has_scope var(txn.token),jwt_payload_query('\$.scope') -m str $scope
    http-request return status 401 unless is_signed is_current has_issuer has_audience has_scope
    http-request set-var(txn.subject) var(txn.token),jwt_payload_query('\$.sub')
    http-request return status 200 content-type text/plain string ok hdr X-Auth-Subject "%[var(txn.subject)]"
CONF
    taskset -c "$server_cpus" "$(system_program haproxy)" -db -f "$work/haproxy.cfg" >"$work/haproxy.log" 2>&1 &
    pids[haproxy]=$! url[haproxy]="https://127.0.0.1:${ports[haproxy]}"
    await haproxy is_listening "${ports[haproxy]}"
}

# The floor is nginx with a constant response, so it has only the costs of TLS, HTTP and the kernel.
start_floor() { # [name certificate]
    local name="${1-floor}" certificate="$work/${2-server}" pin=(taskset -c "$server_cpus")
    install_program nginx-light nginx || { cannot "nginx is not installed" && return 1; }
    need_server_certificate
    assign_ports "$name"
    start_nginx "$name" <<CONF
daemon off; pid nginx.pid; events { worker_connections 4096; }
http {
    access_log off; client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
    keepalive_requests 1000000000; ssl_protocols TLSv1.3; ssl_certificate $certificate.crt; ssl_certificate_key $certificate.key;
    server { listen 127.0.0.1:${ports[$name]} ssl backlog=1024; return 200; }
}
CONF
    url[$name]="https://127.0.0.1:${ports[$name]}"
}

# Its cache has room for every token.
start_envoy() { # jwks-url
    command -v envoy >/dev/null || { cannot "Envoy is not on the PATH" && return 1; }
    need_server_certificate
    assign_ports envoy
    fetch --output "$work/jwks.json" "$1"
    cat >"$work/envoy.yaml" <<CONF
static_resources:
  listeners:
  - address: { socket_address: { address: 127.0.0.1, port_value: ${ports[envoy]} } }
    filter_chains:
    - transport_socket:
        name: envoy.transport_sockets.tls
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
          common_tls_context:
            tls_params: { tls_minimum_protocol_version: TLSv1_3, tls_maximum_protocol_version: TLSv1_3 }
            tls_certificates: [{ certificate_chain: { filename: $work/server.crt }, private_key: { filename: $work/server.key } }]
      filters:
      - name: envoy.filters.network.http_connection_manager
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: verify
          route_config:
            virtual_hosts:
            - name: verify
              domains: ["*"]
              response_headers_to_add: [{ header: { key: x-auth-subject, value: "%REQ(x-auth-subject)%" } }]
              routes: [{ match: { prefix: / }, direct_response: { status: 200 } }]
          http_filters:
          - name: envoy.filters.http.jwt_authn
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication
              providers:
                bench:
                  issuer: $issuer
                  audiences: [$audience]
                  local_jwks: { filename: $work/jwks.json }
                  jwt_cache_config: { jwt_cache_size: $((2 * $(largest_token_count) + 4096)) }
                  claim_to_headers: [{ header_name: x-auth-subject, claim_name: sub }]
              rules: [{ match: { prefix: / }, requires: { provider_name: bench } }]
          - name: envoy.filters.http.router
            typed_config: { "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router }
CONF
    taskset -c "$server_cpus" envoy --concurrency 1 --disable-hot-restart --log-level warn --config-path "$work/envoy.yaml" >"$work/envoy.log" 2>&1 &
    pids[envoy]=$! url[envoy]="https://127.0.0.1:${ports[envoy]}"
    await envoy is_listening "${ports[envoy]}"
}

# Sets vault_program. Debian has no package of Vault.
find_vault() {
    vault_program="$(command -v vault || say "$cache/vault/bin/vault")"
    if [ ! -x "$vault_program" ] && command -v micromamba >/dev/null; then
        micromamba create --yes --quiet --prefix "$cache/vault" --override-channels --channel conda-forge vault || true
    fi
    [ -x "$vault_program" ] || { cannot "Vault is not on the PATH, and could not be installed from conda-forge with micromamba" && return 1; }
}

# Development mode stores everything in memory, so no disk slows Vault down.
start_vault() {
    find_vault || return 1
    # Vault also listens on the next port.
    assign_ports vault vault-cluster
    mkdir -p "$work/vault"
    openssl rand -hex 16 >"$work/vault.token"
    HOME="$work/vault" VAULT_DEV_ROOT_TOKEN_ID="$(cat "$work/vault.token")" taskset -c "$server_cpus" "$vault_program" server -dev-tls \
        -dev-tls-cert-dir "$work/vault" -dev-no-store-token -dev-listen-address "127.0.0.1:${ports[vault]}" -log-level warn >"$work/vault.log" 2>&1 &
    pids[vault]=$! url[vault]="https://127.0.0.1:${ports[vault]}"
    await vault fetch --header "Authorization: Bearer $(cat "$work/vault.token")" "${url[vault]}/v1/auth/token/lookup-self"
}

# Three members with TLS on every connection, as in Credence.
start_etcd() {
    local name names=(etcd1 etcd2 etcd3) peers='' peer
    command -v etcd >/dev/null || install_program etcd-server etcd || { cannot "etcd is not installed" && return 1; }
    install_missing nghttp2-client || { cannot "h2load is not installed" && return 1; }
    etcd --version | sed -n 1p
    need_server_certificate
    for name in "${names[@]}"; do
        assign_ports "$name" "$name-peer"
        peers+="$name=https://127.0.0.1:${ports[$name-peer]},"
    done
    for name in "${names[@]}"; do
        peer="https://127.0.0.1:${ports[$name-peer]}" url["$name"]="https://127.0.0.1:${ports[$name]}"
        etcd --name "$name" --data-dir "$work/$name" --initial-cluster "${peers%,}" --logger zap --log-level error \
            --cert-file "$work/server.crt" --key-file "$work/server.key" --peer-cert-file "$work/server.crt" --peer-key-file "$work/server.key" \
            --peer-trusted-ca-file "$work/server.crt" --peer-client-cert-auth --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
            --listen-client-urls "${url[$name]}" --advertise-client-urls "${url[$name]}" >"$work/$name.log" 2>&1 &
        pids["$name"]=$!
    done
    for name in "${names[@]}"; do await "$name" fetch "${url[$name]}/health"; done
}

etcd_status() { # name jq-filter
    fetch --data '{}' "${url[$1]}/v3/maintenance/status" | jq --raw-output "$2"
}

# Reads the configuration from standard input.
start_nginx() { # name
    mkdir -p "$work/$1"
    cat >"$work/$1/nginx.conf"
    "${pin[@]}" "$(system_program nginx)" -e stderr -p "$work/$1" -c "$work/$1/nginx.conf" -g 'master_process off;' >"$work/$1.log" 2>&1 &
    pids[$1]=$! url[$1]="http://127.0.0.1:${ports[$1]}"
    await "$1" is_listening "${ports[$1]}"
}
