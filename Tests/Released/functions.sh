# shellcheck shell=bash
# Functions for the steps of script.txt. $0 is the CLI under test, and the test sets these variables.
: "${SERVER:?the binary of the member}"
: "${SPARE_PORT:?a free port on the loopback interface}"
: "${CREATED:?the file that collects tokens and keys, whose verdicts the test compares}"

credence() {
    case "$1 ${2-}" in
    "token create" | "token rotate" | "token sign" | "auth create-token") env "$0" "$@" | tee -a "$CREATED" ;;
    *) env "$0" "$@" ;;
    esac
}

new_key() { credence token create --api-key --name "$1" --subject "customer/$1" --scope orders --audience api "${@:2}"; } # name option...

legacy_key() { printf 'sk_live_0123456789abcdef0123456789abcdef_%s' "$1"; } # label

# Prints the hash of a legacy key, and adds that key to the credentials whose verdicts are compared.
hash_of() { # label
    printf '%s\n' "$(legacy_key "$1")" >>"$CREATED"
    legacy_key "$1" | sha256sum | cut -c 1-64
}

# Repeats a command until it succeeds, for at most a minute.
eventually() { # command...
    local deadline=$((SECONDS + 60))
    until "$@"; do
        [ "$SECONDS" -lt "$deadline" ] || return
        sleep 0.05
    done
}

is_rejected() { # token
    credence token verify "$1" --audience api >/dev/null
    [ "$?" = 4 ]
}

# Imports a file in which HASH stands for the hash of a key, and prints what the key then grants.
imports() { # label line...
    local hash
    hash="$(hash_of "$1")"
    printf '%s\n' "${@:2}" | sed "s/HASH/$hash/" | credence token import - --audience api >/dev/null &&
        api POST 'tokens/verify?inspect=true' "{\"token\":\"$(legacy_key "$1")\"}" |
        jq --compact-output '[.subject, .scopes, .claims.aud, .claims.metadata]'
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

# Runs a command of the CLI over HTTPS.
over_https() { # command...
    local server
    server="$(curl --silent --unix-socket "${CREDENCE_ADDRESS#unix:}" http://localhost/1.0 | jq .metadata.environment)"
    "$@" --address "$(jq -r '.addresses[0]' <<<"$server")" --fingerprint "$(jq -r .certificate_fingerprint <<<"$server")"
}

# Runs the CLI with a token that has only the role.
with_role() { over_https credence "${@:2}" --token "$(credence token create --subject "$1" --scope "role:$1")"; } # role argument...

# Runs a command that would otherwise prefer the member's socket to a saved remote.
without_address() { (unset CREDENCE_ADDRESS && "$@"); } # command...

# Prints the first line of a command that streams until it is interrupted.
first_line() { # credence argument...
    local line stream
    exec {stream}< <(exec env "$0" "${@:2}")
    read -r -t 60 -u "$stream" line
    kill "$!" && [ -n "$line" ] && echo "$line"
}

# Writes NAME.key and NAME.crt.
new_certificate() { # name option...
    openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -subj "/CN=$1" -out "$1.crt" "${@:2}"
}

# Writes the files of a CA, and those of its clients.
new_ca() { # name client...
    local client
    new_certificate "$1" -addext basicConstraints=critical,CA:true -addext keyUsage=critical,keyCertSign,cRLSign || return
    for client in "${@:2}"; do
        new_certificate "$client" -CA "$1.crt" -CAkey "$1.key" -addext extendedKeyUsage=clientAuth || return
    done
}

# Writes CA.crl. A higher number gives a later time of issue. The distribution point may be empty.
new_crl() { # ca number distribution-point revoked-client...
    local client
    : >crl.index
    printf '%02x\n' "$2" >crl.number
    printf '%s\n' '[ca]' default_ca=issuer '[issuer]' database=crl.index crlnumber=crl.number default_md=sha256 "certificate=$1.crt" \
        "private_key=$1.key" crl_extensions=extensions '[extensions]' authorityKeyIdentifier=keyid >crl.cnf
    [ -z "$3" ] || printf '%s\n' issuingDistributionPoint=critical,@point '[point]' "fullname=URI:$3" >>crl.cnf
    for client in "${@:4}"; do openssl ca -config crl.cnf -revoke "$client.crt" || return; done
    openssl ca -config crl.cnf -gencrl -crldays 7 -crl_lastupdate "$(date -u -d "-1 day +$2 hours" +%Y%m%d%H%M%SZ)" -out "$1.crl"
}

# Runs a command while the CA has a URL that serves CA.crl. The server outlives the URL, so the leader's own fetches cannot fail.
# A member rejects a fetch while one of those is in progress, so the commands are retried.
with_crl_url() ( # ca command...
    exec {log}< <(exec python3 -u -m http.server --bind 127.0.0.1 "$SPARE_PORT" 2>/dev/null)
    web_server=$!
    trap 'kill "$web_server"; cat <&"$log" >/dev/null' EXIT
    read -r -u "$log" &&
        eventually credence authority edit "$1" --crl-url "http://127.0.0.1:$SPARE_PORT/$1.crl" &&
        eventually "${@:2}" &&
        credence authority edit "$1" --crl-url ''
)

# The options of a member that is not the one under test.
other_member=(--name other --listen "127.0.0.1:$SPARE_PORT" --advertise "127.0.0.1:$SPARE_PORT" --encrypt-keystore false)
# A test copy does not contact the member under test, which would stop serving otherwise.
# shellcheck disable=SC2034 # script.txt uses it.
restore_options=("${other_member[@]}" --snapshot-passphrase-file ../backup.pass --test-copy --yes)

# Runs a command against the only member of another cluster.
in_other_cluster() ( # directory command...
    env "$SERVER" serve --data "$1" "${other_member[@]}" --disk-reserve 0 >&2 &
    member=$!
    trap 'kill -KILL "$member" 2>/dev/null; wait "$member" 2>/dev/null' EXIT
    export CREDENCE_ADDRESS="unix:$PWD/$1/credence.sock"
    eventually credence member ready >/dev/null && "${@:2}"
)

# Writes keys.jsonl, with a new key that is in the overlap of a rotation.
exports_rotated_key() { new_key "$1" && credence token rotate "$1" --overlap 7d && credence token export >keys.jsonl; } # name

# Sends each line of an export in a request of its own.
imports_in_batches() { # file
    local line
    while read -r line; do api POST tokens/import "{\"keys\":[$line]}" >/dev/null || return; done <"$1"
}

base64url() { basenc --base64url --wrap 0 | tr -d =; }

# Prints a JWT that expires in an hour. Unlike `credence token sign`, it works with every release.
jwt() { # rsa-key claims
    local text
    text="$(printf '{"alg":"RS256","typ":"JWT"}' | base64url).$(jq -cj '.iat = (now | floor) | .nbf = .iat | .exp = .iat + 3600' <<<"$2" | base64url)"
    echo "$text.$(printf %s "$text" | openssl dgst -sha256 -sign "$1" | base64url)" | tee -a "$CREATED"
}

fingerprint() { openssl x509 -in "$1" -outform DER | sha256sum | cut -c 1-64; } # certificate
