# shellcheck shell=bash
# The benchmark of every command, group of routes and page of the console, at the usual size and at ten times that. This file is sourced.

# The commands change and finally stop the cluster, so each round has a new one.
record_features() { # scale
    local name others='' leader follower operation value cluster="features-$1-$round-m" root="$PWD"
    local directory="$work/features-$1-$round"
    grow_cluster credence "$cluster" 3
    leader="$(leader_of "$cluster")"
    follower="${cluster}2"
    [ "$leader" != "$follower" ] || follower="${cluster}3"
    for name in "$cluster"{1,2,3}; do [ "$name" = "$leader" ] || others+=" ${pids[$name]}"; done
    assign_ports features-spare
    mkdir -p "$directory/bin"
    ln -s "${binary[credence]}" "$directory/bin/credence"
    (
        cd "$directory" || exit
        ADMIN_TOKEN="$(cat "$work/${cluster}1.token")"
        export ADMIN_TOKEN URL="${url[$leader]}" CREDENCE_ADDRESS="unix:$work/$leader/credence.sock" CREDENCE_CONFIG_DIR="$directory/config" \
            FOLLOWER="$follower" FOLLOWER_ADDRESS="unix:$work/$follower/credence.sock" SPARE_PORT="${ports[features-spare]}" \
            DATA="$work/$leader" OTHER_PIDS="$others" PATH="$directory/bin:$PATH" PYTHONPATH="$root/Tests/Console"
        run_with_cryptography "$root/Benchmarks/features.py" "$1" >times
    ) || fail "a feature failed at scale $1; the reason is above"
    stop_servers
    while IFS=$'\t' read -r operation value; do record "$operation, size $1: ms" credence "$value"; done <"$directory/times"
}

row_features() {
    local scale cases=()
    require_packages chromium
    step "Every command, group of routes and page of the console, on three members"
    for scale in $feature_scales; do cases+=("record_features $scale"); done
    interleave "${cases[@]}"
}
