"""Five clients read logs that were compacted or trimmed, with a warm cache and after a restart. Each client must
receive exactly the remaining records, once and in order.
"""

import argparse
import concurrent.futures
import contextlib
import json
import random
import subprocess
import uuid
from functools import partial

import clients
from aged_logs import SCENARIOS, Log, Record, write_aged
from broker import Kafka
from database import Postgres, install_postgres
from durable import NO_LEASE, QUICK, report
from programs import CACHE, Failed, check, ending, results, tail
from records import expect
from running import find_broker
from stores import Brokers, install_seaweedfs, seaweedfs

CLIENTS = {name: clients.CLIENTS[name].command for name in ("java", "confluent-kafka", "franz-go", "kafkajs")}
CLIENTS["kafka-go"] = [str(CACHE / "kafka-go")]
# kafka-go delivers transaction markers and aborted records, from Kafka too.
LEFT_OUT = {("kafka-go", "changelog"), ("kafka-go", "active_changelog")}
SETTINGS = ("log.cleaner.backoff.ms=500", "log.retention.check.interval.ms=500")
READ_TIMEOUT_S = 90


def read(client: str, log: Log) -> None:
    """Consumes a log in a new group. The client stops at the expected count, so a loop shows as a wrong offset."""
    step = ["consume", log.address, log.topic, str(uuid.uuid4()), str(len(log.expected))]
    command = ["env", "READ_COMMITTED=1", *CLIENTS[client], *step]
    try:
        done = subprocess.run(command, capture_output=True, timeout=READ_TIMEOUT_S, check=False)
    except subprocess.TimeoutExpired as late:
        count = (late.stdout or b"").count(b"\n")
        raise Failed(f"stalled after {count} of {len(log.expected)} records\n{tail(late.stderr or b'')}") from None
    check(done.returncode == 0, f"exit code {done.returncode}\n{tail(done.stderr)}")

    found = [parse(line) for line in done.stdout.splitlines()]
    expect("offsets", [record.offset for record in log.expected], [record.offset for record in found])
    expect("records", log.expected, found)


def parse(line: bytes) -> Record:
    fields = json.loads(line)
    value = None if fields["value"] is None else bytes.fromhex(fields["value"])
    return Record(fields["offset"], bytes.fromhex(fields["key"]), value)


def read_all(client: str, logs: list[Log], when: str) -> list[str]:
    """Reads the logs concurrently, and returns a description of each failure."""
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        reads = {log.topic: pool.submit(read, client, log) for log in logs if (client, log.topic) not in LEFT_OUT}
    return [f"{client}, {topic}, {when}: {it.exception()}" for topic, it in reads.items() if it.exception()]


def summary(logs: list[Log], failures: list[str]) -> str:
    check(not failures, "\n".join([f"{len(failures)} reads failed", *failures]))
    return ", ".join(f"{log.topic} has {len(log.expected)} of {log.expected[-1].offset + 1} offsets" for log in logs)


def on_store(command: list[str], given: argparse.Namespace) -> str:
    with Brokers(*command, QUICK, NO_LEASE, *(f"--set={setting}" for setting in SETTINGS)) as brokers:
        address = brokers.start().address
        logs = [write_aged(address, name, given.seed) for name in given.logs]
        failures = []
        for client in given.clients:
            failures += read_all(client, logs, "warm")
        # A read fills the cache, so each client needs a separate restart.
        for client in given.clients:
            brokers.newest.stop()
            brokers.start()
            failures += read_all(client, logs, "after a restart")
    return summary(logs, failures)


def on_kafka(given: argparse.Namespace) -> str:
    with Kafka("\n".join([*SETTINGS, "log.initial.task.delay.ms=0"])) as kafka:
        logs = [write_aged(kafka.address, name, given.seed) for name in given.logs]
        failures = [failure for client in given.clients for failure in read_all(client, logs, "warm")]
    return summary(logs, failures)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    stores = ["sqlite", "postgres", "s3", "kafka"]
    parser.add_argument("--stores", nargs="+", default=stores[:2], choices=stores, help="kafka is the reference")
    parser.add_argument("--clients", nargs="+", default=list(CLIENTS), choices=CLIENTS)
    parser.add_argument("--logs", nargs="+", default=list(SCENARIOS), choices=SCENARIOS)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32), help="for the keys, values and batch sizes")
    parser.add_argument("--programs", help="the directory with the broker binaries, instead of building them")
    given = parser.parse_args()
    print(f"seed {given.seed}", flush=True)

    program = partial(find_broker, given.programs)
    with contextlib.ExitStack() as stack:
        commands = {}
        if "sqlite" in given.stores:
            commands["sqlite"] = [program("sqlite_broker"), "--data={}/data"]
        if "postgres" in given.stores and (installed := install_postgres()):
            url = stack.enter_context(Postgres(installed)).create("aged")
            commands["postgres"] = [program("postgres_broker"), f"--url={url}"]
        if "s3" in given.stores and install_seaweedfs():
            commands["s3"] = [program("s3_broker"), f"--store={stack.enter_context(seaweedfs())}/aged"]

        parts = {name: partial(on_store, command, given) for name, command in commands.items()}
        if "kafka" in given.stores:
            parts["kafka"] = partial(on_kafka, given)
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            results([pool.submit(report, name, part) for name, part in parts.items()])


if __name__ == "__main__":
    ending(main)
