"""Plays generated scripts of raw transactional requests on Kafka and on the example broker. Error codes, epochs, offsets,
last stable offsets, aborted transactions and the states of coordinator and partitions must be equal after each step.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import itertools
import random
import threading
import time
from collections.abc import Callable
from typing import Any

from broker import Example, Kafka
from programs import Failed, check, ending
from raw import PATIENCE_S, Connection, Message, batch

PARTITIONS = (0, 1)
LONG_MS = 900_000
# The timeouts that a script waits for, in its first play and in those after a slow step.
SHORT_MS = (1000, 4000, 16_000, 64_000)
# Codes that only say "not yet": NOT_LEADER_OR_FOLLOWER, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE,
# NOT_COORDINATOR, NOT_ENOUGH_REPLICAS and CONCURRENT_TRANSACTIONS.
NOT_YET = (6, 14, 15, 16, 19, 51)
# The controller must not fence a stalled broker, whose coordinators would forget what their records do not hold.
SETTINGS = """
transaction.abort.timed.out.transaction.cleanup.interval.ms=100
broker.session.timeout.ms=900000
"""
# A version 5 commit that arrives after an abort gets INVALID_TXN_STATE from Kafka 4.4, and must get PRODUCER_FENCED from us.
LATE_COMMIT = "  late commit ->"
KAFKA_LATE_COMMIT, OUR_LATE_COMMIT = f"{LATE_COMMIT} 48", f"{LATE_COMMIT} 90"
PLAYS = itertools.count()
# Kafka verifies waiting writes together, and answers all as if they had the same version: one client may get the 48
# or 120 that suits another. So the scripts take turns to write.
WRITING = threading.Lock()


class Overtaken(Exception):
    """A transaction's short timeout may have run out inside a step, so the play proves nothing."""


@dataclasses.dataclass
class Producer:
    name: str
    # Whether it speaks the second protocol (KIP-890).
    is_new: bool
    id: int = -1
    epoch: int = -1
    sequences: dict[int, int] = dataclasses.field(default_factory=dict)


def until(ask: Callable[[], Message], is_done: Callable[[Message], bool]) -> Message:
    end = time.monotonic() + PATIENCE_S
    while not is_done(answer := ask()):
        if time.monotonic() > end:
            raise TimeoutError(f"still after {PATIENCE_S} s: {answer}")
        time.sleep(0.02)
    return answer


def settled(ask: Callable[[], Message], code: str = "ErrorCode") -> Message:
    return until(ask, lambda answer: answer[code] not in NOT_YET)


class Play:
    """One script on one broker. Its choices depend on the seed and on the broker's answers."""

    steps = 20

    def __init__(self, connection: Connection, seed: str, short_ms: int) -> None:
        self.ask, self.random, self.short_ms = connection.ask, random.Random(seed), short_ms
        self.name = f"script-{seed}-{next(PLAYS)}"
        # Two producers share an id, and fence each other.
        self.producers = [Producer(f"{self.name}-{id_}", self.random.random() < 0.5) for id_ in "aab"]
        self.numbers: dict[int, int] = {-1: -1}
        self.lines: list[str] = []

    def run(self) -> list[str]:
        # The first request for a coordinator makes Kafka create its topic.
        for kind in (0, 1):
            keys = {"KeyType": kind, "CoordinatorKeys": ["any"]}
            settled(lambda: self.ask("FindCoordinator", 4, **keys)["Coordinators"][0])  # noqa: B023
        topic = {"Name": self.name, "NumPartitions": len(PARTITIONS), "ReplicationFactor": 1}
        self.ask("CreateTopics", 7, Topics=[topic], timeoutMs=60_000)
        for partition in PARTITIONS:
            until(lambda: self.fetch(partition, 0), lambda answer: answer["ErrorCode"] == 0)  # noqa: B023
        steps = [self.init, self.add, self.produce, self.end, self.commit_offset]
        for _ in range(self.steps):
            producer = self.random.choice(self.producers)
            step = self.init if producer.id < 0 else self.random.choices(steps, [2, 3, 8, 4, 2])[0]
            start = time.monotonic()
            self.note(f"{self.producers.index(producer)} {step.__name__}", *step(producer))
            took_ms = (time.monotonic() - start) * 1000
            state = self.describe(producer)
            # A transaction with the short timeout begins in a step, and must not end before the step does.
            if state["TransactionTimeoutMs"] == self.short_ms and took_ms > 0.9 * self.short_ms:
                raise Overtaken(f"a step took {took_ms:.0f} ms")
            self.look(state)
        self.ask("DeleteTopics", 6, Topics=[{"Name": self.name}], TimeoutMs=60_000)
        return self.lines

    def note(self, *words: Any) -> None:
        self.lines.append(" ".join(map(str, words)))

    def write(self, api: str, version: int, **request: Any) -> Message:
        with WRITING:
            return self.ask(api, version, **request)

    def number(self, producer_id: int) -> int:
        """Brokers give out different producer ids, so count them in order of appearance."""
        return self.numbers.setdefault(producer_id, len(self.numbers))

    def who(self, producer: Producer) -> Message:
        epoch = max(0, producer.epoch + self.random.choices([0, -1, 1], [18, 2, 1])[0])
        producer_id = producer.id + (1 << 40) * (self.random.random() < 0.02)
        self.note("  as", self.number(producer_id), epoch)
        return {"TransactionalId": producer.name, "ProducerId": producer_id, "ProducerEpoch": epoch}

    def take(self, producer: Producer, answer: Message) -> tuple[int, ...]:
        if answer["ErrorCode"] or "ProducerId" not in answer:
            return (answer["ErrorCode"],)
        if (producer.id, producer.epoch) != (answer["ProducerId"], answer["ProducerEpoch"]):
            producer.id, producer.epoch, producer.sequences = answer["ProducerId"], answer["ProducerEpoch"], {}
        return 0, self.number(producer.id), producer.epoch

    def init(self, producer: Producer) -> tuple[Any, ...]:
        version = self.random.choice([3, 4, 5])
        timeouts = {"long": LONG_MS, "short": self.short_ms, "zero": 0, "too long": 900_001}
        timeout = self.random.choices(list(timeouts), [40, 3, 1, 1])[0]
        goes_on = producer.id >= 0 and self.random.random() < 0.6
        who = self.who(producer) if goes_on else {"TransactionalId": producer.name}
        answer = settled(lambda: self.ask("InitProducerId", version, TransactionTimeoutMs=timeouts[timeout], **who))
        return version, timeout, "->", self.take(producer, answer)

    def add(self, producer: Producer) -> tuple[Any, ...]:
        partitions = self.random.choices([[0], [1], [0, 1], [0, 9]], [3, 3, 6, 1])[0]
        request = {f"V3AndBelow{key}": value for key, value in self.who(producer).items()}
        request["V3AndBelowTopics"] = [{"Name": self.name, "Partitions": partitions}]

        def ask() -> Message:
            results = self.ask("AddPartitionsToTxn", 3, **request)["ResultsByTopicV3AndBelow"][0]["ResultsByPartition"]
            codes = sorted((result["PartitionIndex"], result["PartitionErrorCode"]) for result in results)
            return {"ErrorCode": codes[0][1], "codes": codes}

        return partitions, "->", settled(ask)["codes"]

    def next_batch(self, producer: Producer, who: Message, partition: int) -> tuple[int, bool]:
        """Chooses a batch's sequence number and whether it is transactional. Both are sometimes wrong."""
        sequence = max(0, producer.sequences.get(partition, 0) + self.random.choices([0, -1, 1], [12, 2, 1])[0])
        # Nothing verifies the epoch of a non-transactional batch. If the coordinator has not issued it yet, Kafka's
        # partition then rejects the next transaction's marker, and the coordinator retries forever.
        return sequence, self.random.random() < 0.95 or who["ProducerEpoch"] > self.describe(producer)["ProducerEpoch"]

    def produce(self, producer: Producer) -> tuple[Any, ...]:
        version = 12 if producer.is_new else self.random.choice([9, 11])
        partition, who = self.random.choice(PARTITIONS), self.who(producer)
        sequence, transactional = self.next_batch(producer, who, partition)
        records = batch(who["ProducerId"], who["ProducerEpoch"], sequence, transactional, int(time.time() * 1000))
        topics = [{"Name": self.name, "PartitionData": [{"Index": partition, "Records": records}]}]
        name = producer.name if self.random.random() < 0.97 else None

        def ask() -> Message:
            response = self.write("Produce", version, TransactionalId=name, Acks=-1, TimeoutMs=60_000, TopicData=topics)
            answer: Message = response["Responses"][0]["PartitionResponses"][0]
            return answer

        answer = settled(ask)
        if answer["ErrorCode"] == 0:
            producer.sequences[partition] = sequence + 1
        asked = f"v{version} partition {partition} sequence {sequence} transactional {transactional} id {bool(name)}"
        return asked, "->", answer["ErrorCode"], answer["BaseOffset"]

    def end(self, producer: Producer) -> tuple[Any, ...]:
        version, who = 5 if producer.is_new else self.random.choice([3, 4]), self.who(producer)
        first = self.random.random() < 0.5
        # Once, repeated, or contradicted.
        ends = self.random.choices([[first], [first, first], [first, not first]], [4, 1, 1])[0]
        answers = []
        state = self.describe(producer)
        for commit in ends:
            answer = settled(lambda: self.ask("EndTxn", version, Committed=commit, **who))  # noqa: B023
            is_stale = any(who[key] != state[key] for key in ("ProducerId", "ProducerEpoch"))
            if version == 5 and commit and is_stale and state["TransactionState"] == "CompleteAbort":
                self.note(LATE_COMMIT, *self.take(producer, answer))
            else:
                answers.append(self.take(producer, answer))
            state = self.describe(producer)
        return version, ends, "->", answers

    def commit_offset(self, producer: Producer) -> tuple[Any, ...]:
        version, who = 5 if producer.is_new else self.random.choice([3, 4]), self.who(producer)
        added = None
        if not producer.is_new and self.random.random() < 0.8:
            added = settled(lambda: self.ask("AddOffsetsToTxn", 3, GroupId=self.name, **who))["ErrorCode"]
        offsets = [{"PartitionIndex": 0, "CommittedOffset": len(self.lines)}]
        request = {"GroupId": self.name, "Topics": [{"Name": self.name, "Partitions": offsets}], **who}
        answer = settled(lambda: self.write("TxnOffsetCommit", version, **request)["Topics"][0]["Partitions"][0])
        return version, "->", added, answer["ErrorCode"]

    def describe(self, producer: Producer) -> Message:
        """Waits for the markers, and for the end of a transaction with the short timeout."""

        def is_done(state: Message) -> bool:
            status = state["TransactionState"]
            times_out = status == "Ongoing" and state["TransactionTimeoutMs"] == self.short_ms
            return state["ErrorCode"] not in NOT_YET and not status.startswith("Prepare") and not times_out

        names = [producer.name]
        return until(
            lambda: self.ask("DescribeTransactions", 0, TransactionalIds=names)["TransactionStates"][0], is_done
        )

    def fetch(self, partition: int, offset: int) -> Message:
        asked = {"Partition": partition, "FetchOffset": offset, "PartitionMaxBytes": 1 << 20}
        response = self.ask("Fetch", 12, IsolationLevel=1, Topics=[{"Topic": self.name, "Partitions": [asked]}])
        answer: Message = response["Responses"][0]["Partitions"][0]
        return answer

    def look(self, state: Message) -> None:
        topics = sorted((topic["Topic"] == self.name, sorted(topic["Partitions"])) for topic in state["Topics"])
        self.note("    state", state["ErrorCode"], state["TransactionState"], state["ProducerEpoch"], topics)
        for partition in PARTITIONS:
            end = self.fetch(partition, 0)["HighWatermark"]
            offset = self.random.randint(0, end)
            read = self.fetch(partition, offset)
            aborted = [(self.number(a["ProducerId"]), a["FirstOffset"]) for a in read["AbortedTransactions"] or []]
            size = len(read["Records"])
            self.note("    from", offset, "to", read["LastStableOffset"], "of", end, size, "bytes, aborted", aborted)
        keys = ("ProducerEpoch", "LastSequence", "CurrentTxnStartOffset")
        for active in self.active_producers():
            self.note("    producers", sorted((self.number(p["ProducerId"]), *map(p.get, keys)) for p in active))
        self.look_at_group()

    def active_producers(self) -> list[list[Message]]:
        response = self.ask("DescribeProducers", 0, Topics=[{"Name": self.name, "PartitionIndexes": PARTITIONS}])
        return [answer["ActiveProducers"] for answer in response["Topics"][0]["Partitions"]]

    def look_at_group(self) -> None:
        groups = [{"GroupId": self.name, "Topics": [{"Name": self.name, "PartitionIndexes": [0]}]}]
        group = settled(lambda: self.ask("OffsetFetch", 8, Groups=groups, RequireStable=True)["Groups"][0])
        offset_ = group["Topics"][0]["Partitions"][0]
        self.note("    committed", offset_["ErrorCode"], offset_["CommittedOffset"])


Script = Callable[[Connection, str, int], Play]


def play(address: str, seed: str, *, may_stall: bool, script: Script = Play) -> list[str]:
    """Plays a script. After a slow step, or a stall of Kafka, it starts again with a new topic, new ids and more time."""
    for short_ms in SHORT_MS:
        try:
            with contextlib.closing(Connection(address)) as connection:
                return script(connection, seed, short_ms).run()
        except Overtaken as slow:
            print(f"script {seed} on {address}: {slow}", flush=True)
        except TimeoutError as stall:
            check(may_stall, f"script {seed} stalled on our broker: {stall}")
            print(f"script {seed} stalled on {address}: {stall}", flush=True)
    raise Failed(f"script {seed} did not end in {len(SHORT_MS)} plays on {address}")


def differs(kafka: str, mine: list[str], seed: str, script: Script = Play) -> bool:
    """Prints each play's first difference. Kafka has timeouts and races of its own, so it gets three plays."""
    for attempt in (1, 2, 3):
        theirs = play(kafka, seed, may_stall=True, script=script)
        theirs = [OUR_LATE_COMMIT if line == KAFKA_LATE_COMMIT else line for line in theirs]
        if theirs == mine:
            return False
        at = next(at for at, pair in enumerate(zip(theirs, mine, strict=False)) if pair[0] != pair[1])
        steps = [line for line in theirs[:at] if attempt == 3 and not line.startswith("    ")]
        lines = [f"script {seed}, play {attempt} of 3:", *steps, f"Kafka: {theirs[at]}", f"ours:  {mine[at]}\n"]
        print("\n".join(lines), flush=True)
    return True


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--scripts", type=int, default=50)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    parser.add_argument("--replay", nargs="+", metavar="SEED.NUMBER", help="play only these scripts, such as 1.296")
    parser.add_argument("--program", help="the `kafka-wire` binary, instead of building it")
    arguments = parser.parse_args()
    seeds = arguments.replay or [f"{arguments.seed}.{number}" for number in range(arguments.scripts)]
    example = Example(arguments.program, ["--config", "offsets.topic.num.partitions=1"])
    with Kafka(SETTINGS) as kafka, example as ours, concurrent.futures.ThreadPoolExecutor(8) as pool:
        results = pool.map(lambda seed: differs(kafka.address, play(ours.address, seed, may_stall=False), seed), seeds)
        found = list(itertools.compress(seeds, results))
    check(not found, f"{len(found)} of {len(seeds)} scripts differ; to see them again: --replay {' '.join(found)}")
    which = "" if arguments.replay else f" with seed {arguments.seed}"
    print(f"{len(seeds)} scripts of {Play.steps} steps{which}: no difference")


if __name__ == "__main__":
    ending(main)
