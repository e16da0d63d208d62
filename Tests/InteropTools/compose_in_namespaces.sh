#!/usr/bin/env bash
# Runs the two services of the development guide's compose.yaml without a container engine. Each gets a network namespace, and the working
# directory stands for their volume. It needs root, and credence and docker-compose on the PATH.
set -euo pipefail
[ "$$" = 1 ] || exec unshare --net --uts --mount --pid --fork --kill-child --mount-proc bash "$0"
# The first process of a namespace ignores a signal that it does not handle, such as that of a time limit.
trap 'exit 143' TERM

docker-compose --project-name test config --format json >compose.json
setting() { jq --raw-output --exit-status ".services.$1" compose.json | sed 's/\$\$/$/g'; }

mount -t tmpfs none /run
ip netns add tests
ip link add server type veth peer name client netns tests
ip address add 192.0.2.1/24 dev server
ip -n tests address add 192.0.2.2/24 dev client
ip link set lo up
ip link set server up
ip -n tests link set client up
hostname "$(setting credence.hostname)"
echo "192.0.2.1 credence" >/run/hosts
mount --bind /run/hosts /etc/hosts
export no_proxy='*' TMPDIR=/run

mapfile -t arguments < <(setting 'credence.command[]')
# The second start finds the files that the killed server has left.
for signal in KILL TERM; do
    credence "${arguments[@]}" >server.log &
    server=$!
    until sh -c "$(setting 'credence.healthcheck.test[1]')" >/dev/null; do
        kill -0 "$server"
        sleep 0.1
    done
    ip netns exec tests sh -c "$(setting 'tests.command[0]')" >created.json
    ip netns exec tests curl --silent --fail --cacert dev.token.ca.crt --oauth2-bearer "$(jq --raw-output .metadata.token created.json)" \
        --write-out 'created a key for %header{x-auth-subject}\n' 'https://credence:8443/auth/verify?audience=api.example'
    ss --no-header --listening --tcp --numeric | awk '$4 !~ /^(127\.0\.0\.1|\[::1\]):/ { print "reachable at " $4 }' | sort --unique
    kill -s "$signal" "$server"
    wait "$server" || true
done
