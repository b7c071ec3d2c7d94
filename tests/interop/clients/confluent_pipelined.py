"""Sends each value in a separate request, all in flight at once, with an idempotent librdkafka. Prints offsets or errors."""

import sys

from confluent_kafka import Producer
from confluent_verdicts import report


def main() -> None:
    bootstrap, topic, *values = sys.argv[1:]
    producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, "batch.num.messages": 1})
    producer.list_topics(topic, timeout=60)
    for value in values:
        producer.produce(topic, value, partition=0, on_delivery=report)
    producer.flush()


if __name__ == "__main__":
    main()
