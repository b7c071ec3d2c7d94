"""The section on the commands."""
# document.py and results.py have no annotations.
# mypy: allow-untyped-calls

from document import line, table
from results import lines


def commands() -> None:
    line(
        "Our CPU time divided by that of Kafka 4.4's tools or tshark, from [`commands.py`](../commands.py)."
        " The ratio compares the time that ten times the input adds, so it excludes startup and most of the JVM's"
        " warm-up. *Growth* is the factor in our own time. The tools print different things: `DumpLogSegments` omits"
        " header values, `--deep-iteration` prints each record whereas `--verify` rebuilds each batch, and tshark"
        " prints no hex dump, offsets or field descriptions."
    )
    line()
    rows = [
        [f"`{call}`", text, baseline, f"{ratio}×", f"{float(growth):.0f}×"]
        for call, text, baseline, ratio, growth in lines("commands.tsv")[1:]
    ]
    table(["command", "input", "baseline", "ratio", "growth"], rows)
