"""How far one process goes on each store: its CPU for each GB beside Kafka's, and its highest rates if the store is far
away. It only prints.
"""

import argparse
import contextlib
import os
import pathlib
import statistics
import tempfile
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from crashes import create
from database import Postgres, install_postgres
from distance import FarRelay, slow_sync
from durable_speed import TunedKafka
from programs import HERE, PYTHON, cpu_time, ending, optimized, run
from stores import S3_BROKER, S3_PACKAGE, Brokers, install_seaweedfs, seaweedfs

PARTITIONS = 16
# Eight times the broker's cache, and half of it.
OLD, RECENT = 512_000_000, 32_000_000
DELAYS_MS = 1, 30, 150
SECONDS_FOR_A_RATE = 8
# One connection has only 16 MiB in flight.
CLIENTS = 4

# The command of a broker on the store with this name, with this delay in milliseconds.
Command = Callable[[str, int], list[str]]
# The second value is the process of the database, if its CPU counts.
Store = Iterator[tuple[Command, int | None]]


@contextlib.contextmanager
def sqlite(program: str) -> Store:
    def command(name: str, delay: int) -> list[str]:
        library = slow_sync(pathlib.Path(folder), delay) if delay else ""
        return ["env", f"LD_PRELOAD={library}", program, f"--data={folder}/{name}.db"]

    with tempfile.TemporaryDirectory(prefix="capacity-") as folder:
        yield command, None


@contextlib.contextmanager
def postgres(program: str) -> Store:
    def command(name: str, delay: int) -> list[str]:
        server.create(name)
        return [program, f"--url=postgres://kafka@127.0.0.1:{far(server.port, delay)}/{name}"]

    with Postgres(install_postgres()) as server:
        yield command, server.process.pid


@contextlib.contextmanager
def s3(program: str) -> Store:
    def command(name: str, delay: int) -> list[str]:
        port = int(os.environ["AWS_ENDPOINT"].rpartition(":")[2])
        return ["env", f"AWS_ENDPOINT=http://127.0.0.1:{far(port, delay)}", program, f"--store={bucket}/{name}"]

    install_seaweedfs()
    with seaweedfs() as bucket:
        yield command, None


STORES = {"sqlite": sqlite, "postgres": postgres, "s3": s3}


def far(port: int, delay: int) -> int:
    return FarRelay(port, delay).port if delay else port


def build(store: str) -> str:
    if store != "s3":
        return optimized(f"{store}_broker")
    run(["cargo", "build", "--locked", "--quiet", "--release"], seconds=3600, folder=S3_PACKAGE)
    return S3_BROKER.replace("debug/s3_broker", "release/s3_broker")


def bulk(what: str, address: str, topic: str, size: int, seconds: int = 240) -> tuple[int, float]:
    """Returns the bytes that were written or read, and the seconds for that."""
    client = [PYTHON, str(HERE / "clients/confluent_bulk.py"), what, address, topic]
    moved, took = run([*client, str(PARTITIONS), str(size), str(seconds)]).split()
    return int(moved), float(took)


def cpu(pid: int) -> float:
    """The seconds of CPU of a process and its children, also of those that have ended."""
    with contextlib.suppress(OSError):
        ticks = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15]
        ended = sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")
        children = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        return cpu_time(pid) + ended + sum(cpu(int(child)) for child in children)
    return 0


def print_costs(address: str, processes: dict[str, int], warm_up: int, times: int) -> None:
    costs: dict[tuple[str, str], list[float]] = {}

    def measure(title: str, what: str, topic: str, size: int) -> None:
        before = {name: cpu(pid) for name, pid in processes.items()}
        moved = sum(bulk(what, address, topic, size)[0] for _ in range(OLD // size))
        for name, pid in processes.items():
            costs.setdefault((name, title), []).append((cpu(pid) - before[name]) / moved * 1e9)

    for number in range(warm_up + times):
        old, recent = f"old-{number}", f"recent-{number}"
        for topic in (old, recent):
            create(address, topic, PARTITIONS)
        measure("written", "write", old, OLD)
        measure("read", "read", old, OLD)
        bulk("write", address, recent, RECENT)
        measure("read from the cache", "read", recent, RECENT)

    for (name, title), seconds in costs.items():
        each = ", ".join(f"{it:.2f}" for it in seconds)
        print(f"{name}: {statistics.median(seconds[warm_up:]):.2f} s of CPU for each GB {title} ({each})", flush=True)


def print_rates(title: str, brokers: Brokers) -> None:
    address = brokers.start().address
    topics = [f"rate-{number}" for number in range(CLIENTS)]

    def together(what: str, sizes: list[int]) -> tuple[list[int], float]:
        """Returns the bytes of each client, and the MB/s of all."""
        with ThreadPoolExecutor(CLIENTS) as pool:
            ends = pool.map(lambda topic, size: bulk(what, address, topic, size, SECONDS_FOR_A_RATE), topics, sizes)
            moved, seconds = zip(*ends, strict=True)
        return list(moved), sum(moved) / max(seconds) / 1e6

    for topic in [*topics, "other"]:
        create(address, topic, PARTITIONS)
    # The first use of a partition opens its log, which is no part of a steady rate.
    together("write", [2_000_000] * CLIENTS)
    written, writing = together("write", [OLD] * CLIENTS)

    # This pushes the topics out of the cache.
    bulk("write", address, "other", 2 * RECENT)
    _, reading = together("read", written)
    print(f"{title}: {writing:.0f} MB/s written, {reading:.0f} MB/s read", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--stores", nargs="+", choices=STORES, default=list(STORES))
    parser.add_argument("--times", type=int, default=3, help="each figure of CPU is the median of this many")
    parser.add_argument("--programs", help="a folder with the optimized brokers, instead of building them")
    given = parser.parse_args()
    programs = {it: f"{given.programs}/{it}_broker" if given.programs else build(it) for it in given.stores}

    with TunedKafka() as kafka:
        print_costs(kafka.address, {"Kafka": kafka.process.pid}, 5, given.times)
    for store, program in programs.items():
        with STORES[store](program) as (command, database), Brokers(*command("costs", 0)) as brokers:
            broker = brokers.start()
            processes = {store: broker.process.pid} | ({"its database": database} if database else {})
            print_costs(broker.address, processes, 0, given.times)
        with STORES[store](program) as (command, _):
            for delay in DELAYS_MS:
                with Brokers(*command(f"rate{delay}", delay)) as brokers:
                    print_rates(f"{store} at {delay} ms", brokers)


if __name__ == "__main__":
    ending(main)
