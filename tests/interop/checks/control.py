"""The manual's fixtures for pytest and JUnit control the test cluster over HTTP. The JUnit tests judge each injected
error by the exception that the Java client throws.
"""

import argparse
import concurrent.futures
import json
import os
import pathlib
import re
import subprocess
import time
import urllib.request

from programs import HERE, JAVA, PYTHON, ROOT, cargo, check, ending, run

QUOTED = {"python": ("fixtures/conftest.py", "fixtures/test_orders.py"), "java": ("kafka/ClusterFixture.java",)}

BUSY_PRODUCER = """
import sys
from confluent_kafka import KafkaException, Producer
producer = Producer({"bootstrap.servers": sys.argv[1], "transactional.id": "busy", "log_level": 0})
producer.init_transactions()
while True:
    producer.begin_transaction()
    for partition in range(3):
        producer.produce("orders", "one", partition=partition)
    producer.commit_transaction()
"""


def manual() -> str:
    page = (ROOT / "docs/testing.md").read_text()
    for language, files in QUOTED.items():
        blocks = re.findall(f"```{language}\n(.*?)```", page, re.DOTALL)
        source = "".join((HERE / name).read_text() for name in files)
        check(blocks and all(block in source for block in blocks), f"the manual's {language} is not that of {files}")
    return "the manual quotes the fixtures"


def pytest() -> str:
    output = run([PYTHON, "-m", "pytest", "-q", "-p", "no:cacheprovider", str(HERE / "fixtures")])
    return f"pytest: {output.decode().splitlines()[-1]}"


def junit() -> str:
    launcher = ["org.junit.platform.console.ConsoleLauncher", "execute", "--fail-if-no-tests", "--details=summary"]
    command = [*JAVA, *launcher, "-c", "FaultsTest"]
    done = subprocess.run(command, check=False, capture_output=True, text=True, timeout=600)
    check(done.returncode == 0, done.stdout or done.stderr)
    return "JUnit: " + re.search(r"\d+ tests successful", done.stdout)[0]


def after_stops(how: str) -> list[str]:
    """Says what a busy transactional producer of librdkafka does when each node in turn stops or crashes, and returns."""
    command = "kafka-wire broker --listen 127.0.0.1:0 --nodes 3 --topic orders:3 --control 127.0.0.1:0 --exit-with-stdin"
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    with subprocess.Popen(command.split(), **pipes) as process:
        broker = json.loads(process.stdout.readline())

        def call(path, data=None):
            return json.load(urllib.request.urlopen(broker["control"] + path, data))

        def end():
            return call("/topics")[0]["partitions"][0]["end_offset"]

        def goes_on(seconds):
            target, deadline = end() + 20, time.monotonic() + seconds
            while end() < target and time.monotonic() < deadline and producer.poll() is None:
                time.sleep(0.2)
            return end() >= target

        producer = subprocess.Popen([PYTHON, "-c", BUSY_PRODUCER, broker["bootstrap_servers"]], stderr=subprocess.DEVNULL)
        try:
            check(goes_on(60), "the producer does not start")
            ends = []
            for node in (1, 2, 3) * 2:
                call(f"/nodes/{node}/{how}", b"")
                is_working = goes_on(30)
                call(f"/nodes/{node}/start", b"")
                if not (goes_on(30) if is_working else goes_on(15)):
                    return [*ends, "hangs" if producer.poll() is None else "fails"]
                ends.append("goes on" if is_working else "waits for the node")
            return ends
        finally:
            producer.kill()
            producer.wait()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--stops", type=int, help="instead, count the hangs of this many producers, in up to six stops each")
    parser.add_argument("--programs", help="the folder with `kafka-wire`, instead of building it")
    given = parser.parse_args()
    folder = given.programs or pathlib.Path(cargo("kafka-wire")).parent
    os.environ["PATH"] = f"{folder}{os.pathsep}{os.environ['PATH']}"

    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        if given.stops:
            for how in ("stop", "crash"):
                ends = [end for ends in pool.map(after_stops, [how] * given.stops) for end in ends]
                print(how, {end: ends.count(end) for end in sorted(set(ends))}, flush=True)
            return
        for part in [pool.submit(part) for part in (manual, pytest, junit)]:
            print(part.result(), flush=True)


if __name__ == "__main__":
    ending(main)
