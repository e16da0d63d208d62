# shellcheck shell=bash disable=SC2154 # lib.sh sets $credence.
# The quick build, which is not optimized. cluster/up and cluster/test share it. lib.sh sources this file.

# It has its own directory, because other compiler flags would invalidate the optimized build.
quick_build=.build/quick
quick_binary="$quick_build/release/credence"
# The other test targets take too long to compile or to run without optimization.
quick_test_targets=(
    NotationTests YAMLSyntaxTests SystemdTests EventLoopTests CryptoTests TLSTests HTTPTests JOSETests IntakeTests
    RaftTests TrustStoreTests TokensTests StorageTests MemberCoreTests CredenceClientTests
)

# The release configuration compiles each module as a whole, so it does not parse the module again for every batch of files.
compile_quick() { # option...
    drop_copied_build
    derive_partial_package "$quick_build/credence" credence "${quick_test_targets[@]}"
    compile_modules --package-path "$quick_build/credence" --scratch-path "$quick_build" \
        -Xswiftc -Onone -Xswiftc -no-emit-module-separately-wmo "$@"
}

# Copies the quick build to the path of the optimized one, which scripts use after cluster/up.
install_quick() {
    # In SwiftPM's layout, .build/release is a link to a directory for the platform.
    local platform
    platform="$(readlink "$quick_build/release")"
    mkdir -p ".build/$platform"
    [ -e .build/release ] || ln -sfn "$platform" .build/release
    link_release "$quick_build/release"
    install "$quick_binary" "$credence"
}

is_unoptimized() { [[ "$("$1" version 2>&1)" == *"not optimized"* ]]; } # program

require_optimized() { # program
    if is_unoptimized "$1"; then fail "$1 is not optimized; run cluster/build for an optimized build"; fi
}

# Hidden files and backups come from editors, and are not compiled.
find_sources() { find Package.swift Sources cluster/EmbedConsole ! -name '.*' ! -name '*~' "$@"; } # find-expression...

hash_of_sources() { find_sources -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum; }

record_optimized_build() { # hash-of-sources
    say "$1" >"$credence.sources"
    sha256sum "$credence" >"$credence.sha256"
}

has_optimized_build() { "$credence" --version >/dev/null 2>&1 && ! is_unoptimized "$credence"; }

has_current_optimized_build() {
    has_optimized_build || return 1
    if sha256sum --check --status "$credence.sha256" 2>/dev/null; then
        [ "$(cat "$credence.sources")" = "$(hash_of_sources)" ]
    else
        # A plain `swift build -c release` leaves no record, so only times can tell. Those of directories reveal deleted files.
        [ -z "$(find_sources -cnewer "$credence" -print -quit)" ]
    fi
}
