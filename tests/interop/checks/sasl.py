"""Compares our SASL states with a real Kafka: scripts of frames, changed bytes, and our client. Then three families of
clients use the example broker with PLAIN and SCRAM: they log in, reauthenticate until they end, or are refused.
"""

import argparse
import os
import random
import subprocess
import time

from broker import Example, Kafka
from clients import CLIENTS
from programs import cargo, check, ending, run, settled, tail
from script import Script

LOGIN = "org.apache.kafka.common.security"
# The users, and the lifetime of a session, are those in ../sasl/src/listener.rs.
SETTINGS = f"""
listeners=SASL_PLAINTEXT://127.0.0.1:{{port}},CONTROLLER://127.0.0.1:{{controller}}
listener.security.protocol.map=CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT
inter.broker.listener.name=SASL_PLAINTEXT
sasl.mechanism.inter.broker.protocol=PLAIN
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
listener.name.sasl_plaintext.plain.sasl.jaas.config={LOGIN}.plain.PlainLoginModule required \
  username="admin" password="admin-secret" user_admin="admin-secret" user_alice="secret";
listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config={LOGIN}.scram.ScramLoginModule required;
listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config={LOGIN}.scram.ScramLoginModule required;
connections.max.reauth.ms=60000
connection.failed.authentication.delay.ms=0
"""


FAMILIES = ("java", "confluent-kafka", "franz-go")
MECHANISMS = ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512")
# Shorter than the time that a consumer waits for its records.
SESSION_MS = 1500
LOGINS = ["--sasl-plain", "alice:secret", "--sasl-scram", "alice:secret"]
SECONDS = 120


def at_the_example(program, seed):
    with Example(program, [*LOGINS, "--sasl-session-ms", str(SESSION_MS)]) as example:
        for turn, name in enumerate(FAMILIES, seed):
            # The seed decides which family outlives its sessions with which mechanism.
            os.environ.update(LOGIN="alice:secret", MECHANISM=MECHANISMS[turn % len(MECHANISMS)])
            script = Script(name, CLIENTS[name], example.address, seed)
            steps(script)
            print(f"{name} at the example with {os.environ['MECHANISM']}: {script.steps}")
            check(set(script.steps.values()) == {"ok"}, f"{name} fails with the right password")
        said = example.output.read_text()
        check("session has expired" not in said, f"a client was late:\n{said}")
        for mechanism in MECHANISMS:
            log_in(example, mechanism)
            refuse(program, mechanism)
        del os.environ["LOGIN"], os.environ["MECHANISM"]
        example.stop()


def log_in(example: Example, mechanism: str) -> None:
    """Checks that each family gets in with the right password."""
    os.environ.update(LOGIN="alice:secret", MECHANISM=mechanism)
    for name in FAMILIES:
        run([*CLIENTS[name].command, "create", example.address, f"{name}-{mechanism}", "1", "1"])
    # Debian's kcat has an old librdkafka, which repeats its nonce in SCRAM.
    login = [f"-Xsasl.mechanism={mechanism}", "-Xsasl.username=alice", "-Xsasl.password=secret"]
    run(["kcat", "-L", "-m", str(SECONDS), "-b", example.address, "-Xsecurity.protocol=SASL_PLAINTEXT", *login])
    print(f"{mechanism}: {', '.join(FAMILIES)} and kcat log in")


def refuse(program: str | None, mechanism: str) -> None:
    """Checks that no family gets in with a wrong password."""
    os.environ.update(LOGIN="alice:wrong", MECHANISM=mechanism)
    for name in FAMILIES:
        # A broker for each, because clients retry, and a broker logs only ten equal refusals in a minute.
        with Example(program, LOGINS) as example:
            command = [*CLIENTS[name].command, "create", example.address, name, "1", "1"]
            check(refused(example, command), f"{name} was not refused with {mechanism}")


def refusals(example):
    return example.output.read_text().count("wrong user or password")


def steps(script):
    first, second = script.records(60), script.records(8)
    script.step("create", lambda: script.do("create", script.topic, script.partitions, 1))
    script.step("produce", lambda: script.produce(script.topic, first))
    script.step("consume", lambda: script.consume(first, after={}))
    script.step("outlive sessions", lambda: outlive(script, first, second))


def outlive(script, before, after):
    """Checks that a consumer reads records after its first session has ended."""
    count = len(before) + len(after)
    command = [*script.client.command, "consume", script.address, script.topic, f"{script.group}-late", str(count)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as consumer:
        time.sleep(4 * SESSION_MS / 1000)
        check(consumer.poll() is None, "the consumer ended before there were all records")
        script.produce(script.topic, after)
        shown, errors = consumer.communicate(timeout=SECONDS)
        check(consumer.returncode == 0, f"the consumer failed: {tail(errors)}")
        check(len(shown.splitlines()) == count, f"{len(shown.splitlines())} of {count} records")


def refused(example, command):
    """Returns whether the broker refuses a client; stops the client if it retries."""
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as client:
        # The line may follow the client's end.
        count = settled(lambda: refusals(example), bool, SECONDS)
        client.kill()
    return count > 0


def main():
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("--seed", type=int, default=random.SystemRandom().randrange(10**9))
    arguments.add_argument("--count", type=int, default=500, help="exchanges with a changed byte")
    arguments.add_argument("--program", help="instead of our `sasl`")
    arguments.add_argument("--broker", help="instead of our `kafka-wire`")
    given = arguments.parse_args()
    print(f"sasl: seed {given.seed}", flush=True)
    ours = given.program.split() if given.program else [cargo("sasl")]
    with Kafka(SETTINGS) as kafka:
        print(run([*ours, kafka.address, str(given.seed), str(given.count)]).decode(), end="")
    at_the_example(given.broker, given.seed)


if __name__ == "__main__":
    ending(main)
