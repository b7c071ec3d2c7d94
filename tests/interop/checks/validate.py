"""Random Produce requests, good and broken: our verdict on each batch, and the stored records, are Kafka's.
The one difference is that we renumber irregular offset deltas, which Kafka stores.
"""

import argparse
import collections
import json
import random
import re
from typing import Any

from batches import KAFKA as KAFKA_BATCHES
from batches import same
from programs import JAVA, Failed, cargo, check, ending, run

KAFKA = [*JAVA, "Append"]
# The position of the base timestamp in a hex-encoded batch.
BASE_TIMESTAMP = slice(2 * 27, 2 * 35)


def answers(program, lines):
    found = [json.loads(line) for line in run(program, input=lines, seconds=600).splitlines()]
    asked = lines.count(b"\n")
    check(len(found) == asked, f"{len(found)} answers to {asked} lines")
    return found


def compare(ours, theirs, program):
    """Counts batches by verdict. Batches that are written anew are compared by their records."""
    counts = collections.Counter()
    rebuilt = []
    for index, (found, wanted) in enumerate(zip(ours, theirs, strict=True)):
        for key in ("code", "max_timestamp"):
            if found.get(key) != wanted.get(key):
                raise Failed(f"{index}: {key}: Kafka {shown(wanted)}, ours {shown(found)}")
        if "code" in wanted:
            counts[f"code {wanted['code']}"] += 1
        elif found["stored"] == wanted["stored"]:
            counts["written anew, same bytes" if found["rebuilt"] else "stored, same bytes"] += 1
        elif found["rebuilt"]:
            counts["written anew, same records"] += 1
            rebuilt.append((index, found["stored"], wanted["stored"]))
        else:
            raise Failed(f"{index}: stored: Kafka {shown(wanted)}, ours {shown(found)}")
    pairs = zip(read([program], [f for _, f, _ in rebuilt]), read([program], [w for _, _, w in rebuilt]), strict=True)
    repaired = []
    for (index, repair, stored), (found, wanted) in zip(rebuilt, pairs, strict=True):
        check(is_readable(found), f"{index}: written anew, but unreadable: {shown(found)}")
        if is_readable(wanted):
            same(f"{index}: written anew", renumbered(wanted), found)
        else:
            repaired.append((index, found, stored, repair))

    # Kafka has stored these batches malformed. A repair must keep the records that Kafka reads in them.
    by_kafka = read(KAFKA_BATCHES, [stored for _, _, stored, _ in repaired])
    repairs_by_kafka = read(KAFKA_BATCHES, [repair for _, _, _, repair in repaired])
    for (index, found, stored, repair), wanted, kept in zip(repaired, by_kafka, repairs_by_kafka, strict=True):
        counts["written anew, same records"] -= 1
        counts["repaired, same records" if is_readable(wanted) else "repaired, unreadable in Kafka"] += 1
        if is_readable(wanted):
            # Repairing a timestamp overflow resets the base timestamp, which doubles as the delete horizon.
            if repair[BASE_TIMESTAMP] != stored[BASE_TIMESTAMP] and "delete_horizon" in wanted[0]:
                wanted[0]["delete_horizon"] = 0
            same(f"{index}: repaired, read by Kafka", renumbered(wanted), kept)
            same(f"{index}: repaired, read by us", merge_replacements(wanted), merge_replacements(found))
    return counts


def renumbered(batches: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Gives the records of each batch consecutive offsets."""
    for batch in batches:
        for offset, record in enumerate(batch["records"], batch["base_offset"]):
            record["offset"] = offset
    return batches


def merge_replacements(batches: list[dict[str, object]]) -> list[dict[str, object]]:
    """Merges each run of U+FFFD. For a surrogate in a header key, Java prints one, and Rust prints one per byte."""
    return json.loads(re.sub("\ufffd+", "\ufffd", json.dumps(batches, ensure_ascii=False)))


def is_readable(batches):
    return all("error" not in batch for batch in batches)


def read(program, hexes):
    """Yields the batches in each records field, without the fields that depend on the compressor."""
    lines = "".join(json.dumps({"hex": text}) + "\n" for text in hexes).encode()
    for line in answers([*program, "read"], lines):
        batches = line.get("batches", [{"error": line.get("error")}])
        yield [{key: value for key, value in batch.items() if key not in ("crc", "size")} for batch in batches]


def shown(answer):
    return json.dumps(answer)[:4000]


def main():
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("--seed", type=int, default=random.SystemRandom().randrange(10**9))
    arguments.add_argument("--count", type=int, default=20000)
    arguments.add_argument("--lines", help="judge the lines of this file instead, such as ../data/produce.jsonl")
    given = arguments.parse_args()
    program = cargo("batches")
    if given.lines:
        with open(given.lines, "rb") as file:
            lines = file.read()
    else:
        print(f"validate: seed {given.seed}", flush=True)
        lines = run([program, "produce", str(given.seed), str(given.count)])
    counts = compare(answers([program, "append"], lines), answers(KAFKA, lines), program)
    for what, count in sorted(counts.items()):
        print(f"{what}: {count}")


if __name__ == "__main__":
    ending(main)
