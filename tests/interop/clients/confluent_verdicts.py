"""Does what ../kafka/Verdicts.java does, with an idempotent librdkafka."""

import sys

from confluent_kafka import KafkaError, Message, Producer


def report(error: KafkaError | None, record: Message) -> None:
    print(f"{error.name()}: {error.str()}" if error else record.offset())


def main() -> None:
    bootstrap, topic, *batches = sys.argv[1:]
    producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, "linger.ms": 20_000})
    producer.list_topics(topic, timeout=60)
    for batch in batches:
        for value in batch.splitlines():
            producer.produce(topic, value, partition=0, on_delivery=report)
        producer.flush()


if __name__ == "__main__":
    main()
