"""Kafka's generator reads exported schemas with adapters and enums, and its classes agree on the bytes and values."""

import argparse
import json
import pathlib
import shutil
import subprocess
import tempfile

from programs import CACHE, JAVA, ROOT, check, ending, run

DATA = ROOT / "tests/data/domain_types"


def compare(schema: pathlib.Path) -> int:
    """Compares the cases next to `schema` with what Kafka's classes print, and returns their number."""
    lines = schema.with_suffix(".jsonl").read_bytes()
    with tempfile.TemporaryDirectory() as directory:
        schemas = pathlib.Path(directory) / "schemas"
        schemas.mkdir()
        shutil.copy(schema, schemas)
        printed = run([*JAVA, "Generated", directory, schema.stem], input=lines)

    ours = [json.loads(line) for line in lines.splitlines()]
    kafkas = [json.loads(line) for line in printed.splitlines() if line.startswith(b"{")]
    # We send a tagged placeholder and Kafka omits it, so only the values of such a case must agree.
    for case in ours + kafkas:
        if "values" in case:
            del case["hex"]
    check(ours and kafkas == ours, f"{schema.stem}: Kafka's classes give other bytes or values:\n{printed.decode()}")
    return len(ours)


def run_documented_commands() -> None:
    """Runs the manual's commands for Java classes on the exported schemas."""
    page = (ROOT / "kafka-wire/docs/evolution.md").read_text()
    commands = page.partition("## Generating Java classes")[2].partition("```sh\n")[2].partition("```")[0]
    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        (directory / "lib").symlink_to(f"{CACHE}/lib")
        (directory / "schemas").symlink_to(DATA)
        subprocess.run(["sh", "-ec", commands], cwd=directory, check=True, stdout=subprocess.DEVNULL)
        check((directory / "classes/com/example/Segments.class").exists(), "the manual's commands compiled no class")


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    run_documented_commands()
    count = sum(compare(schema) for schema in sorted(DATA.glob("*.json")))
    print(f"generator: Kafka's classes agree on {count} values with adapters and enums")


if __name__ == "__main__":
    ending(main)
