"""The section on the library calls that the manual teaches."""
# document.py and results.py have no annotations.
# mypy: allow-untyped-calls

from statistics import mean, median

from document import line, size, table
from results import read

Row = dict[str, str]


def against_fastest() -> dict[str, dict[str, list[Row]]]:
    """Returns the rows by call and input, smallest first, with only the fastest baseline of each."""
    rows = sorted(read("calls.tsv"), key=ratio)
    fastest = {(row["call"], row["input"], row["scale"]): row for row in rows}

    calls: dict[str, dict[str, list[Row]]] = {}
    for row in read("calls.tsv"):
        if row == fastest[row["call"], row["input"], row["scale"]]:
            calls.setdefault(row["call"], {}).setdefault(row["input"], []).append(row)
    return calls


def ratio(row: Row) -> float:
    return float(row["ratio"])


def summary(call: str, inputs: dict[str, list[Row]]) -> list[str]:
    rows = [row for sizes in inputs.values() for row in sizes]
    worst = max(rows, key=ratio)
    growth = [float(sizes[-1]["ns"]) / float(sizes[-2]["ns"]) for sizes in inputs.values() if len(sizes) > 1]
    return [
        f"`{call}`" if " " not in call else call,
        f"{mean(map(ratio, rows)):.2f}×",
        f"{ratio(worst):.2f}×",
        f"{worst['input']}, {size(int(worst['bytes']))}",
        worst["baseline"],
        f"{median(growth):.0f}× / {max(growth):.0f}×" if growth else "–",
    ]


def calls() -> None:
    line(
        "Our time divided by the fastest baseline's time on the same input: `kafka-wire-codec` 0.7 or"
        " `kafka-protocol` 0.19. Adapters are compared with the same conversions written out, JSON text with Kafka"
        " 4.4's Java converters and Jackson in a warm JVM, and a `serde_json::Value` with a copy of it. Each input has"
        " four sizes. *Growth* is the median and the largest factor in our time for ten times the input; it exceeds 10"
        " where the input outgrows a cache. A client's time is its thread's, including loopback TCP."
    )
    line()
    measured = against_fastest()
    head = ["call", "mean", "worst", "worst input", "its baseline", "growth"]
    table(head, [summary(call, inputs) for call, inputs in measured.items()])

    line("`to_bytes` for each input:")
    line()
    cells = [
        [name, *(f"{size(int(row['bytes']))}: {ratio(row):.2f}×" for row in sizes)]
        for name, sizes in measured["to_bytes"].items()
    ]
    table(["input", "× 1", "× 10", "× 100", "× 1,000"], cells)
