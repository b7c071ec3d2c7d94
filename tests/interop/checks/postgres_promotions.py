"""Promotions of a PostgreSQL replica: an old primary that comes back, and clients during a switchover."""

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


def never_returns_to_the_old_primary(programs: pathlib.Path) -> str:
    with Postgres(programs) as old, Postgres(programs, old) as new:
        command = [*broker(old, new), "--lease-ms=1000"]
        with serving(old.folder, *command) as host:
            append(host, "before", [])
            shut_down(old)
            new.query("postgres", "SELECT pg_promote()")
            append(host, "promoted", ["before"])

            old.start()
            shut_down(new)
            host.becomes("cut-off")
            new.start()
            append(host, "outage", ["before", "promoted"])
        with serving(old.folder, *command) as host:
            append(host, "restart", ["before", "promoted", "outage"])

        # A replica of the new primary reveals the timeline too.
        with Postgres(programs, new) as replica:
            shut_down(new)
            command_with_replica = [*broker(old, replica), "--listen=127.0.0.1:0"]
            failed = subprocess.run(command_with_replica, capture_output=True, text=True, timeout=120, check=False)
            check(OUTDATED in failed.stderr, f"startup did not fail:\n{failed.stderr}")

        # With the new primary stopped, this is a deliberate restore. It ends when that server is back.
        with serving(old.folder, *command) as host:
            append(host, "restored", ["before"])
            new.start()
            check(settled(host.fences, bool), "the broker stays on the old primary")
            append(host, "back", ["before", "promoted", "outage", "restart"])

        # If the old primary was used last, either choice would hide records.
        with serving(old.folder, *broker(old)) as host:
            append(host, "diverged", ["before", "restored"])
        both = [*command, "--listen=127.0.0.1:0"]
        failed = subprocess.run(both, capture_output=True, text=True, timeout=120, check=False)
        check("more recently" in failed.stderr, f"startup did not fail:\n{failed.stderr}")
    return "an outage and a restart stay on the newest timeline, and a deliberate restore works"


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
