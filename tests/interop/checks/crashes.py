"""Keeps a broker busy while it is killed, replaced, or cannot write, and compares what it has afterwards."""

import concurrent.futures
import contextlib
import random
import resource
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any

from hosts import client_settings
from programs import HERE, JAVA, PYTHON, Failed, check, run, settled, tail
from raw import Connection, Message, batch
from stores import Brokers

COPIES = {"java": [*JAVA, "Copy"], "librdkafka": [PYTHON, str(HERE / "clients/confluent_copy.py")]}
PARTITIONS = (0, 1)
# The exit code of a copy whose transaction has timed out or was aborted.
GAVE_UP = 75
# NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT and KAFKA_STORAGE_ERROR.
RETRIABLE = (6, 7, 56)
PATIENCE_S = 180


def ask(address: str, api: str, version: int, **request: Any) -> Message:
    with contextlib.closing(Connection(address)) as connection:
        return connection.ask(api, version, **request)


def create(address: str, name: str, partitions: int, **configs: str) -> None:
    entries = [{"Name": key.replace("_", "."), "Value": value} for key, value in configs.items()]
    topic = {"Name": name, "NumPartitions": partitions, "ReplicationFactor": 1, "Configs": entries}
    created = ask(address, "CreateTopics", 7, Topics=[topic], timeoutMs=60_000)["Topics"][0]
    check(created["ErrorCode"] == 0, f"{name} was not created: {created}")


def values(address: str, topic: str, partition: int) -> list[str]:
    """What a consumer with `read_committed` gets."""
    command = ["kcat", "-b", address, "-t", topic, "-p", str(partition), "-C", "-e", "-q", "-o", "beginning"]
    return run([*command, "-Xisolation.level=read_committed", "-Xfetch.wait.max.ms=10"]).decode().splitlines()


def committed(address: str, group: str, topic: str, partitions: Sequence[int]) -> list[int]:
    asked = [{"Name": topic, "PartitionIndexes": list(partitions)}]
    topics = ask(address, "OffsetFetch", 7, GroupId=group, Topics=asked)["Topics"]
    found = {one["PartitionIndex"]: one["CommittedOffset"] for each in topics for one in each["Partitions"]}
    return [found.get(partition, -1) for partition in partitions]


class Feeder:
    """An idempotent producer to the topic `in`. It sends each batch until it is acknowledged, at the expected offset."""

    def __init__(self, brokers: Brokers, padding: int = 0) -> None:
        self.brokers, self.padding = brokers, "." * padding
        self.sent: dict[int, list[str]] = {partition: [] for partition in PARTITIONS}

        def init() -> Message:
            return ask(brokers.newest.address, "InitProducerId", 4, TransactionTimeoutMs=60_000)

        self.producer_id = settled(init, lambda answer: answer["ErrorCode"] == 0)["ProducerId"]

    def attempt(self, partition: int) -> int:
        """Sends the next batch once, and returns the error code."""
        sent = self.sent[partition]
        new = [f'{{"{partition}-{number}":"{self.padding}"}}' for number in range(len(sent), len(sent) + 3)]
        records = batch(self.producer_id, 0, len(sent), False, int(time.time() * 1000), [one.encode() for one in new])
        data = [{"Name": "in", "PartitionData": [{"Index": partition, "Records": records}]}]
        response = ask(self.brokers.newest.address, "Produce", 9, Acks=-1, TimeoutMs=30_000, TopicData=data)

        answer = response["Responses"][0]["PartitionResponses"][0]
        check(answer["ErrorCode"] in (0, *RETRIABLE), f"the producer got {answer}")
        if answer["ErrorCode"] == 0:
            check(answer["BaseOffset"] == len(sent), f"after {len(sent)} records, the producer got {answer}")
            sent.extend(new)
        return int(answer["ErrorCode"])

    def send(self, partition: int) -> None:
        end = time.monotonic() + PATIENCE_S
        while time.monotonic() < end:
            with contextlib.suppress(OSError):
                if self.attempt(partition) == 0:
                    return
            time.sleep(0.1)
        raise Failed(f"no acknowledgement for {PATIENCE_S} s")

    def compare(self, topic: str) -> None:
        for partition, sent in self.sent.items():
            # The markers of the last transaction may still be under way.
            def read(partition: int = partition) -> list[str]:
                return values(self.brokers.newest.address, topic, partition)

            def is_final(found: list[str], sent: list[str] = sent) -> bool:
                return found == sent or found != sent[: len(found)]

            found = settled(read, is_final)
            check(found == sent, f"{topic}-{partition} has {[one[:12] for one in found]}, not {len(sent)} in order")


class Copy:
    """A client that copies `in` to `out` in transactions. If it gives up, another goes on."""

    def __init__(self, brokers: Brokers, client: str) -> None:
        self.brokers, self.restarts = brokers, 0
        self.command = [*COPIES[client], ",".join(f"127.0.0.1:{port}" for port in brokers.ports)]
        if client == "librdkafka":
            self.command += client_settings(client)
        self.output = brokers.folder / "client"
        self.start()

    def start(self) -> None:
        with self.output.open("wb") as output:
            self.process = subprocess.Popen(self.command, stdout=output, stderr=output)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()

    def catch_up(self, feeder: Feeder) -> None:
        """Waits until the client has committed all that was sent."""
        address, ends = self.brokers.newest.address, [len(sent) for sent in feeder.sent.values()]
        end = time.monotonic() + PATIENCE_S
        while (found := committed(address, "copy", "in", PARTITIONS)) != ends:
            words = tail(self.output.read_bytes())
            check(time.monotonic() < end, f"the client has committed {found} of {ends}:\n{words}")
            if self.process.poll() is not None:
                check(self.process.returncode == GAVE_UP, f"the client met a fatal error:\n{words}")
                self.replace(address)
            time.sleep(0.1)

    def replace(self, address: str) -> None:
        # The group would wait for the old member until its session ends.
        members = ask(address, "DescribeGroups", 5, Groups=["copy"])["Groups"][0]["Members"]
        ask(address, "LeaveGroup", 4, GroupId="copy", Members=[{"MemberId": one["MemberId"]} for one in members])
        self.restarts += 1
        self.start()


def kill(brokers: Brokers) -> None:
    brokers.newest.kill()
    brokers.start()


def take_over(brokers: Brokers, is_frozen: bool = False) -> None:
    """Starts a second broker while the first still runs. The first must end by itself, and say why."""
    first = brokers.newest
    if is_frozen:
        first.process.send_signal(signal.SIGSTOP)
    brokers.start(brokers.ports[1])
    first.process.send_signal(signal.SIGCONT)

    check(first.process.wait(PATIENCE_S) == 2, f"the first broker ended with {first.process.returncode}")
    check("taken over" in first.output.read_text(), "the first broker does not say why it has stopped")


def take_over_from_frozen(brokers: Brokers) -> None:
    take_over(brokers, is_frozen=True)


def copy_exactly_once(
    brokers: Brokers, client: str, faults: Sequence[Callable[[Brokers], None]], seed: int, **configs: str
) -> str:
    moments = random.Random(f"{seed} {client}")
    for topic in ("in", "out"):
        create(brokers.newest.address, topic, len(PARTITIONS), **configs)
    feeder = Feeder(brokers)

    with contextlib.closing(Copy(brokers, client)) as copy:
        for partition in PARTITIONS:
            feeder.send(partition)
        copy.catch_up(feeder)

        for fault in faults:
            feed_during(feeder, fault, moments.uniform(0.05, 0.8))
            copy.catch_up(feeder)

    # The last broker reads all from the store.
    kill(brokers)
    feeder.compare("in")
    feeder.compare("out")
    count = sum(map(len, feeder.sent.values()))
    return f"{client} copied {count} records through {len(faults)} faults, and gave up {copy.restarts} times"


def feed_during(feeder: Feeder, fault: Callable[[Brokers], None], delay: float) -> None:
    """Produces from `delay` seconds before the fault until it is over."""
    is_over = threading.Event()

    def feed() -> None:
        while not is_over.wait(0.01):
            for partition in PARTITIONS:
                feeder.send(partition)

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        feeding = pool.submit(feed)
        try:
            time.sleep(delay)
            fault(feeder.brokers)
        finally:
            is_over.set()
        feeding.result()


def writes_fail_for_a_while(brokers: Brokers) -> str:
    """Limits the size of the broker's files, as a full disk does."""
    broker = brokers.newest
    create(broker.address, "in", len(PARTITIONS))
    feeder = Feeder(brokers, padding=2000)
    for partition in PARTITIONS:
        feeder.send(partition)

    before = resource.prlimit(broker.process.pid, resource.RLIMIT_FSIZE)
    largest = max(file.stat().st_size for file in brokers.folder.iterdir() if file.name != "data-reserve")
    resource.prlimit(broker.process.pid, resource.RLIMIT_FSIZE, (largest + 300_000, before[1]))
    refusals = 0
    while refusals < 4:
        check(len(feeder.sent[0]) < 3000, "no write fails")
        refusals += sum(feeder.attempt(partition) != 0 for partition in PARTITIONS)
    acknowledged = len(feeder.sent[0])

    resource.prlimit(broker.process.pid, resource.RLIMIT_FSIZE, before)
    for partition in PARTITIONS * 5:
        feeder.send(partition)
    feeder.compare("in")
    check(broker.process.poll() is None, "the broker has ended")

    kill(brokers)
    feeder.compare("in")
    return f"writes failed after {acknowledged} records, and then worked again"
