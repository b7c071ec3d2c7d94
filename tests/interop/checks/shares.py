"""Plays generated scripts of raw share requests on Kafka and on the example broker. Error codes, acquired records and
their delivery counts must be equal after each step. Then real clients run on three of our nodes.
"""

import argparse
import base64
import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import random
import subprocess
import time
from typing import Any

from broker import Example, Kafka
from programs import HERE, JAVA, PYTHON, cargo, check, ending, run
from raw import Connection, Message, batch
from test_cluster import Nodes
from transactions import settled, until

STEPS = 25
RECORDS = 300
GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
UNKNOWN_SERVER_ERROR, INVALID_RECORD_STATE = -1, 121
# No lock or session runs out during a script, and members get their partitions at once.
LASTING = """
group.share.record.lock.duration.ms=600000
group.share.max.record.lock.duration.ms=600000
group.share.assignment.interval.ms=0
"""
# The seconds that Kafka gets, in each play of a script, for what it does after an answer.
PAUSES = (0.5, 2, 8)
PLAYS = itertools.count()


@dataclasses.dataclass
class Member:
    id: str
    epoch: int = 0
    held: list[int] = dataclasses.field(default_factory=list)


class Play:
    """One script on one broker. Its choices depend on the seed and on the broker's answers."""

    def __init__(self, connection: Connection, seed: str, pause: float) -> None:
        self.ask, self.random, self.pause = connection.ask, random.Random(seed), pause
        self.name = f"shares-{seed}-{next(PLAYS)}"
        ids = (base64.urlsafe_b64encode(self.random.randbytes(16)).decode()[:22] for _ in range(2))
        self.members = [Member(id_) for id_ in ids]
        self.topic_id: Any = None
        self.end = 0
        self.wait_ms = 0

    def run(self, expected: list[str]) -> list[str]:
        self.prepare()
        lines = []
        for at in range(STEPS):
            # A busy Kafka may answer a short fetch before it has read, so it gets time where records are expected.
            self.wait_ms = 5000 if expected and not expected[at].endswith("[])") else 30
            step = self.random.choices([self.produce, self.fetch, self.acknowledge, self.close], [4, 8, 8, 1])[0]
            number = self.random.randrange(len(self.members))
            lines.append(f"{number} {step.__name__} {step(self.members[number])}")
        return lines

    def prepare(self) -> None:
        """Creates the topic and the group, which starts at offset 0."""
        topics = [{"Name": self.name, "NumPartitions": 1, "ReplicationFactor": 1}]
        self.topic_id = self.ask("CreateTopics", 7, Topics=topics, timeoutMs=60_000)["Topics"][0]["TopicId"]
        settled(lambda: self.ask("FindCoordinator", 3, Key=self.name))
        offsets = [{"TopicName": self.name, "Partitions": [{"PartitionIndex": 0, "StartOffset": 0}]}]
        until(
            lambda: self.ask("AlterShareGroupOffsets", 0, GroupId=self.name, Topics=offsets),
            lambda answer: any(not topic["Partitions"][0]["ErrorCode"] for topic in answer["Responses"]),
        )
        join = {"GroupId": self.name, "MemberId": self.members[0].id, "SubscribedTopicNames": [self.name]}
        until(
            lambda: self.ask("ShareGroupHeartbeat", 1, **join),
            lambda answer: bool(answer["Assignment"] and answer["Assignment"]["TopicPartitions"]),
        )
        # Kafka loads the partition at the first fetch.
        self.send("ShareFetch", self.members[0], [], MaxRecords=1, BatchSize=1, MaxWaitMs=int(self.pause * 1000))

    def send(self, api: str, member: Member, batches: list[Message], **request: Any) -> Message:
        """Returns the partition's answer, or else the whole response."""
        topics = [{"TopicId": self.topic_id, "Partitions": [{"PartitionIndex": 0, "AcknowledgementBatches": batches}]}]
        request = {"ShareSessionEpoch": member.epoch, "Topics": topics, **request}
        response = self.ask(api, 2, GroupId=self.name, MemberId=member.id, **request)
        if response["ErrorCode"] in (0, UNKNOWN_SERVER_ERROR):
            member.epoch = request["ShareSessionEpoch"] + 1
        answer: Message = next((p for topic in response["Responses"] for p in topic["Partitions"]), response)
        return answer

    def produce(self, _: Member) -> tuple[Any, ...]:
        count = self.random.randint(1, 6)
        records = batch(-1, -1, -1, False, int(time.time() * 1000), [b"x"] * count)
        topics = [{"Name": self.name, "PartitionData": [{"Index": 0, "Records": records}]}]
        request = {"TransactionalId": None, "Acks": -1, "TimeoutMs": 60_000, "TopicData": topics}
        answer = settled(lambda: self.ask("Produce", 11, **request)["Responses"][0]["PartitionResponses"][0])
        self.end += count
        return count, "->", answer["BaseOffset"]

    def fetch(self, member: Member) -> tuple[Any, ...]:
        wish = {
            "MaxRecords": self.random.choice([1, 3, 8, 100]),
            "BatchSize": self.random.choice([1, 4, 100]),
            "ShareAcquireMode": int(self.random.random() < 0.3),
        }
        if member.epoch and self.random.random() < 0.05:
            wish["ShareSessionEpoch"] = member.epoch + 1
        answer = self.send("ShareFetch", member, [], MaxWaitMs=self.wait_ms, MinBytes=1, **wish)

        # Kafka cuts the ranges of records that come back where its own bookkeeping does.
        ranges = answer.get("AcquiredRecords", [])
        got = [(at, it["DeliveryCount"]) for it in ranges for at in range(it["FirstOffset"], it["LastOffset"] + 1)]
        member.held = sorted({*member.held, *(at for at, _ in got)})
        return wish, "->", answer["ErrorCode"], got

    def acknowledge(self, member: Member) -> tuple[Any, ...]:
        """Acknowledges some of the records that the member holds, and sometimes others."""
        if member.held and self.random.random() < 0.85:
            first = last = self.random.choice([member.held[0], self.random.choice(member.held)])
            while last + 1 in member.held and self.random.random() < 0.9:
                last += 1
        else:
            first = self.random.randint(0, self.end + 1)
            last = first + self.random.randint(-1, 3)
        count = self.random.choice([1, 1, max(1, last - first + 1)])
        types = self.random.choices([GAP, ACCEPT, RELEASE, REJECT, RENEW], [1, 5, 12, 2, 1], k=count)
        renews = RENEW in types and self.random.random() < 0.8

        batches = [{"FirstOffset": first, "LastOffset": last, "AcknowledgeTypes": types}]
        code = self.send("ShareAcknowledge", member, batches, IsRenewAck=renews)["ErrorCode"]
        # Kafka fails on a batch that starts with finished records and ends after the last, if none is in flight.
        code = INVALID_RECORD_STATE if code == UNKNOWN_SERVER_ERROR else code
        if not code:
            kinds = zip(range(first, last + 1), itertools.cycle(types))
            member.held = sorted({*member.held} - {at for at, kind in kinds if kind != RENEW})
        return first, last, types, renews, "->", code

    def close(self, member: Member) -> tuple[Any, ...]:
        code = self.send("ShareAcknowledge", member, [], ShareSessionEpoch=-1, Topics=[])["ErrorCode"]
        member.held = []
        # Kafka releases the records after it has answered.
        time.sleep(self.pause)
        return "->", code


def play(address: str, seed: str, expected: list[str], pause: float) -> list[str]:
    with contextlib.closing(Connection(address)) as connection:
        return Play(connection, seed, pause).run(expected)


def differs(kafka: str, ours: str, seed: str) -> bool:
    """Prints the first difference. Kafka has races of its own, so it gets several plays, each more patient."""
    mine = play(ours, seed, [], 0)
    for pause in PAUSES:
        if (theirs := play(kafka, seed, mine, pause)) == mine:
            return False
    at = next(at for at, pair in enumerate(zip(theirs, mine, strict=True)) if pair[0] != pair[1])
    print("\n".join([f"script {seed}:", *theirs[:at], f"Kafka: {theirs[at]}", f"ours:  {mine[at]}\n"]), flush=True)
    return True


def scripts(program: str, kafka: str, seeds: list[str]) -> None:
    options = ["--config", "group.share.record.lock.duration.ms=60000"]
    with Example(program, options) as ours, concurrent.futures.ThreadPoolExecutor(24) as pool:
        found = list(itertools.compress(seeds, pool.map(lambda seed: differs(kafka, ours.address, seed), seeds)))
    check(not found, f"{len(found)} of {len(seeds)} scripts differ; to see them again: --replay {' '.join(found)}")
    print(f"{len(seeds)} scripts of {STEPS} steps: no difference")


def clients(program: str) -> None:
    """Java's share consumers, and then librdkafka's, get each record while leaders and coordinators move."""
    with Nodes(program, 3) as cluster:
        tool = [*JAVA, "org.apache.kafka.tools.consumer.group.ShareGroupCommand", "--bootstrap-server", cluster.address]
        with subprocess.Popen([*JAVA, "Mover", cluster.address, "1"], stdin=subprocess.PIPE) as mover:
            try:
                result = json.loads(run([*JAVA, "Shares", cluster.address, "jobs", str(RECORDS), "3"]))
                check(result["read"] == RECORDS and result["released"] > 0, f"Java's share consumers report {result}")

                run([*tool, "--reset-offsets", "--to-earliest", "--execute", "--topic", "jobs", "--group", "again"])
                reader = [PYTHON, str(HERE / "clients/confluent_share.py")]
                values = json.loads(run([*reader, cluster.address, "jobs", "again", str(RECORDS)], seconds=120))
                check(values == list(range(RECORDS)), f"librdkafka's share consumer has read {values}")
            finally:
                mover.communicate(b"\n")

        lines = run([*tool, "--describe", "--group", "jobs"]).decode().splitlines()
        offsets = [line.split()[-2:] for line in lines if line.startswith("jobs")]
        check(offsets == [[str(RECORDS // 3), "0"]] * 3, f"kafka-share-groups shows {lines}")
    print("the share consumers of Java and librdkafka, and kafka-share-groups: ok")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--scripts", type=int, default=16, help="with 0, Kafka does not start")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    parser.add_argument("--replay", nargs="+", metavar="SEED.NUMBER", help="play only these scripts, such as 1.296")
    parser.add_argument("--program", help="the example broker's program, instead of building it")
    arguments = parser.parse_args()
    program = arguments.program or cargo("broker")
    if seeds := arguments.replay or [f"{arguments.seed}.{number}" for number in range(arguments.scripts)]:
        with Kafka(LASTING) as kafka:
            scripts(program, kafka.address, seeds)
    clients(program)


if __name__ == "__main__":
    ending(main)
