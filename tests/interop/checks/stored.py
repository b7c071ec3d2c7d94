"""What the durable brokers have stored in each format. Every later commit must open it whole."""

import contextlib
import pathlib
import shutil
import sqlite3
import tarfile
from collections.abc import Callable

from crashes import ask, committed, create, values
from programs import PYTHON, ROOT, Failed, check, run, settled
from raw import Message, batch
from stored_features import FEATURES, SETTINGS, Features
from stores import Brokers

FIXTURES = ROOT / "tests/data/brokers"
# Offsets expire by the clock, and the fixtures grow old.
OPTIONS = ("--set=offsets.retention.minutes=2147483647", *SETTINGS)
TRANSACTIONS = """
import sys
from confluent_kafka import Consumer, Producer, TopicPartition
producer = Producer({"bootstrap.servers": sys.argv[1], "transactional.id": "shop"})
group = Consumer({"bootstrap.servers": sys.argv[1], "group.id": "readers"}).consumer_group_metadata()
producer.init_transactions()
for offset, value in enumerate(("committed", "aborted", "committed too", "aborted too"), 1):
    producer.begin_transaction()
    producer.produce("orders", value, partition=1)
    producer.send_offsets_to_transaction([TopicPartition("orders", 0, offset)], group)
    producer.flush()
    producer.abort_transaction() if "aborted" in value else producer.commit_transaction()
"""


Transfer = Callable[[pathlib.Path], None]


def in_place(_: pathlib.Path) -> None:
    """A store in files needs no dump: the fixture's `data` is the store."""


def produce(address: str, topic: str, *texts: str) -> int:
    """Returns the offset of a batch from the year 2023."""
    records = batch(-1, -1, -1, False, 1_700_000_000_000, [text.encode() for text in texts])
    data = [{"Name": topic, "PartitionData": [{"Index": 0, "Records": records}]}]
    response: Message = ask(address, "Produce", 9, Acks=-1, TimeoutMs=30_000, TopicData=data)
    return int(response["Responses"][0]["PartitionResponses"][0]["BaseOffset"])


def filler(number: int) -> str:
    """Five of these make the broker write an index, and they compress well."""
    return str(number) * 300_000


def restore_sqlite(database: pathlib.Path) -> None:
    """Replaces the database with its backup, so that the fixture has a recorded restore."""
    backup = database.with_name("backup")
    with contextlib.closing(sqlite3.connect(database)) as connection:
        connection.execute("VACUUM INTO ?", [str(backup)])
    backup.replace(database)


def write(brokers: Brokers, fixture: pathlib.Path, dump: Transfer = in_place, features: Features = FEATURES) -> None:
    address = brokers.start().address
    create(address, "deleted", 1)
    produce(address, "deleted", "gone")
    ask(address, "DeleteTopics", 5, TopicNames=["deleted"], TimeoutMs=30_000)

    create(address, "orders", 2, retention_ms="-1")
    produce(address, "orders", "trimmed")
    produce(address, "orders", "before the start", "first", "second")
    trimmed = [{"Name": "orders", "Partitions": [{"PartitionIndex": 0, "Offset": 2}]}]
    ask(address, "DeleteRecords", 2, Topics=trimmed, TimeoutMs=30_000)
    run([PYTHON, "-c", TRANSACTIONS, address])
    brokers.newest.stop()
    if fixture.name.startswith("sqlite"):
        restore_sqlite(brokers.folder / "data")

    address = brokers.start().address
    create(address, "large", 1, retention_ms="-1")
    for number in range(5):
        produce(address, "large", filler(number))
    # These commits make the coordinator take a snapshot, and trim its log.
    for offset in range(300):
        partitions = [{"PartitionIndex": 0, "CommittedOffset": offset, "CommittedMetadata": "m" * 4000}]
        ask(address, "OffsetCommit", 8, GroupId="busy", Topics=[{"Name": "large", "Partitions": partitions}])
    brokers.newest.stop()

    address = brokers.start().address
    user = {"Name": "alice", "Mechanism": 1, "Iterations": 4096, "Salt": b"salt", "SaltedPassword": bytes(32)}
    ask(address, "AlterUserScramCredentials", 0, Upsertions=[user])
    for feature in features:
        feature.write(address)
    brokers.newest.stop()

    # Otherwise the database alone would lack the newest writes.
    check(not (brokers.folder / "data-wal").exists(), "a clean stop has left SQLite's write-ahead log")
    dump(brokers.folder / "data")
    fixture.parent.mkdir(exist_ok=True)
    with tarfile.open(fixture, "w:xz") as archive:
        for path in (brokers.folder / "data", *brokers.folder.glob("data.progress")):
            archive.add(path, path.name)


def opens_whole(
    brokers: Brokers, fixture: pathlib.Path, load: Transfer = in_place, known: Features = FEATURES, rollback: bool = True
) -> str:
    shutil.unpack_archive(fixture, brokers.folder)
    load(brokers.folder / "data")
    address = brokers.start().address
    fixture_number = int(fixture.name.removesuffix(".tar.xz").rpartition("-")[2])
    features = [feature for feature, since in known.items() if since <= fixture_number]

    def same(what: str, found: object, expected: object) -> None:
        check(found == expected, f"{fixture.name}: {what}: {str(found)[:200]}")

    topics = ask(address, "Metadata", 9)["Topics"]
    names = {topic["Name"]: len(topic["Partitions"]) for topic in topics if not topic["IsInternal"]}
    same("the topics", names, {"orders": 2, "large": 1} | {topic: 1 for it in features for topic in it.TOPICS})
    asked = [{"ResourceType": 2, "ResourceName": "orders", "ConfigurationKeys": ["retention.ms"]}]
    same("the config", ask(address, "DescribeConfigs", 4, Resources=asked)["Results"][0]["Configs"][0]["Value"], "-1")
    users = ask(address, "DescribeUserScramCredentials", 0)["Results"]
    same("the users", [user["User"] for user in users], ["alice"])

    same("the records", values(address, "orders", 0), ["first", "second"])
    same("the large records", values(address, "large", 0), [filler(number) for number in range(5)])
    same("the transactions", values(address, "orders", 1), ["committed", "committed too"])
    offsets = settled(lambda: committed(address, "readers", "orders", [0]), lambda found: found != [-1], 20)
    same("the group's offset", offsets, [3])
    same("the offset after a snapshot", committed(address, "busy", "large", [0]), [299])
    same("the next offset", produce(address, "orders", "third"), 4)
    for feature in features:
        feature.compare(address)

    brokers.newest.stop()
    # Unpacking changes a store's identity. Earlier fixtures have no stored identity, or for SQLite no creation time.
    is_restored = fixture_number >= (10 if fixture.name.startswith("sqlite") else 8)
    same("fenced", "fenced the transactional producers" in brokers.newest.output.read_text(), is_restored)
    if not rollback:
        return f"{fixture.name} opens whole"
    return f"{fixture.name} opens whole, and {after_a_rollback(brokers, ['first', 'second', 'third'])}"


def of_a_new_store(brokers: Brokers) -> str:
    address = brokers.start().address
    create(address, "orders", 1, retention_ms="-1")
    produce(address, "orders", "first")
    brokers.newest.stop()
    return f"a new store opens, and {after_a_rollback(brokers, ['first'])}"


def after_a_rollback(brokers: Brokers, orders: list[str]) -> str:
    """The released broker must refuse a store that today's has written to, or have its records. It harms neither."""

    def has_the_records(who: str) -> None:
        found = values(brokers.newest.address, "orders", 0)
        check(found == orders, f"{who} has {found}, not {orders}")
        brokers.newest.stop()

    todays = brokers.command
    brokers.command = released(todays)
    try:
        brokers.start()
    except Failed:
        words = brokers.newest.output.read_text().strip()
        check(brokers.newest.process.poll() == 2, f"the released broker neither serves nor refuses: {words}")
        verdict = f"the release then refuses it ({words.splitlines()[-1]})"
    else:
        has_the_records("the released broker")
        verdict = "the release then reads it"

    brokers.command = todays
    brokers.start()
    has_the_records("after the released broker, today's")
    return verdict


def released(command: list[str]) -> list[str]:
    """The same command with the program of the newest release."""
    name = pathlib.Path(command[0]).name
    folder = run([str(ROOT / "tests/released/build"), name], seconds=3600).decode().strip()
    return [f"{folder}/{name}", *command[1:]]
