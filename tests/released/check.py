#!/usr/bin/env python3
"""Checks that the programs in BIN keep what the released ones offered; README.md has the details."""

import argparse
import contextlib
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import breaks
import nodes

HERE = Path(__file__).resolve().parent
FILES = HERE / "files"
EXPECTED = HERE / "expected.jsonl"
# Only stops what hangs.
PATIENCE_SECONDS = 120
# Programs outside the workspace are checked only by their names.
OUTSIDE = {"s3_broker"}
# Without keys and an endpoint, a client of S3 would look for them on the network.
NO_AWS = {"AWS_ACCESS_KEY_ID": "none", "AWS_SECRET_ACCESS_KEY": "none", "AWS_ENDPOINT": "http://127.0.0.1:{closed}"}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bin", type=Path, help="the folder of the programs")
    parser.add_argument("programs", nargs="*", help="check only these, such as s3_broker or 'kafka-wire explain'")
    parser.add_argument("--record", action="store_true", help="BIN has the released programs: record the new cases")
    args = parser.parse_args()
    cases = lines_of("cases.txt")
    expected = {line["case"]: line for line in map(json.loads, EXPECTED.read_text(encoding="utf-8").splitlines())}
    if args.record:
        recorded = [expected.get(case) or {"case": case, **observe(args.bin.resolve(), case)} for case in cases]
        EXPECTED.write_text("".join(json.dumps(line) + "\n" for line in recorded), encoding="utf-8")
        return 0
    programs = args.programs or {case.split()[0] for case in cases} - OUTSIDE
    cases = [case for case in cases if any(f"{case} ".startswith(f"{program} ") for program in programs)]
    deliberate = breaks.listed("programs")
    failed = 0
    for case in cases:
        findings = [f"{case}: {it}" for it in differences(expected[case], observe(args.bin.resolve(), case))]
        errors = breaks.mismatches(findings, [it for it in deliberate if it.startswith(f"{case}: ")])
        failed += bool(errors)
        for error in errors:
            print(error)
    print(f"released: {len(cases) - failed} passed, {failed} failed")
    return 1 if failed or not cases else 0


def differences(released, today):
    if today["status"] != released["status"]:
        yield f"exit status {today['status']}, released {released['status']}"
    for kind in ("flags", "keys", "lines", "intact", "written", "answers"):
        if lost := [item for item in released.get(kind, []) if item not in today.get(kind, [])]:
            yield f"no longer among the {kind}: {lost}"


def observe(folder, case):
    """Runs a case in a copy of `files`, and returns what a user could rely on."""
    with tempfile.TemporaryDirectory() as scratch, contextlib.ExitStack() as stack:
        work = shutil.copytree(FILES, Path(scratch) / "files")
        command, _, stdin = case.partition(" < ")
        places = {name: stack.enter_context(nodes.held_port()) for name in ("port", "closed", "broker", "control", "http")}
        places["scratch"] = scratch
        os.environ.update({name: value.format(**places) for name, value in NO_AWS.items()})
        if "{quorum}" in command:
            places["quorum"] = stack.enter_context(nodes.Quorum([folder / "kafka-wire", "convert"])).port
        if "{broker}" in command:
            broker = stack.enter_context(
                started([folder / "kafka-wire", "broker", "--listen", f"127.0.0.1:{places['broker']}"], work)
            )
            wait_until_served(broker, places["broker"])
        name, *arguments = shlex.split(command.format(**places))
        answers = []
        with started([folder / name, *arguments], work) as program:
            if "{control}" in command:
                # The nodes start first, and no frames are kept until the control server runs.
                wait_until_served(program, places["control"], nodes.connect)
            if "{port}" in command:
                wait_until_served(program, places["port"])
                if "{control}" in command:
                    answers = list(answers_of_routes(places["control"]))
                if "{http}" in command:
                    nodes.commit_an_offset(places["port"])
                    answers = list(answers_of_host(places["http"]))
                program.send_signal(signal.SIGINT)
            output, _ = program.communicate((work / stdin).read_bytes() if stdin else b"", PATIENCE_SECONDS)
        text = output.decode()
        values = [] if "--help" in arguments else list(json_values(text))
        seen = {
            "status": program.returncode,
            "flags": sorted(set(re.findall(r"(?<![\w-])--?[a-z][a-z-]*", options_of(text)))) * ("--help" in arguments),
            "keys": sorted({path for value in values for path in key_paths(value)}),
            # What `convert` wrote must come out as it went in.
            "lines": values if stdin == "converted.jsonl" else [],
            "intact": [name for name in names_in(FILES) if name.split("/")[0] in arguments and is_intact(name, work)],
            "written": [name for name in names_in(work) if not (FILES / name).exists()],
            "answers": answers,
        }
        return {kind: value for kind, value in seen.items() if value != []}


def answers_of_routes(port):
    """For each request in routes.txt: its status, and each JSON key of its answer."""
    for route in lines_of("routes.txt"):
        status, text = nodes.ask_control(port, route)
        yield f"{route}: {status}"
        yield from sorted({f"{route}: {path}" for value in json_values(text) for path in key_paths(value)})


def answers_of_host(port):
    """The status of each route of `--http`, the role that it reports, and each metric's type and labels."""
    for route in ("GET /health", "HEAD /health", "GET /ready", "GET /metrics", "POST /metrics", "GET /no-such-route"):
        yield f"{route}: {nodes.ask_control(port, route)[0]}"
    yield f"role: {nodes.ask_control(port, 'GET /health')[1].split()[0]}"

    metrics = nodes.ask_control(port, "GET /metrics")[1]
    yield from sorted(re.findall(r"^# TYPE .*", metrics, re.MULTILINE))
    series = re.findall(r"^(\w+)(\S*)", metrics, re.MULTILINE)
    yield from sorted({" ".join([name, *sorted(re.findall(r'(\w+)="', labels))]) for name, labels in series})


def lines_of(name):
    lines = (HERE / name).read_text(encoding="utf-8").splitlines()
    return [line for line in lines if line and not line.startswith("#")]


@contextlib.contextmanager
def started(command, work):
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    with subprocess.Popen(command, cwd=work, **pipes) as program:
        try:
            yield program
        finally:
            program.kill()


def wait_until_served(program, port, ask=nodes.ask_for_metadata):
    deadline = time.monotonic() + PATIENCE_SECONDS
    while program.poll() is None and time.monotonic() < deadline:
        with contextlib.suppress(ConnectionError):
            return ask(port)
        time.sleep(0.05)


def options_of(help_text):
    """The starts of the lines that define options, without descriptions and examples."""
    return "\n".join(re.findall(r"^ +(-(?:\w, -)?-[\w-]+)", help_text, re.MULTILINE))


def json_values(text):
    """The output as one JSON value, or else those of its lines that are JSON objects."""
    try:
        yield json.loads(text)
    except ValueError:
        yield from (json.loads(line) for line in text.splitlines() if line.startswith("{"))


def key_paths(value, path=""):
    if isinstance(value, dict):
        for key, inner in value.items():
            yield f"{path}.{key}"
            yield from key_paths(inner, f"{path}.{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from key_paths(inner, f"{path}[]")


def names_in(folder):
    return sorted(path.relative_to(folder).as_posix() for path in folder.rglob("*") if path.is_file())


def is_intact(name, work):
    """Whether all lines of a stored file are still there, in their order. Lines may be added."""
    if not (work / name).exists():
        return False
    remaining = iter((work / name).read_bytes().splitlines())
    return all(line in remaining for line in (FILES / name).read_bytes().splitlines())


if __name__ == "__main__":
    sys.exit(main())
