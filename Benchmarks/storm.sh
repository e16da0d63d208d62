# shellcheck shell=bash
# The benchmark of requests during a storm of TLS handshakes. This file is sourced.

storm_connections=1000
retrying_clients=2000

record_storm() { # side name
    local open new all label="$storm_connections simultaneous handshakes"
    taskset -c "$load_cpus" python3 -B Benchmarks/storm.py "${ports[$2]}" "$storm_connections" >"$work/times"
    read -r open new all <"$work/times"
    record "$label: ms for the slowest request on an open connection" "$1" "$open"
    record "$label: ms for the slowest health check on a new connection" "$1" "$new"
    record "$label: ms until all have a response" "$1" "$all"
}

record_retries() { # side name key
    local seconds closed label="$retrying_clients clients that retry after a second, $3"
    taskset -c "$load_cpus" python3 -B Benchmarks/retry_storm.py "${ports[$2]}" "$retrying_clients" >"$work/times"
    read -r seconds closed <"$work/times"
    record "$label: seconds until all are served" "$1" "$seconds"
    record "$label: connections in use that were closed" "$1" "$closed"
}

row_storm() {
    local side cases=()
    ulimit -n "$(ulimit -Hn)"
    need_tokens 1
    step "Health checks during $storm_connections TLS handshakes, and $retrying_clients clients that retry"
    openssl req -x509 -newkey rsa:4096 -nodes -subj /CN=server -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE -days 90 \
        -keyout "$work/rsa.key" -out "$work/rsa.crt" 2>/dev/null
    for side in "${credence_sides[@]}"; do
        start_pinned_member "$side" "$side-storm"
        start_pinned_member "$side" "$side-rsa"
        ask_member "$side-rsa" cluster update-certificate "$work/rsa.crt" "$work/rsa.key" >/dev/null 2>&1
        cases+=("record_storm $side $side-storm" "record_retries $side $side-storm P-256" "record_retries $side $side-rsa RSA-4096")
    done
    if start_floor && start_floor floor-rsa rsa; then
        cases+=("record_storm floor floor" "record_retries floor floor P-256" "record_retries floor floor-rsa RSA-4096")
    fi
    interleave "${cases[@]}"
}
