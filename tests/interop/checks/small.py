"""kcat and confluent-kafka against `examples/small_broker`: each produces with every codec to a new topic, and reads the
assigned partition with long polls. Kafka's Java producer writes to it with its default settings.
"""

import argparse
import subprocess
import sys

from broker import Example
from programs import JAVA, PYTHON, cargo, check, ending, run

CODECS = ("none", "gzip", "snappy", "lz4", "zstd")
# The longest that librdkafka allows. A reader ends in time only if the broker answers when a record arrives.
WAIT = {"fetch.wait.max.ms": "299000", "socket.timeout.ms": "300000"}
SECONDS = 100


def kcat(address: str) -> None:
    command = ["kcat", "-b", address, "-t", "kcat", "-p", "0"]
    waits = [f"-X{key}={value}" for key, value in WAIT.items()]
    run([*command, "-P"], input=b"first\n")
    consume = [*command, *waits, "-C", "-u", "-q", "-o", "beginning", "-c", str(1 + len(CODECS)), "-f", "%o %s\n"]
    with subprocess.Popen(["timeout", str(SECONDS), *consume], stdout=subprocess.PIPE, text=True) as reader:
        assert reader.stdout
        check(reader.stdout.readline() == "0 first\n", "kcat did not read the first record")
        for offset, codec in enumerate(CODECS, 1):
            run([*command, "-P", "-z", codec], input=f"{codec * 100}\n".encode())
            check(reader.stdout.readline() == f"{offset} {codec * 100}\n", f"kcat did not read the record in {codec}")


def java(address: str) -> None:
    """Kafka's console producer is idempotent, as the Java producer is by default."""
    lines = [f"record {number}" for number in range(100)]
    producer = [*JAVA, "org.apache.kafka.tools.ConsoleProducer", "--bootstrap-server", address, "--topic", "java"]
    run(producer, input="\n".join(lines).encode())
    read = run(["kcat", "-b", address, "-t", "java", "-p", "0", "-C", "-e", "-q", "-o", "beginning"])
    check(read.decode().splitlines() == lines, f"kcat read {read!r} from the Java producer")


def confluent(address: str) -> None:
    """Runs in the Python that has the clients."""
    import confluent_kafka  # type: ignore[import-not-found]

    servers = {"bootstrap.servers": address}
    consumer = confluent_kafka.Consumer({**servers, **WAIT, "group.id": "unused", "enable.auto.commit": False})
    for offset, codec in enumerate(CODECS):
        producer = confluent_kafka.Producer({**servers, "compression.type": codec})
        producer.produce("confluent", codec * 100)
        check(producer.flush(SECONDS) == 0, f"confluent-kafka did not deliver the record in {codec}")
        if offset == 0:
            consumer.assign([confluent_kafka.TopicPartition("confluent", 0, confluent_kafka.OFFSET_BEGINNING)])
        record = consumer.poll(SECONDS)
        found = record and (record.offset(), record.value())
        check(found == (offset, codec.encode() * 100), f"confluent-kafka read {found} for the record in {codec}")
    consumer.close()


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("--program", help="instead of our `small_broker`")
    arguments.add_argument("--confluent", help=argparse.SUPPRESS)
    given = arguments.parse_args()
    if given.confluent:
        confluent(given.confluent)
        return
    with Example(given.program or cargo("small_broker"), subcommand=()) as broker:
        kcat(broker.address)
        run([PYTHON, sys.argv[0], "--confluent", broker.address])
        java(broker.address)
        broker.stop()
    print("small_broker: kcat and confluent-kafka read what they produced, with long polls; Java produces")


if __name__ == "__main__":
    ending(main)
