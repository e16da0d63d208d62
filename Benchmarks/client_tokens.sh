# shellcheck shell=bash
# The cases of the verify benchmark in which a client signs JWTs with the key of its trusted certificate. This file is sourced.

client_token_count=$((rounds * 10 * first_uses_uncounted))
client_verify_path='/auth/verify?project=plant'

make_client_tokens() {
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=laptop -keyout "$work/laptop.key" -out "$work/laptop.crt" 2>/dev/null
    run_with_cryptography Benchmarks/make_client_tokens.py "$work/laptop.key" "$(fingerprint_of "$work/laptop.crt")" "$client_token_count" >"$work/client.tokens"
}

trust_client() { # name
    local valid other
    valid="$(head -n 1 "$work/client.tokens" | cut -d ' ' -f 2-)"
    other="$(tail -n 1 "$work/client.tokens" | cut -d ' ' -f 2-)"
    expect_status 401 "$1" "the JWT of an untrusted client" --header "Authorization: $valid" "${url[$1]}$client_verify_path"
    ask_member "$1" trust add-certificate "$work/laptop.crt" --restricted --projects plant >/dev/null
    expect_status 200 "$1" "the JWT of a trusted client" --header "Authorization: $valid" "${url[$1]}$client_verify_path"
    expect_status 401 "$1" "a client's JWT with a wrong signature" --header "Authorization: ${valid%.*}.${other##*.}" "${url[$1]}$client_verify_path"
}

record_client_tokens() { # side
    present "$1" "$client_verify_path" "$work/client.tokens" 1
    record "client-signed RS256 JWT, repeated: CPU µs per request" "$1" "$load_cpu"
    present_new "$1" "$client_verify_path" "$work/client.tokens" "$client_token_count"
    record "client-signed RS256 JWT, first use: CPU µs per request" "$1" "$load_cpu"
}
