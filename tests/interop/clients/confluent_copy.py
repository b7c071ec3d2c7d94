"""Copies the topic `in` to `out` in transactions with librdkafka, for ../faults. Any error ends it, a passing one with
GAVE_UP.
"""

import os
import sys
import threading

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

GAVE_UP = 75


def copy(consumer: Consumer, producer: Producer) -> None:
    if records := [record for record in consumer.consume(100, 0.1) if not record.error()]:
        producer.begin_transaction()
        for record in records:
            producer.produce("out", record.value(), partition=record.partition())
        ends = {record.partition(): record.offset() + 1 for record in records}
        offsets = [TopicPartition("in", partition, end) for partition, end in ends.items()]
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
        producer.commit_transaction()


def main() -> None:
    # When a broker leaves the metadata, librdkafka 2.16 may lose the new leader of its partitions until the next refresh.
    # Log level 3 includes failed connections, which show the address that a stalled client is trying.
    common = {"bootstrap.servers": sys.argv[1], "log_level": 3, "topic.metadata.refresh.interval.ms": 1000}
    common |= dict(setting.split("=") for setting in sys.argv[2:])
    producer = Producer({**common, "transactional.id": "copy"})
    consumer = Consumer({**common, "group.id": "copy", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    producer.init_transactions()
    consumer.subscribe(["in"])

    while True:
        # When a coordinator leaves the metadata and returns, librdkafka 2.16 may wait for good on its closed handle of
        # that broker. So a transaction that hangs ends the process too, and the next one goes on.
        watchdog = threading.Timer(10, os._exit, [GAVE_UP])
        # A client that was given the manual's failover settings must recover without this help.
        if "connections.max.idle.ms" not in common:
            watchdog.start()
        try:
            copy(consumer, producer)
        finally:
            watchdog.cancel()


try:
    main()
except KafkaException as exception:
    error = exception.args[0]
    print(error, file=sys.stderr, flush=True)
    os._exit(GAVE_UP if error.retriable() or error.txn_requires_abort() else 1)
