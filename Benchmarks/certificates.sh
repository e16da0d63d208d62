# shellcheck shell=bash
# The benchmarks of many client certificates, and of a CA's large CRL. This file is sourced.

certificates() { # command name argument...
    run_with_cryptography Benchmarks/certificates.py "$1" "$work/$2/credence.sock" "${@:3}"
}

# Long enough for a member to return its free memory.
let_memory_settle() { sleep 15; }

record_memory() { # measurement side name
    record "$1: MiB" "$2" "$(divide "$(resident_kibibytes "$3")" 1024 0)"
}

# ---------------------------------------------------------------- certificates

# Each round revokes 20 certificates that are still valid.
record_certificate_revocations() { # side count
    local taken name="$1-certificates-$2"
    taken="$(head -n 20 "$work/$name.valid" | certificates time-revocations "$name")"
    record "revoking one of $2 certificates: ms" "$1" "$taken"
    sed -i 1,20d "$work/$name.valid"
}

# Revokes all certificates, and checks with OpenSSL that the cluster's CRL has the last one.
check_cluster_list() { # name
    local last verdict began
    last="$(tail -n 1 "$work/$1.valid")"
    ask_member "$1" trust show "$last" --format json | jq --raw-output .certificate >"$work/last.crt"
    ask_member "$1" cluster certificate --authority >"$work/authority.crt"
    began="$(microseconds)"
    head -n -1 "$work/$1.valid" | certificates revoke "$1"
    record "revoking $certificate_count certificates: s" credence "$(divide $(($(microseconds) - began)) 1000000 1)"
    certificates revoke "$1" <<<"$last"
    fetch "${url[$1]}/crl/cluster.crl" | openssl crl -inform DER -out "$work/cluster.crl"
    verdict="$(openssl verify -crl_check -CAfile "$work/authority.crt" -CRLfile "$work/cluster.crl" "$work/last.crt" 2>&1 || true)"
    [[ $verdict == *"certificate revoked"* ]] || fail "OpenSSL does not reject the last revoked certificate: $verdict"
    record "entries in the cluster's CRL, whose last one OpenSSL rejects: count" credence \
        "$(openssl crl -in "$work/cluster.crl" -noout -text | grep --count 'Serial Number:')"
}

row_certificates() {
    local side count name cases=()
    local large="certificates-$certificate_count"
    [ "$certificate_count" -ge $((200 * rounds)) ] || fail "$rounds rounds need CERTIFICATES=$((200 * rounds)) or more"
    step "$certificate_count client certificates"
    for count in $((certificate_count / 10)) "$certificate_count"; do
        for side in "${credence_sides[@]}"; do
            name="$side-certificates-$count"
            start_member "$side" "$name"
            certificates issue "$name" 1 "$count" >"$work/$name.valid"
            cases+=("record_certificate_revocations $side $count")
        done
    done
    interleave "${cases[@]}"
    for side in "${credence_sides[@]}"; do
        for _ in 1 2 3; do fetch --unix-socket "$work/$side-$large/credence.sock" --output /dev/null "http://localhost/1.0/certificates?recursion=1"; done
    done
    let_memory_settle
    for side in "${credence_sides[@]}"; do record_memory "member after three lists of $certificate_count certificates" "$side" "$side-$large"; done
    check_cluster_list "credence-$large"
}

# ---------------------------------------------------------------- a CA's CRL

# Writes the CA office.crt, and its CRLs from 0.crl on.
make_authority() { # refresh-count
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=office -addext keyUsage=critical,keyCertSign,cRLSign \
        -keyout "$work/office.key" -out "$work/office.crt" 2>/dev/null
    run_with_cryptography Benchmarks/certificates.py write-lists "$work" "$serial_count" "$1"
}

import_list() { # name number
    local entries
    entries="$(ask_member "$1" authority import-crl office "$work/$2.crl" --format json | jq .entries)"
    [ "$entries" = $((serial_count + $2)) ] || fail "$1 has $entries serial numbers after refresh $2"
}

# A write-ahead file has a bounded size, so it is not counted.
stored_kibibytes() { du --summarize --block-size 1K --exclude '*-wal' "$work/$1" | cut -f 1; } # name

process_ticks() { awk '{ print $14 + $15 }' "/proc/${pids[$1]}/stat"; } # name

row_crl() {
    local side name number what="$refresh_count refreshes of $serial_count serial numbers"
    local -A kibibytes ticks
    step "A CRL with $serial_count serial numbers"
    make_authority "$refresh_count"
    for side in "${credence_sides[@]}"; do
        name="$side-crl"
        start_member "$side" "$name"
        ask_member "$name" authority add "$work/office.crt" --restricted
        import_list "$name" 0
        stop_server "$name"
        kibibytes[$side]="$(stored_kibibytes "$name")"
        start_member "$side" "$name"
        ticks[$side]="$(process_ticks "$name")"
    done
    for number in $(seq "$refresh_count"); do
        for side in "${credence_sides[@]}"; do import_list "$side-crl" "$number"; done
    done
    let_memory_settle
    for side in "${credence_sides[@]}"; do
        name="$side-crl"
        record "$what: CPU s" "$side" "$(divide $(($(process_ticks "$name") - ticks[$side])) "$(getconf CLK_TCK)" 1)"
        record_memory "member after $what" "$side" "$name"
        stop_server "$name"
        record "$what: KiB more on disk" "$side" $(($(stored_kibibytes "$name") - kibibytes[$side]))
        record "$what: KiB in the log" "$side" "$(du --block-size 1K "$work/$name/log.db" | cut -f 1)"
        start_member "$side" "$name"
        record_memory "member with $serial_count serial numbers after a restart" "$side" "$name"
    done
}
