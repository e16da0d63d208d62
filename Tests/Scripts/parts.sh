# shellcheck shell=bash
# Functions with which cluster/test runs its parts, some concurrently, and counts their results. This file is sourced.

scratch="$(mktemp -d)"
# One line per finished part: tests passed, tests failed, seconds, name. Concurrent parts all append to it.
results="$scratch/results"
# One line per failed test with its first issue, and the last lines of output of each failed check.
broken_tests="$scratch/broken"
# One line per skipped test or part, with the reason.
skips="$scratch/skips"
log=.build/test.log
mkdir -p .build
truncate --size 0 "$results" "$broken_tests" "$skips" "$log"
declare -A lanes=()

end_lanes() {
    local lane
    for lane in "${lanes[@]}"; do kill -TERM -- "-$lane" 2>/dev/null || true; done
    rm -rf "$scratch"
}
trap end_lanes EXIT

skipped() { say "$*" >>"$skips"; }
skips_are_expected() { ! grep -v -F -f Tests/Scripts/expected-skips.txt "${@/#/--regexp=}" "$skips"; } # other-reason...
has_passed() { grep -q -x "1 0 [0-9]* $1" "$results"; } # name

progress() { printf '[%2d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }

record() { # passed failed since name
    printf '%s %s %s %s\n' "$1" "$2" "$((SECONDS - $3))" "$4" >>"$results"
    if [ "$2" = 0 ]; then progress "$4: done"; else progress "$4: FAILED"; fi
}

# Copies the output of a part to a file, and to the log with the part's name before each line. It removes color codes, which
# Swift Testing prints even to a pipe.
capture() { # name file
    sed --unbuffered 's/\x1b\[[0-9;]*m//g' | tee "$2" | sed --unbuffered "s|^|[$1] |" >>"$log"
}

# Runs a step in this shell, so that it can export variables. Its questions and errors stay visible.
prepare() { # name command...
    local since=$SECONDS
    progress "$1"
    "${@:2}" >>"$log"
    record 0 0 "$since" "$1"
}

check() { # name command...
    local since=$SECONDS output
    output="$(mktemp -p "$scratch")"
    progress "$1"
    if "${@:2}" 2>&1 | capture "$1" "$output"; then
        record 1 0 "$since" "$1"
    else
        record 0 1 "$since" "$1"
        { grep -a -m 8 ': error: ' "$output" || tail -n 12 "$output"; } | cut -c 1-400 | sed 's/^/  /' | tee -a "$broken_tests"
    fi
    sed -n 's/^.*SKIPPED: //p' "$output" >>"$skips"
}

# Runs a function in the background as a lane. Most tests mainly wait for elections or timeouts, so others can use the CPU meanwhile. Each
# lane is a separate process group.
beside() { # function
    set -m
    "$1" </dev/null &
    set +m
    lanes[$1]=$!
}

await_lanes() { # function...
    local name status
    for name in "$@"; do
        status=0
        wait "${lanes[$name]}" || status=$?
        unset "lanes[$name]"
        [ "$status" = 0 ] || record 0 1 "$SECONDS" "$name aborted with exit code $status"
    done
}

# Runs the test binary directly, because `swift test` locks the build directory. Swift Testing ends its output with
#   Test run with 12 tests in 3 suites passed after 1.2 seconds.
# and prints one line for each failed test. A run without that summary line has crashed.
swift_tests() { # name program tests-at-once swift-test-option...
    local name="$1" program="$2" width="$3" since=$SECONDS status=0 output ran broken left_out options
    shift 3
    output="$(mktemp -p "$scratch")"
    progress "$name"
    # The test binary ignores an option in the form --name=value.
    read -ra options <<<"${*//=/ }"
    "$program" --testing-library swift-testing --experimental-maximum-parallelization-width "$width" "${options[@]}" 2>&1 |
        capture "$name" "$output" || status=$?
    ran="$(sed -n -E 's/.*Test run with ([0-9]+) tests?( in [0-9]+ suites?)? (passed|failed) after.*/\1/p' "$output" | tail -n 1)"
    broken="$(grep -a '^✘ Test .* failed after ' "$output" | grep -a -c -v '^✘ Test run with ' || true)"
    left_out="$(grep -a -c '^➜ Test .* skipped' "$output" || true)" # The summary line counts skipped tests too.
    if [ -z "$ran" ]; then
        say "The test program exited with code $status before it reported its results."
        tail -n 12 "$output" | cut -c 1-400 | tee -a "$broken_tests"
        ran=$((broken + left_out + 1)) broken=$((broken + 1))
    elif [ "$ran" = 0 ] || { [ "$status" != 0 ] && [ "$broken" = 0 ]; }; then
        say "The test program exited with code $status after $ran tests, although it reported no failures."
        ran=$((ran + 1)) broken=1
    fi
    sed -n 's/^➜ Test \(.*\) skipped/\1/p' "$output" >>"$skips"
    sed -n -E 's/^✘ (Test|Suite) (.*) recorded an issue.* at ([^ ]+: .*)/  \2: \3/p' "$output" | awk -F'": ' '!seen[$1]++' | cut -c 1-400 | tee -a "$broken_tests"
    record "$((ran - broken - left_out))" "$broken" "$since" "$name"
}

# Prints the results and repeats the failures, so that the end of the output shows what went wrong. Returns 1 if anything failed.
summarise() {
    local good bad seconds name passed=0 failed=0 failures=''
    step "Summary"
    while read -r good bad seconds name; do
        printf '%3d min %2d s  %s\n' $((seconds / 60)) $((seconds % 60)) "$name"
        passed=$((passed + good)) failed=$((failed + bad))
        [ "$bad" = 0 ] || failures+="FAILED: $name: $bad"$'\n'
    done <"$results"
    # Tests with the same reason share a line. The log names each of them.
    sed 's/^".*": "\(.*\)"$/\1/' "$skips" | sort | uniq -c | sed -E 's/^ *([0-9]+)/SKIPPED (\1):/'
    printf '%s' "$failures"
    head -n 40 "$broken_tests"
    say "Duration: $((SECONDS / 60)) min $((SECONDS % 60)) s; some parts ran concurrently"
    say "$passed passed, $failed failed, $(wc -l <"$skips") skipped"
    [ "$failed" = 0 ]
}
