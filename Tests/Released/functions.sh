# shellcheck shell=bash
# Functions for the steps of script.txt. $0 is the CLI under test.

# The CLI of 0.1.0 loses its arguments if libfaketime sets a variable at its start. With env, that happens before the exec.
credence() { env "$0" "$@"; }

new_key() { credence token create --api-key --name "$1" --subject "customer/$1" --scope orders --audience api "${@:2}"; } # name option...

legacy_key() { printf 'sk_live_0123456789abcdef0123456789abcdef_%s' "$1"; } # label

is_rejected() { # token
    credence token verify "$1" >/dev/null
    [ "$?" = 4 ]
}

# Imports a file in which HASH stands for the hash of a key, and prints what the key then grants.
imports() { # label line...
    local hash
    hash="$(legacy_key "$1" | sha256sum | cut -c 1-64)"
    printf '%s\n' "${@:2}" | sed "s/HASH/$hash/" | credence token import - --audience api >/dev/null &&
        credence token verify "$(legacy_key "$1")" --format json | jq --compact-output '[.subject, .scopes, .claims.aud, .claims.metadata]'
}

# Pipes a text in which SECRET stands for the token into `credence revoke -`, and checks the effect.
revokes_in() { # token line...
    printf '%s\n' "${@:2}" | sed "s/SECRET/$1/" | credence revoke - >/dev/null && is_rejected "$1"
}

# Like revokes_in, for a log that also has the response body from standard input.
revokes_beside_body() { # token
    { printf '> Authorization: Bearer %s\n\n' "$1" && cat && printf '\ndone\n'; } | credence revoke - >/dev/null && is_rejected "$1"
}

# Calls the API, and prints the result. It fails unless the request succeeds.
api() { # method target [body]
    curl --silent --show-error --fail --unix-socket "${CREDENCE_ADDRESS#unix:}" --request "$1" ${3:+--json "$3"} "http://localhost/1.0/$2" | jq .metadata
}

# Edits a new key that has metadata and an expiry, and prints its record.
edits() { # name body
    local id
    id="$(new_key "$1" --metadata '{"plan":"pro"}' --expires-in 30d --format json | jq -r .id)"
    api PATCH "tokens/$id" "$2" | jq --compact-output '[.name, .scopes, .audience, .metadata, (.expires_at | startswith("9999")), .disabled]'
}

# Runs the CLI over HTTPS, with a token that has only the role.
with_role() { # role argument...
    local server token
    server="$(curl --silent --unix-socket "${CREDENCE_ADDRESS#unix:}" http://localhost/1.0 | jq .metadata.environment)"
    token="$(credence token create --subject "$1" --scope "role:$1")"
    credence "${@:2}" --token "$token" --address "$(jq -r '.addresses[0]' <<<"$server")" --fingerprint "$(jq -r .certificate_fingerprint <<<"$server")"
}
