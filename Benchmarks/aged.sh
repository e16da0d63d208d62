# shellcheck shell=bash
# The benchmark of everyday operations on a cluster that has the data of a year, at two sizes. This file is sourced.
# For every 20 keys, the cluster has one certificate, 100 log entries, and four customers of whom one has left.

aged() { python3 -B Benchmarks/aged.py "$@"; } # command argument...

# The oldest binary writes the data, so that every side can open a copy. The keys expire, so the data is kept for one day.
prepare_aged_data() { # key-count
    local side="${credence_sides[-1]}" name="aged-$1"
    aged_data="$cache/$name-$(date +%Y%m%d)-$(sha256sum <"${binary[$side]}" | cut -c 1-8)"
    [ ! -d "$aged_data" ] || return 0
    say "Creating a cluster with $1 keys and $(($1 * 5)) log entries"
    start_member "$side" "$name"
    ask_member "$name" role create backend --allow tokens,revoke --subject 'customer/*' --scope 'orders:*' --audience api.example >/dev/null 2>&1
    aged write-keys "$1" >"$work/aged.csv"
    ask_member "$name" token import "$work/aged.csv" --role backend --scope orders:read --audience api.example >/dev/null
    certificates issue "$name" 1 $(($1 / 20)) >/dev/null
    aged age "$work/$name/credence.sock" "$1" $(($1 * 5))
    stop_server "$name"
    rm -rf "${cache:?}/$name"-*
    mv "$work/$name" "$aged_data"
}

start_aged_member() { # side key-count
    local began name="$1-aged-$2"
    cp -a "$aged_data" "$work/$name"
    began="$(microseconds)"
    start_member "$1" "$name" --name "aged-$2"
    record "first start, $2 keys: s until ready" "$1" "$(divide $(($(microseconds) - began)) 1000000 1)"
    [ "$1" = credence ] || return 0
    aged await-index "$work/$name/credence.sock"
    record "first start, $2 keys: s until the audit log is indexed" "$1" "$(divide $(($(microseconds) - began)) 1000000 1)"
}

record_everyday_operations() { # side key-count
    local operation unit value name="$1-aged-$2"
    aged measure "$work/$name/credence.sock" "${pids[$name]}" "$round" "$1" >"$work/operations"
    while IFS=$'\t' read -r operation unit value; do
        record "$operation, $2 keys: $unit" "$1" "$value"
    done <"$work/operations"
}

record_csv_list() { # side key-count
    local before TIMEFORMAT='%U %S' name="$1-aged-$2"
    before="$(aged cpu-seconds "${pids[$name]}")"
    { time ask_member "$name" token list --format csv >"$work/list.csv" 2>/dev/null; } 2>"$work/list.time"
    [ "$(wc -l <"$work/list.csv")" -gt "$2" ] || fail "$name did not list every key"
    record "list all keys as CSV, $2 keys: CPU s of the CLI and the member" "$1" \
        "$(awk -v before="$before" -v after="$(aged cpu-seconds "${pids[$name]}")" '{ printf "%.2f", $1 + $2 + after - before }' "$work/list.time")"
}

row_aged() {
    local count side cases=()
    local counts=($((aged_key_count / 10)) "$aged_key_count")
    for count in "${counts[@]}"; do
        step "An aged cluster with $count keys"
        prepare_aged_data "$count"
        for side in "${credence_sides[@]}"; do
            start_aged_member "$side" "$count"
            cases+=("record_everyday_operations $side $count" "record_csv_list $side $count")
        done
    done
    interleave "${cases[@]}"
    for count in "${counts[@]}"; do
        for side in "${credence_sides[@]}"; do
            record "peak memory, $count keys: MiB" "$side" "$(awk '/^VmHWM:/ { printf "%.0f", $2 / 1024 }' "/proc/${pids[$side-aged-$count]}/status")"
        done
    done
}
