# shellcheck shell=bash
# Starts, queries and stops the processes of cluster/bench. This file is sourced.
# A side is a column of the results: credence, baseline1, baseline2 and so on, or one of the alternatives.
# shellcheck disable=SC2034 # the other files read these variables

declare -A pids=() url=() ports=() side_of=()
next_port="$first_bench_port"

# A measured server runs on the first CPU, and the load generator on the others.
processors="$(nproc)"
if [ "$processors" -gt 1 ]; then server_cpus=0 load_cpus="1-$((processors - 1))"; else server_cpus=0 load_cpus=0; fi
# The prefix of a member's command. A benchmark that measures CPU time sets it locally.
pin=()

# Each name keeps its port for the whole run.
assign_ports() { # name...
    local name
    for name in "$@"; do [ -n "${ports[$name]-}" ] || ports[$name]=$((next_port++)); done
}

stop_server() { # name
    local pid="${pids[$1]-}"
    [ -n "$pid" ] || return 0
    unset "pids[$1]"
    kill -TERM "$pid" 2>/dev/null || true
    # A suspended process would never handle the signal.
    kill -CONT "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
}

stop_servers() {
    local name
    for name in "${!pids[@]}"; do kill -TERM "${pids[$name]}" 2>/dev/null || true; done
    for name in "${!pids[@]}"; do stop_server "$name"; done
}

await() { # name command...
    local deadline=$((SECONDS + 180))
    until "${@:2}" >/dev/null 2>&1; do
        if [ "$SECONDS" -ge "$deadline" ] || ! kill -0 "${pids[$1]}" 2>/dev/null; then
            tail -n 20 "$work/$1.log" || true
            fail "$1 did not become ready; the end of its log is above"
        fi
        sleep 0.02
    done
}

# Cheaper than curl, which would take CPU time from a start that is being measured.
is_listening() { : <"/dev/tcp/127.0.0.1/$1"; } # port

fetch() { curl --silent --insecure --fail --noproxy '*' "$@"; }

expect_status() { # pattern name what curl-argument...
    local status
    status="$(curl --silent --insecure --noproxy '*' --output /dev/null --write-out '%{http_code}' "${@:4}" || true)"
    [[ "$status" =~ $1 ]] || fail "$2 responded with status $status to $3"
}

serve() { # side name serve-option...
    "${pin[@]}" "${binary[$1]}" serve --data "$work/$2" --name "$2" --encrypt-keystore false --disk-reserve 1 "${@:3}" >>"$work/$2.log" 2>&1 &
    pids[$2]=$! side_of[$2]="$1"
}

launch_member() { # side name serve-option...
    assign_ports "$2"
    serve "$1" "$2" --listen "127.0.0.1:${ports[$2]}" "${@:3}"
    url[$2]="https://127.0.0.1:${ports[$2]}"
}

await_member() { # name
    await "$1" is_listening "${ports[$1]}"
    await "$1" fetch "${url[$1]}/readyz"
}

# Starts a cluster of one member, or restarts it.
start_member() { # side name serve-option...
    launch_member "$@" --save-token "$work/$2.token"
    await_member "$2"
}

# Starts a member with one request loop on the servers' CPU. It trusts the key of the prepared tokens.
start_pinned_member() { # side name serve-option...
    local pin=(taskset -c "$server_cpus")
    start_member "$@" --request-loops 1
    ask_member "$2" config set "issuer=$issuer" >/dev/null 2>&1
    ask_member "$2" key import --kind pem "$signing_key" --kid bench --activate-in 0 >/dev/null 2>&1
    await "$2" is_key_active "$2"
}

is_key_active() { # name
    ask_member "$1" key list --format json | jq --exit-status 'any(.id == "bench" and .state == "active")'
}

ask_member() { # name command...
    "${binary[${side_of[$1]}]}" "${@:2}" --address "unix:$work/$1/credence.sock"
}

# Prints nothing if the member does not have the metric.
metric() { # name series
    fetch --unix-socket "$work/$1/credence.sock" http://localhost/metrics | awk -v series="$2" '$1 == series { printf "%.0f", $2 }'
}

revoked_count() { metric "$1" 'credence_stored{kind="revoked_tokens"}'; } # name

resident_kibibytes() { # name
    awk '/^VmRSS:/ { print $2 }' "/proc/${pids[$1]}/status"
}

# Runs a wrk script against a server. Sets load_count, load_rate, load_cpu, load_median and load_p99, as meter.lua describes them.
# The settings of the script are passed in the environment.
load() { # script name wrk-argument...
    local warm_up="${WARM_UP:-0.25}" report
    report="$(SERVER_PID="${pids[$2]}" DURATION="$seconds" WARM_UP="$warm_up" CONNECTIONS="$connections" SEED="$((SRANDOM >> 1))" \
        taskset -c "$load_cpus" wrk --threads 1 --connections "$connections" --duration "$((seconds + 60 + ${COUNT:-0} / 100))s" \
        --script "Benchmarks/$1.lua" "${@:3}")" || fail "$2 gave a wrong response; the reason is above"
    read -r _ load_count load_rate load_cpu load_median load_p99 < <(grep '^result ' <<<"$report") || fail "$2 stopped responding"
}
