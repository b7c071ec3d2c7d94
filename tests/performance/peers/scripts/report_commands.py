"""The section on the commands."""
# document.py and results.py have no annotations.
# mypy: allow-untyped-calls

from document import line, table
from report_calls import Row, ratio
from results import read


def commands() -> None:
    line(
        "CPU time relative to Kafka 4.4's tools or tshark, from [`commands.py`](../commands.py)."
        " The ratio compares the time that ten times the input adds, so it excludes startup and most of the JVM's"
        " warm-up. *Growth* is the largest factor in our own time. The tools print different things: `DumpLogSegments` omits"
        " header values, `--deep-iteration` prints each record whereas `--verify` rebuilds each batch, and tshark"
        " prints no hex dump, offsets or field descriptions."
    )
    line()
    commands: dict[str, list[Row]] = {}
    for row in read("commands.tsv"):
        commands.setdefault(row["call"].partition(" --topic")[0], []).append(row)
    head = ["command", "best", "worst", "worst input", "its baseline", "growth"]
    table(head, [summary(command, rows) for command, rows in commands.items()])


def summary(command: str, rows: list[Row]) -> list[str]:
    best, worst = min(rows, key=ratio), max(rows, key=ratio)
    growth = max(float(row["growth"]) for row in rows)
    ratios = [f"{ratio(row):.2f}×" for row in (best, worst)]
    return [f"`{command}`", *ratios, worst["input"], worst["baseline"], f"{growth:.0f}×"]
