# shellcheck shell=bash
# The results of cluster/bench. This file is sourced.

# Stores the value of one round. A measurement ends with its unit.
record() { # measurement side value
    printf '%s\t%s\t%s\n' "$1" "${heading[$2]-$2}" "$3" >>"$work/results.tsv"
    printf '%-10s %10s  %s\n' "$2" "$3" "$1"
}

# Runs every case once in each round, so that a drift in the machine's speed affects all of them alike. The order is random, so that no
# case always follows the background work of the same server. A case is a command whose words have no spaces. It can read $round.
interleave() { # case...
    local round order entry words
    for round in $(seq "$rounds"); do
        mapfile -t order < <(shuf --echo "$@")
        for entry in "${order[@]}"; do
            read -r -a words <<<"$entry"
            "${words[@]}"
        done
    done
}

cannot() { # reason
    say "NOT MEASURED: $*" | tee --append "$work/notes"
}

print_results() {
    if [ -s "$work/results.tsv" ]; then
        step "Results: the median of the rounds, and their range (load average $(cut -d ' ' -f 1-3 /proc/loadavg))"
        local saved
        saved="$cache/results-$(date +%Y%m%d-%H%M%S)"
        cp "$work/results.tsv" "$saved.tsv"
        python3 Benchmarks/report.py "$saved.tsv" "$saved.svg"
    fi
    if [ -s "$work/notes" ]; then cat "$work/notes"; fi
}

median() { sort -n | awk '{ all[NR] = $1 } END { print NR % 2 ? all[(NR + 1) / 2] : (all[NR / 2] + all[NR / 2 + 1]) / 2 }'; }

divide() { # a b digits
    awk -v a="$1" -v b="$2" -v digits="$3" 'BEGIN { printf "%.*f", digits, a / b }'
}
