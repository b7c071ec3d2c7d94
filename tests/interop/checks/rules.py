"""The checks of `kafka-wire check` pass on Kafka and on the test cluster, and each of them can fail."""

import argparse
import json
import subprocess
import time

from broker import Example, Kafka
from cluster import Cluster
from programs import ROOT, built, cargo, check, ending, run

KNOWN = ROOT / "tests" / "interop" / "known-differences.txt"


def expect_passes(title: str, command: list[str]) -> None:
    """Each check passes or is a known difference. None is skipped, and none leaves a topic or group."""
    start = time.monotonic()
    done = subprocess.run([*command, "--json"], capture_output=True, text=True, timeout=1800, check=False)
    lines = [json.loads(line) for line in done.stdout.splitlines()]
    wrong = [line for line in lines if line["result"] != ("fail" if line["known"] else "pass") or line["leftovers"]]
    check(not wrong and not done.returncode, "\n".join([title, done.stderr, *map(json.dumps, wrong)]))

    passed = sum(line["result"] == "pass" for line in lines)
    print(f"{title}: {passed} of {len(lines)} checks pass in {time.monotonic() - start:.0f} s", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--full", action="store_true", help="all versions against Kafka, also on three nodes")
    parser.add_argument("--times", type=int, default=1, help="the runs against each Kafka")
    given = parser.parse_args()
    program = str(cargo("check"))

    with Example(built("debug", "broker")) as example:
        expect_passes("the test cluster", [program, example.address, "--known", str(KNOWN)])
    print(run([str(built("debug", "mutate"))], seconds=900).decode().splitlines()[-1], flush=True)

    # A Kafka that has just started is slow on a busy machine.
    options = ["--timeout", "60", "--versions", "all" if given.full else "ends"]
    with Kafka() as kafka:
        for _ in range(given.times):
            expect_passes("Kafka", [program, kafka.address, *options])
    if given.full:
        with Cluster("default.replication.factor=3\nmin.insync.replicas=2\n") as cluster:
            for _ in range(given.times):
                expect_passes("three nodes of Kafka", [program, cluster.nodes[0].address, *options])


if __name__ == "__main__":
    ending(main)
