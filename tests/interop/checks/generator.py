"""Kafka's generator reads the exported schema of a struct with every adapter, and its classes agree on the bytes."""

import argparse
import json
import pathlib
import shutil
import tempfile

from programs import JAVA, ROOT, check, ending, run

DATA = ROOT / "tests/data/domain_types"


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    lines = (DATA / "cases.jsonl").read_bytes()
    with tempfile.TemporaryDirectory() as directory:
        schemas = pathlib.Path(directory) / "schemas"
        schemas.mkdir()
        shutil.copy(DATA / "Controller.json", schemas)
        printed = run([*JAVA, "Generated", directory, "Controller"], input=lines)

    ours = [json.loads(line) for line in lines.splitlines()]
    kafkas = [json.loads(line) for line in printed.splitlines() if line.startswith(b"{")]
    check(ours and kafkas == ours, f"Kafka's classes give other bytes or values:\n{printed.decode()}")
    print(f"generator: Kafka's classes agree on {len(ours)} values with adapted fields")


if __name__ == "__main__":
    ending(main)
