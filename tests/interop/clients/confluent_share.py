"""Reads a topic with librdkafka's share consumer, until it has seen COUNT values. Usage: BOOTSTRAP TOPIC GROUP COUNT"""

import json
import sys

from confluent_kafka import ShareConsumer


def main() -> None:
    bootstrap, topic, group, count = sys.argv[1:]
    consumer = ShareConsumer({"bootstrap.servers": bootstrap, "group.id": group})
    consumer.subscribe([topic])
    values: set[int] = set()
    while len(values) < int(count):
        values.update(int(message.value()) for message in consumer.poll(0.2) if not message.error())
    consumer.commit_sync()
    consumer.close()
    print(json.dumps(sorted(values)))


if __name__ == "__main__":
    main()
