"""Benchmarks the durable brokers, and prints the numbers that the manual publishes. It checks no bounds."""

import argparse
import collections
import contextlib
import functools
import os
import pathlib
import re
import statistics
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from capacity_stores import STORES, TunedKafka, build
from crashes import create
from programs import HERE, PYTHON, check, cpu_time, ending, run
from raw import Connection, batch, frame
from stores import Brokers

PARTITIONS = 16
# Eight times the broker's cache, and half of it.
OLD, RECENT = 512_000_000, 32_000_000
SMALL_BATCHES = 4096
# Kafka's CPU time falls for about this many rounds, until the JIT compiler has finished.
KAFKA_WARM_UP = 5
DELAYS_MS = 1, 30, 150
SECONDS_FOR_A_RATE = 8
# One connection has only 16 MiB in flight.
CLIENTS = 4
LATENCY_DELAY_MS = 30
# Amazon S3's prices in dollars per request.
PRICES = {"PUT": 5e-6, "POST": 5e-6, "LIST": 5e-6, "GET": 4e-7, "HEAD": 4e-7}
SECONDS_PER_MONTH = 30 * 24 * 3600


def bulk(what: str, address: str, topic: str, size: int, seconds: int = 240) -> tuple[int, float]:
    """Writes or reads 64 KB batches. Returns the number of bytes and the elapsed seconds."""
    client = [PYTHON, str(HERE / "clients/confluent_bulk.py"), what, address, topic]
    moved, took = run([*client, str(PARTITIONS), str(size), str(seconds)]).split()
    return int(moved), float(took)


def write_small_batches(address: str, topic: str, producers: int) -> int:
    """Each producer writes 16 KB batches to a separate partition, one at a time. Returns the number of bytes."""
    records = batch(-1, -1, -1, False, int(time.time() * 1000), [os.urandom(16_000)])
    end = time.monotonic() + SECONDS_FOR_A_RATE

    def produce(partition: int) -> int:
        data = [{"Name": topic, "PartitionData": [{"Index": partition, "Records": records}]}]
        request = frame("Produce", 9, Acks=-1, TimeoutMs=30_000, TopicData=data)
        with contextlib.closing(Connection(address)) as connection:

            def next_offset() -> int:
                response = connection.ask("Produce", 9, Acks=-1, TimeoutMs=30_000, TopicData=data)
                return int(response["Responses"][0]["PartitionResponses"][0]["BaseOffset"])

            # Only two responses are decoded, to keep this client fast.
            first, sent = next_offset(), 1
            while sent < SMALL_BATCHES // producers and time.monotonic() < end:
                connection.exchange(request)
                sent += 1
            check(next_offset() == first + sent, f"{topic}-{partition} rejected a batch")
        return (sent + 1) * len(records)

    with ThreadPoolExecutor(producers) as pool:
        return sum(pool.map(produce, range(producers)))


def latency(address: str, topic: str, *options: str, seconds: int = 300) -> tuple[float, float]:
    """Returns the median and the maximum produce latency in milliseconds."""
    client = [PYTHON, str(HERE / "clients/confluent_latency.py"), address, topic]
    median, longest = run([*client, *options], seconds=seconds).split()
    return float(median) * 1000, float(longest) * 1000


def cpu(pid: int) -> float:
    """The CPU seconds of a process and its children, including children that have exited."""
    with contextlib.suppress(OSError):
        ticks = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15]
        ended = sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")
        children = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        return cpu_time(pid) + ended + sum(cpu(int(child)) for child in children)
    return 0


def is_busy(pid: int) -> bool:
    """Watches a process for longer than SlateDB takes to start a merge."""
    before = cpu(pid)
    time.sleep(12)
    return cpu(pid) - before > 0.3


def peak_memory_mib(pid: int) -> int:
    return int(re.findall(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[0]) // 1024


def print_cpu_per_gb(address: str, processes: dict[str, int], warm_up: int) -> None:
    costs: dict[tuple[str, str], list[float]] = collections.defaultdict(list)

    def measure(title: str, work: Callable[..., int], *arguments: object) -> None:
        before = {name: cpu(pid) for name, pid in processes.items()}
        moved = work(*arguments)
        for name, pid in processes.items():
            costs[name, title].append((cpu(pid) - before[name]) / moved * 1e9)

    def transfer(what: str, topic: str, size: int) -> int:
        return sum(bulk(what, address, topic, size)[0] for _ in range(OLD // size))

    for producers in (1, 64):
        create(address, f"small-{producers}", producers, flush_messages="1")
    for number in range(warm_up + 3):
        old, recent = f"old-{number}", f"recent-{number}"
        for topic in (old, recent):
            create(address, topic, PARTITIONS)
        measure("written in bulk", transfer, "write", old, OLD)
        measure("read from the store", transfer, "read", old, OLD)
        bulk("write", address, recent, RECENT)
        measure("read from the cache", transfer, "read", recent, RECENT)
        for producers in (1, 64):
            title = f"written in small batches, {producers} in flight"
            measure(title, write_small_batches, address, f"small-{producers}", producers)

    for (name, title), seconds in costs.items():
        each = ", ".join(f"{it:.2f}" for it in seconds)
        print(f"{name}: {statistics.median(seconds[warm_up:]):.2f} s of CPU per GB {title} ({each})")


def print_cpu(name: str, program: str) -> None:
    with STORES[name](program, 0) as store:
        broker = store.brokers.start()
        database = {f"{name}'s database": store.database} if store.database else {}
        print_cpu_per_gb(broker.address, {name: broker.process.pid} | database, 0)
        print(f"{name}: {peak_memory_mib(broker.process.pid)} MiB of peak memory")


def print_throughput(name: str, program: str) -> None:
    topics = [f"rate-{number}" for number in range(CLIENTS)]

    def together(what: str, address: str, sizes: list[int]) -> tuple[list[int], float]:
        """Runs one client per size. Returns the bytes of each client, and their total MB/s."""
        with ThreadPoolExecutor(CLIENTS) as pool:
            ends = pool.map(lambda topic, size: bulk(what, address, topic, size, SECONDS_FOR_A_RATE), topics, sizes)
            moved, seconds = zip(*ends, strict=True)
        return list(moved), sum(moved) / max(seconds) / 1e6

    for delay in DELAYS_MS:
        with STORES[name](program, delay) as store:
            address = store.brokers.start().address
            for topic in topics:
                create(address, topic, PARTITIONS)
            # The first use of a partition opens its log, which is not part of the steady state.
            together("write", address, [2_000_000] * CLIENTS)
            written, writing = together("write", address, [OLD] * CLIENTS)

            # Both reads find the store in the same state: merges have finished, and the caches are empty.
            while name == "s3" and is_busy(store.brokers.newest.process.pid):
                pass
            reading = []
            for consumers in (CLIENTS, 1):
                store.brokers.newest.stop()
                address = store.brokers.start().address
                reading.append(together("read", address, written[:consumers])[1])
            read = f"{reading[0]:.0f} MB/s read, {reading[1]:.0f} MB/s read by one consumer"
            print(f"{name} at {delay} ms: {writing:.0f} MB/s written, {read}")


def print_latency(name: str, program: str) -> None:
    with STORES[name](program, LATENCY_DELAY_MS) as store:
        broker = store.brokers.start()
        for partitions in (1000, 5):
            create(broker.address, f"wide-{partitions}", partitions)
            print(f"{name}, {partitions} partitions:", end=" ")
            measure = functools.partial(latency, broker.address, f"wide-{partitions}")
            first = measure()[1]
            plain, idempotent = measure("--rate=1000")[0], measure("--rate=1000", "--idempotent")[0]
            print(f"first write {first:.0f} ms, median {plain:.0f} ms, idempotent median {idempotent:.0f} ms")

        broker.stop()
        broker = store.brokers.start()
        print(f"{name}, 1000 partitions: first write after a restart {latency(broker.address, 'wide-1000')[1]:.0f} ms")


def print_s3_cost(name: str, program: str) -> None:
    for flush_ms in (50, 100, 250):
        with STORES[name](program, LATENCY_DELAY_MS, f"--flush-ms={flush_ms}") as store:
            address = store.brokers.start().address
            create(address, "wide", 1000)
            latency(address, "wide")

            began, before = time.monotonic(), store.relay.requests.copy()
            median = latency(address, "wide", "--rate=1000", "--seconds=40")[0]
            seconds, requests = time.monotonic() - began, store.relay.requests - before
            dollars = sum(requests[kind] * price for kind, price in PRICES.items()) / seconds * SECONDS_PER_MONTH
            cost = f"{requests['PUT'] / seconds:.1f} PUT requests per second, ${dollars:.0f} per month"
            print(f"{name} with --flush-ms={flush_ms}: {cost}, median {median:.0f} ms")


def print_s3_storage(name: str, program: str) -> None:
    """Writes 200 KB/s with a retention of one minute. SlateDB's first deletions take up to half an hour."""
    retention = "--set=log.retention.check.interval.ms=10000"
    with Brokers(program, "--store=file://{}/bucket", retention) as brokers:
        address = brokers.start().address
        create(address, "short", PARTITIONS, retention_ms="60000")
        for minute in range(5, 61, 5):
            latency(address, "short", "--rate=200", "--seconds=300", seconds=600)
            size = 0
            for file in (brokers.folder / "bucket").rglob("*"):
                with contextlib.suppress(FileNotFoundError):
                    size += file.stat().st_size if file.is_file() else 0
            print(f"{name}: {size / 1e6:.0f} MB stored after {minute} minutes")


BENCHMARKS = {
    "cpu": print_cpu,
    "throughput": print_throughput,
    "latency": print_latency,
    "s3-cost": print_s3_cost,
    "s3-storage": print_s3_storage,
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--stores", nargs="+", choices=["kafka", *STORES], default=["kafka", *STORES])
    default = [it for it in BENCHMARKS if it != "s3-storage"]
    parser.add_argument("--only", nargs="+", choices=BENCHMARKS, default=default, help="s3-storage takes an hour")
    parser.add_argument("--programs", help="a directory with the release builds, instead of building them")
    given = parser.parse_args()
    stores = [it for it in given.stores if it in STORES]
    programs = {it: f"{given.programs}/{it}_broker" if given.programs else build(it) for it in stores}

    if "kafka" in given.stores and "cpu" in given.only:
        with TunedKafka() as kafka:
            print_cpu_per_gb(kafka.address, {"kafka": kafka.process.pid}, KAFKA_WARM_UP)
    for benchmark in given.only:
        for name, program in programs.items():
            if name == "s3" or not benchmark.startswith("s3-"):
                BENCHMARKS[benchmark](name, program)


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    ending(main)
