"""The CPU time of the SQLite broker for the same records as Kafka with `flush.messages=1`, produced and consumed. The two
take turns, after rounds that warm up Java's compiler. It only prints.
"""

import argparse
import concurrent.futures
import contextlib
import os
import statistics
import time

from broker import Kafka
from crashes import ask, create
from programs import check, cpu_time, ending, optimized, settled
from raw import Connection, batch, frame
from stores import Brokers

RECORDS_PER_BATCH, BATCHES = 16, 4096
# Kafka's CPU time falls for about this many rounds.
WARM_UP = 8


class TunedKafka(Kafka):
    """With Java's optimizing compiler and the collector that Kafka's own scripts choose."""

    def command(self) -> list[str]:
        quick = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m")
        java, *rest = (word for word in super().command() if word not in quick)
        return [java, "-Xms1g", "-Xmx1g", "-XX:+UseG1GC", *rest]


def produce_and_consume(address: str, topic: str, partition: int, records: bytes, count: int) -> None:
    data = [{"Name": topic, "PartitionData": [{"Index": partition, "Records": records}]}]
    request = frame("Produce", 9, Acks=-1, TimeoutMs=30_000, TopicData=data)
    with contextlib.closing(Connection(address)) as connection:
        for _ in range(count):
            connection.exchange(request)

        read = 0
        while read < count:
            asked = {"Partition": partition, "FetchOffset": read * RECORDS_PER_BATCH, "PartitionMaxBytes": 1 << 20}
            response = connection.ask("Fetch", 12, Topics=[{"Topic": topic, "Partitions": [asked]}])
            found = response["Responses"][0]["Partitions"][0]
            check(found["HighWatermark"] == count * RECORDS_PER_BATCH, f"not all batches are in {topic}-{partition}")
            read += len(found["Records"]) // len(records)


def cpu_seconds(address: str, pid: int, producers: int, records: bytes) -> float:
    topic = f"speed-{os.urandom(8).hex()}"
    create(address, topic, producers, flush_messages="1")

    def errors() -> set[int]:
        asked = [{"Name": topic, "Partitions": [{"PartitionIndex": n, "Timestamp": -1} for n in range(producers)]}]
        answer = ask(address, "ListOffsets", 6, ReplicaId=-1, Topics=asked)
        return {partition["ErrorCode"] for partition in answer["Topics"][0]["Partitions"]}

    settled(errors, lambda codes: codes == {0})

    before = cpu_time(pid)
    with concurrent.futures.ThreadPoolExecutor(producers) as pool:
        count = BATCHES // producers
        list(pool.map(lambda index: produce_and_consume(address, topic, index, records, count), range(producers)))
    return cpu_time(pid) - before


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--times", type=int, default=5, help="each figure is the median of this many")
    parser.add_argument("--program", help="the SQLite broker's program, instead of building it")
    given = parser.parse_args()
    values = [os.urandom(1000) for _ in range(RECORDS_PER_BATCH)]
    records = batch(-1, -1, -1, False, int(time.time() * 1000), values)

    with TunedKafka() as kafka, Brokers(given.program or optimized("sqlite_broker"), "--data={}/data") as brokers:
        ours = brokers.start()
        for producers in (1, 64):
            rounds = [
                [cpu_seconds(broker.address, broker.process.pid, producers, records) for broker in (ours, kafka)]
                for _ in range(WARM_UP + given.times)
            ]
            ratios = [own / kafkas for own, kafkas in rounds[WARM_UP:]]
            each = ", ".join(f"{own:.2f} / {kafkas:.2f} s" for own, kafkas in rounds[WARM_UP:])
            print(f"{producers} producers: {statistics.median(ratios):.2f} of Kafka's CPU ({each})", flush=True)


if __name__ == "__main__":
    ending(main)
