"""Kafka's generator reads the exports of random types, and its classes agree on the bytes and values."""

import argparse
import os
import shlex

from programs import CACHE, JAVA, ROOT, check, ending, run


def script() -> str:
    """The manual's commands for Java classes, followed by the program that tests them."""
    page = (ROOT / "kafka-wire/docs/evolution.md").read_text()
    commands = page.partition("## Generating Java classes")[2].partition("```sh\n")[2].partition("```")[0]
    commands = commands.replace("-m MessageDataGenerator", "-m MessageDataGenerator JsonConverterGenerator")
    link = shlex.join(["ln", "-s", f"{CACHE}/lib", "lib"])
    java = shlex.join([*JAVA[:-1], f"{JAVA[-1]}:classes", "Generated"])
    return f"{link}\n{commands}{java}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=100, help="the seed of the first message")
    parser.add_argument("--messages", type=int, default=15)
    options = parser.parse_args()

    os.environ.update(SEEDS=f"{options.seed}..{options.seed + options.messages}", KAFKA_JAVA=script())
    test = ["cargo", "test", "--locked", "--test", "derive", "--", "--ignored", "--nocapture", "obey_the_laws"]
    printed = run(test, seconds=3600, folder=ROOT)
    check(b"Kafka's classes replied" in printed, "the test did not run Kafka's classes")
    print(f"generator: Kafka's classes agree on {options.messages} random messages")


if __name__ == "__main__":
    ending(main)
