"""Prints the results of cluster/bench as Markdown tables, and draws the verification results as a bar chart.

    report.py RESULTS.tsv CHART.svg

Each line of RESULTS.tsv has a measurement, a side and the value of one round. The chart is written only if verification was measured.
The Nth values of all sides of a measurement are from the same round.
"""

import math
import re
import statistics
import sys
from pathlib import Path

Results = dict[str, dict[str, list[float]]]

NAMES = {
    "credence": "Credence",
    "floor": "nginx (floor)",
    "envoy": "Envoy",
    "haproxy": "HAProxy",
    "vault": "Vault",
    "etcd": "etcd",
    "postgresql": "PostgreSQL",
    "sqlite": "SQLite",
    "openssl": "OpenSSL",
    "nginx": "nginx alone",
}
COMPARED = ["floor", "envoy", "etcd", "sqlite"]
VERIFICATION = re.compile(r"verification, (\d+) active: CPU µs per request")
LABEL_WIDTH, BAR_WIDTH_MAX, LINE_HEIGHT = 110, 460, 24


def read(path: Path) -> Results:
    results: Results = {}
    for line in path.read_text(encoding="utf-8").splitlines():
        measurement, side, value = line.split("\t")
        results.setdefault(measurement, {}).setdefault(side, []).append(float(value))
    # The cases of a round are recorded in random order.
    return dict(sorted(results.items()))


def number(value: float) -> str:
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"


def cell(values: list[float]) -> str:
    if len(values) < 2:
        return "".join(map(number, values))
    return f"{number(statistics.median(values))} ({number(min(values))} to {number(max(values))})"


def baselines(results: Results) -> list[str]:
    return sorted({side for row in results.values() for side in row if side not in NAMES})


def table(results: Results) -> str:
    sides = [side for side in NAMES if any(side in row for row in results.values())]
    sides[1:1] = baselines(results)
    rows = [[measurement, *(cell(row.get(side, [])) for side in sides)] for measurement, row in results.items()]
    return markdown(["Measurement", *(NAMES.get(side, side) for side in sides)], rows)


def median_interval(values: list[float]) -> tuple[float, float] | None:
    """The sign test's interval, which contains the true median with at least 95% confidence. It needs six values."""
    ordered = sorted(values)
    interval = None
    tail_probability = 0.0
    for rank in range(len(ordered)):
        tail_probability += math.comb(len(ordered), rank) / 2 ** len(ordered)
        if tail_probability > 0.025:
            break
        interval = (ordered[rank], ordered[-1 - rank])
    return interval


def ratio_cells(pairs: list[tuple[float, float]]) -> list[str]:
    ratios = [own / other for own, other in pairs]
    interval = median_interval(ratios)
    return [
        str(len(ratios)),
        f"{statistics.median(ratios):.2f}",
        f"{interval[0]:.2f} to {interval[1]:.2f}" if interval else "too few rounds",
        f"{min(ratios):.2f} to {max(ratios):.2f}",
    ]


def ratio_table(results: Results, baseline: str) -> str:
    rows = []
    for measurement, row in results.items():
        pairs = list(zip(row.get("credence", []), row.get(baseline, [])))
        # A difference, such as added latency, can be zero or negative.
        has_ratios = pairs and all(other > 0 for _, other in pairs)
        if has_ratios:
            rows.append([measurement, *ratio_cells(pairs)])
    return markdown(["Measurement", "Rounds", "Median ratio", "95% interval", "Range"], rows)


def markdown(headings: list[str], rows: list[list[str]]) -> str:
    lines = [headings, ["---"] * len(headings), *rows]
    widths = [max(map(len, column)) for column in zip(*lines)]
    return "\n".join("| " + " | ".join(text.ljust(width) for text, width in zip(line, widths)) + " |" for line in lines)


def verification_medians(results: Results) -> dict[int, dict[str, float]]:
    """The median CPU time of each product, by the number of active tokens."""
    return {
        int(match[1]): {side: statistics.median(row[side]) for side in NAMES if side in row}
        for measurement, row in results.items()
        if (match := VERIFICATION.fullmatch(measurement))
    }


def chart(groups: dict[int, dict[str, float]]) -> str:
    title = "Server CPU time per verified request (lower is better)"
    longest = max(value for group in groups.values() for value in group.values())
    y = 28
    shapes = [f'<text x="16" y="{y}" font-size="16" font-weight="bold">{title}</text>']
    for count, group in sorted(groups.items()):
        y += LINE_HEIGHT + 12
        shapes.append(f'<text x="16" y="{y}" font-weight="bold">{count:,} active token{"" if count == 1 else "s"}</text>')
        for side, value in group.items():
            y += LINE_HEIGHT
            width = BAR_WIDTH_MAX * value / longest
            color = "#0b62c4" if side == "credence" else "#9aa4af"
            shapes += [
                f'<text x="{LABEL_WIDTH - 8}" y="{y}" text-anchor="end">{NAMES[side]}</text>',
                f'<rect x="{LABEL_WIDTH}" y="{y - 14}" width="{width:.1f}" height="18" fill="{color}"/>',
                f'<text x="{LABEL_WIDTH + width + 6:.1f}" y="{y}">{number(value)} µs</text>',
            ]
    size = f'width="{LABEL_WIDTH + BAR_WIDTH_MAX + 90}" height="{y + LINE_HEIGHT}"'
    head = f'<svg xmlns="http://www.w3.org/2000/svg" {size} role="img" font-family="sans-serif" font-size="14" fill="#1f2328">'
    return "\n".join([head, f"<title>{title}</title>", f'<rect {size} fill="#ffffff"/>', *shapes, "</svg>", ""])


def main() -> None:
    results_path, chart_path = map(Path, sys.argv[1:])
    results = read(results_path)
    print(table(results))
    peers = [side for side in COMPARED if any(side in row for row in results.values())]
    for baseline in baselines(results) + peers:
        print(f"\nCredence divided by {NAMES.get(baseline, baseline)} in the same round. Below 1 is better, except for a rate per second.\n")
        print(ratio_table(results, baseline))
    print(f"\nThe value of each round is in {results_path}")
    if groups := verification_medians(results):
        chart_path.write_text(chart(groups), encoding="utf-8")
        print(f"The chart is in {chart_path}")


main()
