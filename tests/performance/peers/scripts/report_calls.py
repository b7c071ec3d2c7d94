"""The section on the library calls that the manual teaches."""
# document.py and results.py have no annotations.
# mypy: allow-untyped-calls

from statistics import mean, median

from document import line, size, table
from results import read

Row = dict[str, str]


def against_fastest() -> dict[str, dict[str, list[Row]]]:
    """Returns the rows by call and input, smallest first, with only the fastest baseline of each."""
    rows = sorted(read("calls*.tsv"), key=ratio)
    fastest = {(row["call"], row["input"], row["scale"]): row for row in rows}

    calls: dict[str, dict[str, list[Row]]] = {}
    for row in read("calls*.tsv"):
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
        "Thread CPU time relative to the fastest baseline on the same input, as the median of 31 interleaved rounds."
        " The libraries are `kafka-wire-codec` 0.7 and `kafka-protocol` 0.19, and Kafka 4.4's JSON converters in a warm"
        " JVM. *Single-version code* is handwritten, skips tagged fields and has no useful errors, so those rows show"
        " the derive's overhead. A call without a peer is compared with related work. Each input has four sizes."
        " *Growth* is the median and the largest factor in our time for ten times the input; it exceeds 10 where the"
        " input outgrows a cache. A client's time includes loopback TCP."
    )
    line()
    measured = against_fastest()
    head = ["call", "mean", "worst", "worst input", "its baseline", "growth"]
    table(head, [summary(call, inputs) for call, inputs in measured.items()])
