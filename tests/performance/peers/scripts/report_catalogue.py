"""The sections that compare every message of the catalogue with kafka-protocol."""
import os
import subprocess

from document import line, num, ratio, table
from results import PEERS, RESULTS, lines


def every_message():
    """Writes the output of `catalogue/compare`, which `.ci/instructions --bless` stores."""
    found = means("expected.tsv")
    line("The same for the newest versions in instructions, including `malloc` and `free`. callgrind counts them, so "
         "they do not depend on the machine's load.")
    line()
    table(["", "best", "geometric mean", "worst"],
          [[f"{size_of}, {op}"] + ratios(found, op, size_of)
           for op in ["decode", "encode"] for size_of in ["small", "mid"]])


def times():
    """Compares what `catalogue times` measured."""
    rows = []
    for versions, name in [("newest", "times-samples.tsv"), ("oldest", "times-oldest.tsv")]:
        found = timed(name)
        for op in ["decode", "encode"]:
            for size_of in ["small", "mid"]:
                rows.append([f"{versions}, {size_of}, {op}"] + ratios(found, op, size_of))
    line("Thread CPU time relative to kafka-protocol 0.19, on the same bytes, for the 191 messages that both crates "
         "support, in their newest and oldest common versions. Arrays have one element in a small message, and 8, 4 "
         "and 3 elements by depth in a mid one. Each time is the median of five interleaved rounds, and both crates "
         "are built in one codegen unit. Parentheses show the nanoseconds of the worst message.")
    line()
    table(["", "best", "geometric mean", "worst"], rows)


def timed(name):
    path = os.path.join(RESULTS, name)
    compare = subprocess.run([os.path.join(PEERS, "catalogue", "compare"), path, path],
                             check=True, capture_output=True, text=True)
    return compared(compare.stdout.splitlines())


def means(name):
    with open(os.path.join(PEERS, "catalogue", name)) as f:
        return compared(f)


def compared(rows):
    found = {}
    for row in rows:
        kind, op, of, *rest = row.rstrip("\n").split("\t")
        # The rows are sorted, so the first one is the worst message.
        found.setdefault((kind, op, of), rest)
    return found


def allocated():
    line("Total allocations to decode each of the 191 messages once, with strings of 8 or 40 "
         "bytes. `KafkaString` stores up to 23 bytes inline and copies longer text, so that a name does "
         "not keep its frame alive; kafka-protocol's strings share the frame. Neither crate allocates "
         "when it encodes into a large enough buffer. The last columns show our decoding time relative to theirs.")
    line()
    rows = []
    for length in [8, 40]:
        found, taken = lines(f"allocations-{length}.tsv"), timed(f"times-{length}.tsv")
        common = {row[0] for row in found if row[3] == "kafka-protocol"}
        found = [row for row in found if row[0] in common]
        for size_of in ["small", "mid"]:
            ours, theirs = (sum(int(row[4]) for row in found if row[2:4] == [size_of, peer])
                            for peer in ["ours", "kafka-protocol"])
            rows.append([f"{length} bytes, {size_of}", num(ours), num(theirs), ratio(ours, theirs)]
                        + ratios(taken, "decode", size_of))
    table(["", "ours", "kafka-protocol", "ratio", "time, best", "geometric mean", "worst"], rows)


def ratios(found, op, of):
    best, mean, worst = (found[kind, op, of] for kind in ["best", "mean", "worst"])
    return [f"{best[0]} `{best[1]}`", f"**{mean[0]}**",
            f"{worst[0]} `{worst[1]}` ({worst[2]} and {worst[3]})"]
