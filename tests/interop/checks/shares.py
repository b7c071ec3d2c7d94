"""Plays generated scripts of raw share requests on Kafka and on the SQLite broker, with a kill in each. Error codes,
acquired records and their delivery counts must be equal after each step. Then real clients run on three of our nodes.
"""

import argparse
import concurrent.futures
import contextlib
import json
import random
import subprocess
import time

from broker import Broker, Example, Kafka, wait_for
from programs import HERE, JAVA, PYTHON, cargo, check, ending, run
from raw import Connection
from share_scripts import Play
from test_cluster import Nodes

# The steps of a script before and after the restart.
STEPS = (35, 15)
# The most scripts that share a restart. Each keeps a connection open until then.
ROUND = 250
RECORDS = 300
# No lock runs out during a script, and the cleaner is quick.
SETTINGS = [
    "group.share.record.lock.duration.ms=3600000",
    "group.share.max.record.lock.duration.ms=3600000",
    "group.share.assignment.interval.ms=0",
    "log.cleaner.backoff.ms=300",
    "log.cleaner.dedupe.buffer.size=2000000",
]
# The seconds that Kafka gets, in each play of a script, for what it does after an answer.
PAUSES = (0.5, 2, 8)


def restart(broker: Broker) -> None:
    """Kills the broker, so that it releases no lock, and starts it again on its files."""
    broker.process.kill()
    broker.process.wait()
    with broker.output.open("ab") as output:
        broker.process = subprocess.Popen(broker.process.args, stdout=output, stderr=output)
    wait_for(broker.address, broker.process)


def play(broker: Broker, plays: list[Play]) -> None:
    """Plays the scripts side by side."""

    def connect() -> Connection:
        return connections.enter_context(contextlib.closing(Connection(broker.address)))

    def before(one: Play) -> None:
        one.begin(connect())
        one.run(STEPS[0])

    def after(one: Play) -> None:
        one.resume(connect())
        one.run(STEPS[1])

    with contextlib.ExitStack() as connections, concurrent.futures.ThreadPoolExecutor(24) as pool:
        list(pool.map(before, plays))
        # A session that has just closed may still be storing its release.
        time.sleep(1)
        restart(broker)
        list(pool.map(after, plays))


def differences(kafka: Broker, ours: Broker, seeds: list[str]) -> list[str]:
    """Prints the first difference of each script. Kafka has races of its own, so it gets several plays, each more
    patient."""
    models = [Play(seed) for seed in seeds]
    play(ours, models)
    for pause in PAUSES:
        pairs = [(Play(model.seed, pause, model), model) for model in models]
        play(kafka, [theirs for theirs, _ in pairs])
        pairs = [(theirs, model) for theirs, model in pairs if theirs.lines != model.lines]
        if not (models := [model for _, model in pairs]):
            break

    for theirs, model in pairs:
        at = next(at for at, pair in enumerate(zip(theirs.lines, model.lines, strict=True)) if pair[0] != pair[1])
        lines = [f"script {model.seed}:", *model.lines[:at], f"Kafka: {theirs.lines[at]}", f"ours:  {model.lines[at]}"]
        print("\n".join(lines), end="\n\n", flush=True)
    return [model.seed for model in models]


def scripts(seeds: list[str]) -> None:
    ours = Example(cargo("sqlite_broker"), subcommand=())
    ours.options = [f"--data={ours.folder}/data", "--lease-ms=0", *(f"--set={setting}" for setting in SETTINGS)]
    with ours, Kafka("\n".join(SETTINGS)) as kafka:
        rounds = [seeds[first : first + ROUND] for first in range(0, len(seeds), ROUND)]
        found = [seed for some in rounds for seed in differences(kafka, ours, some)]
    check(not found, f"{len(found)} of {len(seeds)} scripts differ; to see them again: --replay {' '.join(found)}")
    print(f"{len(seeds)} scripts of {sum(STEPS)} steps: no difference")


def clients(program: str) -> None:
    """Java's share consumers, and then librdkafka's, get each record while leaders and coordinators move."""
    with Nodes(program, 3) as cluster:
        tool = [*JAVA, "org.apache.kafka.tools.consumer.group.ShareGroupCommand", "--bootstrap-server", cluster.address]
        with subprocess.Popen([*JAVA, "Mover", cluster.address, "1"], stdin=subprocess.PIPE) as mover:
            try:
                result = json.loads(run([*JAVA, "Shares", cluster.address, "jobs", str(RECORDS), "3"]))
                check(result["read"] == RECORDS and result["released"] > 0, f"Java's share consumers report {result}")

                run([*tool, "--reset-offsets", "--to-earliest", "--execute", "--topic", "jobs", "--group", "again"])
                reader = [PYTHON, str(HERE / "clients/confluent_share.py")]
                values = json.loads(run([*reader, cluster.address, "jobs", "again", str(RECORDS)], seconds=120))
                check(values == list(range(RECORDS)), f"librdkafka's share consumer has read {values}")
            finally:
                mover.communicate(b"\n")

        lines = run([*tool, "--describe", "--group", "jobs"]).decode().splitlines()
        offsets = [line.split()[-2:] for line in lines if line.startswith("jobs")]
        check(offsets == [[str(RECORDS // 3), "0"]] * 3, f"kafka-share-groups shows {lines}")
    print("the share consumers of Java and librdkafka, and kafka-share-groups: ok")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--scripts", type=int, default=16, help="with 0, Kafka does not start")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    parser.add_argument("--replay", nargs="+", metavar="SEED.NUMBER", help="play only these scripts, such as 1.296")
    parser.add_argument("--program", help="the `kafka-wire` binary, instead of building it")
    arguments = parser.parse_args()
    program = arguments.program or cargo("kafka-wire")
    if seeds := arguments.replay or [f"{arguments.seed}.{number}" for number in range(arguments.scripts)]:
        scripts(seeds)
    clients(program)


if __name__ == "__main__":
    ending(main)
