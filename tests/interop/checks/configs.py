"""The table of configs is Kafka's, and generated CreateTopics, DescribeConfigs, AlterConfigs and
IncrementalAlterConfigs requests get the same answers from Kafka and from our broker. Errors' texts are not compared.
"""

import argparse
import contextlib
import random
import re
from typing import Any

from broker import Example, Kafka
from programs import CACHE, JAVA, ROOT, check, ending, run, settled
from raw import Connection, Message

TABLE = ROOT / "kafka-wire/broker/src/configs/kafka.rs"
TOPIC, BROKER, METRICS, GROUP = 2, 4, 16, 32
SECTIONS = {"TOPIC": TOPIC, "BROKER": BROKER, "CLIENT_METRICS": METRICS, "GROUP": GROUP}
SET, DELETE, APPEND, SUBTRACT = range(4)

STATIC = ["log.retention.minutes=90", "log.roll.hours=02", "group.consumer.min.session.timeout.ms=6000"]
# What `Kafka` is started with besides, and what we set on our own.
AT_START = re.compile(
    r"process\.roles|node\.id|broker\.id|(advertised\.)?listeners|controller\.(listener\.names|quorum\.voters)"
    r"|num\.partitions|(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\.(num|repl|min).*"
    r"|group\.initial\.rebalance\.delay\.ms|log\.cleaner\.backoff\.ms|group\.(consumer\.)?max\.size"
    r"|log\.dirs|auto\.leader\.rebalance\.enable|group\.consumer\.migration\.policy"
)
# Kafka checks these against parts that we lack: plugins, listeners, log directories, the cleaner's buffers, tiered
# storage and dead letters. We check their types and ranges.
UNCOMPARED = re.compile(
    r"config\.providers|metric\.reporters|principal\.builder\.class|listener.*|ssl\..*|sasl\..*|cordoned\.log\.dirs"
    r"|max\.connections\.per\.ip.*|log\.cleaner\.(io|dedupe)\..*|log\.(local|remote)\..*|remote\.log\.manager\..*"
)
# Values of a broker's configs that are stored, not only validated, because topics and groups inherit them.
INHERITED = {
    "log.retention.ms": ["-7", " 05000000"],
    "log.cleanup.policy": ["compact, delete", "delete"],
    "message.max.bytes": ["2000000"],
    "min.insync.replicas": ["1", "2"],
    "group.consumer.assignment.interval.ms": ["0", "+500"],
    "leader.replication.throttled.rate": ["07"],
    "of.a.plugin": ["x"],
}
NUMBERS = [
    "-3",
    "-2",
    "-1",
    "0",
    "1",
    "2",
    "5",
    " +07 ",
    "100",
    "5000",
    "20000",
    "50000",
    "2000000",
    "2147483648",
    "1.0",
]
LISTS = ["compact", " compact , delete", "delete,delete", "compact,", ",", "*", "0:1, 1:1", "0:1,0:1,", "client_id=a.*"]
VALUES = {
    "Boolean": ["true", "False", " TRUE ", "1"],
    "Double": ["0", "1", "0.10", "1e-4", ".5d", "-0.1", "1.5", "NaN", "nan", "123456789"],
    "List": LISTS,
    "Text": [
        "earliest",
        "none",
        "by_duration:PT1H",
        "by_duration:P",
        "by_duration:-P1D",
        "sticky",
        "__a",
        " gzip",
        "Gzip",
    ],
}


class Game:
    """Sends each request to both brokers."""

    def __init__(self, kafka: str, ours: str, seed: int) -> None:
        self.kafka, self.ours, self.random = Connection(kafka), Connection(ours), random.Random(seed)
        self.prefix = f"s{seed}"
        self.topics: list[str] = []
        self.differences: list[str] = []
        self.rows: dict[int, list[tuple[str, str, str]]] = {}
        for section, rows in re.findall(r"(?s)static (\w+):.*?\n(.*?)\n\];", TABLE.read_text()):
            found = re.findall(r'row\("(.*?)", (\w+), (.*)', rows)
            self.rows[SECTIONS[section]] = [row for row in found if not UNCOMPARED.fullmatch(row[0])]

    def config(self, kind: int) -> Message:
        choice = self.random.choice
        # Most of a broker's configs are read-only, which one refusal shows.
        rows = [row for row in self.rows[kind] if "ReadOnly" not in row[2] or self.random.random() < 0.02]
        name, type_, rest = choice(rows) if self.random.random() < 0.97 else ("no.such.config", "Int", "")
        named = re.findall(r'"(.*?)"', rest.split(".or(")[0]) + re.findall(r"[( ](-?\d+)[,)]", rest)
        values = choice([VALUES.get(type_, NUMBERS)] * 8 + [named or NUMBERS] * 8 + [["", "x", None]])
        operations = [SET] * 6 + [DELETE] + [APPEND, SUBTRACT] * (3 if type_ == "List" else self.random.random() < 0.2)
        return {"Name": name, "Value": choice(values), "ConfigOperation": choice(operations)}

    def configs(self, kind: int) -> list[Message]:
        return [self.config(kind) for _ in range(self.random.choice([1, 1, 1, 2, 3]))]

    def compare(self, what: object, of_kafka: dict[str, Any], ours: dict[str, Any]) -> None:
        names = [name for name in sorted({*of_kafka, *ours}) if of_kafka.get(name) != ours.get(name)]
        self.differences += [f"{what}: {it}\n  Kafka: {of_kafka.get(it)}\n  ours:  {ours.get(it)}" for it in names[:3]]

    def create(self, name: str, configs: list[Message], only_validate: bool) -> None:
        def ask(broker: Connection) -> dict[str, Any]:
            topic = {"Name": name, "NumPartitions": 1, "ReplicationFactor": 1, "Configs": configs}
            request = {"Topics": [topic], "timeoutMs": 30000, "validateOnly": only_validate}
            result = broker.ask("CreateTopics", 7, **request)["Topics"][0]
            return {"": result["ErrorCode"]} | {config["Name"]: config for config in result["Configs"] or []}

        of_kafka, ours = ask(self.kafka), ask(self.ours)
        self.compare(("CreateTopics", configs), of_kafka, ours)
        if not (only_validate or of_kafka[""] or ours[""]):
            self.topics.append(name)
            self.describe(TOPIC, name)

    def alter(self, kind: int, name: str, configs: list[Message], replaces: bool, only_validate: bool) -> None:
        api, version = ("AlterConfigs", 2) if replaces else ("IncrementalAlterConfigs", 1)
        resources = [{"ResourceType": kind, "ResourceName": name, "Configs": configs}]
        of_kafka, ours = (
            broker.ask(api, version, Resources=resources, ValidateOnly=only_validate)["Responses"][0]["ErrorCode"]
            for broker in (self.kafka, self.ours)
        )
        self.compare((api, resources), {"": of_kafka}, {"": ours})
        if not (only_validate or of_kafka or ours):
            self.describe(kind, name)

    def describe(self, kind: int, name: str) -> None:
        def ask(broker: Connection) -> dict[str, Any]:
            resources = [{"ResourceType": kind, "ResourceName": name}]
            result = broker.ask("DescribeConfigs", 4, Resources=resources, IncludeSynonyms=True)["Results"][0]
            configs = {it["Name"]: it for it in result["Configs"] if not AT_START.fullmatch(it["Name"])}
            return {"": result["ErrorCode"]} | configs

        # Kafka's broker hears of a change after its controller has answered.
        ours = ask(self.ours)
        of_kafka = settled(lambda: ask(self.kafka), lambda answer: answer == ours, 2 if self.differences else 20)
        self.compare(("DescribeConfigs", kind, name), of_kafka, ours)

    def step(self, number: int) -> None:
        choice, chance = self.random.choice, self.random.random()
        # A change that is stored costs a wait for Kafka.
        only_validate, replaces = self.random.random() < 0.95, self.random.random() < 0.2
        if chance < 0.2:
            name = choice([f"{self.prefix}-{number}"] * 20 + [self.topics[0], "a/b"])
            self.create(name, self.configs(TOPIC), only_validate)
        elif chance < 0.99:
            kind = choice([TOPIC] * 3 + [BROKER] * 3 + [GROUP] * 3 + [METRICS])
            names = {TOPIC: self.topics * 20 + ["missing", "a/b"], BROKER: ["", "1"] * 9 + ["2", "x"]}
            name = choice([*names.get(kind, [self.prefix] * 30), ""])
            self.alter(kind, name, self.configs(kind), replaces, only_validate or kind == BROKER)
        else:
            name, values = choice(list(INHERITED.items()))
            config = {"Name": name, "Value": choice(values), "ConfigOperation": choice([SET, SET, DELETE])}
            self.alter(BROKER, choice(["", "1"]), [config], False, False)
            self.describe_all()

    def describe_all(self) -> None:
        for resource in (
            (BROKER, ""),
            (BROKER, "1"),
            (TOPIC, self.topics[0]),
            (GROUP, self.prefix),
            (METRICS, self.prefix),
        ):
            self.describe(*resource)


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("--seed", type=int, default=random.randrange(1 << 30))
    arguments.add_argument("--steps", type=int, default=1000)
    given = arguments.parse_args()

    (CACHE / "kafka.rs").write_bytes(table := run([*JAVA, "ConfigTable"]))
    check(table == TABLE.read_bytes(), f"{TABLE} is not Kafka's: see {CACHE}/kafka.rs")

    options = [word for setting in STATIC for word in ("--config", setting)]
    with Kafka("\n".join(STATIC)) as kafka, Example(options=options) as ours:
        play(Game(kafka.address, ours.address, given.seed), given.steps)
    print(f"configs: the table, and {given.steps} requests of seed {given.seed}, without a difference")


def play(game: Game, steps: int) -> None:
    with contextlib.closing(game.kafka), contextlib.closing(game.ours):
        game.create(game.prefix, [], False)
        game.describe_all()
        for number in range(steps):
            if len(game.differences) < 30:
                game.step(number)
    check(not game.differences, "\n".join([f"differences with {game.prefix}:", *game.differences]))


if __name__ == "__main__":
    ending(main)
