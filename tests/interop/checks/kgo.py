"""Runs franz-go's own tests of its package kgo on the example broker, with one node and with three.

Each test gets a process, a cluster, and a network namespace that has only loopback, because some tests dial other hosts.
"""

import argparse
import concurrent.futures
import fcntl
import os
import re
import socket
import struct
import subprocess
import sys

from programs import CACHE, HERE, Failed, cargo, check, ending, run
from test_cluster import Nodes

SUITE = CACHE / "kgo.test"
PACKAGE = "github.com/twmb/franz-go/pkg/kgo"
ISOLATED = ["unshare", "--user", "--map-root-user", "--net"]
SETTINGS = {"KGO_TEST_RF": "1", "KGO_TEST_RECORDS": "2000", "KGO_TEST_MAX_TOPIC_PARTS": "7"}
QUICK = "^Test(TxnEtl|ConsumeRegex|848RegexBrokerResolves|AddRemovePartitions|ShareGroup(OffsetsAdmin)?)$"

# franz-go's CI gives Kafka the same limit. TestShareGroupETL can release a record five times, and still expects it.
DELIVERY_LIMIT = "--config=group.share.delivery.count.limit=10"

# This test stops at any two topics, and also reads __consumer_offsets. So it fails if another node answers first.
RACY = ("Test848RegexBrokerResolves", 3)


def inside(program: str, test: str, nodes: str) -> None:
    with socket.socket() as any_socket:
        # SIOCSIFFLAGS with IFF_UP.
        fcntl.ioctl(any_socket, 0x8914, struct.pack("16sH22x", b"lo", 1))
    with Nodes(program, int(nodes), DELIVERY_LIMIT) as cluster:
        os.environ.update(SETTINGS, KGO_SEEDS=cluster.address)
        sys.exit(subprocess.run([SUITE, "-test.v", "-test.timeout=5m", f"-test.run=^{test}$"], check=False).returncode)


def verdict(program: str, test: str, nodes: int) -> str:
    command = [*ISOLATED, sys.executable, __file__, "--inside", program, test, str(nodes)]
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    found = re.search(rf"^--- (\w+): {test} (.*)", done.stdout, re.MULTILINE)
    print(test, nodes, found[1] + " " + found[2] if found else "did not end", flush=True)
    if done.returncode:
        print(done.stdout[-2000:], flush=True)
    return found[1] if found and not done.returncode else "FAIL"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", default=QUICK, help="a regular expression for the tests; `.` runs all")
    parser.add_argument("--jobs", type=int, default=8)
    parser.add_argument("--program", help="the `kafka-wire` binary, instead of building it")
    parser.add_argument("--inside", nargs=3, help=argparse.SUPPRESS)
    given = parser.parse_args()
    if given.inside:
        inside(*given.inside)
    try:
        run([*ISOLATED, "true"])
    except (Failed, FileNotFoundError):
        print("skipped: this system does not let us make a network namespace")
        return
    program = os.path.abspath(given.program or cargo("kafka-wire"))
    os.environ["GOTOOLCHAIN"] = "local"
    go = ["go", "-C", str(HERE / "clients/franz-go")]
    run([*go, "test", "-c", "-vet=off", "-o", str(SUITE), PACKAGE], seconds=900)
    # A test reads the package's sources.
    os.chdir(run([*go, "list", "-f", "{{.Dir}}", PACKAGE]).decode().strip())
    listed = run([*ISOLATED, str(SUITE), "-test.list=^Test"]).decode().split()
    tests = [test for test in listed if re.search(given.only, test)]
    cases = [(test, nodes) for nodes in (1, 3) for test in tests if (test, nodes) != RACY]
    with concurrent.futures.ThreadPoolExecutor(given.jobs) as pool:
        verdicts = list(pool.map(lambda case: verdict(program, *case), cases))
    print(", ".join(f"{verdicts.count(word)} {word}" for word in ("PASS", "SKIP", "FAIL")))
    check("PASS" in verdicts and "FAIL" not in verdicts, "tests of franz-go failed")


if __name__ == "__main__":
    ending(main)
