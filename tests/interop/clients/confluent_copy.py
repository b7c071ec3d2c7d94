"""Copies the topic `in` to `out` in transactions with librdkafka, for ../faults. Any error ends it."""

import faulthandler
import sys

from confluent_kafka import Consumer, Producer, TopicPartition

# When a broker leaves the metadata, librdkafka 2.16 may lose the new leader of its partitions until the next refresh.
common = {"bootstrap.servers": sys.argv[1], "log_level": 2, "topic.metadata.refresh.interval.ms": 1000}
producer = Producer({**common, "transactional.id": "copy"})
consumer = Consumer({**common, "group.id": "copy", "auto.offset.reset": "earliest", "enable.auto.commit": False})
producer.init_transactions()
consumer.subscribe(["in"])
while True:
    # When a coordinator leaves the metadata and returns, librdkafka 2.16 may wait for good on its closed handle of that
    # broker. So a transaction that hangs ends the process too, and the next one goes on.
    faulthandler.dump_traceback_later(10, exit=True)
    if records := [record for record in consumer.consume(100, 0.1) if not record.error()]:
        producer.begin_transaction()
        for record in records:
            producer.produce("out", record.value(), partition=record.partition())
        ends = {record.partition(): record.offset() + 1 for record in records}
        offsets = [TopicPartition("in", partition, end) for partition, end in ends.items()]
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
        producer.commit_transaction()
