"""Consumers that keep running while their broker's store is restored or replaced."""

import contextlib
import pathlib
import signal
import subprocess
from collections.abc import Iterator

from crashes import committed
from hosts import Host, recipe, shell, write
from programs import CACHE, HERE, JAVA, PYTHON, check, settled, tail

KAFKAJS = """
const [kafkajs, address, groupId] = process.argv.slice(1)
const consumer = new (require(kafkajs).Kafka)({brokers: [address], logLevel: 0}).consumer({groupId})
consumer.subscribe({topic: 't', fromBeginning: true})
    .then(() => consumer.run({eachMessage: async ({message}) => console.log(String(message.value))}))
"""
STATIC = "group.instance.id=only"
VARIANTS = {
    "classic": [],
    "static": [STATIC],
    "consumer": ["group.protocol=consumer"],
    "consumer-static": ["group.protocol=consumer", STATIC],
}


def commands(address: str) -> dict[str, list[str]]:
    """The command of each consumer, by its group id."""
    python = [PYTHON, str(HERE / "clients/group_member.py")]
    java = [*JAVA, "org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server", address, "--topic", "t"]
    cooperative = "partition.assignment.strategy=cooperative-sticky"
    found = {
        "aiokafka": [*python, "aiokafka", address, "aiokafka"],
        "kafka-python": [*python, "kafka-python", address, "kafka-python"],
        "kafkajs": ["node", "-e", KAFKAJS, str(CACHE / "kafkajs/node_modules/kafkajs"), address, "kafkajs"],
        "kcat": ["kcat", "-b", address, "-E", "-u", "-Xauto.offset.reset=earliest", "-G", "kcat", "t"],
        "cooperative": [*python, "librdkafka", address, "cooperative", cooperative],
    }
    for name, settings in VARIANTS.items():
        found[f"librdkafka-{name}"] = [*python, "librdkafka", address, f"librdkafka-{name}", *settings]
        properties = [f"--command-property={setting}" for setting in settings]
        found[f"java-{name}"] = [*java, "--from-beginning", "--group", f"java-{name}", *properties]
    return found


class Members:
    """One consumer of the topic `t` per client and group protocol, each in its own group."""

    def __init__(self, host: Host, processes: dict[str, subprocess.Popen[bytes]]) -> None:
        self.host, self.processes = host, processes

    def send_signal(self, number: int) -> None:
        for process in self.processes.values():
            process.send_signal(number)

    def produce(self, numbers: range) -> None:
        check(settled(lambda: write(self.host.address, "\n".join(map(str, numbers))), bool), "cannot write")

    def expect(self, numbers: range, end_offset: int) -> None:
        """Waits until every member has read `numbers` and committed `end_offset`."""

        def behind() -> dict[str, str]:
            found = {}
            for group, process in self.processes.items():
                errors = tail((self.host.folder / f"{group}.err").read_bytes())
                check(process.poll() is None, f"{group} has ended:\n{errors}")
                missing = set(map(str, numbers)) - set((self.host.folder / f"{group}.out").read_text().split())
                if missing:
                    found[group] = f"is missing {len(missing)} of {len(numbers)} records"
                elif (offsets := committed(self.host.address, group, "t", [0])) != [end_offset]:
                    found[group] = f"has committed {offsets}"
            return found

        problems = settled(behind, lambda found: not found, 180)
        check(not problems, f"{problems}")


@contextlib.contextmanager
def members(host: Host) -> Iterator[Members]:
    processes: dict[str, subprocess.Popen[bytes]] = {}
    try:
        for group, command in commands(host.address).items():
            with (host.folder / f"{group}.out").open("wb") as out, (host.folder / f"{group}.err").open("wb") as err:
                processes[group] = subprocess.Popen(command, stdout=out, stderr=err)
        yield Members(host, processes)
    finally:
        for process in processes.values():
            process.kill()
            process.wait()


def skip_nothing(broker: list[str], backup: str, folder: pathlib.Path) -> str:
    """The members have read to offset 40 when a backup with 20 records is restored, and 30 more are written.
    The `backup` is from `before` or `after` they joined."""
    host = Host(folder)
    command = [*broker, f"--listen={host.address}", "--topic=t"]
    with host.running(command):
        host.becomes("serving")
        check(write(host.address, "\n".join(map(str, range(20)))), "cannot write")
        shell("sqlite3 broker.db '.backup before.db'", folder)
        with members(host) as group:
            group.expect(range(20), 20)
            shell(f"sqlite3 broker.db '.backup after.db'; mv {backup}.db backup.db", folder)
            group.produce(range(20, 40))
            group.expect(range(20, 40), 40)

            # The pause lets the log grow past the members' positions before they reconnect.
            group.send_signal(signal.SIGSTOP)
            host.stop()
            shell(recipe("rm -f"), folder)
            host.start(command, {})
            host.becomes("serving")
            group.produce(range(100, 130))
            group.send_signal(signal.SIGCONT)
            group.expect(range(100, 130), 50)
    return f"{len(group.processes)} running consumers read every record after the restore"
