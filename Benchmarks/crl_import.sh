# shellcheck shell=bash
# The benchmark of the time until a large CRL takes effect, on three members and in nginx. This file is sourced.

# Writes the CRLs 0.pem to 2.pem, because nginx reads only PEM. N.pem is the first to list the client revoked-N.
make_revoking_lists() {
    local number serial
    make_authority 2
    for number in 0 1 2; do
        openssl crl -inform DER -in "$work/$number.crl" -out "$work/$number.pem"
        serial="$(openssl crl -in "$work/$number.pem" -noout -text | awk '/Serial Number:/ { last = $3 } END { print last }')"
        sign_office_client "revoked-$number" "0x$serial"
    done
    sign_office_client valid 1
}

record_list() { # side number mode option...
    local measurement value
    local lists=("first CRL of $serial_count" "refresh of $serial_count" "refresh of $serial_count without other writes")
    python3 -B Benchmarks/crl_import.py "${@:3}" --revoked "$work/revoked-$2" --valid "$work/valid" >"$work/figures" ||
        fail "$1 failed in the ${lists[$2]}; the reason is above"
    while read -r value measurement; do record "${lists[$2]}, $measurement" "$1" "$value"; done <"$work/figures"
}

# A cluster remembers the revocations of a removed CA, so each round needs a new cluster for its first CRL.
record_list_imports() { # side
    local name leader options
    local cluster="$1-import"
    grow_cluster "$1" "$cluster" 3
    leader="$(leader_of "$cluster")"
    ask_member "$leader" authority add "$work/office.crt" --restricted >"$work/add.log" 2>&1 || fail "$(cat "$work/add.log")"
    options=(--binary "${binary[$1]}" --socket "$work/$leader/credence.sock")
    for name in "$cluster"{1,2,3}; do
        await "$name" fetch --cert "$work/valid.crt" --key "$work/valid.key" "${url[$name]}/1.0/cluster"
        options+=(--port "${ports[$name]}" --pid "${pids[$name]}")
    done
    record_list "$1" 0 import --crl "$work/0.pem" "${options[@]}"
    record_list "$1" 1 import --crl "$work/1.pem" "${options[@]}"
    record_list "$1" 2 cost --crl "$work/2.pem" "${options[@]}"
    stop_servers
    rm -r "${work:?}/$cluster"{1,2,3} "$work/${cluster}1.token"
}

# With a single server block, nginx parses the CRL only once.
configure_reloading_nginx() { # crl-directive
    mkdir -p "$work/reloading"
    cat >"$work/reloading/nginx.conf" <<CONF
daemon off;
pid nginx.pid;
error_log stderr notice;
worker_processes 1;
events {}
http {
    access_log off;
    client_body_temp_path body;
    proxy_temp_path proxy;
    fastcgi_temp_path fastcgi;
    uwsgi_temp_path uwsgi;
    scgi_temp_path scgi;
    server {
        listen 127.0.0.1:${ports[reloading]} ssl;
        ssl_protocols TLSv1.3;
        ssl_certificate $work/server.crt;
        ssl_certificate_key $work/server.key;
        ssl_client_certificate $work/office.crt;
        ssl_verify_client on;
        $1
        error_page 495 = @rejected;
        location @rejected { return 403; }
        location / { return 200; }
    }
}
CONF
}

# A reload needs the master process, which start_nginx turns off.
record_list_reloads() {
    local number
    assign_ports reloading
    configure_reloading_nginx ''
    "$(system_program nginx)" -e stderr -p "$work/reloading" -c "$work/reloading/nginx.conf" >"$work/reloading.log" 2>&1 &
    pids[reloading]=$!
    await reloading is_listening "${ports[reloading]}"
    for number in 0 1; do
        configure_reloading_nginx "ssl_crl $work/$number.pem;"
        record_list nginx "$number" reload --log "$work/reloading.log" --port "${ports[reloading]}" --pid "${pids[reloading]}"
    done
    stop_server reloading
}

row_crl-import() {
    local side
    local cases=()
    step "Importing a CRL with $serial_count serial numbers into three members, and reloading nginx with it"
    make_revoking_lists
    for side in "${credence_sides[@]}"; do cases+=("record_list_imports $side"); done
    if install_program nginx-light nginx; then
        need_server_certificate
        cases+=(record_list_reloads)
    else
        cannot "nginx is not installed"
    fi
    interleave "${cases[@]}"
}
