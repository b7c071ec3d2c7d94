"""Runs generated transaction scripts on Kafka, and on a SQLite broker that is killed and restarted between steps.

A restart renews producer ids, so the numbers differ. Error codes, transaction states, offsets, and whether a new
producer gets epoch 0 must still match. Kafka keeps running, because a restart makes it forget how to detect a retry.
"""

import argparse
import collections
import concurrent.futures
import contextlib
import itertools
import random
from collections.abc import Callable
from functools import partial
from typing import Any

from broker import Kafka
from programs import cargo, check, ending
from raw import Connection, Message
from stores import Brokers
from transactions import PARTITIONS, SETTINGS, Play, Producer, differs, play, settled

# A superseded producer sends this sequence number, so that its batch is never a duplicate.
UNUSED_SEQUENCE = 1000


class RestartPlay(Play):
    """A script whose requests do not depend on how the broker numbers its producers."""

    steps = 40

    def __init__(
        self, connection: Connection, seed: str, short_ms: int, restart: Callable[[], Connection] | None = None
    ) -> None:
        super().__init__(connection, seed, short_ms)
        self.restart = restart
        self.issued: dict[str, list[tuple[int, int]]] = collections.defaultdict(list)
        self.has_claimed = False
        self.avoids_zombies = False
        # With mixed protocols, Kafka can mistake a zombie's EndTxn v5 for a retry. After a renewal, we fence it.
        self.producers[1].is_new = self.producers[0].is_new

    def who(self, producer: Producer) -> Message:
        """Usually the producer's own id and epoch, and sometimes any pair that its transactional id has had."""
        issued = self.issued[producer.name]
        pair = self.random.choice(issued) if self.random.random() < 0.2 else (producer.id, producer.epoch)
        if self.avoids_zombies:
            pair = issued[-1]
        self.note("  as pair", issued.index(pair))
        self.has_claimed = True
        return {"TransactionalId": producer.name, "ProducerId": pair[0], "ProducerEpoch": pair[1]}

    def init(self, producer: Producer) -> tuple[Any, ...]:
        # Kafka aborts the live producer's transaction before it rejects a zombie's InitProducerId. We leave it open if
        # the zombie has a retired id. So during a transaction, only the live producer sends its id.
        self.avoids_zombies = self.describe(producer)["TransactionState"] == "Ongoing"
        result = super().init(producer)
        self.avoids_zombies = False
        return result

    def take(self, producer: Producer, answer: Message) -> tuple[int, ...]:
        if len(result := super().take(producer, answer)) == 1:
            return result
        issued = self.issued[producer.name]
        issued.append((producer.id, producer.epoch))
        return 0, issued.index(issued[-1]), producer.epoch == 0 and not self.has_claimed

    def next_batch(self, producer: Producer, who: Message, partition: int) -> tuple[int, bool]:
        """Always transactional and in sequence, because a partition sees a renewed id as an unrelated producer."""
        if (who["ProducerId"], who["ProducerEpoch"]) != self.issued[producer.name][-1]:
            return UNUSED_SEQUENCE, True
        active = (it for it in self.active_producers()[partition] if it["ProducerId"] == who["ProducerId"])
        return next((it["LastSequence"] + 1 for it in active if it["ProducerEpoch"] == who["ProducerEpoch"]), 0), True

    def look(self, state: Message) -> None:
        self.note("    state", state["ErrorCode"], state["TransactionState"])
        for partition in PARTITIONS:
            read = settled(partial(self.fetch, partition, 0))
            self.note("    stable to", read["LastStableOffset"], "of", read["HighWatermark"])
        self.look_at_group()

        self.has_claimed = False
        if self.random.random() < 0.2:
            self.note("restart")
            if self.restart:
                self.ask = self.restart().ask


def play_with_restarts(program: str, seed: str) -> list[str]:
    with Brokers(program, "--data={}/data", "--lease-ms=0") as brokers, contextlib.ExitStack() as connections:

        def restart() -> Connection:
            brokers.newest.kill()
            return connections.enter_context(contextlib.closing(Connection(brokers.start().address)))

        return play(brokers.start().address, seed, may_stall=False, script=partial(RestartPlay, restart=restart))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--scripts", type=int, default=30)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    parser.add_argument("--replay", nargs="+", metavar="SEED.NUMBER", help="run only these scripts, such as 1.296")
    parser.add_argument("--program", help="the SQLite broker binary to use instead of building it")
    arguments = parser.parse_args()
    seeds = arguments.replay or [f"{arguments.seed}.{number}" for number in range(arguments.scripts)]
    program = arguments.program or str(cargo("sqlite_broker"))
    with Kafka(SETTINGS) as kafka, concurrent.futures.ThreadPoolExecutor(4) as pool:
        results = pool.map(lambda it: differs(kafka.address, play_with_restarts(program, it), it, RestartPlay), seeds)
        found = list(itertools.compress(seeds, results))
    check(not found, f"{len(found)} of {len(seeds)} scripts differ; to see them again: --replay {' '.join(found)}")
    print(f"{len(seeds)} scripts of {RestartPlay.steps} steps, starting with {seeds[0]}: no difference")


if __name__ == "__main__":
    ending(main)
