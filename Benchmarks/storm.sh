# shellcheck shell=bash
# The benchmark of requests during a storm of TLS handshakes. This file is sourced.

storm_connections=1000

record_storm() { # side name
    local open new all label="$storm_connections simultaneous handshakes"
    taskset -c "$load_cpus" python3 -B Benchmarks/storm.py "${ports[$2]}" "$storm_connections" >"$work/times"
    read -r open new all <"$work/times"
    record "$label: ms for the slowest request on an open connection" "$1" "$open"
    record "$label: ms for the slowest health check on a new connection" "$1" "$new"
    record "$label: ms until all have a response" "$1" "$all"
}

row_storm() {
    local side cases=()
    ulimit -n "$(ulimit -Hn)"
    need_tokens 1
    step "Health checks during $storm_connections TLS handshakes"
    for side in "${credence_sides[@]}"; do
        start_pinned_member "$side" "$side-storm"
        cases+=("record_storm $side $side-storm")
    done
    if start_floor; then cases+=("record_storm floor floor"); fi
    interleave "${cases[@]}"
}
