"""The sections that compare everyone in each workload."""
from document import line, num, ratio, table
from results import has, lines, read

OURS = {"ours": "hand/bytes", "ours/shared": "hand/bytes", "ours/view": "hand/view",
        "ours/borrowed": "hand/borrowed", "ours/owned": "hand/owned"}
LIBRARIES = ["kafka-protocol", "kafka-wire", "kafka-wire/1pass"]
# Peers whose decoder is that of another row.
ENCODE_ONLY = ["kafka-wire/1pass", "hand/vec"]
OPS = ["decode", "encode"]


def keyed(name, field):
    return {(r["workload"], r["peer"], r["op"]): float(r[field]) for r in read(name)}


icount = keyed("icount-*.tsv", "instructions")
ns = keyed("timing-*.tsv", "median_ns")
paired = keyed("timing-*.tsv", "ratio_to_hand_borrowed")
calls = keyed("allocs.tsv", "calls")
workloads = [f[1] for f in lines("verify.tsv") if f[0] == "workload"] if has("verify.tsv") else []
# Whether every workload was measured in every way.
complete = bool(workloads) and all(
    {w for w, p, _ in measured if p == "ours"} >= set(workloads) for measured in [icount, ns, calls])
peers = list(dict.fromkeys(p for _, p, _ in icount))
clones = {(w, p) for w, p, op in icount if op == "clone-input"}


def value(source, workload, peer, op):
    """Returns a measurement minus the cost of the clone that an encoder by value needs."""
    got = source.get((workload, peer, op))
    if got is None or (op == "decode" and peer in ENCODE_ONLY):
        return None
    if op == "encode" and (workload, peer) in clones:
        return max(got - source.get((workload, peer, "clone-input"), 0.0), 0.0)
    return got


def time_ratio(workload, peer, other, op):
    # The cost of a clone cannot be subtracted from the ratio of a round.
    if {(workload, peer), (workload, other)} & clones:
        return "–"
    base = paired.get((workload, other, op))
    return ratio(paired.get((workload, peer, op)), base)


def least(workload, op, names):
    found = [(value(icount, workload, p, op), p) for p in names]
    return min((pair for pair in found if pair[0] is not None), default=(None, "–"))


def by_hand():
    line("Our instruction counts, and our instructions and time divided by the baseline's. The last column"
         " divides our instructions by those of the baseline encoder that has the fewest.")
    line()
    rows = []
    for workload in workloads:
        for op in OPS:
            for ours, hand in OURS.items():
                i, limit = value(icount, workload, ours, op), value(icount, workload, hand, op)
                if i is None or limit is None:
                    continue
                best, name = least(workload, op, [p for p in peers if p.startswith("hand/")])
                rows.append([
                    f"`{workload}` {op}", f"`{ours}`", num(i), f"`{hand}` {num(limit)}",
                    ratio(i, limit),
                    time_ratio(workload, ours, hand, op),
                    f"{ratio(i, best)} `{name}`" if op == "encode" else ""])
    table(["", "ours", "instructions", "baseline", "instruction ratio", "time ratio", "ratio to best baseline"], rows)


def writer_or_reader(workload, op):
    """Returns our row to compare: to encode a record batch, the one that writes from a list of its records."""
    writes = workload.startswith("record-batch") and op != "decode"
    return "ours/borrowed" if writes else "ours"


def beside_libraries():
    line("Our instruction counts, and those of the library that has the fewest. All ratios are relative to"
         " that library; the last column compares instructions.")
    line()
    rows = []
    for workload in workloads:
        for op in OPS:
            ours = writer_or_reader(workload, op)
            mine = value(icount, workload, ours, op)
            best, name = least(workload, op, LIBRARIES)
            limit = value(icount, workload, "hand/bytes", op)
            if mine is None or best is None:
                continue
            rows.append([f"`{workload}` {op}", f"`{ours}`", num(mine), f"`{name}` {num(best)}",
                         ratio(mine, best),
                         time_ratio(workload, ours, name, op), ratio(limit, best)])
    table(["", "ours", "instructions", "best library", "instruction ratio", "time ratio", "`hand/bytes` ratio"], rows)


def agreement():
    line("Every implementation decodes and re-encodes each frame.")
    line()
    differences = [f for f in lines("verify.tsv") if f[0] == "differs" and f[1] in workloads]
    if differences:
        table(["workload", "who", "difference"], [[f"`{w}`", f"`{p}`", d] for _, w, p, d in differences])
    else:
        line("No difference.")
        line()
