"""What the fixtures have from number 2 on. Each feature writes its state, and reads it from a later broker."""

import contextlib
import json
import time
from typing import Protocol

from crashes import ask, committed, create
from database import Postgres
from programs import check, run, settled
from raw import Connection, Message, batch

SETTINGS = (
    "--set=authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "--set=super.users=User:ANONYMOUS",
    "--set=log.cleaner.backoff.ms=100",
)
IN_2023 = 1_700_000_000_000
ACCEPT, RELEASE, REJECT = 1, 2, 3
TOPIC, BROKER = 2, 4
PRODUCER_FENCED = 90

ALLOW = {"Principal": "User:alice", "Host": "*", "Operation": 3, "PermissionType": 3}
DENY = {"Principal": "User:bob", "Host": "10.0.0.1", "Operation": 4, "PermissionType": 2}
ENTITY = {"EntityType": "user", "EntityName": "alice"}
QUOTA = {"Key": "producer_byte_rate", "Value": 5000.0}
CONFIG = {"Name": "message.max.bytes", "Value": "2000000"}


def records(address: str, topic: str, isolation: str = "read_committed") -> list[str]:
    """Each record of partition 0, as its offset, key and value."""
    command = ["kcat", "-b", address, "-t", topic, "-p", "0", "-C", "-e", "-q", "-o", "beginning", "-f", "%o %k:%s\n"]
    return run([*command, f"-Xisolation.level={isolation}", "-Xfetch.wait.max.ms=10"]).decode().splitlines()


def append(address: str, topic: str, data: bytes, transactional_id: str | None = None) -> int:
    """Produces a batch to partition 0, and returns its base offset."""
    topics = [{"Name": topic, "PartitionData": [{"Index": 0, "Records": data}]}]
    response = ask(address, "Produce", 9, TransactionalId=transactional_id, Acks=-1, TimeoutMs=30_000, TopicData=topics)
    partition = response["Responses"][0]["PartitionResponses"][0]
    check(partition["ErrorCode"] == 0, f"{topic}: {response}")
    return int(partition["BaseOffset"])


def accepted(address: str, api: str, version: int, **request: object) -> Message:
    """Repeats a request while its coordinator is busy."""
    response: Message = settled(lambda: ask(address, api, version, **request), lambda it: it["ErrorCode"] == 0)
    check(response["ErrorCode"] == 0, f"{api}: {response}")
    return response


class CompactedTopic:
    """A store that cannot replace blocks keeps the superseded records too."""

    TOPICS = ("prices",)
    ROUNDS = (("tea:1", "milk:1"), ("tea:2", "salt:1"), ("milk:2",), ("last:1",))

    def write(self, address: str) -> None:
        create(address, "prices", 1, cleanup_policy="compact", segment_ms="100", min_cleanable_dirty_ratio="0")
        for lines in self.ROUNDS:
            run(["kcat", "-b", address, "-t", "prices", "-P", "-K:"], input="\n".join(lines).encode())
            time.sleep(0.3)

        found = settled(lambda: records(address, "prices"), lambda found: len(found) == 4, 10)
        print(f"the compacted topic keeps {len(found)} of 6 records")

    def compare(self, address: str) -> None:
        latest = ["2 tea:2", "3 salt:1", "4 milk:2", "5 last:1"]
        found = records(address, "prices")
        check(found in (latest, ["0 tea:1", "1 milk:1", *latest]), f"the compacted topic has {found}")


class ShareGroup:
    """Of six records, three are accepted, one is rejected, one is released and one is left when the member goes."""

    TOPICS = ("jobs",)

    def write(self, address: str) -> None:
        create(address, "jobs", 1, retention_ms="-1")
        append(address, "jobs", batch(-1, -1, -1, False, IN_2023, [b"job"] * 6))
        start = [{"TopicName": "jobs", "Partitions": [{"PartitionIndex": 0, "StartOffset": 0}]}]
        accepted(address, "AlterShareGroupOffsets", 0, GroupId="workers", Topics=start)

        kinds = [ACCEPT, ACCEPT, RELEASE, ACCEPT, REJECT]
        found = self.work(address, "first", [{"FirstOffset": 0, "LastOffset": 4, "AcknowledgeTypes": kinds}])
        check(list(found) == list(range(6)), f"the share group got {found}")

    def compare(self, address: str) -> None:
        found = self.work(address, "second", [])
        check(found == {2: 2, 5: 2}, f"the share group got these offsets and delivery counts: {found}")

    def work(self, address: str, member: str, acknowledgements: list[Message]) -> dict[int, int]:
        """Joins, fetches and acknowledges. Returns the delivery count of each acquired offset."""
        ids = {"GroupId": "workers", "MemberId": member}
        topic_id = ask(address, "Metadata", 12, Topics=[{"Name": "jobs"}])["Topics"][0]["TopicId"]
        accepted(address, "ShareGroupHeartbeat", 1, SubscribedTopicNames=["jobs"], **ids)

        with contextlib.closing(Connection(address)) as connection:

            def send(api: str, epoch: int, batches: list[Message], **request: int) -> Message:
                partitions = [{"PartitionIndex": 0, "AcknowledgementBatches": batches}]
                topics = [{"TopicId": topic_id, "Partitions": partitions}]
                response = connection.ask(api, 1, ShareSessionEpoch=epoch, Topics=topics, **ids, **request)
                check(response["ErrorCode"] == 0 and response["Responses"], f"{api}: {response}")
                answer: Message = response["Responses"][0]["Partitions"][0]
                check(answer["ErrorCode"] == 0, f"{api}: {answer}")
                return answer

            answer = send("ShareFetch", 0, [], MaxWaitMs=60_000, MinBytes=1, MaxRecords=10, BatchSize=10)
            if acknowledgements:
                send("ShareAcknowledge", 1, acknowledgements)

        ranges = answer["AcquiredRecords"]
        return {at: it["DeliveryCount"] for it in ranges for at in range(it["FirstOffset"], it["LastOffset"] + 1)}


class OpenTransaction:
    """It has a record and an offset. Its timeout or the next producer aborts it, whatever the fixture's age."""

    TOPICS = ("pending",)

    def write(self, address: str) -> None:
        create(address, "pending", 1, retention_ms="-1")
        producer = self.init(address)
        producer_id, epoch = producer["ProducerId"], producer["ProducerEpoch"]
        ids = {"TransactionalId": "unfinished", "ProducerId": producer_id, "ProducerEpoch": epoch}

        topics = [{"Name": "pending", "Partitions": [0]}]
        ask(address, "AddPartitionsToTxn", 3, **{f"V3AndBelow{k}": v for k, v in (ids | {"Topics": topics}).items()})
        append(address, "pending", batch(producer_id, epoch, 0, True, IN_2023, [b"open"]), "unfinished")
        append(address, "pending", batch(-1, -1, -1, False, IN_2023, [b"after"]))

        accepted(address, "AddOffsetsToTxn", 3, GroupId="readers", **ids)
        offsets = [{"Name": "pending", "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 7}]}]
        response = ask(address, "TxnOffsetCommit", 3, GroupId="readers", Topics=offsets, **ids)
        check(response["Topics"][0]["Partitions"][0]["ErrorCode"] == 0, f"TxnOffsetCommit: {response}")
        check(not records(address, "pending"), "the transaction is not open")

    def compare(self, address: str) -> None:
        self.init(address)
        found = settled(lambda: records(address, "pending"), bool)
        check(found == ["1 :after"], f"after the open transaction, read_committed gets {found}")
        found = records(address, "pending", "read_uncommitted")
        check(found == ["0 :open", "1 :after"], f"after the open transaction, read_uncommitted gets {found}")
        check(committed(address, "readers", "pending", [0]) == [-1], "the open transaction's offset is committed")

    def init(self, address: str) -> Message:
        return accepted(address, "InitProducerId", 4, TransactionalId="unfinished", TransactionTimeoutMs=900_000)


class Administration:
    """Two ACLs, a quota and a config of the cluster."""

    TOPICS = ()

    def write(self, address: str) -> None:
        topics = {"ResourceType": 2, "ResourceName": "ord", "ResourcePatternType": 4}
        ask(address, "CreateAcls", 3, Creations=[topics | ALLOW, topics | DENY])
        ask(address, "AlterClientQuotas", 1, Entries=[{"Entity": [ENTITY], "Ops": [QUOTA]}])
        ask(address, "IncrementalAlterConfigs", 1, Resources=[{"ResourceType": BROKER, "Configs": [CONFIG]}])

    def compare(self, address: str) -> None:
        any_acl = {"ResourceTypeFilter": 1, "PatternTypeFilter": 1, "Operation": 1, "PermissionType": 1}
        resources = ask(address, "DescribeAcls", 3, **any_acl)["Resources"]
        acls = [(it["ResourceName"], it["PatternType"], acl) for it in resources for acl in it["Acls"]]
        acls.sort(key=lambda entry: entry[2]["Principal"])
        check(acls == [("ord", 4, ALLOW), ("ord", 4, DENY)], f"the ACLs are {acls}")

        quotas = ask(address, "DescribeClientQuotas", 1)["Entries"]
        check(quotas == [{"Entity": [ENTITY], "Values": [QUOTA]}], f"the quotas are {quotas}")

        configs = ask(address, "DescribeConfigs", 4, Resources=[{"ResourceType": BROKER}])["Results"][0]["Configs"]
        check(any(CONFIG.items() <= it.items() for it in configs), f"the cluster's configs are {configs}")


class ShrunkIndex:
    """Compaction removes nearly all bytes from several index entries, which the broker then merges."""

    TOPICS = ("ledger",)
    BATCHES = 14

    def write(self, address: str) -> None:
        create(address, "ledger", 1, retention_ms="-1", segment_ms="100", min_cleanable_dirty_ratio="0")
        for number in range(self.BATCHES):
            filler = b"x" * (600_000 if number < self.BATCHES - 2 else 1)
            keys = [b"key%d" % number, b"filler" if number < self.BATCHES - 1 else b"last"]
            append(address, "ledger", batch(-1, -1, -1, False, IN_2023 + 1000 * number, [b"kept", filler], keys))

        policy = [{"Name": "cleanup.policy", "Value": "compact"}]
        resource = {"ResourceType": TOPIC, "ResourceName": "ledger", "Configs": policy}
        ask(address, "IncrementalAlterConfigs", 1, Resources=[resource])
        settled(lambda: records(address, "ledger"), lambda found: len(found) == self.BATCHES + 2)
        # The broker shrinks the index right after the records, and no request shows when it has finished.
        time.sleep(5)
        self.compare(address)

    def compare(self, address: str) -> None:
        kept = [f"{2 * number} key{number}:kept" for number in range(self.BATCHES)]
        expected = [*kept[:-1], f"{2 * self.BATCHES - 3} filler:x", kept[-1], f"{2 * self.BATCHES - 1} last:x"]
        found = [line[:30] for line in records(address, "ledger")]
        check(found == expected, f"the topic with a shrunk index has {found}")

        # A lookup by timestamp uses the index.
        for number in range(self.BATCHES):
            topics = [{"Name": "ledger", "Partitions": [{"PartitionIndex": 0, "Timestamp": IN_2023 + 1000 * number}]}]
            partition = ask(address, "ListOffsets", 7, ReplicaId=-1, Topics=topics)["Topics"][0]["Partitions"][0]
            check(partition["Offset"] == 2 * number, f"the lookup of batch {number} found {partition}")


class RenewedProducerId:
    """The transactional id `shop` was used before a restart, so initializing it again renews its producer id.

    A record stores the retired and the renewed pair. An open transaction keeps the id from expiring as the fixture ages.
    """

    TOPICS = ("producers",)

    def write(self, address: str) -> None:
        create(address, "producers", 1, retention_ms="-1")
        retired = self.describe(address)
        renewed = self.init(address)
        check(retired[0] != renewed[0], f"the producer id was not renewed: {renewed}")
        append(address, "producers", batch(-1, -1, -1, False, IN_2023, [json.dumps([retired, renewed]).encode()]))
        accepted(address, "AddOffsetsToTxn", 3, GroupId="idle", **self.ids(renewed))

    def compare(self, address: str) -> None:
        retired, renewed = json.loads(records(address, "producers")[0].partition(":")[2])
        current = self.init(address)
        check(current not in (retired, renewed), f"the producer id and epoch {current} were issued twice")
        check(current[1] != 0, "a known transactional id got epoch 0")
        for superseded in (retired, renewed):
            response = ask(address, "EndTxn", 3, Committed=True, **self.ids(superseded))
            check(response["ErrorCode"] == PRODUCER_FENCED, f"the superseded producer {superseded} got {response}")

    def describe(self, address: str) -> list[int]:
        state = ask(address, "DescribeTransactions", 0, TransactionalIds=["shop"])["TransactionStates"][0]
        check(state["ErrorCode"] == 0, f"DescribeTransactions: {state}")
        return [state["ProducerId"], state["ProducerEpoch"]]

    def init(self, address: str) -> list[int]:
        producer = accepted(address, "InitProducerId", 4, TransactionalId="shop", TransactionTimeoutMs=60_000)
        return [producer["ProducerId"], producer["ProducerEpoch"]]

    def ids(self, producer: list[int]) -> Message:
        return {"TransactionalId": "shop", "ProducerId": producer[0], "ProducerEpoch": producer[1]}


class TaggedEpochStart:
    """A clean shutdown indexes the first leader epoch, with the tag that marks its offsets as certain."""

    TOPICS = ("epochs",)

    def write(self, address: str) -> None:
        create(address, "epochs", 1, retention_ms="-1")
        append(address, "epochs", batch(-1, -1, -1, False, IN_2023, [b"first", b"second"]))

    def compare(self, address: str) -> None:
        append(address, "epochs", batch(-1, -1, -1, False, IN_2023, [b"third"]))
        topics = [{"Name": "epochs", "Partitions": [{"PartitionIndex": 0, "Timestamp": -2}]}]
        epoch = ask(address, "ListOffsets", 7, ReplicaId=-1, Topics=topics)["Topics"][0]["Partitions"][0]["LeaderEpoch"]
        topics = [{"Topic": "epochs", "Partitions": [{"Partition": 0, "LeaderEpoch": epoch}]}]
        found = ask(address, "OffsetForLeaderEpoch", 4, Topics=topics)["Topics"][0]["Partitions"][0]
        check((found["LeaderEpoch"], found["EndOffset"]) == (epoch, 2), f"the end of epoch {epoch} is {found}")


class CopierPosition:
    """In PostgreSQL, only `kafka.positions` shows that a record was copied, because its row and the group are deleted."""

    TOPICS = ("copied",)

    def __init__(self, postgres: Postgres, database: str) -> None:
        self.postgres = postgres
        self.database = database

    def write(self, address: str) -> None:
        create(address, "copied", 1, retention_ms="-1", sql_json="true")
        self.copy(address)
        deleted = ask(address, "DeleteGroups", 2, GroupsNames=["sql-copier"])["Results"][0]
        check(deleted["ErrorCode"] == 0, f"DeleteGroups: {deleted}")
        self.postgres.query(self.database, "TRUNCATE kafka.records")

    def compare(self, address: str) -> None:
        self.copy(address)
        found = self.postgres.query(self.database, "SELECT record_offset FROM kafka.records")
        check(found == ["1"], f"the table has the offsets {found}")

    def copy(self, address: str) -> None:
        """Produces a record, and waits until it is copied."""
        end = append(address, "copied", batch(-1, -1, -1, False, IN_2023, [b"{}"])) + 1
        found = settled(lambda: committed(address, "sql-copier", "copied", [0]), lambda found: found == [end])
        check(found == [end], f"the copier's group has committed {found}")


class Feature(Protocol):
    @property
    def TOPICS(self) -> tuple[str, ...]: ...

    def write(self, address: str) -> None: ...

    def compare(self, address: str) -> None: ...


# Each feature, with the number of the first fixture that has it.
Features = dict[Feature, int]
FEATURES: Features = {
    CompactedTopic(): 2,
    ShareGroup(): 2,
    OpenTransaction(): 2,
    Administration(): 2,
    ShrunkIndex(): 5,
    RenewedProducerId(): 5,
    TaggedEpochStart(): 6,
}
