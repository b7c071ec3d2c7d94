"""Groups: on generated histories, kafka-coordinator answers and stores what Kafka's own coordinator does."""

import argparse
import random
import subprocess
import tempfile

from group_histories import record
from programs import JAVA, cargo, check, ending

# About 84 % are compared; the rest are repeated joins, or follow a listed fault of Kafka. Small samples scatter.
LEAST_COMPARED = 0.78


def generate(seed, count, out):
    command = [*JAVA, "-Dorg.slf4j.simpleLogger.defaultLogLevel=off", "Groups"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as kafka:
        out.writelines(record(kafka, f"{seed}/{n}") for n in range(count))


def main():
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("--seed", default=random.SystemRandom().randrange(10**9))
    arguments.add_argument("--histories", type=int, default=300)
    arguments.add_argument("--keep", metavar="FILE", help="write the histories there, as in tests/data/groups.jsonl")
    arguments.add_argument("--program", help="instead of our `groups`")
    given = arguments.parse_args()
    print(f"groups: seed {given.seed}", flush=True)
    program = given.program or cargo("groups")
    with open(given.keep, "w+") if given.keep else tempfile.TemporaryFile("w+") as histories:
        generate(given.seed, given.histories, histories)
        histories.seek(0)
        done = subprocess.run([program], stdin=histories, stdout=subprocess.PIPE, text=True, check=False)
    print(done.stdout, end="")
    check(done.returncode == 0, "the coordinators differ")
    counts = {what: int(count) for count, what in (line.split(" ", 1) for line in done.stdout.splitlines())}
    check(counts["histories"] == given.histories, f"{counts['histories']} histories were played")
    check(counts["steps compared"] >= LEAST_COMPARED * counts["steps"], "too many histories ended early")
    for what in "upgrades", "downgrades":
        check(counts.get(what, 0) >= given.histories // 20, f"too few {what} were compared")


if __name__ == "__main__":
    ending(main)
