#!/usr/bin/env python3
"""Compiles the code of a release's manual, and its short examples, against the current libraries."""

import argparse
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import breaks

HERE = Path(__file__).resolve().parent
# The paths are the release's.
SUPPORT = "examples/support/src/lib.rs"
SUPPORT_CRATE = "examples_support"
SUPPORT_FEATURES = ("arguments", "colors", "service")
EXAMPLES = (
    "examples/end_quorum_epoch/main.rs",
    "examples/hosted_broker/src/main.rs",
    "examples/private_api/src/main.rs",
    "examples/small_broker/src/main.rs",
    "examples/voter/src/main.rs",
)
OURS = ("host", "kafka_broker", "kafka_check", "kafka_coordinator", "kafka_test_cluster", "kafka_wire")
OTHERS = (
    *("anstyle", "bytes", "clap", "lexopt", "rcgen", "rusqlite", "serde", "serde_json", "tempfile", "tokio"),
    *("tokio_rustls", "tokio_util", "tracing", "tracing_subscriber", "uuid", "webpki"),
)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("released", type=Path, help="a copy of the release, which this script modifies")
    tree = parser.parse_args().released
    apply_upgrade_steps(tree)
    shutil.copy(HERE / "manual.rs", tree)

    options = ["--edition=2024", *current_libraries()]
    environment = os.environ | {"CARGO_MANIFEST_DIR": str(tree), "CARGO_PKG_VERSION": "0.0.0"}

    # The rustup proxies choose the toolchain by directory, and the libraries were built in this one.
    def succeeds(tool, root, *arguments):
        print(f"-- {tool} {root}", flush=True)
        return subprocess.run([tool, tree / root, *options, *arguments], check=False, env=environment).returncode == 0

    def compiles(root, *arguments):
        return succeeds("rustc", root, "--emit=metadata", "--cap-lints=allow", f"--out-dir={tree}", *arguments)

    features = [f'--cfg=feature="{feature}"' for feature in SUPPORT_FEATURES]
    results = [compiles(SUPPORT, "--crate-type=lib", f"--crate-name={SUPPORT_CRATE}", *features)]
    results += [
        compiles(example, "--test", f"--extern={SUPPORT_CRATE}={tree}/lib{SUPPORT_CRATE}.rmeta") for example in EXAMPLES
    ]
    results += [compiles("manual.rs", "--test"), succeeds("rustdoc", "manual.rs", "--test")]
    if not all(results):
        sys.exit("the released manual's code no longer works; fix the break, or list its upgrade step in breaks.toml")


def apply_upgrade_steps(tree):
    for edit in breaks.listed("edits"):
        path = tree / edit["file"]
        text = path.read_text(encoding="utf-8")
        if edit["old"] not in text:
            sys.exit(f"breaks.toml: the release's {edit['file']} does not contain {edit['old']!r}")
        path.write_text(text.replace(edit["old"], edit["new"]), encoding="utf-8")


def current_libraries():
    """Builds the workspace with the features of `cargo test`, and returns rustc's options for its libraries."""
    command = ["cargo", "build", "--locked", "--quiet", "--workspace", "--bins", "--examples"]
    output = subprocess.run(
        [*command, "--message-format=json-render-diagnostics"], check=True, stdout=subprocess.PIPE
    ).stdout
    messages = [json.loads(line) for line in output.splitlines()]

    built = {}
    for message in messages:
        for file in message.get("filenames", []):
            if file.endswith(".rlib"):
                built.setdefault(message["target"]["name"], []).append(Path(file))

    # Cargo gives each package a directory of its own, and rustc also needs the indirect dependencies.
    libraries = (Path(file) for message in messages for file in message.get("filenames", []))
    options = {f"-Ldependency={file.parent}" for file in libraries if file.name.startswith("lib")}
    for name in OURS + OTHERS:
        if len(built.get(name, [])) != 1:
            sys.exit(f"expected the workspace to build {name} once, found {built.get(name, [])}")
        options.add(f"--extern={name}={built[name][0]}")
    return sorted(options | {f"-L{path}" for message in messages for path in message.get("linked_paths", [])})


if __name__ == "__main__":
    main()
