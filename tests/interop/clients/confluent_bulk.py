"""Writes or reads a topic as fast as librdkafka can, in batches of 64 KB, and prints the bytes and the seconds."""

import argparse
import os
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

VALUE = os.urandom(16_000)
RECORDS_PER_BATCH = 4


def write(address: str, topic: str, partitions: int, count: int, end: float) -> int:
    def delivered(error: KafkaError | None, _: Message) -> None:
        if error:
            raise KafkaException(error)

    settings = {"batch.size": 66_000, "linger.ms": 50, "queue.buffering.max.kbytes": 32_768}
    producer = Producer({"bootstrap.servers": address, "on_delivery": delivered, **settings})
    producer.list_topics(topic)
    sent = 0
    while sent < count and time.monotonic() < end:
        try:
            producer.produce(topic, VALUE, partition=sent // RECORDS_PER_BATCH % partitions)
            sent += 1
        except BufferError:
            producer.poll(0.1)
    producer.flush()
    return sent


def read(address: str, topic: str, partitions: int, count: int, end: float) -> int:
    settings = {"group.id": "bulk", "enable.auto.commit": False, "fetch.queue.backoff.ms": 5}
    consumer = Consumer({"bootstrap.servers": address, **settings})
    consumer.assign([TopicPartition(topic, partition, 0) for partition in range(partitions)])
    got = 0
    while got < count and time.monotonic() < end:
        for record in consumer.consume(min(count - got, 500), 0.1):
            if record.error():
                raise KafkaException(record.error())
            got += 1
    consumer.close()
    return got


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("what", choices=["write", "read"])
    parser.add_argument("address")
    parser.add_argument("topic")
    parser.add_argument("partitions", type=int)
    parser.add_argument("bytes", type=int)
    parser.add_argument("seconds", type=float, help="it stops after this time, even with fewer bytes")
    given = parser.parse_args()

    work = write if given.what == "write" else read
    began = time.monotonic()
    count = work(given.address, given.topic, given.partitions, given.bytes // len(VALUE), began + given.seconds)
    print(count * len(VALUE), time.monotonic() - began)


if __name__ == "__main__":
    main()
