"""The test cluster, with three nodes: Kafka's tools and Streams with exactly-once run on it, and three clients copy
records in transactions while it keeps failing.
"""

import argparse
import concurrent.futures
import contextlib
import json
import random

import managed
from broker import Example, hold
from managed import shows
from programs import CACHE, HERE, JAVA, PYTHON, cargo, check, ending, run
from tools import Tools

COPIES = {
    "java": [*JAVA, "Copy"],
    "librdkafka": [PYTHON, str(HERE / "clients/confluent_copy.py")],
    "franz-go": [str(CACHE / "franz-go"), "copy"],
}


class Nodes(Example):
    """The example broker with several nodes. They need consecutive ports, which the system does not give out."""

    def __init__(self, program: str, count: int, *options: str) -> None:
        super().__init__(program, ["--nodes", str(count), *options])
        self.port = random.randrange(10_000, 30_000)
        while not all(map(can_hold, range(self.port, self.port + count))):
            self.port += count
        self.address = f"127.0.0.1:{self.port}"


def can_hold(port: int) -> bool:
    with contextlib.suppress(OSError):
        return bool(hold(port))
    return False


def tools_and_apps(program: str) -> str:
    with Nodes(program, 3) as cluster, Tools(cluster.address) as tools:
        counts = run([*JAVA, "Streams", cluster.address, "streams", "1", "processing.guarantee=exactly_once_v2"])
        check(json.loads(counts) == {"a": 4, "b": 2, "c": 1}, f"Streams counted {counts!r}")
        run([*JAVA, "Transactions", cluster.address, "transactions-0", "60", "3"])
        managed.transactions(tools, 0)
        managed.topics(tools, "orders")
        managed.records(tools, "orders")
        tools("LeaderElectionCommand", "--election-type", "preferred", "--all-topic-partitions")
        described = tools("TopicCommand", "--describe", "--topic", "orders")
        shows(described, r"Partition: 0\s+Leader: 3\s+Replicas: 3,1,2", "the reassigned partition")
        settings(tools)
        shows(tools("MetadataQuorumCommand", "describe", "--status"), r"CurrentVoters: .*\b3\b", "the quorum")
        tools("MetadataQuorumCommand", "describe", "--replication")
        shows(tools("FeatureCommand", "describe"), r"transaction.version[^\n]*FinalizedVersionLevel: 2", "features")
        cluster.stop()
    return "tools, a transactional copy and Streams with exactly_once_v2: ok"


def settings(tools: Tools) -> None:
    for entity, config, shown in (
        (("topics", "--entity-name", "orders"), "retention.ms=5000", "retention.ms=5000"),
        (("brokers", "--entity-default"), "message.max.bytes=2000", "message.max.bytes=2000"),
        (("brokers", "--entity-name", "2"), "log.cleaner.threads=2", "log.cleaner.threads=2"),
        (("users", "--entity-name", "alice"), "producer_byte_rate=1000", "producer_byte_rate=1000"),
        (("users", "--entity-name", "alice"), "SCRAM-SHA-256=[password=secret]", "SCRAM-SHA-256=iterations=4096"),
    ):
        tools("ConfigCommand", "--alter", "--entity-type", *entity, "--add-config", config)
        shows(tools("ConfigCommand", "--describe", "--entity-type", *entity), shown, "the config")
    shows(tools("ConfigCommand", "--describe", "--entity-type", "brokers", "--all"), "advertised.listeners=", "all")
    acl = ("--allow-principal", "User:bob", "--operation", "Read", "--topic", "orders")
    tools("AclCommand", "--add", *acl)
    shows(tools("AclCommand", "--list", "--topic", "orders"), "User:bob", "the ACL")
    tools("AclCommand", "--remove", *acl, "--force")
    check("User:bob" not in tools("AclCommand", "--list"), "the removed ACL is listed")


def under_faults(program: str, name: str, rounds: int) -> str:
    return f"{name} under faults: {run([program, str(rounds), *COPIES[name]], seconds=1200).decode().strip()}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=8, help="of faults; there are eight kinds")
    parser.add_argument("--programs", help="the folder with `kafka-wire` and `faults`, instead of building them")
    given = parser.parse_args()
    names = ("kafka-wire", "faults")
    broker, faults = (f"{given.programs}/{name}" if given.programs else cargo(name) for name in names)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        parts = [pool.submit(under_faults, faults, name, given.rounds) for name in COPIES]
        for part in [*parts, pool.submit(tools_and_apps, broker)]:
            print(part.result(), flush=True)


if __name__ == "__main__":
    ending(main)
