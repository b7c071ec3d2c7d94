#!/usr/bin/env python3
"""Shows that the broker's simulation can fail: puts faults into a copy of the sources, and plays seeds until each is found."""

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

# Each fault: what it does, its file below kafka-wire, the right code, and the wrong one. ON is true while it is played.
FAULTS = [
    (
        "a partition remembers a batch whose write has failed",
        "broker/src/log/write.rs",
        "state.producers.roll_back(now);",
        "if ON { state.producers.commit(i64::MAX) } else { state.producers.roll_back(now) }",
    ),
    (
        "offsets that arrive after their transaction's marker stay pending",
        "coordinator/src/groups/service.rs",
        "client.with_guard(guard)",
        "if ON { client } else { client.with_guard(guard) }",
    ),
    (
        "a failed write is acknowledged",
        "broker/src/log/write.rs",
        "stored.clone().and(result)",
        "if ON { result } else { stored.clone().and(result) }",
    ),
    (
        "a restart does not complete a decided transaction",
        "coordinator/src/transactions/service.rs",
        "transactions.resume(hosted.host.now());",
        "if !ON { transactions.resume(hosted.host.now()) }",
    ),
    (
        "the index forgets aborted transactions",
        "broker/src/log/span.rs",
        "self.producers.take_aborted(self.end.offset)",
        "self.producers.take_aborted(self.end.offset).into_iter().filter(|_| !ON)",
    ),
    (
        "a new producer's second batch overtakes its first",
        "coordinator/src/transactions/partition/staged.rs",
        "if id >= 0 && ",
        "if !ON && id >= 0 && ",
    ),
]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", default="0..2000", help="the seeds within which each fault must be found")
    parser.add_argument("--folder", type=Path, default=ROOT / "target/sabotage", help="where the copy is built")
    args = parser.parse_args()
    tests = build(args.folder)

    missed = 0
    for number, (what, *_) in enumerate(FAULTS):
        environment = {**os.environ, "SABOTAGE": str(number), "SEEDS": args.seeds, "RUST_BACKTRACE": "0"}
        command = [tests, "nothing_acknowledged"]
        played = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        seed = re.search(r"SEEDS=(\d+) fails", played.stdout)
        cause = re.search(r"panicked at .*\n(.*)", played.stdout)
        missed += not seed
        print(f"{what}: " + (f"seed {seed[1]}: {cause[1][:120]}" if seed else "NOT FOUND"), flush=True)
    print(f"sabotage: {len(FAULTS) - missed} passed, {missed} failed")
    return 1 if missed else 0


def build(folder):
    """Copies the repository, puts all faults in behind switches, and returns the path of the broker's tests."""
    names = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, text=True, check=True).stdout
    for name in filter(None, names.split("\0")):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(ROOT / name, folder / name)

    for number, (what, name, right, wrong) in enumerate(FAULTS):
        path = folder / "kafka-wire" / name
        text = path.read_text(encoding="utf-8")
        if text.count(right) != 1:
            sys.exit(f"{name} no longer has the place for the fault: {what}")
        switch = f'std::env::var("SABOTAGE").is_ok_and(|it| it == "{number}")'
        path.write_text(text.replace(right, wrong.replace("ON", switch)), encoding="utf-8")

    command = ["cargo", "build", "--locked", "--workspace", "--test", "broker", "--message-format=json-render-diagnostics"]
    built = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, text=True, check=True).stdout
    artifacts = (json.loads(line) for line in built.splitlines())
    return next(it["executable"] for it in artifacts if it.get("executable") and it["target"]["kind"] == ["test"])


if __name__ == "__main__":
    sys.exit(main())
