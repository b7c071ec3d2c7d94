"""The table of configs is Kafka's, and generated CreateTopics, DescribeConfigs, AlterConfigs and
IncrementalAlterConfigs requests get the same answers from Kafka and from our broker. Errors' texts are not compared.
"""

import argparse
import contextlib
import itertools
import random
import re
import time
from typing import Any

from broker import SETTINGS, Example, Kafka
from programs import CACHE, JAVA, ROOT, check, ending, run
from raw import PATIENCE_S, Connection, Message

TABLE = ROOT / "kafka-wire/broker/src/configs/kafka.rs"
TOPIC, BROKER, METRICS, GROUP = 2, 4, 16, 32
SECTIONS = {"TOPIC": TOPIC, "BROKER": BROKER, "CLIENT_METRICS": METRICS, "GROUP": GROUP}
SET, DELETE, APPEND, SUBTRACT = range(4)
UNKNOWN_SERVER_ERROR = -1
INVALID_REQUEST = 42

STATIC = [
    *(line for line in SETTINGS.split() if "{" not in line),
    "log.retention.minutes=90",
    "log.roll.hours=02",
    "group.consumer.min.session.timeout.ms=6000",
    # On a busy machine, Kafka must not fence its broker, which would fail CreateTopics.
    "broker.session.timeout.ms=600000",
    # Our program sets these from its limits.
    "group.max.size=1000",
    "group.consumer.max.size=1000",
    "max.connections=1000",
    "max.connections.per.ip=500",
    "queued.max.request.bytes=536870912",
]
# Not described: where each broker listens and stores, and the defaults that the manual lists as different.
OWN = re.compile(
    r"(advertised\.)?listeners|controller\.(listener\.names|quorum\.voters)|broker\.id|log\.dirs"
    r"|process\.roles|auto\.leader\.rebalance\.enable"
)
# Kafka checks a broker's values for these against parts that we lack: plugins, listeners and folders. So it may
# answer INVALID_REQUEST to a value of the right type, which we take. The manual lists this difference.
LOOSE = re.compile(
    r".*\.class|metric\.reporters|listeners|listener\.security\.protocol\.map|cordoned\.log\.dirs"
    r"|listener\.name\.\w+\.(?!max\.connections$|max\.connection\.creation\.rate|num\.network\.threads).*"
)
# These read-only lists have no default. Kafka throws a ClassCastException when a request edits them.
REQUIRED_LISTS = ("controller.listener.names", "process.roles")
# Values of a broker's configs that are stored, not only validated, because others inherit them or are checked
# against them. None keeps Kafka from serving.
INHERITED = {
    "log.retention.ms": ["-7", " 05000000"],
    "log.retention.bytes": ["-3", "100"],
    "log.local.retention.ms": ["-1", "5000"],
    "log.roll.ms": ["+60000"],
    "log.cleanup.policy": ["compact, delete", "delete"],
    "log.cleaner.min.cleanable.ratio": ["0.10"],
    "log.cleaner.min.compaction.lag.ms": ["100"],
    "log.cleaner.max.compaction.lag.ms": ["5000"],
    "message.max.bytes": ["2000000"],
    "min.insync.replicas": ["1", "2"],
    "num.io.threads": ["5", "8"],
    "group.consumer.assignment.interval.ms": ["0", "+500"],
    "leader.replication.throttled.rate": ["07"],
    "listener.name.other.max.connections": ["+5000"],
    "of.a.plugin": ["x"],
}
NUMBERS = [*map(str, (-3, -2, -1, 0, 1, 2, 5, 100, 5000, 20_000, 50_000, 2_000_000, 1 << 31)), " +07 ", "1.0"]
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
        self.marks = itertools.count()
        self.rows: dict[int, list[tuple[str, str, str]]] = {
            SECTIONS[section]: re.findall(r'row\("(.*?)", (\w+), (.*)', rows)
            for section, rows in re.findall(r"(?s)static (\w+):.*?\n(.*?)\n\];", TABLE.read_text())
        }

    def step(self, number: int) -> None:
        choice, chance = self.random.choice, self.random.random()
        # A change that is stored costs a wait for Kafka.
        only_validate, replaces = self.random.random() < 0.95, self.random.random() < 0.2
        if chance < 0.2:
            self.create([self.topic(f"{self.prefix}.{number}{end}") for end in self.few("abc")], only_validate)
        elif chance < 0.95:
            resources = [self.resource() for _ in self.few("abc")]
            if replaces:
                # Kafka never answers an AlterConfigs that names a resource twice.
                resources = list({key(it): it for it in resources}.values())
            resources = [it | {"Configs": self.configs(it["ResourceType"])} for it in resources]
            self.alter(resources, replaces, only_validate or any(it["ResourceType"] == BROKER for it in resources))
        elif chance < 0.99:
            asked = self.resource()
            keys = [config["Name"] for config in self.configs(asked["ResourceType"])]
            self.describe(asked | {"ConfigurationKeys": choice([keys, keys, []])}, choice([True, False]))
        else:
            name, values = choice(list(INHERITED.items()))
            config = {"Name": name, "Value": choice(values), "ConfigOperation": choice([SET, SET, DELETE])}
            self.alter([resource(BROKER, choice(["", "1"])) | {"Configs": [config]}], False, False)
            self.describe_all()

    def few(self, letters: str) -> str:
        return letters[: self.random.choice([1] * 8 + [2, 3])]

    def topic(self, name: str) -> Message:
        choice = self.random.choice
        name = choice([name] * 30 + [self.topics[0], self.topics[-1].replace(".", "_"), "a/b", "", "..", "x" * 250])
        topic = {"Name": name, "NumPartitions": 1, "ReplicationFactor": 1, "Configs": self.configs(TOPIC)}
        if self.random.random() < 0.7:
            return topic

        topic |= {"NumPartitions": choice([-2, -1, -1, -1, 0, 2]), "ReplicationFactor": choice([-2, -1, -1, -1, 0, 2])}
        assignments = [
            {"PartitionIndex": choice([index] * 5 + [-1, 0, 2]), "BrokerIds": choice([[1]] * 5 + [[], [2], [1, 1]])}
            for index in range(choice([0, 0, 1, 2]))
        ]
        return topic | {"Assignments": assignments, "Configs": choice([[], [], topic["Configs"]])}

    def resource(self) -> Message:
        kind = self.random.choice([TOPIC] * 3 + [BROKER] * 3 + [GROUP] * 3 + [METRICS])
        names = {TOPIC: self.topics[:5] * 10 + ["missing", "a/b"], BROKER: ["", "1"] * 12 + ["2", "x"]}
        return resource(kind, self.random.choice([*names.get(kind, [self.prefix] * 30), ""]))

    def configs(self, kind: int) -> list[Message]:
        return [self.config(kind) for _ in range(self.random.choice([1, 1, 1, 2, 3]))]

    def config(self, kind: int) -> Message:
        choice = self.random.choice
        # Most of a broker's configs are read-only, which one refusal shows.
        rows = [row for row in self.rows[kind] if "ReadOnly" not in row[2] or self.random.random() < 0.02]
        name, type_, rest = choice(rows) if self.random.random() < 0.97 else ("no.such.config", "Int", "")
        if kind == BROKER and self.random.random() < 0.1:
            name = f"listener.name.plaintext.{name}"
        named = re.findall(r'"(.*?)"', rest.split(".or(")[0]) + re.findall(r"[( ](-?\d+)[,)]", rest)
        values = choice([VALUES.get(type_, NUMBERS)] * 8 + [named or NUMBERS] * 8 + [["", "x", None]])
        operations = [SET] * 6 + [DELETE] + [APPEND, SUBTRACT] * (3 if type_ == "List" else self.random.random() < 0.2)
        return {"Name": name, "Value": choice(values), "ConfigOperation": choice(operations)}

    def create(self, topics: list[Message], only_validate: bool) -> None:
        def ask(broker: Connection) -> dict[str, Any]:
            answer = broker.ask(
                "CreateTopics", 7, Topics=topics, timeoutMs=PATIENCE_S * 1000, validateOnly=only_validate
            )
            facts = {}
            for result in answer["Topics"]:
                facts[result["Name"]] = [result[key] for key in ("ErrorCode", "NumPartitions", "ReplicationFactor")]
                facts |= {f"{result['Name']} {config['Name']}": config for config in result["Configs"] or []}
            return facts

        of_kafka, ours = ask(self.kafka), ask(self.ours)
        self.compare(("CreateTopics", topics), of_kafka, ours)
        for name in [topic["Name"] for topic in topics if not only_validate]:
            if of_kafka[name][0] == ours[name][0] == 0:
                self.topics.append(name)
                self.catch_up()
                self.describe(resource(TOPIC, name))

    def alter(self, resources: list[Message], replaces: bool, only_validate: bool) -> None:
        api, version = ("AlterConfigs", 2) if replaces else ("IncrementalAlterConfigs", 1)

        def ask(broker: Connection) -> dict[str, Any]:
            answer = broker.ask(api, version, Resources=resources, ValidateOnly=only_validate)
            return {key(it): it["ErrorCode"] for it in answer["Responses"]}

        of_kafka, ours = ask(self.kafka), ask(self.ours)
        for it in resources:
            is_loose = it["ResourceType"] == BROKER and any(LOOSE.fullmatch(one["Name"]) for one in it["Configs"])
            if is_loose and of_kafka[key(it)] == INVALID_REQUEST:
                ours[key(it)] = INVALID_REQUEST
            is_required = any(one["Name"] in REQUIRED_LISTS for one in it["Configs"])
            if is_required and of_kafka[key(it)] == UNKNOWN_SERVER_ERROR and ours[key(it)] != 0:
                ours[key(it)] = UNKNOWN_SERVER_ERROR
        self.compare((api, resources), of_kafka, ours)

        if not only_validate:
            self.catch_up()
            for it in resources:
                self.describe(it)

    def catch_up(self) -> None:
        """Waits until all parts of Kafka know the changes that its controller has answered.

        One thread hands each batch of changes to these parts. A mark shows as soon as its batch begins, so a second
        mark, written after that, proves that the first batch has ended."""
        subscription = resource(METRICS, "mark")
        for mark in (f"{self.prefix}.{next(self.marks)}" for _ in range(2)):
            configs = [{"Name": "metrics", "Value": mark}]
            self.kafka.ask("AlterConfigs", 2, Resources=[subscription | {"Configs": configs}])

            end = time.monotonic() + PATIENCE_S
            while described(self.kafka, subscription, False).get("metrics", {}).get("Value") != mark:
                check(time.monotonic() < end, "Kafka does not apply a change")
                time.sleep(0.01)

    def describe_all(self) -> None:
        for name in ("", "1"):
            self.describe(resource(BROKER, name))
        self.describe(resource(TOPIC, self.topics[0]))
        for kind in (GROUP, METRICS):
            self.describe(resource(kind, self.prefix))

    def describe(self, asked: Message, has_synonyms: bool = True) -> None:
        of_kafka, ours = (described(broker, asked, has_synonyms) for broker in (self.kafka, self.ours))
        self.compare(("DescribeConfigs", key(asked)), of_kafka, ours)

    def compare(self, what: object, of_kafka: dict[str, Any], ours: dict[str, Any]) -> None:
        names = [name for name in sorted({*of_kafka, *ours}) if of_kafka.get(name) != ours.get(name)]
        self.differences += [f"{what}: {it}\n  Kafka: {of_kafka.get(it)}\n  ours:  {ours.get(it)}" for it in names[:3]]


def resource(kind: int, name: str) -> Message:
    return {"ResourceType": kind, "ResourceName": name}


def key(message: Message) -> str:
    return f"{message['ResourceType']}/{message['ResourceName']}"


def described(broker: Connection, asked: Message, has_synonyms: bool) -> dict[str, Any]:
    """The configs by their names, and the error code under the empty name."""
    result = broker.ask("DescribeConfigs", 4, Resources=[asked], IncludeSynonyms=has_synonyms)["Results"][0]
    configs = {it["Name"]: it for it in result["Configs"] if not OWN.fullmatch(it["Name"])}
    return {"": result["ErrorCode"]} | configs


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
    print(f"configs: the table, and {given.steps} steps of seed {given.seed}, without a difference")


def play(game: Game, steps: int) -> None:
    with contextlib.closing(game.kafka), contextlib.closing(game.ours):
        game.create([{"Name": game.prefix, "NumPartitions": 1, "ReplicationFactor": 1}], False)
        game.describe_all()
        for number in range(steps):
            if len(game.differences) < 30:
                game.step(number)
    check(not game.differences, "\n".join([f"differences with {game.prefix}:", *game.differences]))


if __name__ == "__main__":
    ending(main)
