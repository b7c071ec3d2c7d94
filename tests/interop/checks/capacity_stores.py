"""The brokers that `capacity` compares: Kafka, and a release build on each store, with optional added latency."""

import contextlib
import dataclasses
import os
import pathlib
import tempfile
from collections.abc import Iterator

from broker import Kafka
from database import Postgres, install_postgres
from distance import FarRelay, slow_sync
from programs import optimized, run
from stores import S3_BROKER, S3_PACKAGE, Brokers, install_seaweedfs, seaweedfs


class TunedKafka(Kafka):
    """Kafka with Java's optimizing compiler and the garbage collector that its own scripts choose."""

    def command(self) -> list[str]:
        quick = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m")
        java, *rest = (word for word in super().command() if word not in quick)
        return [java, "-Xms1g", "-Xmx1g", "-XX:+UseG1GC", *rest]


@dataclasses.dataclass
class Store:
    """An empty store. `database` is the process id of its server, if that server's CPU time counts."""

    brokers: Brokers
    database: int | None = None
    relay: FarRelay | None = None


@contextlib.contextmanager
def sqlite(program: str, delay_ms: int, *options: str) -> Iterator[Store]:
    with tempfile.TemporaryDirectory(prefix="capacity-") as folder:
        library = slow_sync(pathlib.Path(folder), delay_ms) if delay_ms else ""
        with Brokers("env", f"LD_PRELOAD={library}", program, f"--data={folder}/broker.db", *options) as brokers:
            yield Store(brokers)


@contextlib.contextmanager
def postgres(program: str, delay_ms: int, *options: str) -> Iterator[Store]:
    with Postgres(install_postgres()) as server:
        server.create("broker")
        port = FarRelay(server.port, delay_ms).port if delay_ms else server.port
        with Brokers(program, f"--url=postgres://kafka@127.0.0.1:{port}/broker", *options) as brokers:
            yield Store(brokers, database=server.process.pid)


@contextlib.contextmanager
def s3(program: str, delay_ms: int, *options: str) -> Iterator[Store]:
    install_seaweedfs()
    with seaweedfs() as bucket:
        relay = FarRelay(int(os.environ["AWS_ENDPOINT"].rpartition(":")[2]), delay_ms) if delay_ms else None
        if relay:
            os.environ["AWS_ENDPOINT"] = f"http://127.0.0.1:{relay.port}"
        with Brokers(program, f"--store={bucket}/broker", *options) as brokers:
            yield Store(brokers, relay=relay)


STORES = {"sqlite": sqlite, "postgres": postgres, "s3": s3}


def build(store: str) -> str:
    """Builds the store's broker with the release profile, and returns its path."""
    if store != "s3":
        return optimized(f"{store}_broker")
    run(["cargo", "build", "--locked", "--quiet", "--release"], seconds=3600, folder=S3_PACKAGE)
    return S3_BROKER.replace("debug/s3_broker", "release/s3_broker")
