# shellcheck shell=bash
# The benchmarks for sizing one member: memory and restart. This file is sourced.

connections_held=800

row_memory() {
    local side name
    step "Memory of an idle member and of its connections"
    for side in "${credence_sides[@]}"; do start_member "$side" "$side-idle"; done
    # Memory that only the start needed may be released in this time.
    sleep 5
    for side in "${credence_sides[@]}"; do
        name="$side-idle"
        record "idle member: MiB" "$side" "$(divide "$(resident_kibibytes "$name")" 1024 1)"
        record "idle member: private MiB" "$side" "$(divide "$(awk '/^RssAnon/ { print $2 }' "/proc/${pids[$name]}/status")" 1024 1)"
        record_connection_memory "$side" "$name"
    done
}

# The first few connections allocate what all of them share, so they are not counted.
record_connection_memory() { # side name
    local before said holder_pid
    coproc holder { exec python3 Benchmarks/hold_connections.py "${ports[$2]}" 50 "$connections_held"; }
    holder_pid=$!
    { read -r said <&"${holder[0]}" && [ "$said" = few ]; } || fail "no connections could be opened to $2"
    before="$(resident_kibibytes "$2")"
    printf 'continue\n' >&"${holder[1]}"
    { read -r said <&"${holder[0]}" && [ "$said" = all ]; } || fail "$connections_held connections could not be opened to $2"
    sleep 2
    record "idle TLS connection: KiB" "$1" "$(divide $(($(resident_kibibytes "$2") - before)) "$connections_held" 1)"
    printf 'end\n' >&"${holder[1]}"
    wait "$holder_pid"
}

microseconds() { say "${EPOCHREALTIME/[.,]/}"; }

row_restart() {
    local side name began
    local -A empty_kibibytes
    step "Revoking $revocations tokens, and restarting the member that stores them"
    # The cluster's own IDs have 22 base64url digits, of which the last one carries two bits.
    openssl rand $(((revocations + 4) * 16)) | base64 --wrap 21 | tr '+/' '-_' | sed -n "1,${revocations}s/\$/A/p" >"$work/ids"
    for side in "${credence_sides[@]}"; do
        name="$side-large"
        start_member "$side" "$name"
        empty_kibibytes[$side]="$(resident_kibibytes "$name")"
        began="$(microseconds)"
        ask_member "$name" revoke tokens "$work/ids" --reason benchmark >"$work/revoke.log" 2>&1 || fail "$(tail -n 1 "$work/revoke.log")"
        record "revoking $revocations tokens from a file: s" "$side" "$(divide $(($(microseconds) - began)) 1000000 1)"
        stop_server "$name"
    done
    for _ in $(seq "$rounds"); do
        for side in "${credence_sides[@]}"; do
            name="$side-large"
            began="$(microseconds)"
            start_member "$side" "$name"
            record "start with $revocations revocations: s until ready" "$side" "$(divide $(($(microseconds) - began)) 1000000 2)"
            [ "$(revoked_count "$name")" = "$revocations" ] || fail "$name lost revocations in a restart"
            record "member with $revocations revocations: MiB" "$side" "$(divide "$(resident_kibibytes "$name")" 1024 1)"
            record "member with $revocations revocations: bytes per revocation" "$side" \
                "$(divide $((($(resident_kibibytes "$name") - empty_kibibytes[$side]) * 1024)) "$revocations" 0)"
            stop_server "$name"
        done
    done
}
