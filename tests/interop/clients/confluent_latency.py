"""Produces 1 KB records with librdkafka, and prints their median and maximum latency in seconds.

With a rate, it sends keyed records at that rate. Without one, it sends one record to each partition at once.
"""

import argparse
import os
import statistics
import time

from confluent_kafka import KafkaError, KafkaException, Message, Producer

VALUE = os.urandom(1000)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("address")
    parser.add_argument("topic")
    parser.add_argument("--rate", type=int, help="records per second")
    parser.add_argument("--seconds", type=int, default=10)
    parser.add_argument("--idempotent", action="store_true")
    given = parser.parse_args()
    latencies: list[float] = []

    def delivered(error: KafkaError | None, record: Message) -> None:
        if error:
            raise KafkaException(error)
        latencies.append(record.latency())

    settings = {"bootstrap.servers": given.address, "enable.idempotence": given.idempotent}
    producer = Producer({**settings, "on_delivery": delivered})
    partitions = producer.list_topics(given.topic).topics[given.topic].partitions
    if given.rate:
        began = time.monotonic()
        for number in range(given.rate * given.seconds):
            producer.produce(given.topic, VALUE, key=str(number))
            while (wait := began + number / given.rate - time.monotonic()) > 0:
                producer.poll(max(wait, 0.001))
    else:
        for partition in partitions:
            producer.produce(given.topic, VALUE, partition=partition)
    producer.flush()
    print(statistics.median(latencies), max(latencies))


if __name__ == "__main__":
    main()
