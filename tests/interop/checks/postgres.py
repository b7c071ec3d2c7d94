"""The broker on PostgreSQL: the store's contract, `kafka-wire check`, stored fixtures, JSON topics through two listeners, and
their copy in a table while broker and database are killed. TLS and replicas are in `postgres_connections.py`.
"""

import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import random
import subprocess
from collections.abc import Iterator
from functools import partial

import crashes
import postgres_connections
import postgres_promotions
import postgres_recovery
import postgres_retries
import stored
from broker import free_ports, wait_for
from crashes import ask, committed, create, kill, take_over_from_frozen
from database import Postgres, install_postgres
from durable import QUICK, Part, behaves_like_kafka, report
from programs import HERE, JAVA, PYTHON, ROOT, cargo, check, ending, results, run, settled
from stored_features import FEATURES, CopierPosition, Features
from stores import Brokers
from tools import Tools

PRODUCERS = {"java": [*JAVA, "Verdicts"], "librdkafka": [PYTHON, str(HERE / "clients/confluent_verdicts.py")]}
# The table's type takes both of these, which jsonb does not.
OBJECTS = [r'{"text": "\u0000 é"}', '{"twice": 1, "twice": 2}']
# What a client says of a valid record and of three invalid ones in one batch. Python's shows only the codes.
REFUSALS = {
    "java": ["part of a batch", "expected a map", "EOF", "recursion limit"],
    "librdkafka": ["_INVALID_DIFFERENT_RECORD", *["INVALID_RECORD: Broker"] * 3],
}


@contextlib.contextmanager
def started(postgres: Postgres, database: str, *options: str) -> Iterator[Brokers]:
    with Brokers(cargo("postgres_broker"), f"--url={postgres.create(database)}", QUICK, *options) as brokers:
        brokers.start()
        yield brokers


def contract(postgres: Postgres) -> str:
    os.environ["POSTGRES_BROKER_SERVER"] = postgres.url
    tests = ["cargo", "test", "--locked", "--quiet", "--test", "postgres", "--", "--ignored"]
    output = run(tests, seconds=1800, folder=ROOT)
    check(b" 0 passed" not in output, f"the tests did not run: {output!r}")
    return "holds"


def like_kafka(postgres: Postgres, versions: str) -> str:
    with started(postgres, "rules") as brokers:
        return behaves_like_kafka(cargo("kafka-wire"), versions, brokers)


def fixtures(postgres: Postgres, given: argparse.Namespace) -> str:
    def command(database: str) -> list[str]:
        return [cargo("postgres_broker"), f"--url={postgres.create(database)}", *stored.OPTIONS]

    def features(database: str) -> Features:
        return FEATURES | {CopierPosition(postgres, database): 9}

    if given.write_fixtures:
        writer = stored.released(command("written")) if given.released else command("written")
        with Brokers(*writer) as brokers:
            fixture = stored.FIXTURES / f"postgres-{given.write_fixtures}.tar.xz"
            stored.write(brokers, fixture, partial(postgres.dump, "written"), features("written"))

    lines = []
    for fixture in sorted(stored.FIXTURES.glob("postgres-*.tar.xz")):
        with Brokers(*command(fixture.name)) as brokers:
            load = partial(postgres.load, fixture.name)
            lines.append(stored.opens_whole(brokers, fixture, load, features(fixture.name)))
    check(lines, "no fixture of PostgreSQL")

    with Brokers(*command("new")) as brokers:
        lines.append(stored.of_a_new_store(brokers))
    return "; ".join(lines)


def expect_rows(postgres: Postgres, database: str, where: str, expected: list[str]) -> None:
    """Waits for the copy. A row that is wrong is final."""

    def read() -> list[str]:
        value = "coalesce(value::text, 'other ' || convert_from(other_value, 'UTF8'))"
        return postgres.query(database, f"SELECT {value} FROM kafka.records WHERE {where} ORDER BY record_offset")

    found = settled(read, lambda rows: rows == expected or rows != expected[: len(rows)])
    check(found == expected, f"where {where}, the table has {found}, not {expected}")


def produce(client: str, address: str, topic: str, *batches: list[str]) -> list[str]:
    return run([*PRODUCERS[client], address, topic, *map("\n".join, batches)]).decode().splitlines()


def json_topics(postgres: Postgres) -> str:
    inside, outside = (f"127.0.0.1:{port}" for port in free_ports(2))
    settings = {
        "listeners": f"INSIDE://{inside},OUTSIDE://{outside}",
        "listener.security.protocol.map": "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
    }
    command = [cargo("postgres_broker"), f"--url={postgres.create('json')}"]
    broker = subprocess.Popen([*command, *(f"--set={key}={value}" for key, value in settings.items())])
    try:
        wait_for(inside, broker)
        for client, address in zip(PRODUCERS, (inside, outside), strict=True):
            node = ask(address, "Metadata", 12, Topics=[])["Brokers"][0]
            check(f"{node['Host']}:{node['Port']}" == address, f"{address} advertises {node}")
            refuses_all_but_objects(postgres, client, address)
        follows_changes_of_a_topic(postgres, inside)
    finally:
        broker.kill()
        broker.wait()
    return "only objects are stored and copied"


def nested(depth: int) -> str:
    return '{"a":' * depth + "0" + "}" * depth


def refuses_all_but_objects(postgres: Postgres, client: str, address: str) -> None:
    create(address, client, 1, sql_json="true")
    verdicts = produce(client, address, client, OBJECTS, ["{}", "[1]", "{", nested(128)], [nested(127)])

    check(verdicts[:2] + verdicts[6:] == ["0", "1", "2"], f"{client} reports {verdicts}")
    for verdict, text in zip(verdicts[2:6], REFUSALS[client], strict=True):
        check(text in verdict, f"{client} reports {verdict!r} instead of {text!r}")
    expect_rows(postgres, "json", f"topic = '{client}'", [*OBJECTS, nested(127)])


def follows_changes_of_a_topic(postgres: Postgres, address: str) -> None:
    create(address, "late", 1)
    check(produce("librdkafka", address, "late", ["text", "{}"]) == ["0", "1"], "a plain topic refuses records")
    with Tools(address) as tools:
        alter = partial(tools, "ConfigCommand", "--alter", "--topic", "late", "--add-config")
        check("InvalidConfigurationException" in alter("sql.json=yes", fails=True), "sql.json takes any value")
        alter("sql.json=true")
    expect_rows(postgres, "json", "topic = 'late'", ["other text", "{}"])
    lag = settled(lambda: committed(address, "sql-copier", "late", [0]), lambda offsets: offsets == [2])
    check(lag == [2], f"the copier's group has committed {lag}")

    # The same offsets of a new topic are other records.
    ask(address, "DeleteTopics", 5, TopicNames=["late"], TimeoutMs=60_000)
    create(address, "late", 1, sql_json="true")
    transaction(address, "abort", '{"aborted": 1}')
    transaction(address, "commit", '{"again": 1}')
    expect_rows(postgres, "json", "topic = 'late' AND value::text LIKE '%1}'", ['{"again": 1}'])


def transaction(address: str, end: str, value: str) -> None:
    script = f"""from confluent_kafka import Producer
producer = Producer({{"bootstrap.servers": {address!r}, "transactional.id": "json"}})
producer.init_transactions(); producer.begin_transaction()
producer.produce("late", {value!r}); producer.flush(); producer.{end}_transaction()"""
    run([PYTHON, "-c", script])


def copy_after_a_cut(postgres: Postgres) -> str:
    """A row and the group's position are ahead of the log, as after a failover under a running broker."""
    with started(postgres, "cut") as brokers:
        address = brokers.newest.address
        create(address, "cut", 1, sql_json="true")
        produce("librdkafka", address, "cut", ['{"kept": 0}'])
        settled(lambda: committed(address, "sql-copier", "cut", [0]), lambda offsets: offsets == [1])

        lost = """SELECT topic, topic_id, partition, 1, 0, NULL, '{"lost": 1}' FROM kafka.records"""
        postgres.query("cut", f"INSERT INTO kafka.records {lost}")
        position = {"PartitionIndex": 0, "CommittedOffset": 2, "CommittedLeaderEpoch": 0}
        ask(address, "OffsetCommit", 8, GroupId="sql-copier", Topics=[{"Name": "cut", "Partitions": [position]}])
        kill(brokers)

        produce("librdkafka", address, "cut", ['{"new": 1}', '{"new": 2}'])
        settled(lambda: committed(address, "sql-copier", "cut", [0]), lambda offsets: offsets == [3])
        expect_rows(postgres, "cut", "true", ['{"kept": 0}', '{"new": 1}', '{"new": 2}'])
        check("that the log has lost" in brokers.newest.output.read_text(), "the broker does not warn of the cut")
    return "new records replace the rows of lost ones"


def deleted_rows_stay_deleted(postgres: Postgres) -> str:
    """The group's offset is gone, as after a week without records. In the first round, the database is from 0.1.15."""
    with started(postgres, "deleted", "--lease-ms=0") as brokers:
        address = brokers.newest.address
        create(address, "t", 1, sql_json="true")
        rounds = (
            "DELETE FROM kafka.records WHERE record_offset = 0; DROP TABLE kafka.positions",
            "TRUNCATE kafka.records",
        )
        produce("librdkafka", address, "t", ["{}", "{}"])
        for end, (sql, kept) in enumerate(zip(rounds, (["{}"], []), strict=True), 2):
            settled(partial(committed, address, "sql-copier", "t", [0]), [end].__eq__)
            deleted = ask(address, "DeleteGroups", 2, GroupsNames=["sql-copier"])["Results"][0]
            check(deleted["ErrorCode"] == 0, f"DeleteGroups: {deleted}")
            postgres.query("deleted", sql)
            kill(brokers)

            value = f'{{"new": {end}}}'
            produce("librdkafka", address, "t", [value])
            expect_rows(postgres, "deleted", "true", [*kept, value])
    return "a restart copies no record again"


def copy_through_kills(programs: pathlib.Path, client: str, kills: int, seed: int) -> str:
    def kill_database(_: Brokers) -> None:
        postgres.kill()
        postgres.start()

    # A server of its own, since it is killed.
    with Postgres(programs) as postgres, started(postgres, "copy", "--lease-ms=2000") as brokers:
        faults = [kill, kill_database, take_over_from_frozen] * kills
        summary = crashes.copy_exactly_once(brokers, client, faults, seed, sql_json="true")
        for topic in ("in", "out"):
            for partition in crashes.PARTITIONS:
                values = crashes.values(brokers.newest.address, topic, partition)
                expect_rows(postgres, "copy", f"topic = '{topic}' AND partition = {partition}", values)
    return f"{summary}; the table has each record once"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32), help="of the moments of the faults")
    parser.add_argument("--kills", type=int, default=1, help="rounds of a killed broker, database, and a takeover")
    parser.add_argument("--versions", default="newest", help="for `kafka-wire check`: newest, ends or all")
    parser.add_argument("--only", default="", help="the parts whose name contains this")
    parser.add_argument("--write-fixtures", metavar="NUMBER", help="writes the fixture with this number first")
    parser.add_argument("--released", action="store_true", help="the newest release's program writes that fixture")
    parser.add_argument("--full", action="store_true", help="also tests promotions, a failed restore and corrupt pages")
    given = parser.parse_args()
    print(f"seed {given.seed}", flush=True)

    programs = install_postgres()
    if not programs:
        return
    with Postgres(programs) as postgres, concurrent.futures.ThreadPoolExecutor(4) as pool:
        parts: dict[str, Part] = {
            f"kills, {client}": partial(copy_through_kills, programs, client, given.kills, given.seed)
            for client in crashes.COPIES
        }
        parts["check"] = partial(like_kafka, postgres, given.versions)
        parts["fixtures"] = partial(fixtures, postgres, given)
        parts["json"] = partial(json_topics, postgres)
        parts["json, cut"] = partial(copy_after_a_cut, postgres)
        parts["json, deleted rows"] = partial(deleted_rows_stay_deleted, postgres)
        parts["retries"] = partial(postgres_retries.stores_each_record_once, postgres, cargo("postgres_broker"))
        parts["connections, tls"] = partial(postgres_connections.like_libpq, programs)
        parts["connections, replica"] = partial(postgres_connections.only_the_primary, programs)
        parts["contract"] = partial(contract, postgres)
        if given.full:
            parts["promotion, old primary"] = partial(postgres_promotions.never_returns_to_the_old_primary, programs)
            parts["promotion, drill"] = partial(postgres_promotions.drill_loses_nothing, programs)
            parts["promotion, startup"] = partial(postgres_promotions.startup_compares_writes, programs)
            parts["promotion, hidden"] = partial(postgres_promotions.asks_once_for_a_hidden_timeline, programs)
            parts["promotion, standby"] = partial(postgres_promotions.standby_avoids_the_old_primary, programs)
            parts["promotion, clients"] = partial(postgres_promotions.clients_continue_through_a_switchover, programs)
            parts["recovery, restore"] = partial(postgres_recovery.second_restore, programs)
            parts["recovery, heap"] = partial(postgres_recovery.corrupt_page, programs, is_toast=False)
            parts["recovery, toast"] = partial(postgres_recovery.corrupt_page, programs, is_toast=True)
            parts["recovery, readable"] = partial(postgres_recovery.keeps_readable_blocks, programs)
        results([pool.submit(report, name, part) for name, part in parts.items() if given.only in name])


if __name__ == "__main__":
    ending(main)
