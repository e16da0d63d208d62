# shellcheck shell=bash disable=SC2154 # lib.sh and parts.sh set the variables.
# Installs what the tests need. A test whose program cannot be installed reports its own skip. cluster/test sources this file.

# A Python that can import PyJWT and its crypto; made when the machine has none.
find_python() {
    local candidate
    for candidate in /usr/bin/python3 python3 .build/python/bin/python3; do
        if "$candidate" -c 'import jwt, cryptography' 2>/dev/null; then
            command -v "$candidate"
            return
        fi
    done
    return 1
}

prepare_python() {
    find_python >/dev/null && return
    install_missing python3 python3-jwt python3-cryptography || true
    find_python >/dev/null && return
    say "Installing PyJWT in .build/python"
    if python3 -m venv .build/python; then .build/python/bin/pip install --quiet 'pyjwt[crypto]' || true; fi
    find_python >/dev/null
}

# One package after the other: a library that cannot be had takes only its own test along.
prepare_libraries() {
    local package
    for package in python3-jwcrypto python3-authlib python3-jose ruby-jwt libcrypt-jwt-perl jose node-jose golang-github-golang-jwt-jwt-dev; do
        install_missing "$package" || true
    done
    command -v ruby >/dev/null 2>&1 || install_missing ruby || true
}

prepare_more_python() {
    local python="$PWD/.build/python/bin/python3"
    export CREDENCE_OAUTH_PYTHON="$python" CREDENCE_JOSERFC_PYTHON="$python"
    say "Installing Tests/InteropTools/requirements.txt in .build/python"
    if ! { { [ -x "$python" ] || python3 -m venv .build/python; } && "$python" -m pip install --quiet --no-compile --requirement Tests/InteropTools/requirements.txt; }; then
        say "Skipping tests with joserfc, Authlib, pyoidc, Django and oidc-provider-mock, the Envoy and Kubernetes examples, and OpenAPI tools: the Python packages could not be installed"
    fi
}

# What conda-forge has and Debian 12 does not; where nobody, who runs the proxies, can read it.
prepare_conda_programs() {
    command -v micromamba >/dev/null 2>&1 && chmod a+x "$scratch" &&
        micromamba create --quiet --yes --prefix "$scratch/programs" --channel conda-forge traefik kubernetes-server kubernetes-helm docker-compose actionlint vault &&
        export CREDENCE_PROGRAMS="$scratch/programs/bin"
}

# The versions are pinned, because a new one adds rules that unchanged files could fail.
prepare_linters() {
    command -v micromamba >/dev/null 2>&1 &&
        micromamba create --quiet --yes --prefix "$scratch/linters" --channel conda-forge ruff=0.16 biome=2.4 typescript=5.9 &&
        export CREDENCE_LINTERS="$scratch/linters"
}

# Installs only the library, so that nothing else is loaded from its directory.
prepare_libuv() { # directory conda-package
    command -v micromamba >/dev/null 2>&1 && micromamba create --quiet --yes --no-deps --prefix "$1" --channel conda-forge "$2"
}

prepare_machine() {
    say "$(swift --version 2>/dev/null | head -n 1)"
    # Each by itself: one that cannot be had takes only its own tests along.
    install_missing "${chaos_packages[@]}" xz-utils || true
    install_missing strace || true
    install_missing sqlite3 || true
    if prepare_python; then
        CREDENCE_PYTHON="$(find_python)"
        export CREDENCE_PYTHON
        say "PyJWT: $("$CREDENCE_PYTHON" -c 'import jwt; print(jwt.__version__)') of $CREDENCE_PYTHON"
    else
        say "Skipping PyJWT tests: PyJWT could not be installed from Debian or in a virtual environment"
    fi
}

prepare_ci_programs() {
    export DEBCONF_NOWARNINGS=yes
    install_missing shellcheck || true
    install_missing chromium python3 fonts-inter libnss3-tools || true
    install_missing python3-venv nodejs golang-go || true
    prepare_more_python
    install_program nginx-light nginx || true
    install_program haproxy haproxy || true
    install_program caddy caddy || true
    install_missing apache2-bin libapache2-mod-auth-openidc || true
    install_missing easy-rsa golang-cfssl || true
    prepare_conda_programs || true
    prepare_linters || true
    install_program etcd-server etcd || true
}

prepare_long_programs() {
    prepare_libraries
    if [ -n "${CREDENCE_PROGRAMS-}" ]; then
        micromamba install --quiet --yes --prefix "$scratch/programs" --channel conda-forge minio-server || true
    fi
    install_missing lxd-client || true
    install_program glewlwyd glewlwyd || true
    install_program prometheus prometheus || true
    install_missing btrfs-progs || true
    install_missing debootstrap || true
    install_missing man-db || true
    # Those who need these say so themselves, but they run beside each other, and only one can install at a time.
    install_missing systemd "${package_packages[@]}" || true
}
