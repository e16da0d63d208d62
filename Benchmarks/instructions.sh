# shellcheck shell=bash
# The benchmark that counts instructions with callgrind. The counts vary much less than times do. This file is sourced.

# Callgrind would take minutes to load a larger CRL. A lookup grows only with the logarithm of the size.
counted_serial_count=10000

# The cluster is created at full speed, and then restarted under callgrind.
start_counted_cluster() { # side cluster profile-directory
    local name names=("$2"{1,2,3})
    grow_cluster "$1" "$2" 3
    ask_member "${2}1" trust issue --name bench --out "$work/$2-client" --restricted --projects plant >/dev/null 2>&1
    ask_member "${2}1" trust add-certificate "$work/laptop.crt" --restricted --projects plant >/dev/null
    ask_member "${2}1" authority add "$work/office.crt" --restricted --projects plant >/dev/null
    import_list "${2}1" 0
    stop_servers
    local pin=(valgrind --quiet --tool=callgrind "--callgrind-out-file=$3/%p" "--vgdb-prefix=$3/vgdb")
    for name in "${names[@]}"; do
        assign_ports "$name-loopback"
        launch_member "$1" "$name" --request-loops 1 --listen-loopback "${ports[$name-loopback]}"
    done
    for name in "${names[@]}"; do await_member "$name"; done
}

# Each round has a new cluster, so that every round counts the same work.
record_instructions() { # side
    local cluster="$1-counted-$round-m" profiles="$cache/profiles/$1" leader term name members operation count has_failed=false
    rm -rf "$profiles"
    mkdir -p "$profiles"
    start_counted_cluster "$1" "$cluster" "$profiles"
    leader="$(leader_of "$cluster")"
    term="$(metric "$leader" credence_raft_term)"
    members=("${pids[$leader]}")
    for name in "$cluster"{1,2,3}; do [ "$name" = "$leader" ] || members+=("${pids[$name]}"); done
    jq --null-input --arg admin_token "$(cat "$work/${cluster}1.token")" \
        --arg client_token "$(awk 'NR == 1 { print $NF }' "$work/client.tokens")" \
        --arg trusted_certificate "$(certificate_header "$work/$cluster-client.crt")" \
        --arg issued_certificate "$(certificate_header "$work/unlisted.crt")" '$ARGS.named' >"$work/credentials.json"
    python3 -B Benchmarks/instructions.py "$profiles" "${ports[$leader]}" "${ports[$leader-loopback]}" "$work/credentials.json" \
        "${members[@]}" >"$work/instructions" || has_failed=true
    if $has_failed; then
        tail -n 20 "$work/$leader.log"
        fail "the instructions of $1 could not be counted; the reason and the end of the leader's log are above"
    fi
    [ "$(metric "$leader" credence_raft_term)" = "$term" ] || fail "$1 had an election during the count; use an idle machine"
    stop_servers
    while IFS=$'\t' read -r operation count; do
        record "$operation: thousands of instructions on three members" "$1" "$count"
    done <"$work/instructions"
}

row_instructions() {
    local side cases=() serial_count="$counted_serial_count"
    require_packages valgrind
    make_office_clients
    make_client_tokens
    step "Instructions for each operation. The profiles of the last round stay in $cache/profiles"
    for side in "${credence_sides[@]}"; do cases+=("record_instructions $side"); done
    interleave "${cases[@]}"
}
