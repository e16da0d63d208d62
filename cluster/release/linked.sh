# shellcheck shell=bash
# Finds the third-party code in the release build. Source it after lib.sh.

# Prints the checkout of each Swift package that has a module in the binary. The other checkouts serve only the tests.
linked_checkouts() {
    local modules module sources
    modules="$(sed -n -E 's|.*/([^/]+)\.build/[^/]+$|\1|p' .build/release/credence.product/Objects.LinkFileList | sort -u)"
    for module in $modules; do
        for sources in .build/checkouts/*/Sources/"$module"; do
            if [ -d "$sources" ]; then say "${sources%/Sources/*}"; fi
        done
    done | sort -u | grep . || fail "the release build has no Swift packages; run cluster/build"
}

# Prints the Debian package that provides a static library.
library_package() { # name
    local archive
    archive="$(static_archive "$1")" || fail "this system has no static lib$1"
    dpkg-query --search "$(realpath "$archive")" | cut -d: -f1
}
