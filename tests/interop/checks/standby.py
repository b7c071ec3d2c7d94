"""Two brokers on one store, with Java and librdkafka writing and reading while the owner fails."""

import contextlib
import itertools
import json
import pathlib
import re
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from crashes import PARTITIONS, PATIENCE_S, create, values
from durable import QUICK
from hosts import Host, client_settings
from programs import HERE, JAVA, PYTHON, check, settled, tail

FAULTS = ("kill", "stop", "freeze", "cut")
RATE = "30"
LONGEST_PAUSE_S = 30
# The command and the variables of a broker that reaches its store's server at this port.
Command = Callable[[int], tuple[list[str], dict[str, str]]]


class Relay:
    """Stands before a store's server. While it is cut, bytes wait, as they do in a network that drops packets."""

    def __init__(self, target: int) -> None:
        self.target, self.is_whole = target, threading.Event()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.is_whole.set()
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                ends = self.listener.accept()[0], socket.create_connection(("127.0.0.1", self.target))
                for pair in (ends, ends[::-1]):
                    threading.Thread(target=self.copy, args=pair, daemon=True).start()

    def copy(self, source: socket.socket, sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 16):
                self.is_whole.wait()
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)


class Load:
    """A producer and a consumer of one client, with the manual's settings. The topic has the client's name."""

    def __init__(self, client: str, hosts: Sequence[Host]) -> None:
        self.client, self.output = client, hosts[0].folder / client
        settings = client_settings(client)
        bootstrap = ",".join(host.address for host in hosts)
        if client == "Java":
            file = hosts[0].folder / "client.properties"
            # VerifiableProducer turns retries off.
            file.write_text(
                "\n".join(
                    [
                        *settings,
                        "retries=2147483647",
                        "partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner",
                    ]
                )
            )
            common = [f"--bootstrap-server={bootstrap}", f"--topic={client}", f"--command-config={file}"]
            self.commands = [
                [*JAVA, "org.apache.kafka.tools.VerifiableProducer", *common, f"--throughput={RATE}"],
                [*JAVA, "org.apache.kafka.tools.VerifiableConsumer", *common, f"--group-id={client}", "--verbose"],
            ]
        else:
            self.commands = [[PYTHON, str(HERE / "clients/confluent_steady.py"), bootstrap, client, RATE, *settings]]

    @contextlib.contextmanager
    def running(self) -> Iterator[Load]:
        with self.output.open("ab") as output, contextlib.ExitStack() as stack:
            for command in self.commands:
                process = stack.enter_context(subprocess.Popen(command, stdout=output, stderr=output))
                stack.callback(process.kill)
            yield self

    def events(self, name: str) -> list[dict[str, Any]]:
        return [json.loads(line) for line in re.findall(rf'(?m)^{{.*"{name}".*}}$', self.output.read_text())]

    def works(self) -> None:
        """Waits until each partition has a new write, and the consumer has read all that was written by then."""
        before = len(self.events("producer_send_success"))

        def has_written() -> bool:
            time.sleep(0.5)
            return {event["partition"] for event in self.events("producer_send_success")[before:]} == set(PARTITIONS)

        check(settled(has_written, bool, PATIENCE_S), self.says("writes nothing"))
        wanted = {event["value"] for event in self.events("producer_send_success")}

        def unread() -> set[str]:
            time.sleep(0.5)
            return wanted - {event["value"] for event in self.events("record_data")}

        check(not settled(unread, lambda left: not left, PATIENCE_S), self.says("does not read on"))

    def longest_pause(self, since: float) -> float:
        """The most seconds between two acknowledgements of one partition."""
        pauses = []
        for partition in PARTITIONS:
            events = self.events("producer_send_success")
            times = [event["timestamp"] / 1000 for event in events if event["partition"] == partition]
            pauses += [end - start for start, end in itertools.pairwise(times) if end > since]
        return float(max(pauses))

    def compare(self, address: str) -> int:
        check(not self.events("producer_send_error"), f"{self.client} failed: {self.events('producer_send_error')[:1]}")
        acknowledged = self.events("producer_send_success")
        stored = [values(address, self.client, partition) for partition in PARTITIONS]
        for event in acknowledged:
            found = stored[event["partition"]][event["offset"] :][:1]
            check(found == [event["value"]], f"{self.client} was told {event}, but the log has {found}")
        everything = [value for log in stored for value in log]
        check(len(set(everything)) == len(everything), f"a record of {self.client} is doubled")
        return len(acknowledged)

    def says(self, what: str) -> str:
        others = re.sub(rb'(?m)^.*"(producer_send_success|record_data)".*\n', b"", self.output.read_bytes())
        return f"{self.client} {what}:\n{tail(others)}"


def refuses_clients(host: Host) -> None:
    host.becomes("standby")
    check(host.get("/ready")[0] == 503, "a standby is ready")
    with socket.socket() as probe:
        check(probe.connect_ex(("127.0.0.1", host.port)) != 0, "a standby accepts clients")


def fails_over(folder: pathlib.Path, command: Command, port: int, faults: Sequence[str], is_timed: bool) -> str:
    """`port` is that of the store's server, or 0. Only a run that `is_timed` fails if writes pause for too long."""
    hosts = [Host(folder), Host(folder)]
    relays = {host: Relay(port) for host in hosts}
    starts = {}
    for host, other in (hosts, hosts[::-1]):
        words, variables = command(relays[host].port)
        starts[host] = (
            [*words, QUICK, f"--listen={host.address}", f"--standby=http://127.0.0.1:{other.http}"],
            variables,
        )

    with contextlib.ExitStack() as stack:
        for host in hosts:
            stack.enter_context(host.running(*starts[host]))
        settled(lambda: sorted(host.role() for host in hosts), lambda roles: roles == ["serving", "standby"], 120)
        owner, standby = sorted(hosts, key=Host.role)

        loads = [Load(client, hosts) for client in ("Java", "librdkafka")]
        lines = []
        with contextlib.ExitStack() as clients:
            for load in loads:
                create(owner.address, load.client, len(PARTITIONS))
                clients.enter_context(load.running())
            for load in loads:
                load.works()

            for fault in faults:
                refuses_clients(standby)
                began, said = time.time(), len(standby.output.read_text())
                {
                    "kill": owner.process.kill,
                    "stop": owner.stop,
                    "freeze": lambda process=owner.process: process.send_signal(signal.SIGSTOP),
                    "cut": relays[owner].is_whole.clear,
                }[fault]()
                standby.becomes("serving")
                has_waited = bool(re.search(r"waiting for \w+ lease", standby.output.read_text()[said:]))
                check(
                    has_waited == (fault != "stop"), f"after a {fault}, the standby waits for the lease: {has_waited}"
                )
                check(fault != "cut" or owner.get("/ready")[0] == 503, "an owner without its store is ready")

                for load in loads:
                    load.works()
                pauses = [load.longest_pause(began) for load in loads]
                lines.append("{} {:.0f} and {:.0f} s".format(fault, *pauses))
                check(not is_timed or max(pauses) < LONGEST_PAUSE_S, f"writes paused too long: {lines}")

                relays[owner].is_whole.set()
                owner.process.send_signal(signal.SIGCONT)
                if fault in ("kill", "stop"):
                    owner.process.wait()
                    owner.start(*starts[owner])
                owner, standby = standby, owner

        refuses_clients(standby)
        count = sum(load.compare(owner.address) for load in loads)
        return f"{count} records; Java and librdkafka paused after {', '.join(lines)}"
