"""Finds and runs the programs that ../setup installed."""

import os
import pathlib
import shlex
import subprocess
import sys
import time

HERE = pathlib.Path(__file__).resolve().parent.parent
ROOT = HERE.parent.parent
CACHE = pathlib.Path(os.environ.get("INTEROP_CACHE", ROOT / "target/interop")).resolve()
SCHEMAS = CACHE / "schemas"
PYTHON = str(CACHE / "python/bin/python")

# Little memory and a quick start: most of these programs run for about a second.
JAVA = [
    "java",
    "-Xmx512m",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-Xshare:auto",
    # JDK builds differ on a broken second gzip member. This selects the rule that we follow.
    "-Djdk.util.gzip.tryReadAheadAfterTrailer=true",
    "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
    "-cp",
    f"{CACHE}/classes:{CACHE}/lib/*",
]


class Failed(Exception):
    """A check or a program failed; the text says which and why."""


class GaveUp(Failed):
    """A client did not finish, and has shown nothing wrong. Only this kind of failure may be played again."""


class Late(GaveUp):
    """A program did not end in time."""


def run(command, input=None, seconds=300, folder=None):
    """Returns the standard output of a command. If its exit code is not 0, the error has the end of its output.
    Clients give up with exit code 1; a program that finds wrong contents must end with another."""
    try:
        done = subprocess.run(command, input=input, capture_output=True, timeout=seconds, cwd=folder)
    except subprocess.TimeoutExpired as late:
        raise Late(f"not done after {seconds} s: {shlex.join(command)}\n{tail(late.stderr or b'')}") from None
    if done.returncode:
        kind = GaveUp if done.returncode == 1 else Failed
        raise kind(f"exit code {done.returncode}: {shlex.join(command)}\n{tail(done.stderr or done.stdout)}")
    return done.stdout


def cargo(program):
    """Builds all programs of this workspace and returns the path of one. Separate builds would rebuild crates for each
    set of features. With `--examples`, the features are those of `cargo test`. With INTEROP_BUILT set, it builds nothing."""
    if "INTEROP_BUILT" not in os.environ:
        run(["cargo", "build", "--locked", "--quiet", "--workspace", "--bins", "--examples"], seconds=1200, folder=ROOT)
    return built("debug", program)


def optimized(program, package=None):
    """Builds a program with the release profile and returns its path."""
    run(["cargo", "build", "--locked", "--quiet", "--release", "-p", package or program], seconds=1200, folder=ROOT)
    return built("release", program)


def built(profile, program):
    return str(pathlib.Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / profile / program)


def cpu_time(pid):
    """The seconds of CPU that a process has used, without its children."""
    # Linux's id for the CPU clock of another process.
    return time.clock_gettime(~pid << 3 | 2)


def check(holds, text, kind=Failed):
    if not holds:
        raise kind(text)


def settled(ask, is_done, seconds=60):
    """Asks until the answer shows a change, which the nodes of a cluster learn one by one. Returns the last answer."""
    end = time.monotonic() + seconds
    while not is_done(answer := ask()) and time.monotonic() < end:
        time.sleep(0.2)
    return answer


def results(futures):
    """Returns the result of each future. If several fail, a final failure wins over a client that gave up."""
    failures = [failure for future in futures if (failure := future.exception())]
    if failures:
        raise min(failures, key=lambda failure: isinstance(failure, GaveUp))
    return [future.result() for future in futures]


def ending(main):
    """Runs a check as a program: if it fails, prints why and exits with code 1."""
    try:
        main()
    except Failed as failed:
        sys.exit(f"failed: {failed}")


def tail(errors):
    return "\n".join(errors.decode(errors="replace").splitlines()[-40:])
