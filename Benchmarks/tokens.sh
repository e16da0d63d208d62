# shellcheck shell=bash
# The signing key and the tokens that all servers verify. Both are kept between runs. This file is sourced.

issuer=https://bench.example audience=reports.example scope=reports
signing_key="$cache/signing.key" tokens="$cache/tokens"
verify_path="/auth/verify?scope=$scope&audience=$audience"

need_tokens() { # count
    local part share makers=() pid
    # The tokens are valid for 300 days.
    if [ ! -e "$signing_key" ] || [ -n "$(find "$signing_key" -mtime +200)" ]; then
        rm -f "$tokens"
        (umask 077 && openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$signing_key")
    fi
    if [ -e "$tokens" ] && [ "$(($(stat --format %s "$tokens") / $(head -n 1 "$tokens" | wc -c)))" -ge "$1" ]; then return 0; fi
    step "Signing $1 tokens into $tokens"
    share=$((($1 + processors - 1) / processors))
    for part in $(seq 0 $((processors - 1))); do
        make_tokens "$audience" "$scope" $((part * share)) "$share" >"$work/tokens.$part" &
        makers+=($!)
    done
    for pid in "${makers[@]}"; do wait "$pid" || fail "the tokens could not be signed"; done
    cat "$work"/tokens.* >"$tokens.new"
    mv "$tokens.new" "$tokens"
    rm "$work"/tokens.*
}

make_tokens() { # audience scope first count
    run_with_cryptography Benchmarks/make_tokens.py "$signing_key" "$issuer" "$@"
}

run_with_cryptography() { # script argument...
    local python=python3
    # Debian's package serves only Debian's interpreter, which may not be the first on the PATH.
    python3 -c 'import cryptography' 2>/dev/null || python=/usr/bin/python3
    "$python" -B "$@"
}

largest_token_count() { tr -s ' ' '\n' <<<"$token_counts" | sort -n | tail -n 1; }

row_prepare() {
    need_tokens "$(largest_token_count)"
    find_vault || true
}

# A server that accepted everything would look fast.
check_rejections() { # name url
    local valid other
    valid="$(head -n 1 "$tokens" | cut -d ' ' -f 2-)"
    other="$(make_tokens other.example "$scope" 0 1 | cut -d ' ' -f 2-)"
    expect_status 200 "$1" "a valid token" --header "Authorization: $valid" "$2"
    expect_status 401 "$1" "a wrong signature" --header "Authorization: ${valid%.*}.${other##*.}" "$2"
    expect_status '40[13]' "$1" "another audience" --header "Authorization: $other" "$2"
}
