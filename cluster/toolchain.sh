# shellcheck shell=bash
# How the scripts compile and link. lib.sh sources this file.

need_swift() {
    local version advice="install Swift 6.3 (https://www.swift.org/install/linux/), then run this again."
    command -v swift >/dev/null 2>&1 || fail "Swift is not installed: $advice"
    version="$(swift --version 2>/dev/null | sed -n 's/.*Swift version \([0-9]*\.[0-9]*\).*/\1/p' | head -n 1)"
    [ "$(printf '%s\n' 6.3 "${version:-0}" | sort -V | head -n 1)" = 6.3 ] || fail "Swift ${version:-of unknown version} is too old: $advice"
}

swift_resources() { swiftc -print-target-info | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p'; }

# Every Swift toolchain includes clang, but it is not always on the PATH.
swift_clang() { PATH="$(swift_resources)/../../bin:$PATH" clang "$@"; }

# The scripts depend on the directory layout of the native build system, which is not the default of every toolchain.
# The compiler spends a seventh less time with huge pages and a larger cache of freed memory.
swift_build() { # option...
    GLIBC_TUNABLES="${GLIBC_TUNABLES-glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=4096:glibc.malloc.top_pad=33554432}" \
        swift build --build-system native "$@"
}

# The binary and the tests share these flags, so that the product is compiled once and the tests run the code that ships.
compile_modules() { # option...
    swift_build -c release -debug-info-format none -Xswiftc -enable-testing -Xswiftc -use-ld=lld \
        -Xswiftc -index-ignore-system-modules ${CREDENCE_STRICT:+-Xswiftc -warnings-as-errors} "$@"
}

compile_release() { # option...
    drop_copied_build
    compile_modules "$@"
}

# The sources are hashed first, so that an edit during the build makes the binary outdated.
build_optimized_server() { # option...
    local sources
    sources="$(hash_of_sources)"
    compile_release "$@" && link_release .build/release && record_optimized_build "$sources"
}

build_release() { # product...
    local product
    for product in "$@"; do
        if [ "$product" = credence ]; then build_optimized_server --product credence; else compile_release --product "$product"; fi
    done
}

# libyaml is linked statically where possible, so that a machine that runs 0.1.0 needs no additional library.
link_release() { # build-directory
    local archives=()
    mapfile -t archives < <(static_archive yaml)
    link_binary "$1/credence" "$1" "${archives[@]}"
}

# Prints the path of a static library, or returns 1. Debian 12 names libuv's libuv_a.a.
static_archive() { # name
    local file
    for file in "lib$1.a" "lib$1_a.a"; do
        file="$(swift_clang -print-file-name="$file")"
        if [ -f "$file" ]; then say "$file" && return; fi
    done
    return 1
}

# Links the compiled server with Swift's runtime, which distributions do not provide. SwiftPM's --static-swift-stdlib would
# change the compiler's flags in a way that the tests cannot be built with.
# The runtime's only symbol from after glibc 2.34 is a newer version of hypotf. Its alias hypotf32 has no newer version.
link_binary() { # output build-directory static-archive...
    local work archive name
    work="$(mktemp -d "$1.XXXXXX")"
    for archive in "${@:3}"; do
        name="${archive##*/}"
        ln -s "$archive" "$work/${name/_a.a/.a}"
    done
    swift_clang -c -fPIC -x c -o "$work/hypotf.o" - <<<'float hypotf32(float, float); float hypotf(float x, float y) { return hypotf32(x, y); }'
    swiftc -o "$work/credence" -static-stdlib -no-toolchain-stdlib-rpath -use-ld=lld -gnone -L "$work" \
        -l_FoundationCShims -l_FoundationCollections -lswiftSynchronization \
        -Xlinker --defsym=main=credence_main -Xlinker --gc-sections -Xlinker --no-export-dynamic "$work/hypotf.o" \
        "@$2/credence.product/Objects.LinkFileList" && mv "$work/credence" "$1" && rm -r "$work"
}

# The compiler's caches contain absolute paths, so they are unusable in a copy of the checkout.
drop_copied_build() {
    local manifest
    for manifest in .build/release.yaml .build/debug.yaml .build/quick/release.yaml; do
        if [ -e "$manifest" ] && ! grep --quiet --fixed-strings "\"$(pwd -P)/" "$manifest"; then
            say ".build was created in another directory; deleting it and rebuilding"
            rm -rf .build
            return
        fi
    done
}

# Creates a package with the files of this one. Its manifest is Package.swift, followed by standard input.
derive_package() { # directory
    local entry
    mkdir -p "$1"
    for entry in *; do
        [[ $entry == Package.* ]] || ln -sfn "$PWD/$entry" "$1/$entry"
    done
    cat Package.swift - >"$1/Package.swift"
}

# Like derive_package, with only these targets and their dependencies. SwiftPM would otherwise build every test target.
# CredenceHummingbird stays, because SwiftPM fetches SwiftNIO unless a target ties that dependency to a trait.
derive_partial_package() { # directory target...
    derive_package "$1" <<END
var pending: [String] = "${*:2} EmbedConsole CredenceHummingbird".split(separator: " ").map(String.init)
var needed: Set<String> = []
while let name = pending.popLast() {
    guard needed.insert(name).inserted, let target = package.targets.first(where: { \$0.name == name }) else { continue }
    for case .byNameItem(let dependency, _) in target.dependencies { pending.append(dependency) }
}
package.targets.removeAll { !needed.contains(\$0.name) }
package.products = []
END
}
