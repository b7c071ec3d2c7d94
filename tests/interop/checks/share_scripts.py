"""Generated scripts of raw requests, for two members of a share group on two topics.

The first topic grows and loses its oldest records. The second is compacted.
"""

import base64
import collections
import dataclasses
import itertools
import random
import time
from functools import partial
from typing import Any

from raw import Connection, Message, batch
from transactions import settled, until

GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
UNKNOWN_SERVER_ERROR, INVALID_RECORD_STATE = -1, 121
GROUP = 32
HOUR_MS = 3_600_000
COMPACTED = {"cleanup.policy": "compact", "segment.ms": str(HOUR_MS), "min.cleanable.dirty.ratio": "0"}
CHANGES = [
    *(("share.delivery.count.limit", limit) for limit in ("2", "2", "3", "5", "10")),
    *(("share.renew.acknowledge.enable", is_on) for is_on in ("true", "false")),
]
LOCKS = [("share.partition.max.record.locks", locks) for locks in ("100", "100", "2000")]
# Kafka reads from one segment at a time. Each new segment starts with a record of this size, and no fetch has room for
# more, so that both brokers stop there.
BORDER_BYTES = 2000
PLAYS = itertools.count()

# A partition's index, an offset and its delivery count.
Delivery = tuple[int, int, int]


@dataclasses.dataclass(eq=False)
class Partition:
    topic: str
    topic_id: bytes
    index: int
    is_compacted: bool = False
    start: int = 0
    end: int = 0
    # The first offset of each batch.
    batches: list[int] = dataclasses.field(default_factory=list)
    # Whether it has lost no record.
    is_whole: bool = True
    # Whether the broker has had a fetch for it since it started.
    is_loaded: bool = False
    # Whether a restart keeps its state. Kafka stores `latest` only with the first acknowledgement.
    is_kept: bool = True


@dataclasses.dataclass
class Member:
    id: str
    epoch: int = 0
    held: dict[Partition, set[int]] = dataclasses.field(default_factory=lambda: collections.defaultdict(set))


class Play:
    """One script on one broker. Its choices depend on the seed and on the broker's answers."""

    def __init__(self, seed: str, pause: float = 0, model: Play | None = None) -> None:
        """The broker gets `pause` seconds for what it does after an answer, and time for the records of `model`."""
        self.seed, self.random, self.pause, self.model = seed, random.Random(seed), pause, model
        self.name = f"shares-{seed}-{next(PLAYS)}"
        ids = (base64.urlsafe_b64encode(self.random.randbytes(16)).decode()[:22] for _ in range(2))
        self.members = [Member(id_) for id_ in ids]
        self.partitions: list[Partition] = []
        # If the records that fill its window vanish, Kafka stalls. So a script either fills it or removes them.
        self.limits_locks = self.random.random() < 0.3
        self.has_restarted = False
        self.configs: dict[str, str] = {}
        self.compactions = 0
        self.lines: list[str] = []
        # The number of records that each step has acquired.
        self.counts: collections.Counter[int] = collections.Counter()

    def begin(self, connection: Connection) -> None:
        """Creates the topics with some records, and the group."""
        self.ask = connection.ask
        self.create(self.name, self.random.randint(1, 2), {})
        self.create(f"{self.name}-compacted", 1, COMPACTED)
        for partition in self.partitions:
            for _ in range(self.random.randint(1, 4)):
                self.produce(self.members[0], partition)
            if self.random.random() < 0.3:
                self.clean(self.members[0], partition)

        settled(lambda: self.ask("FindCoordinator", 3, Key=self.name))
        reset = self.random.choice(["earliest", "earliest", "latest"])
        self.set_config("share.auto.offset.reset", reset)
        for partition in self.partitions:
            partition.is_kept = reset == "earliest"

        if is_altered := self.random.random() < 0.3:
            # Kafka would start an omitted partition at offset 0, whereas we apply the reset policy.
            indexes = [it.index for it in self.partitions if not it.is_compacted]
            starts = [{"PartitionIndex": index, "StartOffset": int(index == 0)} for index in indexes]
            offsets = [{"TopicName": self.name, "Partitions": starts}]
            settled(lambda: self.ask("AlterShareGroupOffsets", 0, GroupId=self.name, Topics=offsets))
        self.join()
        self.lines.append(f"{len(self.partitions)} partitions, {reset}, altered: {is_altered}")

    def resume(self, connection: Connection) -> None:
        """Goes on after the broker has been killed and started again."""
        self.ask = connection.ask
        self.members = [Member(member.id) for member in self.members]
        self.join()
        for partition in self.partitions:
            self.wait_for(partition)
            # Warm the cache. On a busy machine, our broker would respond to a share fetch before a slow read completes.
            if partition.start < partition.end:
                until(partial(self.read, partition, partition.start), lambda answer: bool(answer["Records"]))
            # Kafka may forget a deletion, and it stalls if the records whose locks it has lost are gone.
            partition.is_kept = partition.is_whole and (partition.is_kept or not partition.is_loaded)
            partition.is_loaded = False
        self.has_restarted = True
        self.lines.append("restart")

    def run(self, count: int) -> None:
        often = {self.produce: 10, self.fetch: 20, self.acknowledge: 20}
        rare = {self.close: 2, self.drain: 1, self.grow: 1, self.clean: 4, self.configure: 3}
        steps = often | rare
        # A script stays with a partition for a while, so that records come back several times.
        partition = None
        for _ in range(count):
            if not partition or self.random.random() < 0.2:
                partition = self.random.choice(self.comparable() or [self.add_partition()])
            step = self.random.choices(list(steps), list(steps.values()))[0]
            number = self.random.randrange(len(self.members))
            result = step(self.members[number], partition)
            self.lines.append(
                f"member {number}, partition {self.partitions.index(partition)}: {step.__name__} {result}"
            )

    def produce(self, _: Member, partition: Partition) -> Any:
        # Compaction removes the records of the key `stale`.
        count = self.random.choice([1, 2, 3, 4, 5, 6, 120])
        share = self.random.choice([0, 0.5, 1, 1])
        keys = [b"stale" if self.random.random() < share else b"%d" % (partition.end + n) for n in range(count)]
        values = [self.stale_value() if key == b"stale" else b"x" for key in keys]
        return count, share, "->", self.append(partition, keys, values)

    def fetch(self, member: Member, partition: Partition) -> Any:
        most_bytes = BORDER_BYTES if partition.is_compacted else 1 << 20
        wish = {
            "MaxRecords": self.random.choice([1, 3, 8, 100]),
            "BatchSize": self.random.choice([1, 4, 100]),
            "MaxBytes": self.random.choices([int(not partition.is_loaded), 1, most_bytes], [1, 2, 17])[0],
            "ShareAcquireMode": int(self.random.random() < 0.3),
        }
        if member.epoch and self.random.random() < 0.05:
            answer = self.send("ShareFetch", member, [partition], ShareSessionEpoch=member.epoch + 1, **wish)
            return "out of turn ->", answer[0]["ErrorCode"]

        # Kafka answers without records if it has just learned that some were deleted.
        for _ in range(2 if self.awaits_records() else 1):
            codes, got = self.acquire(member, [partition], wish)
            if got:
                break
        return wish, "->", codes, got

    def drain(self, member: Member, _: Partition) -> Any:
        """Fetches from all partitions of the first topic. Each broker serves them in an order of its own."""
        partitions = [it for it in self.comparable() if not it.is_compacted]
        wish = {"MaxRecords": 10_000, "BatchSize": 100, "MaxBytes": 1 << 20}
        every: list[Delivery] = []
        idle = 0
        while idle < (3 if self.awaits_records() else 1):
            got = self.acquire(member, partitions, wish)[1]
            every += got
            idle += not got
        return "->", sorted(every)

    def acknowledge(self, member: Member, partition: Partition) -> Any:
        """Acknowledges some of the records that the member holds, and sometimes others."""
        held = member.held[partition]
        # Kafka judges the others by what it has last seen of the log.
        may_err = partition.is_whole and partition.is_loaded
        if held and (self.random.random() < 0.85 or not may_err):
            first = last = self.random.choice([min(held), self.random.choice(sorted(held))])
            is_all = self.random.random() < 0.3
            while last + 1 in held and (is_all or self.random.random() < 0.9):
                last += 1
        elif may_err and self.random.random() < 0.5:
            first = self.random.randint(0, partition.end + 1)
            last = first + self.random.randint(-1, 3)
        else:
            return "nothing, but fetch", self.fetch(member, partition)
        count = self.random.choice([1, 1, max(1, last - first + 1)])
        types = self.random.choices([GAP, ACCEPT, RELEASE, REJECT, RENEW], [1, 5, 12, 2, 1], k=count)
        renews = RENEW in types and self.random.random() < 0.8
        # We ignore deleted records at once. Kafka has yet to learn of them, so it refuses a forbidden renewal.
        if first < partition.start and self.configs.get("share.renew.acknowledge.enable") == "false":
            renews = False

        batches = [{"FirstOffset": first, "LastOffset": last, "AcknowledgeTypes": types}]
        code = self.send("ShareAcknowledge", member, [partition], batches, IsRenewAck=renews)[0]["ErrorCode"]
        # Kafka fails on a batch that starts with finished records and ends after the last, if none is in flight.
        code = INVALID_RECORD_STATE if code == UNKNOWN_SERVER_ERROR else code
        is_stray = not held.issuperset(range(first, last + 1))
        if not code:
            done = held & {at for at, kind in zip(range(first, last + 1), itertools.cycle(types)) if kind != RENEW}
            held -= done
            partition.is_kept |= bool(done)
        # After a restart, Kafka's code depends on the gaps in its stored state. Later deliveries must still match.
        return first, last, types, renews, "->", "any code" if is_stray and self.has_restarted else code

    def close(self, member: Member, _: Partition) -> Any:
        code = self.send("ShareAcknowledge", member, [], ShareSessionEpoch=-1)[0]["ErrorCode"]
        member.held.clear()
        # Kafka releases the records after it has answered.
        time.sleep(self.pause)
        return "->", code

    def grow(self, _member: Member, _partition: Partition) -> Any:
        return "->", self.add_partition().end

    def clean(self, _: Member, partition: Partition) -> Any:
        if self.has_restarted or (self.limits_locks and partition.is_loaded):
            return "nothing"
        partition.is_whole = False
        return self.compact(partition) if partition.is_compacted else self.trim(partition)

    def configure(self, _member: Member, _partition: Partition) -> Any:
        name, value = self.random.choice(CHANGES + LOCKS * 3 * self.limits_locks)
        self.set_config(name, value)
        self.configs[name] = value
        return name, value

    def compact(self, partition: Partition) -> Any:
        """Closes the active segment, and waits until the broker has removed its stale records."""
        old = self.stale_value()
        self.append(partition, [b"stale"] * 2, [old, self.stale_value(1)])
        self.compactions += 1
        self.append(partition, [b"%d" % partition.end], [bytes(BORDER_BYTES)])
        until(lambda: self.read(partition, 0), lambda answer: not answer["ErrorCode"] and old not in answer["Records"])
        return "compacted up to", partition.end

    def trim(self, partition: Partition) -> Any:
        """Deletes whole batches, as retention does. Kafka would deliver the deleted part of a batch."""
        offsets = [
            {"PartitionIndex": partition.index, "Offset": self.random.choice([*partition.batches, partition.end])}
        ]
        topics = [{"Name": partition.topic, "Partitions": offsets}]
        answer = self.ask("DeleteRecords", 2, Topics=topics, TimeoutMs=60_000)
        partition.start = answer["Topics"][0]["Partitions"][0]["LowWatermark"]
        return "starts at", partition.start

    def comparable(self) -> list[Partition]:
        return [it for it in self.partitions if it.is_kept or not self.has_restarted]

    def awaits_records(self) -> bool:
        step = len(self.lines)
        return bool(self.model and self.model.counts[step] > self.counts[step])

    def acquire(self, member: Member, partitions: list[Partition], wish: Message) -> tuple[set[int], list[Delivery]]:
        """Fetches from just these partitions. Returns the error codes, and the records."""
        # A busy Kafka may answer a short fetch before it has read, and it loads a partition at the first fetch.
        is_loaded = all(it.is_loaded for it in partitions)
        wait_ms = 3000 if self.awaits_records() else min(int(self.pause * 1000), 30 if is_loaded else 3000)
        others = [{"TopicId": it.topic_id, "Partitions": [it.index]} for it in self.partitions if it not in partitions]
        request = {"MaxWaitMs": wait_ms, "MinBytes": 1, "ForgottenTopicsData": others if member.epoch else [], **wish}
        answers = self.send("ShareFetch", member, partitions, **request)

        # Kafka cuts the ranges of records that come back where its own bookkeeping does.
        got = [
            (answer["PartitionIndex"], at, it["DeliveryCount"])
            for answer in answers
            for it in answer.get("AcquiredRecords", [])
            for at in range(it["FirstOffset"], it["LastOffset"] + 1)
        ]
        for partition in partitions:
            partition.is_loaded = True
            member.held[partition] |= {at for index, at, _ in got if index == partition.index}
        self.counts[len(self.lines)] += len(got)
        return {answer["ErrorCode"] for answer in answers}, got

    def send(
        self,
        api: str,
        member: Member,
        partitions: list[Partition],
        batches: list[Message] | None = None,
        **request: Any,
    ) -> list[Message]:
        """Sends a request for partitions of one topic. Returns their answers, or else the whole response."""
        named = [{"PartitionIndex": it.index, "AcknowledgementBatches": batches} for it in partitions]
        topics = [{"TopicId": it.topic_id, "Partitions": named} for it in partitions[:1]]
        request = {"ShareSessionEpoch": member.epoch, "Topics": topics, **request}
        response = self.ask(api, 2, GroupId=self.name, MemberId=member.id, **request)
        if response["ErrorCode"] in (0, UNKNOWN_SERVER_ERROR):
            member.epoch = request["ShareSessionEpoch"] + 1
        return [answer for topic in response["Responses"] for answer in topic["Partitions"]] or [response]

    def create(self, name: str, count: int, configs: dict[str, str]) -> None:
        pairs = [{"Name": key, "Value": value} for key, value in configs.items()]
        topics = [{"Name": name, "NumPartitions": count, "ReplicationFactor": 1, "Configs": pairs}]
        topic_id = self.ask("CreateTopics", 7, Topics=topics, timeoutMs=60_000)["Topics"][0]["TopicId"]
        self.partitions += [Partition(name, topic_id, index, is_compacted=bool(configs)) for index in range(count)]

    def add_partition(self) -> Partition:
        """Adds a partition with records to the first topic, before the group hears of it."""
        index = sum(not it.is_compacted for it in self.partitions)
        self.ask("CreatePartitions", 3, Topics=[{"Name": self.name, "Count": index + 1}], TimeoutMs=60_000)
        self.partitions.append(added := Partition(self.name, self.partitions[0].topic_id, index))
        self.produce(self.members[0], added)
        self.join()
        return added

    def join(self) -> None:
        """Joins until the member has all partitions."""

        def has_all(answer: Message) -> bool:
            topics = answer["Assignment"]["TopicPartitions"] if answer["Assignment"] else []
            return sum(len(topic["Partitions"]) for topic in topics) == len(self.partitions)

        names = sorted({it.topic for it in self.partitions})
        request = {"GroupId": self.name, "MemberId": self.members[0].id, "SubscribedTopicNames": names}
        until(lambda: self.ask("ShareGroupHeartbeat", 1, **request), has_all)

    def set_config(self, name: str, value: str) -> None:
        group = {"ResourceType": GROUP, "ResourceName": self.name}
        self.ask("IncrementalAlterConfigs", 1, Resources=[{**group, "Configs": [{"Name": name, "Value": value}]}])
        until(
            lambda: self.ask("DescribeConfigs", 4, Resources=[{**group, "ConfigurationKeys": [name]}])["Results"][0],
            lambda result: result["Configs"][0]["Value"] == value,
        )
        time.sleep(self.pause)

    def stale_value(self, later: int = 0) -> bytes:
        return b"<%d>" % (self.compactions + later)

    def append(self, partition: Partition, keys: list[bytes], values: list[bytes]) -> Any:
        # The records after each compaction are two hours newer, so they start a segment.
        age_ms = (100 - 2 * self.compactions) * HOUR_MS
        records = batch(-1, -1, -1, False, int(time.time() * 1000) - age_ms, values, keys)
        topics = [{"Name": partition.topic, "PartitionData": [{"Index": partition.index, "Records": records}]}]
        request = {"TransactionalId": None, "Acks": -1, "TimeoutMs": 60_000, "TopicData": topics}
        self.wait_for(partition)
        partition.batches.append(partition.end)
        partition.end += len(keys)
        return self.ask("Produce", 11, **request)["Responses"][0]["PartitionResponses"][0]["BaseOffset"]

    def wait_for(self, partition: Partition) -> None:
        until(lambda: self.read(partition, partition.end), lambda answer: not answer["ErrorCode"])

    def read(self, partition: Partition, offset: int) -> Message:
        asked = [{"Partition": partition.index, "FetchOffset": offset, "PartitionMaxBytes": 1 << 20}]
        response = self.ask("Fetch", 11, MinBytes=1 << 20, Topics=[{"Topic": partition.topic, "Partitions": asked}])
        answer: Message = response["Responses"][0]["Partitions"][0]
        return answer
