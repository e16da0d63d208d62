# shellcheck shell=bash
# The commands that the container tests share. S is the directory of the run.
set -Eeuo pipefail
trap 'echo "FAIL: line $LINENO: $BASH_COMMAND" >&2' ERR
here="$(dirname "$(realpath "${BASH_SOURCE[0]}")")"
cd "${S:?}"

step() { echo "== ${SECONDS}s $*"; }
docker() { "$here/box" run docker docker "$@"; }
kubectl() { "$here/box" run control kubectl "$@"; }

eventually() { # command...
    for _ in {1..60}; do "$@" >/dev/null 2>&1 && return; sleep 2; done
    "$@"
}

doctor_is_quiet() { # command-that-runs-credence...
    local findings
    findings="$("$@" doctor --format csv)" || { echo "$findings" && return 1; }
    ! grep ',warning,' <<<"$findings"
}
