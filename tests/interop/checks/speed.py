"""The CPU time of the example broker for the same requests as librdkafka's mock cluster and, if given, kfake; then its cost
with 10,000 partitions, and that of starting three nodes. It only prints. Pin it with `taskset -c 0` for steady figures.
"""

import argparse
import contextlib
import functools
import os
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator

from broker import free_ports, wait_for
from load import resident
from programs import PYTHON, check, cpu_time, ending, optimized
from raw import Connection, Message, batch, frame

MOCK = """
import confluent_kafka, signal
client = confluent_kafka.Producer({"test.mock.num.brokers": 1, "log_level": 0})
print(*(broker.port for broker in client.list_topics().brokers.values()), flush=True)
signal.pause()
"""
# The mock keeps 5 MB of a partition, so 200 MB go in 50 rounds of 4,000 records of 1,000 bytes.
ROUNDS, RECORDS = 50, 4000


class Server:
    """A process, and one connection to it with one request in flight."""

    def __init__(self, process: subprocess.Popen[bytes], port: int) -> None:
        wait_for(f"127.0.0.1:{port}", process)
        self.pid, self.connection = process.pid, Connection(f"127.0.0.1:{port}")
        self.connection.ask("Metadata", 9, Topics=[])
        self.topic, self.end = "", 0

    def measure(self, work: Callable[[Server], None]) -> float:
        """Returns the server's seconds of CPU for `work` on a new topic."""
        self.topic = f"speed-{os.urandom(8).hex()}"
        self.connection.ask("Metadata", 9, Topics=[{"Name": self.topic}], AllowAutoTopicCreation=True)
        self.end, before = 0, cpu_time(self.pid)
        work(self)
        return cpu_time(self.pid) - before

    def produce(self, count: int, size: int, times: int) -> None:
        partitions = [{"Index": 0, "Records": records(count, size)}]
        request: Message = {"Acks": 1, "TopicData": [{"Name": self.topic, "PartitionData": partitions}]}
        encoded = frame("Produce", 9, **request)
        for _ in range(times - 1):
            self.connection.exchange(encoded)
        last = self.connection.ask("Produce", 9, **request)["Responses"][0]["PartitionResponses"][0]
        self.end += count * times
        check(last["BaseOffset"] == self.end - count, f"not all batches were appended: {last}")

    def fetch(self, offset: int) -> bytes:
        asked = {"Partition": 0, "FetchOffset": offset, "PartitionMaxBytes": 1 << 20}
        response = self.connection.ask("Fetch", 12, Topics=[{"Topic": self.topic, "Partitions": [asked]}])
        found: bytes = response["Responses"][0]["Partitions"][0]["Records"]
        check(found, f"no records at {offset}: {response}")
        return found


@functools.cache
def records(count: int, size: int) -> bytes:
    return batch(-1, -1, -1, False, int(time.time() * 1000), [os.urandom(size) for _ in range(count)])


def bulk(count: int, server: Server) -> None:
    for _ in range(ROUNDS):
        offset = server.end
        server.produce(count, 1000, RECORDS // count)
        while offset < server.end:
            offset += count * (len(server.fetch(offset)) // len(records(count, 1000)))


def one_by_one(server: Server) -> None:
    for _ in range(3000):
        server.produce(1, 100, 1)
        server.fetch(server.end - 1)


WORK: dict[str, Callable[[Server], None]] = {
    "200 MB in batches of 16 KB": functools.partial(bulk, 16),
    "200 MB in batches of 1 MB": functools.partial(bulk, 1000),
    "50,000 requests of one record": lambda server: server.produce(1, 100, 50_000),
}


@contextlib.contextmanager
def started(*command: str) -> Iterator[Server]:
    """Starts a program. It gets its port in place of `{}`, or else prints one."""
    port = free_ports(1)[0]
    arguments = [word.replace("{}", str(port)) for word in command]
    with subprocess.Popen(arguments, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
        try:
            assert process.stdout
            yield Server(process, int(process.stdout.readline()) if arguments == list(command) else port)
        finally:
            process.kill()


def compare(title: str, work: Callable[[Server], None], servers: dict[str, Server], times: int) -> None:
    """Lets the servers take turns, and prints the first one's median as a ratio to each other's."""
    seconds: dict[str, list[float]] = {name: [] for name in servers}
    for _ in range(times):
        for name, server in servers.items():
            seconds[name].append(server.measure(work))
            # The mock cannot delete, and bounds its logs instead.
            if name != "the mock":
                server.connection.ask("DeleteTopics", 5, TopicNames=[server.topic], TimeoutMs=30_000)
    (_, first), *others = ((name, statistics.median(each)) for name, each in seconds.items())
    print(
        f"{title}: {first:.3f} s", *(f"{first / other:.2f} of {name}" for name, other in others), sep=", ", flush=True
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--times", type=int, default=5, help="each figure is the median of this many")
    parser.add_argument("--program", help="the `kafka-wire` binary, instead of building it")
    parser.add_argument("--kfake", help="a program that serves one node of kfake on the port in its argument")
    given = parser.parse_args()
    ours = (given.program or optimized("kafka-wire", "kafka-wire-cli"), "broker", "--listen", "127.0.0.1:{}")
    commands = {"ours": ours, "the mock": (PYTHON, "-c", MOCK)} | (
        {"kfake": (given.kfake, "{}")} if given.kfake else {}
    )
    with contextlib.ExitStack() as stack:
        servers = {name: stack.enter_context(started(*command)) for name, command in commands.items()}
        for title, work in WORK.items():
            compare(title, work, servers, given.times)
    with started(*ours, "--partitions", "10000") as many, started(*ours, "--partitions", "10") as few:
        compare("produce and fetch, 10,000 partitions", one_by_one, {"many": many, "10 partitions": few}, given.times)
    starts = []
    for _ in range(given.times):
        with started(*ours, "--nodes", "3") as nodes:
            starts.append((cpu_time(nodes.pid) * 1000, resident(nodes.pid) / 1e6))
    print(
        "three nodes start and answer Metadata: {:.1f} ms, {:.1f} MB".format(
            *map(statistics.median, zip(*starts, strict=True))
        )
    )


if __name__ == "__main__":
    ending(main)
