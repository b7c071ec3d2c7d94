"""Prints the values of the topic `t` until it is killed. Usage: LIBRARY BOOTSTRAP GROUP [SETTING=VALUE…]"""

import asyncio
import sys

import aiokafka
import confluent_kafka
import kafka


def with_librdkafka(address: str, group: str, *more: str) -> None:
    settings = {"bootstrap.servers": address, "group.id": group, "auto.offset.reset": "earliest"}
    consumer = confluent_kafka.Consumer(settings | dict(setting.split("=") for setting in more))
    consumer.subscribe(["t"])
    while True:
        message = consumer.poll()
        if not (error := message.error()):
            print(message.value().decode(), flush=True)
        elif error.fatal():
            raise confluent_kafka.KafkaException(error)


def with_kafka_python(address: str, group: str) -> None:
    for record in kafka.KafkaConsumer("t", bootstrap_servers=address, group_id=group, auto_offset_reset="earliest"):
        print(record.value.decode(), flush=True)


async def with_aiokafka(address: str, group: str) -> None:
    consumer = aiokafka.AIOKafkaConsumer("t", bootstrap_servers=address, group_id=group, auto_offset_reset="earliest")
    async with consumer:
        async for record in consumer:
            print(record.value.decode(), flush=True)


def main() -> None:
    match sys.argv[1:]:
        case ["librdkafka", *arguments]:
            with_librdkafka(*arguments)
        case ["kafka-python", *arguments]:
            with_kafka_python(*arguments)
        case ["aiokafka", *arguments]:
            asyncio.run(with_aiokafka(*arguments))


if __name__ == "__main__":
    main()
