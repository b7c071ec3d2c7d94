"""Promotions of a PostgreSQL replica: two writable servers, and clients during a switchover."""

import concurrent.futures
import json
import pathlib
import signal
import subprocess

from crashes import committed, values
from database import Postgres
from hosts import Host, serving, write
from programs import JAVA, cargo, check, run, settled
from restored_groups import members

OUTDATED = "outdated primary"
CONFLICT = "are writable at the same time"


def shut_down(server: Postgres) -> None:
    """A fast shutdown, which first sends all changes to the replica."""
    server.process.send_signal(signal.SIGINT)
    server.process.wait()


def broker(*servers: Postgres) -> list[str]:
    hosts = ",".join(f"127.0.0.1:{server.port}" for server in servers)
    return [cargo("postgres_broker"), f"--url=postgres://kafka@{hosts}/postgres", "--topic=t"]


def append(host: Host, value: str, expected: list[str]) -> None:
    check(settled(lambda: write(host.address, value, "enable.idempotence=true"), bool), "the broker takes no record")
    found = values(host.address, "t", 0)
    check(found == [*expected, value], f"the topic has {found}")


def logs(host: Host, text: str) -> None:
    check(text in settled(host.output.read_text, lambda log: text in log, 120), f"the log does not say {text!r}")


def fails_to_start(reason: str, *servers: Postgres) -> None:
    command = [*broker(*servers), "--listen=127.0.0.1:0"]
    failed = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
    check(failed.returncode != 0 and reason in failed.stderr, f"startup did not fail:\n{failed.stderr}")


def never_returns_to_the_old_primary(programs: pathlib.Path) -> str:
    with Postgres(programs) as old, Postgres(programs, old) as new:
        command = [*broker(old, new), "--lease-ms=1000"]
        with serving(old.folder, *command) as host:
            append(host, "before", [])
            shut_down(old)
            new.query("postgres", "SELECT pg_promote()")
            append(host, "promoted", ["before"])

            # The second error shows that a survey has failed to read the old primary's writes.
            old.start()
            old.query("postgres", "ALTER TABLE kafka.logs RENAME epoch TO hidden")
            errors = settled(lambda: old.output.read_text().count('"epoch" does not exist'), (1).__lt__)
            check(errors > 1 and CONFLICT not in host.output.read_text(), "an unreadable old primary stops the broker")
            old.query("postgres", "ALTER TABLE kafka.logs RENAME hidden TO epoch")

            shut_down(new)
            host.becomes("cut-off")
            new.start()
            append(host, "outage", ["before", "promoted"])
        with serving(old.folder, *command) as host:
            append(host, "restart", ["before", "promoted", "outage"])

        # A replica of the new primary reveals the timeline too.
        with Postgres(programs, new) as replica:
            shut_down(new)
            fails_to_start(OUTDATED, old, replica)

        # With the new primary stopped, this is a deliberate restore. Then either choice would hide records.
        with serving(old.folder, *command) as host:
            append(host, "restored", ["before"])
            new.start()
            host.becomes("cut-off")
            fails_to_start(CONFLICT, old, new)
            shut_down(old)
            append(host, "back", ["before", "promoted", "outage", "restart"])
    return "an outage and a restart stay on the newest timeline, and a deliberate restore works"


def drill_loses_nothing(programs: pathlib.Path) -> str:
    """A replica is promoted, and another broker uses it, while the primary is healthy."""
    with Postgres(programs) as primary, Postgres(programs, primary) as replica:
        # Two hosts that lead to one server are no conflict.
        command = [*broker(primary, replica, primary), "--lease-ms=1000"]
        command[1] = command[1].replace("127.0.0.1", "localhost", 1)
        with serving(primary.folder, *command) as host:
            append(host, "before", [])
            replica.query("postgres", "SELECT pg_promote()")
            host.becomes("cut-off")
            logs(host, CONFLICT)
            with serving(replica.folder, *broker(replica)) as drill:
                check(write(drill.address, "drill"), "the drill's broker takes no record")

            # The second survey shows that the first has seen the drill's writes.
            replica.configure(log_statement="all")
            surveys = settled(lambda: replica.output.read_text().count("pg_postmaster_start_time"), (1).__lt__)
            check(surveys > 1 and host.role() == "cut-off", "the broker has chosen a server")
            shut_down(replica)
            append(host, "after", ["before"])
            check(not host.fences(), "the broker has left its primary")
    return "the broker serves neither server, and then the primary"


def startup_compares_writes(programs: pathlib.Path) -> str:
    with Postgres(programs) as old, Postgres(programs, old) as new:
        # The broker writes to the old primary after the promotion, but does not start again.
        with serving(old.folder, *broker(old)) as host:
            append(host, "before", [])
            position = old.query("postgres", "SELECT pg_current_wal_lsn()")[0]
            replayed = f"SELECT pg_last_wal_replay_lsn() >= '{position}'"
            check(settled(lambda: new.query("postgres", replayed), ["t"].__eq__) == ["t"], "the replica lags")
            new.query("postgres", "SELECT pg_promote()")
            append(host, "tail", ["before"])
        fails_to_start(CONFLICT, new, old)

        # After a failover, that tail needs no operator.
        shut_down(old)
        with serving(old.folder, *broker(old, new)) as host:
            append(host, "promoted", ["before"])
        old.start()
        with serving(old.folder, *broker(old, new)) as host:
            append(host, "restart", ["before", "promoted"])

        # Without a shared archive, the old primary is promoted to the same timeline.
        shut_down(old)
        (old.folder / "data/standby.signal").touch()
        old.start()
        old.query("postgres", "SELECT pg_promote()")
        fails_to_start(CONFLICT, old, new)
    return "startup fails if the old primary has later writes, or the same timeline"


def asks_once_for_a_hidden_timeline(programs: pathlib.Path) -> str:
    with Postgres(programs) as server:
        server.query("postgres", "CREATE ROLE app LOGIN; GRANT CREATE ON DATABASE postgres TO app")
        server.query("postgres", "REVOKE EXECUTE ON FUNCTION pg_walfile_name FROM PUBLIC")
        server.configure(log_connections="on")
        command = broker(server)
        command[1] = command[1].replace("kafka@", "app@")
        with serving(server.folder, *command) as host:
            append(host, "first", [])
            before = server.output.read_text()
            connections = before.count("connection authorized") + 2
            after = settled(server.output.read_text, lambda log: log.count("connection authorized") >= connections)
            check(after.count("ERROR") == before.count("ERROR") > 0, f"the server logs errors:\n{after}")
    return "later connections cause no server error"


def standby_avoids_the_old_primary(programs: pathlib.Path) -> str:
    """The standby never served the new primary, which is down when it takes over."""
    with Postgres(programs) as old, Postgres(programs, old) as new:
        command = [*broker(old, new), "--lease-ms=1000"]
        owner, standby = Host(old.folder), Host(old.folder)
        with owner.running([*command, f"--listen={owner.address}"]):
            owner.becomes("serving")
            append(owner, "before", [])
            shut_down(old)
            new.query("postgres", "SELECT pg_promote()")
            append(owner, "promoted", ["before"])
            old.start()

            new.configure(log_connections="on")
            standby_command = [*command, f"--listen={standby.address}", f"--standby=http://127.0.0.1:{owner.http}"]
            standby_command[1] += "?application_name=standby"
            with standby.running(standby_command):
                # The second connection shows that the first round has ended.
                rounds = settled(lambda: new.output.read_text().count("application_name=standby"), (1).__lt__)
                check(rounds > 1, "the standby does not watch the servers")
                shut_down(new)
                logs(standby, OUTDATED)
                owner.process.kill()
                new.start()
                standby.becomes("serving")
                append(standby, "failover", ["before", "promoted"])
    return "the standby waits for the new primary"


def clients_continue_through_a_switchover(programs: pathlib.Path) -> str:
    def has_counts() -> bool:
        return max(committed(host.address, "app", "app-words", [0, 1])) > 0

    with (
        Postgres(programs) as old,
        Postgres(programs, old) as new,
        serving(old.folder, *broker(old, new)) as host,
        members(host) as group,
        concurrent.futures.ThreadPoolExecutor() as pool,
    ):
        group.produce(range(20))
        group.expect(range(20), 20)
        exactly_once = "processing.guarantee=exactly_once_v2"
        streams = pool.submit(run, [*JAVA, "Streams", host.address, "app", "100", exactly_once])
        check(settled(has_counts, bool, 180) and not streams.done(), "Kafka Streams is not running")

        shut_down(old)
        new.query("postgres", "SELECT pg_promote()")
        check(settled(host.fences, bool) == 1, "the promotion was not detected")
        host.becomes("serving")
        group.produce(range(20, 40))
        group.expect(range(20, 40), 40)
        counts = json.loads(streams.result())
        check(counts == {"a": 400, "b": 200, "c": 100}, f"Kafka Streams has counted {counts}")
        check("group members" not in host.output.read_text(), "the members had to rejoin")
        check("waiting for its lease" not in host.output.read_text(), "the broker has waited for its own lease")
    return f"{len(group.processes)} consumers continue, and Kafka Streams counts each word once"
