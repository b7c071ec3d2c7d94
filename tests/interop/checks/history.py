"""Two processes on one real store, with seeded faults, while a client copies a topic exactly once, with its offsets in
the transactions. Each acknowledged record must be in both topics once, and in order.
"""

import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import random
import signal
import socket
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial

import crashes
from database import Postgres, install_postgres
from durable import QUICK, report
from hosts import Host
from programs import check, ending, results, settled
from running import find_broker
from standby import Command, Relay
from stores import install_seaweedfs, seaweedfs


class Process(Host):
    """One of the two, with its own way to the store's server at `port`."""

    def __init__(self, folder: pathlib.Path, port: int) -> None:
        super().__init__(folder)
        self.relay = Relay(port)
        self.command: tuple[list[str], dict[str, str]] = ([], {})

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


class LoadBalancer(Relay):
    """Forwards each new connection to the process that passed `/ready` last.

    Unlike the manual's load balancer, it keeps its connections to a fenced owner, so a wrong response from that
    process still reaches the client.
    """

    def __init__(self, hosts: Sequence[Host]) -> None:
        super().__init__(hosts[0].port)
        for host in hosts:
            threading.Thread(target=self.probe, args=(host,), daemon=True).start()

    def probe(self, host: Host) -> None:
        while True:
            if host.get("/ready")[0] == 200:
                self.target = host.port
            time.sleep(0.1)

    def accept(self) -> None:
        while True:
            threading.Thread(target=self.forward, args=(self.listener.accept()[0],), daemon=True).start()

    def forward(self, client: socket.socket) -> None:
        with client, contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.target)) as broker:
            requests = threading.Thread(target=self.copy, args=(client, broker), daemon=True)
            requests.start()
            self.copy(broker, client)
            # A killed broker can reset the connection, which `copy` does not pass on.
            with contextlib.suppress(OSError):
                client.shutdown(socket.SHUT_RDWR)
            requests.join()


class Pair:
    """An owner and its standby. To `crashes`, they look like its `Brokers`."""

    def __init__(self, folder: pathlib.Path, command: Command, port: int) -> None:
        self.folder = folder
        self.newest = Process(folder, port)
        self.standby = Process(folder, port)
        self.both = [self.newest, self.standby]
        # With two advertised addresses, librdkafka can miss a failover.
        balancer = LoadBalancer(self.both)
        self.ports = [balancer.port]
        for one, other in (self.both, self.both[::-1]):
            words, variables = command(one.relay.port)
            flags = [QUICK, f"--listen={one.address}", f"--standby=http://127.0.0.1:{other.http}"]
            one.command = ([*words, *flags, f"--advertise=127.0.0.1:{balancer.port}"], variables)

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        with self.newest.running(*self.newest.command), self.standby.running(*self.standby.command):
            self.settle()
            yield

    def start(self) -> None:
        """Starts the processes that a fault has ended."""
        for one in self.both:
            if one.process.poll() is not None:
                one.start(*one.command)
        self.settle()

    def settle(self) -> None:
        """Waits until one process serves. A process that has ended by itself fails the check."""

        def roles() -> set[tuple[str, ...]]:
            # Twice, because the standby may have decided on a takeover just now.
            first = tuple(one.role() for one in self.both)
            time.sleep(1)
            return {first, tuple(one.role() for one in self.both)}

        calm = ({("serving", "standby")}, {("standby", "serving")})
        found = settled(roles, lambda found: found in calm, crashes.PATIENCE_S)
        check(found in calm, f"the roles are {found}")
        self.newest, self.standby = self.both if found == calm[0] else self.both[::-1]


Fault = Callable[[Pair], None]


def terminate(pair: Pair) -> None:
    pair.newest.stop()
    pair.standby.becomes("serving")
    pair.start()


def kill(pair: Pair) -> None:
    pair.newest.kill()
    pair.standby.becomes("serving")
    pair.start()


def kill_the_heir_too(seconds: float, pair: Pair) -> None:
    pair.newest.kill()
    settled(pair.standby.role, lambda role: role != "standby")
    time.sleep(seconds)
    pair.standby.kill()
    pair.start()


def freeze(seconds: float, pair: Pair) -> None:
    pair.newest.process.send_signal(signal.SIGSTOP)
    time.sleep(seconds)
    pair.newest.process.send_signal(signal.SIGCONT)
    pair.settle()


def cut_off(seconds: float, count: int, pair: Pair) -> None:
    """Holds the bytes between the store and the owner, or both processes."""
    for one in [pair.newest, pair.standby][:count]:
        one.relay.is_whole.clear()
    time.sleep(seconds)
    for one in pair.both:
        one.relay.is_whole.set()
    pair.settle()


def choose_faults(seed: int, count: int, has_server: bool) -> list[Fault]:
    """Each kind comes once before any comes again. The times lie on both sides of the lease and of a takeover."""
    chance = random.Random(seed)
    faults: list[Fault] = []
    while len(faults) < count:
        kinds: list[Fault] = [terminate, kill, partial(kill_the_heir_too, chance.uniform(0, 6))]
        kinds.append(partial(freeze, chance.uniform(4, 14)))
        if has_server:
            kinds += [partial(cut_off, chance.uniform(4, 18), processes) for processes in (1, 2)]
        faults += chance.sample(kinds, len(kinds))
    return faults[:count]


def play(command: Command, port: int, given: argparse.Namespace) -> str:
    faults = choose_faults(given.seed, given.faults, has_server=port != 0)
    with tempfile.TemporaryDirectory(prefix="history-") as name:
        pair = Pair(pathlib.Path(name), command, port)
        with pair.running():
            return crashes.copy_exactly_once(pair, given.client, faults, given.seed)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32), help="of the faults and their moments")
    parser.add_argument("--faults", type=int, default=6, help="for each store; six take about two minutes")
    parser.add_argument("--stores", nargs="+", default=["postgres"], choices=["sqlite", "postgres", "s3"])
    parser.add_argument("--client", default="librdkafka", choices=crashes.COPIES)
    parser.add_argument("--programs", help="the folder with the brokers, instead of building them")
    given = parser.parse_args()
    print(f"seed {given.seed}", flush=True)

    program = partial(find_broker, given.programs)

    with contextlib.ExitStack() as stack:
        stores: dict[str, tuple[Command, int]] = {}
        if "sqlite" in given.stores:
            sqlite = program("sqlite_broker")
            stores["sqlite"] = (lambda _: ([sqlite, "--data=broker.db"], {}), 0)
        if "postgres" in given.stores and (installed := install_postgres()):
            postgres = program("postgres_broker")
            server = stack.enter_context(Postgres(installed))
            before, _, after = server.create("history").rpartition(f":{server.port}/")
            stores["postgres"] = (lambda port: ([postgres, f"--url={before}:{port}/{after}"], {}), server.port)
        if "s3" in given.stores and install_seaweedfs():
            s3 = [program("s3_broker"), f"--store={stack.enter_context(seaweedfs())}/history"]
            endpoint = int(os.environ["AWS_ENDPOINT"].rpartition(":")[2])
            stores["s3"] = (lambda port: (s3, {"AWS_ENDPOINT": f"http://127.0.0.1:{port}"}), endpoint)

        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            results([pool.submit(report, name, partial(play, *store, given)) for name, store in stores.items()])


if __name__ == "__main__":
    ending(main)
