"""Runs the schema evolution guide's recipe for versions that Kafka 4.0 removed."""

import pathlib
import re
import shlex
import shutil
import tempfile

from older import java
from programs import CACHE, ROOT, cargo, ending, run

RELEASE = "3.9.1"
HEADING = "### Versions that Kafka 4.0 removed"
MANIFEST = f"""
[package]
name = "old-schemas"
edition = "2024"

[workspace]

[dependencies]
kafka-wire = {{ path = '{ROOT / "kafka-wire"}', default-features = false, features = ["evolution"] }}

[profile.dev]
debug = false
"""


def check_recipe() -> None:
    section = (ROOT / "kafka-wire" / "docs" / "evolution.md").read_text().split(HEADING)[1]
    commands, source = re.findall(r"```\S+\n(.*?)```", section, re.DOTALL)[:2]
    java(RELEASE)  # Downloads the jars.

    with tempfile.TemporaryDirectory() as directory:
        crate = pathlib.Path(directory)
        (crate / "src").mkdir()
        (crate / "src" / "main.rs").write_text(source)
        (crate / "Cargo.toml").write_text(MANIFEST)
        shutil.copy(ROOT / "Cargo.lock", crate)
        shutil.copy(CACHE / f"kafka-{RELEASE}" / f"kafka-clients-{RELEASE}.jar", crate)

        for program, *arguments in map(shlex.split, commands.splitlines()):
            run([cargo(program) if program == "kafka-wire" else program, *arguments], folder=crate)
        run(["cargo", "run", "--quiet", "--target-dir", str(CACHE / "old-schemas")], seconds=1200, folder=crate)
    print(f"the guide's recipe imports and checks a message from Kafka {RELEASE}", flush=True)


if __name__ == "__main__":
    ending(check_recipe)
