"""Older releases of Kafka on loopback, with KRaft or with ZooKeeper. Their jars come from Maven when first needed."""

import contextlib
import os
import pathlib
import subprocess
import tempfile

from broker import SETTINGS, Kafka
from programs import CACHE, HERE, JAVA, check, run, settled
from raw import Connection

ZOOKEEPER = """
dataDir={folder}/zookeeper
clientPortAddress=127.0.0.1
clientPort={port}
admin.enableServer=false
forceSync=no
"""


def java(release: str) -> list[str]:
    """The command that runs a class of this release."""
    jars = CACHE / f"kafka-{release}"
    if not jars.exists():
        # An interrupted download must not look complete.
        with tempfile.TemporaryDirectory(dir=CACHE) as folder:
            fetched = pathlib.Path(folder) / "jars"
            maven = ["mvn", "-q", "-B", "-f", str(HERE / "older-kafka" / "pom.xml"), f"-Dkafka={release}"]
            run([*maven, "dependency:copy-dependencies", f"-DoutputDirectory={fetched}"], seconds=900)
            os.rename(fetched, jars)
    return [*JAVA[: JAVA.index("-cp")], "-cp", f"{jars}/*"]


class OlderKafka(Kafka):
    """One node of a release such as 3.9.1, with KRaft."""

    def __init__(self, release: str):
        self.java = java(release)
        super().__init__()

    def command(self) -> list[str]:
        settings = self.folder / "server.properties"
        settings.write_text(self.settings.format(port=self.port, controller=self.controller_port, folder=self.folder))
        run([*self.java, "kafka.tools.StorageTool", "format", "-t", "aW50ZXJvcGludGVyb3AxMQ", "-c", str(settings)])
        return [*self.java, "kafka.Kafka", str(settings)]


class KafkaWithZooKeeper(OlderKafka):
    """One node of a release before 4.0, and its ZooKeeper, which listens on the controller's port."""

    def command(self) -> list[str]:
        zookeeper = self.folder / "zookeeper.properties"
        zookeeper.write_text(ZOOKEEPER.format(port=self.controller_port, folder=self.folder))
        server = ["-Dzookeeper.jmx.log4j.disable=true", "org.apache.zookeeper.server.ZooKeeperServerMain"]
        with (self.folder / "zookeeper.out").open("wb") as output:
            self.zookeeper = subprocess.Popen([*self.java, *server, str(zookeeper)], stdout=output, stderr=output)

        of_kraft = ("process.roles", "node.id", "listeners", "controller.")
        lines = [line for line in SETTINGS.splitlines() if not line.startswith(of_kraft)]
        lines += [
            "broker.id=1",
            f"listeners=PLAINTEXT://{self.address}",
            f"zookeeper.connect=127.0.0.1:{self.controller_port}",
            "zookeeper.connection.timeout.ms=120000",
        ]
        settings = self.folder / "server.properties"
        settings.write_text("\n".join(lines).format(folder=self.folder))
        return [*self.java, "kafka.Kafka", str(settings)]

    def wait_until_ready(self) -> None:
        """Waits for the controller's first update. Until then, the node responds but lists no brokers."""
        super().wait_until_ready()
        with contextlib.closing(Connection(self.address)) as connection:
            brokers = settled(lambda: connection.ask("Metadata", 9, Topics=[])["Brokers"], bool)
        check(brokers, f"Kafka at {self.address} lists no brokers")

    def __exit__(self, *failure: object) -> None:
        self.zookeeper.kill()
        self.zookeeper.wait()
        super().__exit__(*failure)
