# shellcheck shell=bash
# The benchmarks of whole clusters: changes and members. This file is sourced.
# The members of a cluster are named CLUSTER1, CLUSTER2 and so on.

# The first three members are voters, and the others are verifiers.
grow_cluster() { # side cluster count
    local number
    [ -n "${pids[${2}1]-}" ] || start_member "$1" "${2}1"
    for number in 2 3; do
        if [ "$number" -gt "$3" ] || [ -n "${pids[$2$number]-}" ]; then continue; fi
        launch_member "$1" "$2$number" --join "$(ask_member "${2}1" cluster add "$2$number" 2>/dev/null)"
        await_member "$2$number"
    done
    if [ "$3" -ge 3 ]; then await "${2}1" cluster_status "$2" '[.members[] | select(.role == "voter")] | length == 3'; fi
    if [ "$3" -gt 3 ]; then add_verifiers "$@"; fi
}

# Every running member applies each join. All verifiers therefore join before the first one starts.
add_verifiers() { # side cluster count
    local number name token new=()
    token="$(ask_member "${2}1" cluster add "fleet$3" --verifier --replicas "$3" 2>/dev/null)"
    for number in $(seq 4 "$3"); do [ -n "${pids[$2$number]-}" ] || new+=("$2$number"); done
    assign_ports "${new[@]}"
    for name in "${new[@]}"; do
        serve "$1" "$name" --listen-loopback "${ports[$name]}" --join "$token" --exit-after-init
        wait "${pids[$name]}" || fail "$name could not join: $(tail -n 1 "$work/$name.log")"
        unset "pids[$name]"
    done
    for name in "${new[@]}"; do
        serve "$1" "$name" --listen-loopback "${ports[$name]}"
        url["$name"]="http://127.0.0.1:${ports[$name]}"
        await "$name" is_listening "${ports[$name]}"
    done
    for name in "${new[@]}"; do await_member "$name"; done
}

cluster_status() { # cluster jq-filter
    ask_member "${1}1" cluster status --format json | jq --exit-status --raw-output "$2"
}

leader_of() { cluster_status "$1" '.members[] | select(.leader) | .name'; } # cluster

# ---------------------------------------------------------------- changes

# Hundreds of handshakes can take seconds. The warm-up keeps them out of the measurement for every side.
warm_up_milliseconds() { say "$((250 + 16 * connections))"; }

revoke_for_a_round() { # cluster
    local leader before ticks load_cpus="0-$((processors - 1))"
    leader="$(leader_of "$1")"
    before="$(revoked_count "$leader")" ticks="$(cpu_ticks "$1")"
    WARM_UP="$(divide "$(warm_up_milliseconds)" 1000 3)" load revoke "$leader" --header "Authorization: Bearer $(cat "$work/${1}1.token")" \
        --header 'Content-Type: application/json' "${url[$leader]}/1.0/revocations"
    [ "$(revoked_count "$leader")" -ge "$((before + load_count))" ] || fail "$leader stores fewer revocations than it confirmed"
    change_cpu="$(cpu_per_change "$1" "$ticks" "$(($(revoked_count "$leader") - before))")"
}

# Sets load_rate and load_median, as load does.
put_for_a_round() {
    local leader before ticks count
    for leader in etcd1 etcd2 etcd3; do [ "$(etcd_status "$leader" '.leader == .header.member_id')" != true ] || break; done
    before="$(etcd_status "$leader" .header.revision)" ticks="$(cpu_ticks etcd)"
    # A put of a 20-byte key and value, framed for gRPC.
    printf '\0\0\0\0\x2c\x0a\x14bench-0123456789-000\x12\x14bench-0123456789-000' >"$work/put"
    rm -f "$work/puts"
    h2load --threads 1 --clients "$connections" --max-concurrent-streams 1 --warm-up-time "$(warm_up_milliseconds)ms" --duration "$seconds" --data "$work/put" \
        --log-file "$work/puts" -H 'content-type: application/grpc' -H 'te: trailers' "${url[$leader]}/etcdserverpb.KV/Put" >"$work/h2load.log"
    # h2load logs the status 0 for each request that was still in flight when the round ended.
    [ "$(awk '$2 == 0' "$work/puts" | wc -l)" -le "$connections" ] || fail "etcd did not respond to every put"
    sed -i '/^[0-9]*\t0\t/d' "$work/puts"
    count="$(wc -l <"$work/puts")"
    # gRPC errors also have HTTP status 200, so the revision has to show that the puts were stored.
    if [ "$count" = 0 ] || [ "$(cut -f 2 "$work/puts" | sort -u)" != 200 ] || [ "$(etcd_status "$leader" .header.revision)" -lt "$((before + count))" ]; then
        fail "etcd did not store every put: $count responses with the statuses $(cut -f 2 "$work/puts" | sort | uniq -c | xargs), $(($(etcd_status "$leader" .header.revision) - before)) new revisions"
    fi
    change_cpu="$(cpu_per_change etcd "$ticks" "$(($(etcd_status "$leader" .header.revision) - before))")"
    load_rate=$((count / seconds)) load_median="$(cut -f 3 "$work/puts" | median)"
}

cpu_ticks() { # cluster
    awk '{ sum += $14 + $15 } END { print sum }' "/proc/${pids[${1}1]}/stat" "/proc/${pids[${1}2]}/stat" "/proc/${pids[${1}3]}/stat"
}

# Prints the CPU time of all three members for each change, in milliseconds.
cpu_per_change() { # cluster ticks-before changes
    divide "$((($(cpu_ticks "$1") - $2) * 1000))" "$(($(getconf CLK_TCK) * $3))" 2
}

record_changes() { # side
    if [ "$1" = etcd ]; then put_for_a_round; else revoke_for_a_round "$1-changes"; fi
    record "revocations, $connections concurrent: per second" "$1" "$load_rate"
    [ "$connections" = 1 ] || return 0
    record "revocations, 1 concurrent: median ms" "$1" "$(divide "$load_median" 1000 2)"
    record "revocations, 1 concurrent: CPU ms on all members" "$1" "$change_cpu"
}

row_changes() {
    local side connections cases=()
    step "Revocations on three members, and puts on three etcd members, all with TLS and fsync"
    for side in "${credence_sides[@]}"; do
        grow_cluster "$side" "$side-changes" 3
        cases+=("record_changes $side")
    done
    if start_etcd; then cases+=("record_changes etcd"); fi
    # The sides are compared, and the numbers of clients are not. Many clients leave background work that would disturb a single one.
    for connections in $client_counts; do interleave "${cases[@]}"; done
}

# ---------------------------------------------------------------- members

# Writes the CPU use of the leader, and then that of each other member.
measure_idle_cluster() { # cluster count
    local number leader members
    leader="$(leader_of "$1")"
    members=("${pids[$leader]}")
    for number in $(seq "$2"); do [ "$1$number" = "$leader" ] || members+=("${pids[$1$number]}"); done
    python3 Benchmarks/processor_shares.py "$idle_seconds" "${members[@]}" >"$work/$1.shares"
}

# Records the CPU use of the leader, and the median of the other members. All clusters are measured at the same time.
record_idle_costs() { # count...
    local count side reader readers=()
    for count in "$@"; do
        for side in "${credence_sides[@]}"; do
            measure_idle_cluster "$side-$count-m" "$count" &
            readers+=($!)
        done
    done
    for reader in "${readers[@]}"; do wait "$reader"; done
    for count in "$@"; do
        for side in "${credence_sides[@]}"; do
            record "$count idle members: % of a core on the leader" "$side" "$(head -n 1 "$work/$side-$count-m.shares")"
            record "$count idle members: % of a core on another member" "$side" "$(tail -n +2 "$work/$side-$count-m.shares" | median)"
        done
    done
}

record_propagation() { # side count
    local number sockets=() leader since_response since_request leader_cpu everywhere
    for number in $(seq "$2"); do sockets+=("$work/$1-$2-m$number/credence.sock"); done
    leader="$(leader_of "$1-$2-m")"
    python3 -B Benchmarks/last_refusal.py "${pids[$leader]}" "$work/$leader/credence.sock" "${sockets[@]}" >"$work/times"
    read -r since_response since_request leader_cpu everywhere <"$work/times"
    record "$2 members: ms from the request until all reject the token" "$1" "$since_request"
    record "$2 members: ms from the response until all reject the token" "$1" "$since_response"
    record "$2 members: CPU ms on the leader until all reject the token" "$1" "$leader_cpu"
    record "$2 members: ms for a revocation with wait=everywhere" "$1" "$everywhere"
}

# This kills the leader, so it is the last measurement of a cluster.
record_failover() { # side count
    local number name sockets=() leader voter recovered interrupted
    leader="$(leader_of "$1-$2-m")"
    read -r voter _ < <(cluster_status "$1-$2-m" '[.members[] | select(.role == "voter" and (.leader | not)) | .name] | join(" ")')
    for number in $(seq "$2"); do
        name="$1-$2-m$number"
        [ "$name" = "$leader" ] || sockets+=("$work/$name/credence.sock")
    done
    python3 -B Benchmarks/failover.py "${pids[$leader]}" "$work/$voter/credence.sock" "${sockets[@]}" >"$work/times"
    stop_server "$leader"
    read -r recovered interrupted <"$work/times"
    record "$2 members: ms from the leader's crash until all reject a token" "$1" "$recovered"
    record "$2 members: members that rejected a valid token meanwhile" "$1" "$interrupted"
}

row_members() {
    local count side needed counts=()
    local cases=()
    # The script that polls the members has a connection to each.
    ulimit -n "$(ulimit -Hn)"
    for count in $member_counts; do
        # Each member holds a record of every other one.
        needed=$((count * (10 + count / 50) * ${#credence_sides[@]}))
        if [ "$(awk '/^MemAvailable:/ { print int($2 / 1024) }' /proc/meminfo)" -lt "$needed" ]; then
            cannot "$count members need $needed MiB of memory"
            continue
        fi
        step "$count members on this machine"
        counts+=("$count")
        for side in "${credence_sides[@]}"; do
            grow_cluster "$side" "$side-$count-m" "$count"
            cases+=("record_propagation $side $count")
        done
    done
    # The work that follows a join must not count as idle cost.
    sleep "$idle_seconds"
    record_idle_costs "${counts[@]}"
    interleave "${cases[@]}"
    for count in "${counts[@]}"; do
        [ "$count" -ge 3 ] || continue
        for side in "${credence_sides[@]}"; do record_failover "$side" "$count"; done
    done
}
