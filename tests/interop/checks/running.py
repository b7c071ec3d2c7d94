"""The durable brokers as docs/running.md runs them: a compose file's variables, metrics, backups, and a standby under
load. security.py has the parts on docs/security.md.
"""

import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import tempfile
from collections.abc import Callable
from functools import partial

import restored_groups
import security
import standby
from broker import free_ports
from crashes import ask, create, values
from database import Postgres, install_postgres
from durable import report
from hosts import MANUAL, Host, block, recipe, serving, shell, write
from programs import CACHE, cargo, check, ending, results, run
from stores import S3_BROKER, install_seaweedfs, s3_tests, seaweedfs

PROMTOOL = CACHE / "prometheus/usr/bin/promtool"
Part = Callable[[pathlib.Path], str]


def compose(command: list[str], folder: pathlib.Path) -> str:
    host, inside = Host(folder), free_ports(1)[0]
    text = re.sub(r"\b2?9092\b", lambda port: str(host.port if port[0] == "9092" else inside), block("yaml"))
    variables = dict(re.findall(r"(KAFKA_\w+): (.*)", text)) | {"KAFKA_NODE_ID": "7", "KAFKA_NUM_PARTITIONS": "2"}
    # What such files have for Kafka alone.
    variables |= {"KAFKA_PROCESS_ROLES": "broker,controller", "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER"}
    variables |= {"KAFKA_INTER_BROKER_LISTENER_NAME": "INSIDE", "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR": "1"}
    variables["KAFKA_LISTENERS"] += ",CONTROLLER://:9093"
    (folder / "server.properties").write_text("node.id=3\nnum.partitions=1\n")

    with host.running([*command, "server.properties", "--from-env", "--set=num.partitions=3"], variables):
        host.becomes("serving")
        check(write(host.address, "a") and values(host.address, "t", 0) == ["a"], "the outside listener does not serve")
        for name, port in (("localhost", host.port), ("kafka", inside)):
            answer = ask(f"127.0.0.1:{port}", "Metadata", 4, Topics=[{"Name": "t"}])
            nodes = [(node["NodeId"], node["Host"], node["Port"]) for node in answer["Brokers"]]
            check(nodes == [(7, name, port)], f"port {port} advertises {nodes}")
            check(len(answer["Topics"][0]["Partitions"]) == 3, "a variable has won over a flag")
        host.stop()
    return "both listeners serve"


def has_ipv6() -> bool:
    with contextlib.suppress(OSError), socket.create_server(("::1", 0), family=socket.AF_INET6):
        return True
    return False


def wildcard(command: list[str], folder: pathlib.Path) -> str:
    # As in Kafka's image, the variable alone makes the broker listen on all interfaces, also with IPv6.
    for is_flag in (True, False):
        host = Host(folder)
        address = f"0.0.0.0:{host.port}"
        option = f"--listen={address}" if is_flag else "--from-env"
        with host.running([*command, option], {"KAFKA_ADVERTISED_LISTENERS": f"PLAINTEXT://{address}"}):
            host.becomes("serving")
            node = ask(host.address, "Metadata", 4, Topics=[])["Brokers"][0]
            if not is_flag and has_ipv6():
                socket.create_connection(("::1", host.port), 60).close()
            host.stop()
        log = host.output.read_text()
        check((node["Host"], node["Port"]) == ("localhost", host.port), f"it advertises {node}")
        check("advertising localhost" in log and (f"listens on {address}" in log or not is_flag), f"its log is:\n{log}")
    return "is not advertised"


def hangup(command: list[str], folder: pathlib.Path) -> str:
    for wrapper, ends in ((["env", "--default-signal=HUP"], True), (["nohup"], False)):
        host = Host(folder)
        with host.running([*wrapper, *command, f"--listen={host.address}"]):
            host.becomes("serving")
            host.process.send_signal(signal.SIGHUP)
            if ends:
                check(host.process.wait(60) == 0, f"SIGHUP ended the broker with {host.process.returncode}")
            else:
                check(write(host.address, "a") and host.role() == "serving", "SIGHUP has stopped it under nohup")
                host.stop()
    return "stops the broker, unless it runs under nohup"


def install_promtool() -> bool:
    """Unpacks Debian's package, because installing it would start a server."""
    if not PROMTOOL.exists() and shutil.which("apt-get"):
        PROMTOOL.parents[2].mkdir(parents=True, exist_ok=True)
        unpack = (
            "apt-get download -qq prometheus && dpkg-deb --fsys-tarfile *.deb | tar -x ./usr/bin/promtool; rm -f *.deb"
        )
        subprocess.run(["sh", "-c", unpack], cwd=PROMTOOL.parents[2], capture_output=True, check=False)
    if not PROMTOOL.exists():
        print("skipped: promtool cannot be installed")
    return PROMTOOL.exists()


def metrics(command: list[str], folder: pathlib.Path) -> str:
    with serving(folder, *command) as host:
        create(host.address, "t", 1)
        check(write(host.address, "private\nprivate\nprivate"), "cannot write")
        ask(host.address, "FindCoordinator", 1, Key="g")
        offsets = [{"Name": "t", "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 1}]}]
        ask(host.address, "OffsetCommit", 7, GroupId='g"\n', GenerationIdOrMemberEpoch=-1, Topics=offsets)
        ask(host.address, "Metadata", 4, Topics=[{"Name": "missing"}], AllowAutoTopicCreation=False)

        statuses = [host.get(path)[0] for path in ("/health", "/ready", "/")] + [host.get("/ready", "POST")[0]]
        check(statuses == [200, 200, 404, 405], f"the probes answer {statuses}")
        text = host.get("/metrics")[1]

    expected = [r'group_lag{group="g\"\n",partition="0",topic="t"} 2', 'role{role="serving"} 1']
    expected += ['request_errors_total{api="Metadata",error="UNKNOWN_TOPIC_OR_PARTITION"} 1']
    for line in expected + re.findall(r"`(kafka_broker_\w+)", MANUAL):
        check(line in text, f"the metrics lack {line}:\n{text}")
    check("private" not in text, "the metrics show a record")
    if install_promtool():
        run([str(PROMTOOL), "check", "metrics"], input=text.encode())
    return f"{text.count('# TYPE')} metrics"


def restores(
    first: list[str], second: list[str], back_up: str, restore: str, variables: list[str], folder: pathlib.Path
) -> str:
    """Backs up a running broker with a shell command. Without a command to `restore`, the broker stops first."""
    with serving(folder, *first) as host:
        check(write(host.address, "before"), "cannot write")
        if restore:
            shell(back_up, folder, *variables)
            (backup,) = folder.glob("backup.*")
            check(backup.stat().st_mode & 0o077 == 0, "other users can read the backup")
            check(write(host.address, "lost"), "cannot write after the backup")
    shell(restore or back_up, folder, *variables)

    with serving(folder, *second) as host:
        check(write(host.address, "after"), "cannot write after the restore")
        found = values(host.address, "t", 0)
    check(found == ["before", "after"], f"the restored broker has {found}")
    check(host.fences() == 1, "the restore was not detected")

    with serving(folder, *second) as host:
        pass
    check(host.fences() == 0, "a restart has fenced the producers again")
    return "the backup is detected once, and takes writes"


def failover(command: standby.Command, port: int, faults: list[str], is_full: bool) -> Part:
    return lambda folder: standby.fails_over(folder, command, port, faults, is_timed=is_full)


def sqlite_parts(program: str, is_full: bool) -> dict[str, Part]:
    command = [program, "--data=broker.db"]
    backups = ["before", "after"] if is_full else []
    security_parts = security.PARTS + (security.SLOW_PARTS if is_full else [])
    return {
        "sqlite, standby": failover(lambda _: (command, {}), 0, ["kill", "stop"], is_full),
        "sqlite, compose": partial(compose, command),
        "sqlite, wildcard": partial(wildcard, command),
        "sqlite, hangup": partial(hangup, command),
        **{f"sqlite, security, {part.__name__}": partial(part, command) for part in security_parts},
        "sqlite, metrics": partial(metrics, command),
        "sqlite, backup": partial(restores, command, command, recipe("(umask 077 && sqlite3"), recipe("rm -f"), []),
        **{f"sqlite, restored groups, {it}": partial(restored_groups.skip_nothing, command, it) for it in backups},
    }


def postgres_parts(program: str, server: Postgres, is_full: bool) -> dict[str, Part]:
    url, new_url, for_compose, shared = map(server.create, ("old", "new", "compose", "standby"))
    server.query("new", "CREATE SCHEMA kafka")
    variables = [f"URL={url}", f"NEW_URL={new_url}", f"PATH={server.programs}:{os.environ['PATH']}"]

    def command(port: int) -> tuple[list[str], dict[str, str]]:
        return [program, f"--url={shared.replace(f':{server.port}/', f':{port}/')}"], {}

    brokers = [[program, f"--url={each}"] for each in (url, new_url)]
    return {
        "postgres, standby": failover(command, server.port, [*standby.FAULTS] if is_full else ["freeze"], is_full),
        "postgres, compose": partial(compose, [program, f"--url={for_compose}"]),
        "postgres, backup": partial(
            restores, *brokers, recipe("(umask 077 && pg_dump"), recipe("pg_restore"), variables
        ),
    }


def s3_parts(program: str, bucket: str, is_full: bool) -> dict[str, Part]:
    port = int(os.environ["AWS_ENDPOINT"].rpartition(":")[2])

    def command(relay: int) -> tuple[list[str], dict[str, str]]:
        return [program, f"--store={bucket}/standby"], {"AWS_ENDPOINT": f"http://127.0.0.1:{relay}"}

    def backup(folder: pathlib.Path) -> str:
        brokers = [[program, f"--store=file://{folder}/{name}"] for name in ("old", "new")]
        return restores(*brokers, "cp -r old new", "", [], folder)

    return {
        "s3, standby": failover(command, port, [*standby.FAULTS] if is_full else ["cut"], is_full),
        "s3, compose": partial(compose, [program, f"--store={bucket}/compose"]),
        "s3, backup": backup,
    }


def in_new_folder(part: Part) -> str:
    with tempfile.TemporaryDirectory(prefix="running-") as folder:
        return part(pathlib.Path(folder))


def find_broker(folder: str | None, name: str) -> str:
    """The path of a broker's program. Without a `folder` that has it, it is built."""
    if folder:
        return str(pathlib.Path(folder, name).absolute())
    if name != "s3_broker":
        return str(cargo(name))
    s3_tests("--no-run")
    return S3_BROKER


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--full", action="store_true", help="each fault on each store, and a limit on the pause of writes"
    )
    parser.add_argument("--stores", nargs="+", default=["sqlite", "postgres", "s3"])
    parser.add_argument("--only", default="", help="the parts whose name contains this, such as standby")
    parser.add_argument("--programs", help="the folder with the brokers, instead of building them")
    given = parser.parse_args()

    program = partial(find_broker, given.programs)

    with contextlib.ExitStack() as stack:
        parts = sqlite_parts(program("sqlite_broker"), given.full) if "sqlite" in given.stores else {}
        if "postgres" in given.stores and (installed := install_postgres()):
            parts |= postgres_parts(program("postgres_broker"), stack.enter_context(Postgres(installed)), given.full)
        if "s3" in given.stores and install_seaweedfs():
            parts |= s3_parts(program("s3_broker"), stack.enter_context(seaweedfs()), given.full)

        # The standbys mostly wait, so the other parts run beside them.
        chosen = sorted((name for name in parts if given.only in name), key=lambda name: "standby" not in name)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            results([pool.submit(report, name, partial(in_new_folder, parts[name])) for name in chosen])


if __name__ == "__main__":
    ending(main)
