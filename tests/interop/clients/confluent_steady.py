"""Writes numbers to a topic with librdkafka, and reads them in a group, until it is ended. It prints events as Kafka's
VerifiableProducer and VerifiableConsumer do. Usage: BOOTSTRAP TOPIC RECORDS_PER_SECOND [SETTING=VALUE…]
"""

import itertools
import json
import sys
import time

from confluent_kafka import Consumer, KafkaError, Message, Producer


def say(name: str, **fields: object) -> None:
    print(json.dumps({"name": name, "timestamp": time.time() * 1000, **fields}), flush=True)


def delivered(error: KafkaError | None, record: Message) -> None:
    if error:
        say("producer_send_error", message=str(error))
    else:
        say(
            "producer_send_success", value=record.value().decode(), partition=record.partition(), offset=record.offset()
        )


def main() -> None:
    bootstrap, topic, rate, *settings = sys.argv[1:]
    common = {"bootstrap.servers": bootstrap, "log_level": 2} | dict(setting.split("=") for setting in settings)
    producer = Producer(common)
    consumer = Consumer({**common, "group.id": topic, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])

    for number in itertools.count():
        producer.produce(topic, str(number), partition=number % 2, on_delivery=delivered)
        producer.poll(0)
        for record in consumer.consume(1000, 0):
            if not record.error():
                say("record_data", value=record.value().decode())
        time.sleep(1 / int(rate))


main()
