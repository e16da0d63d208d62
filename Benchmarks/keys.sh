# shellcheck shell=bash
# The benchmark of API keys: importing, restarting, verifying and listing, beside a PostgreSQL table. This file is sourced.
# The default number of keys is just below a million, because the same table also holds the admin token.

# Writes keys.csv for the import and for PostgreSQL, and keys.present for wrk. The key with number N contains the MD5 hash of N, so
# pgbench can choose a random key without reading a file.
write_keys() { # count
    python3 - "$1" "$work" "$scope" "$audience" <<'PYTHON'
import hashlib, sys
count, folder, scope, audience = int(sys.argv[1]), *sys.argv[2:]
with open(f"{folder}/keys.csv", "w") as table, open(f"{folder}/keys.present", "w") as present:
    table.write("sha256,subject,name,scopes,audience\n")
    for number in range(count):
        key = "acme_" + hashlib.md5(str(number).encode()).hexdigest()
        table.write(f"{hashlib.sha256(key.encode()).hexdigest()},customer/{number:07},key-{number:07},{scope},{audience}\n")
        present.write(f"customer/{number:07} Bearer {key}\n")
PYTHON
}

import_keys() { # name count
    head -n "$(($2 + 1))" "$work/keys.csv" >"$work/import.csv"
    ask_member "$1" token import "$work/import.csv" --format json >"$work/import.json" 2>&1 || fail "$(tail -n 1 "$work/import.json")"
    [ "$(jq .imported "$work/import.json")" = "$2" ] || fail "$1 did not import every key: $(jq -c . "$work/import.json")"
}

# Counts the readiness probes that the members fail, until the file $work/imported exists.
watch_readiness() { # name...
    local name failed=0
    until [ -e "$work/imported" ]; do
        for name in "$@"; do fetch "${url[$name]}/readyz" >/dev/null || failed=$((failed + 1)); done
        sleep 0.25
    done
    say "$failed"
}

record_join() { # side cluster
    local began
    began="$(microseconds)"
    launch_member "$1" "${2}4" --join "$(ask_member "${2}1" cluster add "${2}4" 2>/dev/null)"
    await_member "${2}4"
    record "joining with $key_count keys: s until ready" "$1" "$(divide $(($(microseconds) - began)) 1000000 1)"
    record "member after joining with $key_count keys: MiB" "$1" "$(divide "$(resident_kibibytes "${2}4")" 1024 0)"
    ask_member "${2}1" cluster remove "${2}4" --yes
}

record_import() { # side
    local began number name="$1-keys"
    grow_cluster "$1" "$name" 3
    rm -f "$work/imported"
    watch_readiness "$name"{1,2,3} >"$work/unready" &
    # Listing it lets a failed run stop it.
    pids[watcher]=$!
    began="$(microseconds)"
    import_keys "${name}1" "$key_count"
    record "importing $key_count keys into three members: s" "$1" "$(divide $(($(microseconds) - began)) 1000000 1)"
    touch "$work/imported"
    wait "${pids[watcher]}"
    unset "pids[watcher]"
    record "importing $key_count keys into three members: failed readiness probes" "$1" "$(cat "$work/unready")"
    record "member after importing $key_count keys: MiB" "$1" "$(divide "$(resident_kibibytes "${name}1")" 1024 0)"
    began="$(microseconds)"
    ask_member "${name}1" snapshot save "$work/$name.snapshot" --key-in-clear >/dev/null 2>&1
    record "backup of $key_count keys: s" "$1" "$(divide $(($(microseconds) - began)) 1000000 1)"
    # The first member continues alone.
    for number in 3 2; do ask_member "${name}1" cluster remove "$name$number" --yes; done
    if [ "$1" = credence ]; then record_join "$1" "$name"; fi
    stop_servers
}

record_request_time() { # name count what curl-argument...
    local taken
    taken="$(fetch --unix-socket "$work/$1/credence.sock" --output /dev/null --write-out '%{time_total}' "${@:4}")" || fail "$1 could not $3"
    record "$3, $2 keys: ms" credence "$(divide "$taken" 0.001 1)"
}

record_lookups() { # name count
    local number
    number="$(printf '%07d' $(($2 - round)))"
    record_request_time "$1" "$2" "list a page of 100" "http://localhost/1.0/tokens?limit=100&order=newest"
    record_request_time "$1" "$2" "look up a name" "http://localhost/1.0/tokens?name_or_id=key-$number"
    record_request_time "$1" "$2" "look up a subject" "http://localhost/1.0/tokens?subject=customer/$number"
    record_request_time "$1" "$2" "revoke an owner" --header 'Content-Type: application/json' --data "{\"text\": \"customer/$number\"}" \
        http://localhost/1.0/revoke
}

start_postgresql() {
    local as_user=()
    install_program postgresql postgresql || { cannot "PostgreSQL, because it could not be installed" && return 1; }
    database_programs="$(find /usr/lib/postgresql -mindepth 2 -maxdepth 2 -name bin | sort -V | tail -n 1)"
    assign_ports postgresql
    mkdir "$work/postgresql"
    # PostgreSQL refuses to run as root.
    if [ "$(id -u)" = 0 ]; then
        as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
        chmod a+x "$work" && chown 65534:65534 "$work/postgresql"
    fi
    (cd / && "${as_user[@]}" "$database_programs/initdb" --pgdata "$work/postgresql" --username bench --auth trust >"$work/postgresql.log")
    env -C / taskset -c "$server_cpus" "${as_user[@]}" "$database_programs/postgres" -D "$work/postgresql" -p "${ports[postgresql]}" \
        -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c shared_buffers=1GB -c autovacuum=off >>"$work/postgresql.log" 2>&1 &
    pids[postgresql]=$!
    await postgresql ask_database 'SELECT 1'
    ask_database 'CREATE TABLE keys (hash text, subject text, name text, scopes text, audience text)'
    ask_database 'COPY keys FROM STDIN (FORMAT csv, HEADER)' <"$work/keys.csv"
    ask_database "ALTER TABLE keys ALTER hash TYPE bytea USING decode(hash, 'hex'), ADD PRIMARY KEY (hash)"
    ask_database 'VACUUM ANALYZE keys'
    ask_database CHECKPOINT
    sleep 1
    idle_database_processes="$(database_processes)"
    # \gset fails unless the query finds exactly one row.
    printf '%s\n' "\\set number random(0, $((key_count - 1)))" \
        "SELECT subject, scopes, audience FROM keys WHERE hash = sha256(('acme_' || md5(:number::int::text))::bytea) \\gset" >"$work/lookup.sql"
}

ask_database() { "$database_programs/psql" --host 127.0.0.1 --port "${ports[postgresql]}" --username bench --quiet --command "$1" postgres; }

# The clock ticks that PostgreSQL's finished sessions have used.
database_ticks() { awk '{ print $16 + $17 }' "/proc/${pids[postgresql]}/stat"; }

# A session's time is counted only when the server has reaped its process.
database_processes() { pgrep --count --parent "${pids[postgresql]}"; }
has_no_session() { [ "$(database_processes)" -le "$idle_database_processes" ]; }

look_up_in_postgresql() {
    local before count
    await postgresql has_no_session
    before="$(database_ticks)"
    count="$(taskset -c "$load_cpus" "$database_programs/pgbench" --host 127.0.0.1 --port "${ports[postgresql]}" --username bench --no-vacuum \
        --protocol prepared --client "$connections" --time "$seconds" --file "$work/lookup.sql" postgres | awk '/actually processed/ { print $NF }')" ||
        fail "PostgreSQL did not find every key"
    [ "$count" -gt 0 ] || fail "PostgreSQL answered no query"
    await postgresql has_no_session
    load_cpu="$(divide "$((($(database_ticks) - before) * 1000000 / $(getconf CLK_TCK)))" "$count" 1)"
}

record_key_verification() { # side
    if [ "$1" = postgresql ]; then look_up_in_postgresql; else present "$1-keys1" "$verify_path" "$work/keys.present" "$key_count"; fi
    record "verifying a random one of $key_count keys: CPU µs per request" "$1" "$load_cpu"
}

row_keys() {
    local round began side name small=$((key_count / 10))
    local cases=()
    step "$key_count API keys"
    write_keys "$key_count"
    for side in "${credence_sides[@]}"; do record_import "$side"; done
    start_member credence keys-small --request-loops 1
    import_keys keys-small "$small"
    taskset --all-tasks --pid --cpu-list "$server_cpus" "${pids[keys-small]}" >/dev/null
    for round in $(seq "$rounds"); do
        for side in "${credence_sides[@]}"; do
            name="$side-keys1"
            [ "$round" = 1 ] || stop_server "$name"
            began="$(microseconds)"
            start_member "$side" "$name" --request-loops 1
            record "start with $key_count keys: s until ready" "$side" "$(divide $(($(microseconds) - began)) 1000000 1)"
            record "member with $key_count keys: MiB" "$side" "$(divide "$(resident_kibibytes "$name")" 1024 0)"
            taskset --all-tasks --pid --cpu-list "$server_cpus" "${pids[$name]}" >/dev/null
            expect_status 401 "$name" "an unknown key" --header "Authorization: Bearer acme_$(printf '%032d' 0)" "${url[$name]}$verify_path"
        done
    done
    for side in "${credence_sides[@]}"; do cases+=("record_key_verification $side"); done
    if start_postgresql; then cases+=("record_key_verification postgresql"); fi
    interleave "${cases[@]}"
    interleave "record_lookups keys-small $small" "record_lookups credence-keys1 $key_count"
}

# ---------------------------------------------------------------- import

small_import_count=100000

record_small_import() { # side
    local began name="$1-import"
    rm -rf "${work:?}/$name"*
    if [ "$1" != sqlite ]; then start_member "$1" "$name"; fi
    began="$(microseconds)"
    if [ "$1" = sqlite ]; then
        python3 -B Benchmarks/fill_table.py "$work/keys.csv" "$work/$name.db"
    else
        import_keys "$name" "$small_import_count"
    fi
    record "importing $small_import_count keys into one member: s" "$1" "$(divide $(($(microseconds) - began)) 1000000 2)"
    stop_server "$name"
}

row_import() {
    local side cases=()
    step "Importing $small_import_count API keys, beside a Python script that fills an SQLite table"
    write_keys "$small_import_count"
    for side in "${credence_sides[@]}" sqlite; do cases+=("record_small_import $side"); done
    interleave "${cases[@]}"
}
