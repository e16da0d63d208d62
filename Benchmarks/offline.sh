# shellcheck shell=bash
# The benchmark of changes that wait for every member, while one of three voters is switched off. This file is sourced.

# Prints the time of one request in milliseconds, and leaves the response in $work/offline.json.
timed_change() { # name method path curl-argument...
    local taken
    taken="$(fetch --unix-socket "$work/$1/credence.sock" --output "$work/offline.json" --write-out '%{time_total}' --request "$2" \
        --header 'Content-Type: application/json' "http://localhost/1.0/$3" "${@:4}")" || fail "$1 rejected $2 /1.0/$3"
    divide "$taken" 0.001 1
}

record_key_changes() { # side name condition
    local taken id
    taken="$(timed_change "$2" POST tokens --data "{\"api_key\": true, \"subject\": \"c\", \"scopes\": [\"$scope\"], \"audience\": \"$audience\"}")"
    record "creating a key, $3: ms" "$1" "$taken"
    id="$(jq --raw-output .metadata.id "$work/offline.json")"
    taken="$(timed_change "$2" POST revocations --data "{\"token_id\": \"$id\", \"wait\": \"everywhere\"}")"
    [ "$(jq .metadata.effective_everywhere "$work/offline.json")" = true ] || fail "the revocation on $2 is not in effect everywhere"
    record "revoking it everywhere, $3: ms" "$1" "$taken"
}

# Prints the names of the two voters that do not lead.
followers_of() { cluster_status "$1" '[.members[] | select(.leader | not) | .name] | sort | join(" ")'; } # cluster

row_offline() {
    local side
    local -A caller victim
    step "Changes through a follower, before and after the other follower is switched off for $offline_seconds s"
    for side in "${credence_sides[@]}"; do
        grow_cluster "$side" "$side-offline" 3
        read -r "caller[$side]" "victim[$side]" <<<"$(followers_of "$side-offline")"
    done
    for _ in $(seq "$rounds"); do
        for side in "${credence_sides[@]}"; do record_key_changes "$side" "${caller[$side]}" "three voters"; done
    done
    # Like a machine without power, a stopped process does not close its connections.
    for side in "${credence_sides[@]}"; do kill -STOP "${pids[${victim[$side]}]}"; done
    sleep "$offline_seconds"
    for _ in $(seq "$rounds"); do
        for side in "${credence_sides[@]}"; do record_key_changes "$side" "${caller[$side]}" "one voter off"; done
    done
    for side in "${credence_sides[@]}"; do kill -CONT "${pids[${victim[$side]}]}"; done
}
