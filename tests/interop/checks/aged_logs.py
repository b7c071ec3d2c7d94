"""The logs of the `aged` check. Each scenario writes a topic, has the broker clean it, and tracks what must remain."""

import dataclasses
import random
import time
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from crashes import ask, create
from programs import check, settled
from raw import Message, batch
from records import expect
from stored_features import IN_2023, TOPIC, accepted, append, records

SEGMENT_MS = 600_000
# No batch of these logs is larger, and compaction merges blocks only up to this size.
MAX_BLOCK_BYTES = 256 << 10
MIN_BLOCKS = 8
CLEANING_TIMEOUT_S = 180


class Record(NamedTuple):
    offset: int
    key: bytes
    value: bytes | None


@dataclasses.dataclass
class Producer:
    transactional_id: str | None = None
    id: int = -1
    epoch: int = -1
    sequence: int = -1


class Log:
    """A topic with one partition. `expected` holds the records that a `read_committed` consumer must receive.

    Cleaning is off until a scenario turns it on, so the log's layout does not depend on when the cleaner runs.
    """

    def __init__(self, address: str, topic: str, seed: int) -> None:
        self.address, self.topic = address, topic
        self.random = random.Random(f"{seed} {topic}")
        self.timestamp = int(time.time() * 1000)
        self.expected: list[Record] = []
        create(address, topic, 1, retention_ms="-1", segment_ms=str(SEGMENT_MS), min_cleanable_dirty_ratio="0")
        # Kafka creates the partition after it has responded. This read waits for it.
        records(address, topic)

    def batches(self, count: int, keys: int) -> Iterator[list[bytes]]:
        """Yields the keys of `count` batches of mixed sizes, drawn from `keys` distinct keys."""
        # The seed changes only the order of the sizes, so that every seed fills enough blocks.
        sizes = [(1, 3, 30, 100)[number % 4] for number in range(count)]
        for size in self.random.sample(sizes, count):
            yield [b"key-%d" % self.random.randrange(keys) for _ in range(size)]

    def produce(self, keys: Sequence[bytes], producer: Producer) -> list[Record]:
        """Appends one batch. A tenth of the records are tombstones, and a quarter of the batches use gzip."""
        values = [None if self.random.random() < 0.1 else self.random.randbytes(1000).hex().encode() for _ in keys]
        is_transactional, gzipped = producer.transactional_id is not None, self.random.random() < 0.25
        data = batch(
            producer.id, producer.epoch, producer.sequence, is_transactional, self.timestamp, values, keys, gzipped
        )
        base = append(self.address, self.topic, data, producer.transactional_id)
        producer.sequence += len(keys)
        return [Record(base + index, key, values[index]) for index, key in enumerate(keys)]

    def write(self, count: int, keys: int) -> None:
        for batch_keys in self.batches(count, keys):
            self.expected += self.produce(batch_keys, Producer())

    def write_transactions(self, rounds: int, keys: int) -> None:
        """In each round, three producers interleave their batches. Then one of them aborts, and the others commit.

        Aborted transactions never overlap, because KafkaJS would deliver some of their records, from Kafka too.
        """
        producers = [self.init_producer(f"{self.topic}-{number}") for number in range(3)]
        for _ in range(rounds):
            written: dict[int, list[Record]] = {producer.id: [] for producer in producers}
            for producer in producers:
                self.begin(producer)
            for batch_keys in self.batches(12, keys):
                producer = self.random.choice(producers)
                written[producer.id] += self.produce(batch_keys, producer)

            aborting = self.random.choice(producers)
            for producer in producers:
                accepted(self.address, "EndTxn", 3, Committed=producer is not aborting, **self.ids(producer))
                if producer is not aborting:
                    self.expected += written[producer.id]
        self.expected.sort()

    def init_producer(self, name: str) -> Producer:
        # Kafka creates its transaction log on the first lookup.
        accepted(self.address, "FindCoordinator", 3, Key=name, KeyType=1)
        found = accepted(self.address, "InitProducerId", 4, TransactionalId=name, TransactionTimeoutMs=900_000)
        return Producer(name, found["ProducerId"], found["ProducerEpoch"], sequence=0)

    def begin(self, producer: Producer) -> None:
        fields = self.ids(producer) | {"Topics": [{"Name": self.topic, "Partitions": [0]}]}
        request = {f"V3AndBelow{name}": value for name, value in fields.items()}

        def add_partition() -> int:
            topics = ask(self.address, "AddPartitionsToTxn", 3, **request)["ResultsByTopicV3AndBelow"]
            return int(topics[0]["ResultsByPartition"][0]["PartitionErrorCode"])

        expect("the error code of AddPartitionsToTxn", 0, settled(add_partition, lambda code: code == 0))

    def ids(self, producer: Producer) -> Message:
        return {
            "TransactionalId": producer.transactional_id,
            "ProducerId": producer.id,
            "ProducerEpoch": producer.epoch,
        }

    def roll(self) -> None:
        """Starts a segment, by writing a record whose timestamp is more than `segment.ms` ahead."""
        self.timestamp = int(time.time() * 1000) + 2 * SEGMENT_MS
        self.expected += self.produce([b"roll"], Producer())

    def compact(self) -> None:
        """Compacts everything written so far. Later records stay in the active segment, which is not compacted."""
        self.expected = sorted({record.key: record for record in self.expected}.values())
        self.roll()
        self.configure("cleanup.policy", "compact")

    def configure(self, name: str, value: str) -> None:
        resource = {"ResourceType": TOPIC, "ResourceName": self.topic, "Configs": [{"Name": name, "Value": value}]}
        response = ask(self.address, "IncrementalAlterConfigs", 1, Resources=[resource])
        check(response["Responses"][0]["ErrorCode"] == 0, f"{self.topic}: {response}")

    def wait_until_aged(self) -> None:
        """Waits until only the expected records remain, and checks that they still fill many blocks."""

        def offsets() -> list[int]:
            return [int(line.split()[0]) for line in records(self.address, self.topic)]

        wanted = [record.offset for record in self.expected]
        found = settled(offsets, lambda found: found == wanted, CLEANING_TIMEOUT_S)
        expect(f"the offsets of {self.topic} after cleaning", wanted, found)

        topics = [{"Topic": self.topic, "Partitions": [0]}]
        directory = ask(self.address, "DescribeLogDirs", 2, Topics=topics)["Results"][0]
        size = directory["Topics"][0]["Partitions"][0]["PartitionSize"]
        check(size >= MIN_BLOCKS * MAX_BLOCK_BYTES, f"{self.topic} has only {size} bytes")
        check(len(found) < 0.8 * found[-1], f"{self.topic} still has {len(found)} records up to offset {found[-1]}")


def batch_tails(log: Log) -> None:
    """Compaction removes the last record of each batch, so each block ends with an offset that has no record."""
    for keys in log.batches(100, keys=3000):
        log.expected += log.produce([*keys, b"counter"], Producer())
    log.compact()


def empty_batches(log: Log) -> None:
    """Compaction removes every second batch, so each block ends with an empty batch."""
    for keys in log.batches(100, keys=3000):
        log.expected += log.produce(keys, Producer())
        log.expected += log.produce([b"counter"], Producer())
    log.compact()


def hot_keys(log: Log) -> None:
    """Compaction removes about 15 MiB in a row, which leaves consecutive blocks without records."""
    log.expected += log.produce([b"first"], Producer())
    log.write(300, keys=100)
    log.write(60, keys=1_000_000)
    log.compact()


def changelog(log: Log) -> None:
    """Compaction removes the aborted records, and keeps the transaction markers."""
    log.write_transactions(15, keys=2500)
    log.compact()


def active_changelog(log: Log) -> None:
    """Aborted records follow the compacted range, so the consumer has to filter them."""
    changelog(log)
    log.write_transactions(4, keys=2500)


def deleted(log: Log) -> None:
    """DeleteRecords moves the log start offset into the middle of a batch."""
    log.write(50, keys=1000)
    log.expected = log.produce([b"split"] * 100, Producer())[50:]
    log.write(60, keys=1000)
    topics = [{"Name": log.topic, "Partitions": [{"PartitionIndex": 0, "Offset": log.expected[0].offset}]}]
    ask(log.address, "DeleteRecords", 2, Topics=topics, TimeoutMs=60_000)


def expired(log: Log) -> None:
    """Retention deletes the first segment."""
    log.timestamp = IN_2023
    log.write(50, keys=1000)
    log.expected = []
    log.roll()
    log.write(60, keys=1000)
    log.configure("retention.ms", "86400000")


SCENARIOS = {
    it.__name__: it for it in (batch_tails, empty_batches, hot_keys, changelog, active_changelog, deleted, expired)
}


def write_aged(address: str, scenario: str, seed: int) -> Log:
    log = Log(address, scenario, seed)
    SCENARIOS[scenario](log)
    log.wait_until_aged()
    return log
