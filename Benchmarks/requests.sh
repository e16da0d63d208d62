# shellcheck shell=bash
# The benchmarks of single requests: verify, certificate, issue and nginx. This file is sourced.

vault_owner_pattern='"user":"([^"]+)"'

present() { # name path credentials active-count
    CREDENTIALS="$3" ACTIVE="$4" HEADER="${HEADER:-Authorization}" OWNER="${OWNER-X-Auth-Subject}" load present "$1" "${url[$1]}$2"
}

# Presents each credential from FIRST on. The last few requests start again at the beginning, so that none is still in flight.
present_each() { # name path credentials first count
    FIRST_LINE="$4" COUNT="$(($5 - $4 + 2 * connections))" present "$1" "$2" "$3" "$5"
}

# These requests cover the handshakes, and the credentials that were in flight when the previous round ended.
first_uses_uncounted=$((4 * connections))

# Presents this round's share of the credentials, so that the server has seen all of them after the last round.
present_new() { # name path credentials count
    local first=$(($4 * (round - 1) / rounds))
    local end=$(($4 * round / rounds))
    FIRST_LINE="$first" WARM_UP_COUNT="$first_uses_uncounted" COUNT="$((end - first - first_uses_uncounted))" present "$@"
}

issue_in_vault() { # type credentials
    CREDENTIALS="$2" TOKEN='"client_token":"([^"]+)"' OWNER="$vault_owner_pattern" \
        BODY='{"type":"'"$1"'","policies":["default"],"ttl":"1h","meta":{"user":"USER"}}' \
        load issue vault --header "Authorization: Bearer $(cat "$work/vault.token")" "${url[vault]}/v1/auth/token/create"
}

# ---------------------------------------------------------------- verify

record_first_use() { # side count
    present_new "$1" "$verify_path" "$tokens" "$2"
    record "first use of a token: CPU µs per request" "$1" "$load_cpu"
}

warm_signature_caches() { # count
    local side entries cases=()
    local -A before
    if [ "$(($1 / rounds))" -le "$((2 * first_uses_uncounted))" ]; then
        cannot "the first use of a token, because TOKENS is too small for $rounds rounds"
        for side in "${credence_sides[@]}"; do present_each "$side" "$verify_path" "$tokens" 0 "$1"; done
        return 0
    fi
    for side in "${credence_sides[@]}"; do
        before[$side]="$(resident_kibibytes "$side")"
        cases+=("record_first_use $side $1")
    done
    interleave "${cases[@]}"
    for side in "${credence_sides[@]}"; do
        entries="$(metric "$side" credence_signature_cache_entries)"
        [ -n "$entries" ] || continue
        record "signature cache, $1 active: entries" "$side" "$entries"
        record "signature cache, $1 active: bytes per token" "$side" "$(divide "$(metric "$side" credence_signature_cache_bytes)" "$entries" 1)"
        record "growth of the process, $1 active: bytes per token" "$side" "$(divide $((($(resident_kibibytes "$side") - before[$side]) * 1024)) "$1" 1)"
    done
}

# Service tokens are the ones that Vault can revoke. Each batch is created into a file of its own, and is then appended.
add_vault_tokens() { # first count
    say "Creating $(($2 - $1)) service tokens in Vault"
    COUNT="$(($2 - $1))" issue_in_vault service "$work/vault.new"
    awk '{ printf "%-200s\n", $0 }' "$work/vault.new" >>"$work/vault.tokens"
}

record_verification() { # side count
    if [ "$1" = vault ]; then
        OWNER="$vault_owner_pattern" present vault /v1/auth/token/lookup-self "$work/vault.tokens" "$2"
    elif [ "$1" = floor ]; then
        OWNER='' present floor "$verify_path" "$tokens" "$2"
    else
        present "$1" "$verify_path" "$tokens" "$2"
    fi
    record "verification, $2 active: CPU µs per request" "$1" "$load_cpu"
}

row_verify() {
    local side sides=("${credence_sides[@]}") count previous=0 has_vault=false
    local cases=()
    need_tokens "$(largest_token_count)"
    step "Verification over TLS 1.3 with $connections connections"
    for side in "${credence_sides[@]}"; do start_pinned_member "$side" "$side"; done
    if start_haproxy; then sides+=(haproxy); fi
    if start_envoy "${url[credence]}/.well-known/jwks.json"; then sides+=(envoy); fi
    for side in "${sides[@]}"; do check_rejections "$side" "${url[$side]}$verify_path"; done
    if start_floor; then sides+=(floor); fi
    if start_vault; then
        has_vault=true
        expect_status 403 vault "an unknown token" --header "Authorization: Bearer hvs.unknown" "${url[vault]}/v1/auth/token/lookup-self"
    fi
    for count in $(tr -s ' ' '\n' <<<"$token_counts" | sort -nu); do
        for side in "${sides[@]}"; do cases+=("record_verification $side $count"); done
        $has_vault || continue
        if [ "$count" -gt "$vault_tokens_max" ]; then
            cannot "Vault with $count active tokens, because VAULT_TOKENS_MAX is $vault_tokens_max"
            continue
        fi
        add_vault_tokens "$previous" "$count"
        cases+=("record_verification vault $count")
        previous="$count"
    done
    warm_signature_caches "$(largest_token_count)"
    if [ -n "${pids[envoy]-}" ]; then present_each envoy "$verify_path" "$tokens" 0 "$(largest_token_count)"; fi
    for side in "${credence_sides[@]}" ${pids[envoy]:+envoy}; do
        record "process after $(largest_token_count) tokens: MiB" "$side" "$(divide "$(resident_kibibytes "$side")" 1024 0)"
    done
    make_client_tokens
    for side in "${credence_sides[@]}"; do
        trust_client "$side"
        cases+=("record_client_tokens $side")
    done
    interleave "${cases[@]}"
}

# ---------------------------------------------------------------- certificate

certificate_path='/auth/certificate/client-cert?project=plant'

# Writes the credentials file of a new trusted certificate. Returns 1 if the member has no route for it.
issue_certificate() { # name
    local header subject fingerprint
    ask_member "$1" trust issue --name bench --out "$work/$1-client" --restricted --projects plant >/dev/null 2>&1
    header="$(certificate_header "$work/$1-client.crt")"
    subject="$(fetch --header "Client-Cert: $header" --output /dev/null --write-out '%header{x-auth-subject}' "${url[$1]}$certificate_path")" || return 1
    fingerprint="$(fingerprint_of "$work/$1-client.crt")"
    [ "$subject" = "$fingerprint" ] || fail "$1 named the subject '$subject' for the certificate $fingerprint"
    expect_status '40[13]' "$1" "an untrusted certificate" --header "Client-Cert: $(certificate_header "$work/server.crt")" "${url[$1]}$certificate_path"
    say "$fingerprint $header" >"$work/$1.certificates"
}

fingerprint_of() { openssl x509 -in "$1" -outform DER | sha256sum | cut -d ' ' -f 1; } # file

certificate_header() { say ":$(openssl x509 -in "$1" -outform DER | base64 --wrap 0):"; } # file

sign_office_client() { # name serial-number
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" -CA "$work/office.crt" -CAkey "$work/office.key" \
        -set_serial "$2" -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=clientAuth -keyout "$work/$1.key" -out "$work/$1.crt" 2>/dev/null
}

# Writes a CA with a large CRL, one certificate that the CRL lists, and one that it does not list.
make_office_clients() {
    local listed
    make_authority 0
    listed="$(openssl crl -inform DER -in "$work/0.crl" -noout -text | awk '/Serial Number:/ { last = $3 } END { print last }')"
    sign_office_client listed "0x$listed"
    sign_office_client unlisted "0x5$(openssl rand -hex 15)0"
    say "$(fingerprint_of "$work/unlisted.crt") $(certificate_header "$work/unlisted.crt")" >"$work/office.certificates"
}

trust_office() { # name
    ask_member "$1" authority add "$work/office.crt" --restricted --projects plant >/dev/null
    import_list "$1" 0
    expect_status '40[13]' "$1" "a certificate in the CRL" --header "Client-Cert: $(certificate_header "$work/listed.crt")" "${url[$1]}$certificate_path"
}

record_office_certificate() { # side
    HEADER=Client-Cert present "$1-certificate" "$certificate_path" "$work/office.certificates" 1
    record "cached certificate of a CA with $serial_count serial numbers in its CRL: CPU µs per request" "$1" "$load_cpu"
}

record_loopback_token() { # side
    present "$1-certificate" "/auth/verify?audience=$audience" "$tokens" 1
    record "cached token over plain HTTP: CPU µs per request" "$1" "$load_cpu"
}

record_trusted_certificate() { # side
    HEADER=Client-Cert present "$1-certificate" "$certificate_path" "$work/$1-certificate.certificates" 1
    record "cached certificate over plain HTTP: CPU µs per request" "$1" "$load_cpu"
}

row_certificate() {
    local side name cases=()
    need_tokens 1
    need_server_certificate
    make_office_clients
    step "Cached certificates and a cached token on the loopback listener, with $connections connections"
    for side in "${credence_sides[@]}"; do
        name="$side-certificate"
        assign_ports "$name-loopback"
        start_pinned_member "$side" "$name" --listen-loopback "${ports[$name-loopback]}"
        url["$name"]="http://127.0.0.1:${ports[$name-loopback]}"
        check_rejections "$name" "${url[$name]}$verify_path"
        cases+=("record_loopback_token $side")
        if issue_certificate "$name"; then
            trust_office "$name"
            cases+=("record_trusted_certificate $side" "record_office_certificate $side")
        else
            cannot "$side does not accept a certificate at $certificate_path"
        fi
    done
    interleave "${cases[@]}"
}

# ---------------------------------------------------------------- issue

# After each round, the server must accept this many of the tokens that it issued.
issued_checked_max=500

check_issued() { # name path
    present_each "$1" "$2" "$work/issued" 0 "$((load_count < issued_checked_max ? load_count : issued_checked_max))"
}

issue_measurement="issuing a token: CPU µs per request"

record_issuing() { # side
    local name="$1-issue"
    CREDENTIALS="$work/issued" TOKEN='"token":"([^"]+)"' OWNER='"id":"([^"]+)"' \
        BODY='{"subject":"USER","scopes":["'"$scope"'"],"audience":["'"$audience"'"],"expires_in":3600}' \
        load issue "$name" --header "Authorization: Bearer $(cat "$work/$name.token")" --header 'Content-Type: application/json' "${url[$name]}/1.0/tokens"
    record "$issue_measurement" "$1" "$load_cpu"
    OWNER=X-Auth-Token-Id check_issued "$name" "$verify_path"
}

record_granting() { # side
    local name="$1-issue" basic
    basic="$(jq --join-output '"\(.client_id):\(.client_secret)"' "$work/$name.client" | base64 --wrap 0)"
    # The response has no ID, so the end of the signature stands for the token.
    CREDENTIALS="$work/issued" TOKEN='"access_token":"([^"]+)"' OWNER='"access_token":"[^".]+%.[^".]+%.([^"]+)"' BODY="grant_type=client_credentials&scope=$scope" \
        load issue "$name" --header "Authorization: Basic $basic" --header 'Content-Type: application/x-www-form-urlencoded' "${url[$name]}/oauth2/token"
    record "issuing a token at /oauth2/token: CPU µs per request" "$1" "$load_cpu"
    OWNER='' check_issued "$name" "$verify_path"
}

record_issuing_floor() {
    OWNER='' present floor "$verify_path" "$tokens" 1
    record "$issue_measurement" floor "$load_cpu"
    record "issuing a token at /oauth2/token: CPU µs per request" floor "$load_cpu"
}

record_issuing_in_vault() {
    issue_in_vault batch "$work/issued"
    record "$issue_measurement" vault "$load_cpu"
    OWNER="$vault_owner_pattern" check_issued vault /v1/auth/token/lookup-self
}

record_signature() { record "an ES256 signature alone: CPU µs" openssl "$(signature_microseconds)"; }

row_issue() {
    local side cases=(record_signature)
    need_tokens 1
    step "Issuing tokens over TLS 1.3 with $connections connections"
    for side in "${credence_sides[@]}"; do
        start_pinned_member "$side" "$side-issue"
        ask_member "$side-issue" client create bench --scope "$scope" --audience "$audience" --format json >"$work/$side-issue.client"
        cases+=("record_issuing $side" "record_granting $side")
    done
    if start_floor; then cases+=(record_issuing_floor); fi
    if start_vault; then cases+=(record_issuing_in_vault); fi
    interleave "${cases[@]}"
}

signature_microseconds() {
    taskset -c "$server_cpus" openssl speed -mr -seconds 1 ecdsap256 2>/dev/null | awk -F : '$1 == "+F4" { printf "%.1f", 1e6 / $4 }'
}

# ---------------------------------------------------------------- nginx

nginx_tokens=1000

# The example configuration for the prepared tokens, without an access log and without a limit on the requests of a connection.
start_proxy() { # name member-port sed-script
    assign_ports "$1"
    start_nginx "$1" < <(sed -e "s/127.0.0.1:8080/127.0.0.1:${ports[$1]}/; s/127.0.0.1:9000/127.0.0.1:${ports[application]}/; s/:8451/:$2/" \
        -e "s|scope=[^&]*&audience=[^&;]*|scope=$scope\&audience=$audience|" \
        -e 's/access_log access.log;/access_log off; keepalive_requests 1000000000;/' -e "$3" cluster/proxies/nginx.conf)
}

start_application() {
    assign_ports application
    start_nginx application <<CONF
daemon off; pid nginx.pid; events {}
http {
    access_log off; client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
    server { listen 127.0.0.1:${ports[application]}; add_header X-Auth-Subject \$http_x_auth_subject; return 200 ok; }
}
CONF
}

start_verifier() { # side name
    start_pinned_member "$1" "$2-voter"
    assign_ports "$2"
    serve "$1" "$2" --listen-loopback "${ports[$2]}" --join "$(ask_member "$2-voter" cluster add "$2" --verifier 2>/dev/null)"
    await "$2" fetch --header "Authorization: $(head -n 1 "$tokens" | cut -d ' ' -f 2-)" "http://127.0.0.1:${ports[$2]}$verify_path"
}

row_nginx() {
    local side connections=1 round
    local cases=("record_latency nginx")
    local -A medians
    install_program nginx-light nginx || { cannot "nginx is not installed" && return 0; }
    need_tokens "$nginx_tokens"
    step "Latency through nginx on one connection, with and without a local verifier"
    start_application
    start_proxy nginx "${ports[application]}" 's|auth_request /credence;|auth_request off;|'
    for side in "${credence_sides[@]}"; do
        start_verifier "$side" "$side-verifier"
        start_proxy "$side-nginx" "${ports[$side-verifier]}" ''
        check_rejections "$side-nginx" "${url[$side-nginx]}/"
        present_each "$side-nginx" / "$tokens" 0 "$nginx_tokens"
        cases+=("record_latency $side")
    done
    interleave "${cases[@]}"
    for round in $(seq "$rounds"); do
        for side in "${credence_sides[@]}"; do
            record "latency that verification adds to the median: µs" "$side" "$((${medians[$side $round]} - ${medians[nginx $round]}))"
        done
    done
}

record_latency() { # side
    if [ "$1" = nginx ]; then
        OWNER='' present nginx / "$tokens" "$nginx_tokens"
    else
        present "$1-nginx" / "$tokens" "$nginx_tokens"
    fi
    medians["$1 $round"]="$load_median"
    record "request through nginx: median µs" "$1" "$load_median"
    record "request through nginx: 99th percentile µs" "$1" "$load_p99"
}
