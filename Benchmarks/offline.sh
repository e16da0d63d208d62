# shellcheck shell=bash
# The benchmark of changes that wait for every member, while one of three voters is switched off. This file is sourced.

# Prints the time of one request in milliseconds, and leaves the response in $work/offline.json.
timed_change() { # name method path curl-argument...
    local taken
    taken="$(fetch --unix-socket "$work/$1/credence.sock" --output "$work/offline.json" --write-out '%{time_total}' --request "$2" \
        --header 'Content-Type: application/json' "http://localhost/1.0/$3" "${@:4}")" || fail "$1 rejected $2 /1.0/$3"
    divide "$taken" 0.001 1
}

record_key_changes() { # side name condition...
    local taken id condition="${*:3}"
    taken="$(timed_change "$2" POST tokens --data "{\"api_key\": true, \"subject\": \"c\", \"scopes\": [\"$scope\"], \"audience\": \"$audience\"}")"
    record "creating a key, $condition: ms" "$1" "$taken"
    id="$(jq --raw-output .metadata.id "$work/offline.json")"
    taken="$(timed_change "$2" POST revocations --data "{\"token_id\": \"$id\", \"wait\": \"everywhere\"}")"
    [ "$(jq .metadata.effective_everywhere "$work/offline.json")" = true ] || fail "the revocation on $2 is not in effect everywhere"
    record "revoking it everywhere, $condition: ms" "$1" "$taken"
}

# Prints the names of the two voters that do not lead.
followers_of() { cluster_status "$1" '[.members[] | select(.leader | not) | .name] | sort | join(" ")'; } # cluster

row_offline() {
    local side caller victim victims=()
    local cases=()
    step "Changes through a follower, in a complete cluster and in one whose other follower has been off for $offline_seconds s"
    for side in "${credence_sides[@]}"; do
        grow_cluster "$side" "$side-online" 3
        read -r caller _ <<<"$(followers_of "$side-online")"
        cases+=("record_key_changes $side $caller three voters")
        grow_cluster "$side" "$side-offline" 3
        read -r caller victim <<<"$(followers_of "$side-offline")"
        cases+=("record_key_changes $side $caller one voter off")
        victims+=("${pids[$victim]}")
    done
    # Like a machine without power, a stopped process does not close its connections.
    kill -STOP "${victims[@]}"
    sleep "$offline_seconds"
    interleave "${cases[@]}"
}
