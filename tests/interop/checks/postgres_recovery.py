"""Recovery on PostgreSQL with the manual's commands: a failed restore, and corrupt heap, TOAST and index pages."""

import os
import pathlib
import re
import signal
import subprocess
import time

from crashes import ask, create, values
from database import Postgres
from hosts import recipe, shell
from programs import ROOT, cargo, check, settled
from raw import batch
from stores import Brokers

MANUAL = (ROOT / "docs/postgres.md").read_text()
PAGE_BYTES = 8192
MARK = "corrupt-this-page"


def manual_sql(word: str) -> str:
    return next(str(sql) for sql in re.findall(r"(?s)```sql\n(.*?)```", MANUAL) if word in sql)


def append(brokers: Brokers, topic: str, *texts: str) -> None:
    """Writes one batch, which the broker stores as one block."""
    records = batch(-1, -1, -1, False, int(time.time() * 1000), [text.encode() for text in texts])
    data = [{"Name": topic, "PartitionData": [{"Index": 0, "Records": records}]}]
    response = ask(brokers.newest.address, "Produce", 9, Acks=-1, TimeoutMs=60_000, TopicData=data)
    check(response["Responses"][0]["PartitionResponses"][0]["ErrorCode"] == 0, f"cannot write: {response}")


def expect_values(brokers: Brokers, topic: str, expected: list[str]) -> None:
    found = values(brokers.newest.address, topic, 0)
    check(found == expected, f"{topic} has {[it[:8] for it in found]}, not {[it[:8] for it in expected]}")


def second_restore(programs: pathlib.Path) -> str:
    """Starts on an empty database, cleans up as the error says, and restores. All use the restricted role."""
    program = cargo("postgres_broker")
    with Postgres(programs) as postgres:
        postgres.query("postgres", "CREATE ROLE app LOGIN")
        old, new = (postgres.create(name).replace("kafka@", "app@") for name in ("old", "new"))
        for name in ("old", "new"):
            grants = manual_sql("GRANT").replace("DATABASE kafka", f'DATABASE "{name}"')
            postgres.query(name, f"CREATE TABLE unrelated (); {grants}")
        variables = [f"URL={old}", f"NEW_URL={new}", f"PATH={programs}:{os.environ['PATH']}"]

        with Brokers(program, f"--url={old}") as brokers:
            create(brokers.start().address, "t", 1)
            append(brokers, "t", "before")
            shell(recipe("(umask 077 && pg_dump"), postgres.folder, *variables)

        command = [program, f"--url={new}", "--restored"]
        failed = subprocess.run(
            [*command, "--listen=127.0.0.1:0"], capture_output=True, text=True, timeout=120, check=False
        )
        cleanup = re.findall(r"DROP TABLE [\w., ]+", failed.stderr)
        check(failed.returncode != 0 and cleanup, f"the empty database is not rejected:\n{failed.stderr}")
        postgres.query("new", f"SET ROLE app; {cleanup[0]}")

        shell(recipe("pg_restore"), postgres.folder, *variables)
        with Brokers(*command) as brokers:
            brokers.start()
            append(brokers, "t", "after")
            expect_values(brokers, "t", ["before", "after"])
    return "an empty database is rejected, and can be restored afterwards"


def corrupt(postgres: Postgres, relation: str, page: int | None = None) -> None:
    """Overwrites the header of a page, by default of each page that contains `MARK`."""
    path = postgres.folder / "data" / postgres.query("db", f"SELECT pg_relation_filepath({relation})")[0]
    postgres.process.send_signal(signal.SIGINT)
    postgres.process.wait()

    data = bytearray(path.read_bytes())
    pages = [it.start() // PAGE_BYTES for it in re.finditer(MARK.encode(), data)] if page is None else [page]
    check(pages, "no page contains the mark")
    for number in pages:
        data[number * PAGE_BYTES : number * PAGE_BYTES + 24] = b"\xff" * 24
    path.write_bytes(data)
    postgres.start()


def isolate(postgres: Postgres, rows: str) -> None:
    """Moves these blocks to pages that hold no other block of the broker, and that no later insert will use."""
    padding = """
        WITH log AS (INSERT INTO kafka.logs (name, epoch) VALUES (random(), 0) RETURNING id)
        INSERT INTO kafka.blocks SELECT id, n, n + 1, repeat('p', CASE WHEN n < 8 THEN 4000 ELSE 1 END)::bytea
        FROM log, generate_series(0, 400) AS n;"""
    postgres.query("db", "CREATE TABLE moved (LIKE kafka.blocks INCLUDING STORAGE)")
    postgres.query("db", f"INSERT INTO moved SELECT * FROM kafka.blocks WHERE {rows}")
    postgres.query("db", f"DELETE FROM kafka.blocks WHERE {rows}")
    postgres.query("db", "VACUUM FULL kafka.blocks")
    postgres.query("db", f"{padding} INSERT INTO kafka.blocks TABLE moved; DROP TABLE moved; {padding}")


def skip_corruption(brokers: Brokers) -> None:
    """Starts once with the flag, and then without it."""
    brokers.command.append("--skip-damaged")
    brokers.start().stop()
    brokers.command.pop()
    brokers.start()


def corrupt_page(programs: pathlib.Path, is_toast: bool) -> str:
    """Corrupts the first block of a log, two adjacent blocks, and the last one. Healthy blocks lie in between."""
    lost = [MARK * 2] * 200 if is_toast else [MARK, *[""] * 199]
    batches = [lost, ["a"], lost, lost, ["b"], *([str(number)] for number in range(70)), lost]
    healthy = [texts[0] for texts in batches if texts is not lost]

    with Postgres(programs) as postgres, Brokers(cargo("postgres_broker"), f"--url={postgres.create('db')}") as brokers:

        def expect_count(rows: str, expected: int) -> None:
            sql = f"SET enable_seqscan = off; SELECT count(*) FROM {rows}"
            found = settled(lambda: postgres.query("db", sql), lambda it: it == [str(expected)], 180)
            check(found == [str(expected)], f"{rows}: {found} rows instead of {expected}")

        postgres.configure(autovacuum="off")
        brokers.start()
        for topic in ("trimmed", "deleted"):
            create(brokers.newest.address, topic, 1)
            for texts in batches:
                append(brokers, topic, *texts)
        brokers.newest.stop()

        marked = f"position('{MARK}' IN bytes) > 0"
        logs = postgres.query("db", f"SELECT DISTINCT log FROM kafka.blocks WHERE {marked} ORDER BY log")
        isolate(postgres, marked)
        keys = postgres.query("db", f"SELECT end_offset FROM kafka.blocks WHERE log = {logs[0]} AND NOT {marked}")
        file = "reltoastrelid" if is_toast else "oid"
        corrupt(postgres, f"(SELECT {file} FROM pg_class WHERE oid = 'kafka.blocks'::regclass)")

        skip_corruption(brokers)
        failures = postgres.output.read_text().count("invalid page")
        # Allow two failures per block of both topics. The corrupt blocks cover 1,600 offsets.
        check(0 < failures < 4 * len(batches), f"skipping took {failures} failed statements")
        append(brokers, "trimmed", "new")
        expect_values(brokers, "trimmed", [*healthy, "new"])

        partitions = [{"PartitionIndex": 0, "Offset": sum(map(len, batches))}]
        ask(brokers.newest.address, "DeleteRecords", 2, Topics=[{"Name": "trimmed", "Partitions": partitions}])
        ask(brokers.newest.address, "DeleteTopics", 5, TopicNames=["deleted"], TimeoutMs=60_000)
        for log in logs:
            lookup = f"SELECT FROM kafka.blocks WHERE log = {log} AND end_offset = key"
            expect_count(f"unnest(ARRAY[{','.join(keys)}]) AS key, LATERAL ({lookup} LIMIT 1) AS block", 0)
        expect_count("kafka.logs WHERE name LIKE 'deleted %'", 1)

        # The log must open although its first block is corrupt, and also after the cleanup.
        for cleanup in ("", manual_sql("zero_damaged_pages")):
            brokers.newest.stop()
            (brokers.folder / "cleanup.sql").write_text(cleanup)
            postgres.load("db", brokers.folder / "cleanup.sql")
            brokers.start()
            expect_values(brokers, "trimmed", ["new"])
        expect_count(f"kafka.blocks WHERE log IN ({','.join(logs)})", 1)
        postgres.dump("db", brokers.folder / "dump.sql")
    return f"skipped with {failures} failed statements; healthy blocks are freed, and the cleanup removes the rest"


def keeps_readable_blocks(programs: pathlib.Path) -> str:
    """Corrupts a page that holds only dead rows, as compaction leaves them, and then the index."""
    with Postgres(programs) as postgres, Brokers(cargo("postgres_broker"), f"--url={postgres.create('db')}") as brokers:
        postgres.configure(autovacuum="off")
        create(brokers.start().address, "t", 1)
        texts = [f"{MARK} 1", f"{MARK} 2", "last"]
        for text in texts:
            append(brokers, "t", text)
        brokers.newest.stop()

        marked = f"position('{MARK}' IN bytes) > 0"
        isolate(postgres, marked)
        page = postgres.query("db", f"SELECT (ctid::text::point)[0] FROM kafka.blocks WHERE {marked}")[0]
        merge = f"""WITH old AS (DELETE FROM kafka.blocks WHERE {marked} RETURNING *)
            INSERT INTO kafka.blocks SELECT log, 0, 2, string_agg(bytes, '' ORDER BY end_offset) FROM old GROUP BY log"""
        postgres.query("db", merge)
        corrupt(postgres, "'kafka.blocks'", int(page))
        skip_corruption(brokers)
        expect_values(brokers, "t", texts)
        check("invalid page" in postgres.output.read_text(), "no read hit the dead rows")
        brokers.newest.stop()

        corrupt(postgres, "'kafka.blocks_pkey'", 1)
        command = [*brokers.command, "--skip-damaged", "--listen=127.0.0.1:0"]
        failed = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)
        check(failed.returncode != 0 and "invalid page" in failed.stderr, f"startup did not fail:\n{failed.stderr}")
        postgres.query("db", "SET zero_damaged_pages = on; REINDEX TABLE kafka.blocks")
        brokers.start()
        expect_values(brokers, "t", texts)
    return "dead rows and a corrupt index cost no records"
