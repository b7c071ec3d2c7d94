"""The results of `kafka-wire check` on librdkafka's mock cluster and, if given, on kfake, as a line of JSON for each
check. It only prints. Each check gets a new process, because some requests end the mock's.
"""

import argparse
import json
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from broker import free_ports, wait_for
from programs import PYTHON, cargo, ending, run
from speed import MOCK


def result(program: str, kfake: str | None, rule: str) -> str:
    """Runs one check. If that ends the broker's process, `ended` has the exit code and the last words."""
    port = free_ports(1)[0]
    command = [kfake, str(port)] if kfake else [PYTHON, "-c", MOCK]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as broker:
        try:
            assert broker.stdout and broker.stderr
            address = f"127.0.0.1:{port if kfake else int(broker.stdout.readline())}"
            wait_for(address, broker)
            # The mock's rebalances last nearly as long as the members' session timeout.
            options = ["--only", rule, "--versions", "ends", "--timeout", "60", "--json", "--verbose"]
            done = subprocess.run([program, address, *options], stdout=subprocess.PIPE, check=False)
        finally:
            broker.kill()
        ended = "" if broker.wait() == -signal.SIGKILL else f"{broker.returncode} {broker.stderr.read()}"
        return json.dumps(json.loads(done.stdout) | {"ended": ended})


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--kfake", help="a program that serves one node of kfake on the port in its argument")
    parser.add_argument("--only", default="*", help="the pattern of the checks")
    given = parser.parse_args()

    program = cargo("check")
    rules = [
        json.loads(line)["check"] for line in run([program, "--list", "--json", "--only", given.only]).splitlines()
    ]
    with ThreadPoolExecutor(16) as pool:
        for line in pool.map(partial(result, program, given.kfake), rules):
            print(line, flush=True)


if __name__ == "__main__":
    ending(main)
