# shellcheck shell=bash
# The checks of JavaScript and Python. Source this file at the top of the repository. Each function checks the git work tree in the current
# directory. The files in exempt.txt are from 0.6.0 or earlier, and are not checked.

lint_settings="$PWD/Tests/Lint"
console_directory=Sources/Console/Web

if [ -n "${CREDENCE_LINTERS-}" ]; then
    # The tsc of conda-forge finds its files through CONDA_PREFIX.
    export CONDA_PREFIX="$CREDENCE_LINTERS"
    PATH="$CREDENCE_LINTERS/bin:$PATH"
fi

# Finding nothing is not an error.
search() { "$@" || [ "$?" = 1 ]; } # grep-command...
files_with() { search git -c core.quotePath=false grep --untracked -I -l -E -e "$1" -- "${@:2}"; } # pattern pathspec...
files_named() { files_with '' "$@"; } # pathspec...
without_exempt() { sort -u | search grep -v -x -F -f "$lint_settings/exempt.txt"; }
on_new_files() { without_exempt | xargs --no-run-if-empty --delimiter '\n' "$@"; } # command...

scripts_of() { # interpreter
    local shebang="^#!.*[/ ]$1" file
    files_with "$shebang" | while read -r file; do
        if [[ $(head -n 1 "$file") =~ $shebang ]]; then echo "$file"; fi
    done
}

lint_with_ruff() {
    { files_named '*.py' && scripts_of python; } |
        on_new_files ruff check --quiet --no-cache --output-format concise --config "$lint_settings/ruff.toml"
}

lint_with_biome() {
    files_named '*.js' '*.mjs' '*.cjs' | on_new_files biome lint --error-on-warnings --config-path "$lint_settings/biome.jsonc"
}

# Replaces a module with the names that it exports, each of any type.
reduce_to_exports() { # file
    local anything='/** @type {any} */ (null);'
    sed -i -n -E \
        -e "s#^export (async )?(function[*]?|const|let|class) ([A-Za-z0-9_\$]+).*#export const \\3 = $anything#p" \
        -e "s#^export default .*#export default $anything#p" "$1"
}

# The types of exempt modules were never checked, and would reject correct callers. tsc therefore runs on a copy without them.
lint_with_tsc() (
    modules="$(files_named "$console_directory/*.js" "$console_directory/*.mjs" | without_exempt)" || exit
    [ -n "$modules" ] || exit 0
    copy="$(mktemp -d)" || exit
    trap 'rm -rf "$copy"' EXIT
    cp --recursive --parents "$console_directory" "$copy" && cp "$lint_settings/tsconfig.json" "$copy" && cd "$copy" || exit
    while read -r file; do
        if [ -f "$file" ]; then reduce_to_exports "$file"; fi
    done <"$lint_settings/exempt.txt"
    tsc --project .
)
