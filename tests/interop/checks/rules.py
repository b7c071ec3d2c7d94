"""The checks of `kafka-wire check` pass on Kafka and on the test cluster, and each of them can fail."""

import argparse
import json
import subprocess
import time
from collections.abc import Callable
from functools import partial

from broker import Example, Kafka
from cluster import Cluster
from old_schemas import check_recipe
from older import KafkaWithZooKeeper, OlderKafka
from programs import ROOT, built, cargo, check, ending, run

KNOWN = ROOT / "tests" / "interop" / "known-differences.txt"

# Each of these would refuse or change what a check sends, if the check assumed Kafka's default.
UNUSUAL = """
group.min.session.timeout.ms=1000
group.max.session.timeout.ms=20000
group.initial.rebalance.delay.ms=500
group.max.size=2
transaction.max.timeout.ms=30000
offset.metadata.max.bytes=100
message.max.bytes=900
fetch.max.bytes=100000
compression.type=zstd
log.cleanup.policy=compact
log.message.timestamp.type=LogAppendTime
log.message.timestamp.before.max.ms=1000
log.retention.ms=1000
log.retention.check.interval.ms=1000
num.partitions=3
max.incremental.fetch.session.cache.slots=0
max.request.partition.size.limit=2
group.share.delivery.count.limit=2
"""

# The title, the broker, and its --kafka.
OTHER_KAFKAS: list[tuple[str, Callable[[], Kafka], str]] = [
    ("Kafka 4.4 with unusual settings", partial(Kafka, UNUSUAL), "4.4"),
    ("Kafka 3.9 with KRaft", partial(OlderKafka, "3.9.1"), "3.9"),
    ("Kafka 3.9 with ZooKeeper", partial(KafkaWithZooKeeper, "3.9.1"), "3.9"),
    ("Kafka 2.8 with ZooKeeper", partial(KafkaWithZooKeeper, "2.8.2"), "2.8"),
]

# The only reasons for which an older Kafka may skip a check.
TOO_OLD = (
    "the broker does not support ",
    "the rule applies only since ",
    "the consumer group protocol is off",
)


def expect_passes(title: str, command: list[str], skips: tuple[str, ...] = ()) -> None:
    """Each check passes, is a known difference, or has one of these reasons to skip. None leaves a topic or group."""
    start = time.monotonic()
    done = subprocess.run([*command, "--json"], capture_output=True, text=True, timeout=1800, check=False)
    lines = [json.loads(line) for line in done.stdout.splitlines()]
    ran = [line for line in lines if not (line["reason"] or "").startswith(skips) or line["leftovers"]]
    wrong = [line for line in ran if line["result"] != ("fail" if line["known"] else "pass") or line["leftovers"]]
    check(not wrong and not done.returncode, "\n".join([title, done.stderr, *map(json.dumps, wrong)]))

    passed = sum(line["result"] == "pass" for line in lines)
    print(f"{title}: {passed} of {len(lines)} checks pass in {time.monotonic() - start:.0f} s", flush=True)


def cluster_and_kafka(program: str, full: bool, times: int) -> None:
    with Example(program) as example:
        expect_passes("the test cluster", [program, "check", example.address, "--known", str(KNOWN)])
    print(run([str(built("debug", "mutate"))], seconds=900).decode().splitlines()[-1], flush=True)

    # A Kafka that has just started is slow on a busy machine.
    options = ["--timeout", "60", "--versions", "all" if full else "ends"]
    with Kafka() as kafka:
        for _ in range(times):
            expect_passes("Kafka", [program, "check", kafka.address, *options])
    if full:
        with Cluster("default.replication.factor=3\nmin.insync.replicas=2\n") as cluster:
            for _ in range(times):
                expect_passes("three nodes of Kafka", [program, "check", cluster.nodes[0].address, *options])


def other_kafka(program: str, title: str, broker: Kafka, release: str, times: int) -> None:
    """Repeated runs find false failures that depend on timing. Only the first needs every version."""
    skips = () if release == "4.4" else TOO_OLD
    with broker:
        for versions in ["all", *["ends"] * (times - 1)]:
            options = ["--timeout", "60", "--kafka", release, "--versions", versions]
            expect_passes(f"{title}, versions: {versions}", [program, "check", broker.address, *options], skips)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--full", action="store_true", help="all versions, also on three nodes and on other Kafkas")
    parser.add_argument("--others", metavar="TEXT", help="only the other Kafkas whose title contains this")
    parser.add_argument("--times", type=int, default=1, help="the number of runs against each Kafka")
    given = parser.parse_args()
    program = str(cargo("kafka-wire"))

    if given.others is None:
        cluster_and_kafka(program, given.full, given.times)
    if given.full:
        check_recipe()
    if given.full or given.others is not None:
        chosen = [each for each in OTHER_KAFKAS if (given.others or "") in each[0]]
        check(chosen, f"no title contains {given.others!r}")
        for title, broker, release in chosen:
            other_kafka(program, title, broker(), release, given.times)


if __name__ == "__main__":
    ending(main)
