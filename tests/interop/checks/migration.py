"""Migration: groups of Java's and librdkafka's consumers move to the new protocol and back, one member at a time, while
records arrive. No partition ever has two owners, and every record is read.

The consumers run in two programs. Each takes lines of `[name, order, settings]`, and writes lines of `[name, event, value]`.
Both write to one pipe, which so has the events in the order in which they happened.
"""

import argparse
import collections
import contextlib
import json
import os
import queue
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from broker import Example, Kafka
from programs import HERE, JAVA, PYTHON, check, ending

TOPIC, PARTITIONS = "migration", 12
CLIENTS = ["java", "librdkafka", "librdkafka", "java"]
ASSIGNORS = {
    "eager": {"java": "org.apache.kafka.clients.consumer.RangeAssignor", "librdkafka": "range"},
    "cooperative": {
        "java": "org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
        "librdkafka": "cooperative-sticky",
    },
}
# Each group with its assignor, and whether its members are static.
GROUPS = {"eager": ("eager", False), "cooperative": ("cooperative", False), "static": ("eager", True)}
SETTINGS = [
    "group.initial.rebalance.delay.ms=0",
    # librdkafka gives a heartbeat no more time than the interval, so a shorter one fails on a busy machine.
    "group.consumer.min.heartbeat.interval.ms=1500",
    "group.consumer.heartbeat.interval.ms=1500",
    "group.consumer.assignment.interval.ms=100",
]
PATIENCE_SECONDS, PRODUCE_SECONDS = 120, 0.25


class Group:
    """What the events have told about a group. A member's name is `group place protocol`."""

    def __init__(self) -> None:
        self.members: set[str] = set()
        self.owners: dict[int, str] = {}
        self.read: set[tuple[int, int]] = set()
        self.type = ""
        self.assignments = 0

    def note(self, name: str, event: str, value: Any) -> None:
        if event == "assigned":
            for partition in value:
                owner = self.owners.setdefault(partition, name)
                check(owner == name, f"{name} got partition {partition}, which {owner} owns")
                self.assignments += 1
        elif event == "revoked":
            self.owners = {p: owner for p, owner in self.owners.items() if owner != name or p not in value}
        elif event == "read":
            check(self.owners.get(value[0]) == name, f"{name} read partition {value[0]} without owning it")
            self.read.add((value[0], value[1]))
        elif event == "stopped":
            self.members.remove(name)
            self.owners = {p: owner for p, owner in self.owners.items() if owner != name}
        else:
            self.type = value

    def is_balanced(self) -> bool:
        return collections.Counter(self.owners.values()) == dict.fromkeys(self.members, PARTITIONS // len(CLIENTS))


class Members:
    """The two programs, and the groups of their consumers."""

    def __init__(self, address: str, stack: contextlib.ExitStack) -> None:
        self.address, self.produced = address, 0
        self.groups = {name: Group() for name in GROUPS}
        self.programs: dict[str, subprocess.Popen[str]] = {}
        self.events: queue.Queue[str] = queue.Queue()

        commands = {
            "java": [*JAVA, "Migration", address, TOPIC, str(PARTITIONS)],
            "librdkafka": [PYTHON, str(HERE / "clients/confluent_members.py"), TOPIC],
        }
        reading, writing = os.pipe()
        for client, command in commands.items():
            program = stack.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=writing, text=True))
            stack.callback(program.kill)
            self.programs[client] = program
        os.close(writing)
        threading.Thread(target=self.listen, args=(reading,), daemon=True).start()
        first = self.events.get(timeout=PATIENCE_SECONDS)
        check('"ready"' in first, f"Java's program did not start: {first}")

    def listen(self, pipe: int) -> None:
        with open(pipe) as lines:
            for line in lines:
                self.events.put(line)

    def order(self, client: str, name: str, order: str, settings: dict[str, str] | None = None) -> None:
        print(json.dumps([name, order, settings]), file=self.programs[client].stdin, flush=True)

    def start(self, place: int, protocol: str) -> None:
        for group, (assignor, is_static) in GROUPS.items():
            settings = {"bootstrap.servers": self.address, "group.id": group, "auto.offset.reset": "earliest"}
            settings["group.protocol"] = protocol
            if protocol == "classic":
                settings["partition.assignment.strategy"] = ASSIGNORS[assignor][CLIENTS[place]]
                settings["heartbeat.interval.ms"] = "200"
            if is_static:
                settings["group.instance.id"] = f"place-{place}"

            self.groups[group].members.add(f"{group} {place} {protocol}")
            self.order(CLIENTS[place], f"{group} {place} {protocol}", "start", settings)

    def replace(self, place: int, old: str, new: str) -> None:
        """The new member starts as soon as the old one has stopped, so it may meet a rebalance."""
        for group in GROUPS:
            self.order(CLIENTS[place], f"{group} {place} {old}", "stop")
        self.wait(f"member {place} stops", lambda group: len(group.members) < len(CLIENTS))
        self.start(place, new)
        self.wait(f"member {place} has its share with the protocol {new}", Group.is_balanced)

    def check_type(self, expected: str) -> None:
        for name, group in self.groups.items():
            group.type = ""
            self.order("java", name, "type")
        self.wait("the groups are listed", lambda group: bool(group.type))
        types = {name: group.type for name, group in self.groups.items()}
        check(set(types.values()) == {expected}, f"the groups should be of the type {expected}: {types}")

    def wait(self, what: str, holds: Callable[[Group], bool], produce: bool = True) -> None:
        end = time.monotonic() + PATIENCE_SECONDS
        while late := {name: group.owners for name, group in self.groups.items() if not holds(group)}:
            check(time.monotonic() < end, f"waited in vain until {what}: {late}")
            if produce:
                self.order("java", "", "produce")
                self.produced += PARTITIONS

            time.sleep(PRODUCE_SECONDS)
            for name, event, value in self.new_events():
                check(event != "failed", f"{name}: {value}")
                self.groups[name.split()[0]].note(name, event, value)

    def new_events(self) -> Iterator[Any]:
        while not self.events.empty():
            yield json.loads(self.events.get())


def migrate(members: Members) -> None:
    places = range(len(CLIENTS))
    # The first member leads, and only librdkafka puts data into its assignments.
    members.start(1, "classic")
    members.wait("the first member has all partitions", lambda group: len(group.owners) == PARTITIONS)
    for place in 0, 2, 3:
        members.start(place, "classic")
    members.wait("the classic members have their shares", Group.is_balanced)
    members.check_type("Classic")

    for place in places:
        members.replace(place, "classic", "consumer")
        members.check_type("Consumer")

    # Java upgraded the groups, so librdkafka is the last to leave the new protocol.
    order = sorted(places, key=lambda place: CLIENTS[place])
    for place in order:
        members.replace(place, "consumer", "classic")
        members.check_type("Classic" if place == order[-1] else "Consumer")

    members.wait("every record is read", lambda group: len(group.read) == members.produced, produce=False)
    for name, group in members.groups.items():
        print(f"{name}: {len(group.read)} records; {group.assignments} times a partition got its only owner")


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("--kafka", action="store_true", help="on a real broker, instead of the test cluster")
    arguments.add_argument("--program", help="instead of our `kafka-wire`")
    given = arguments.parse_args()

    if given.kafka:
        # Kafka does not upgrade a cooperative group that librdkafka leads.
        del GROUPS["cooperative"]

    options = [f"--config={setting}" for setting in SETTINGS]
    with contextlib.ExitStack() as stack:
        broker = stack.enter_context(Kafka("\n".join(SETTINGS)) if given.kafka else Example(given.program, options))
        migrate(Members(broker.address, stack))


if __name__ == "__main__":
    ending(main)
