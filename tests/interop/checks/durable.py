"""The brokers on SQLite and on S3: the store's contract, `kafka-wire check`, transactional copies while the broker is
killed or replaced, writes that fail for a while, and the stored fixtures.
"""

import argparse
import concurrent.futures
import contextlib
import os
import random
import time
from collections.abc import Callable
from functools import partial

import crashes
import stored
from crashes import kill, take_over, take_over_from_frozen
from programs import cargo, check, ending, results, run
from stores import S3_BROKER, Brokers, install_seaweedfs, s3_tests, seaweedfs

QUICK = "--set=group.initial.rebalance.delay.ms=0"
# Each start after a kill would wait for the lease, and a short one lapses on a busy machine. The parts on S3 keep it.
NO_LEASE = "--lease-ms=0"
Part = Callable[[], str]


def on_new_broker(command: list[str], work: Callable[[Brokers], str]) -> str:
    with Brokers(*command, QUICK) as brokers:
        brokers.start()
        return work(brokers)


def behaves_like_kafka(program: str, versions: str, brokers: Brokers) -> str:
    report = run([program, "check", brokers.newest.address, "--timeout=120", f"--versions={versions}"], seconds=1200)
    brokers.newest.stop()
    return "{1} rules hold".format(*report.decode().splitlines()[-1].split())


def fixtures(command: list[str], name: str, given: argparse.Namespace) -> str:
    if given.write_fixtures:
        with Brokers(*(stored.released(command) if given.released else command), *stored.OPTIONS) as brokers:
            stored.write(brokers, stored.FIXTURES / f"{name}-{given.write_fixtures}.tar.xz")

    lines = []
    for fixture in sorted(stored.FIXTURES.glob(f"{name}-*.tar.xz")):
        with Brokers(*command, *stored.OPTIONS) as brokers:
            lines.append(stored.opens_whole(brokers, fixture, rollback=given.rollback))
    check(lines, f"no fixture of {name}")

    if given.rollback:
        with Brokers(*command) as brokers:
            lines.append(stored.of_a_new_store(brokers))
    return "; ".join(lines)


def split_fixture(given: argparse.Namespace) -> str:
    """A prefix with a special character, whose records are under `z%C3%BCrich`."""
    with Brokers(S3_BROKER, "--store=file://{}/data/zürich", *stored.OPTIONS) as brokers:
        return stored.opens_whole(brokers, stored.FIXTURES / "split-11.tar.xz", rollback=given.rollback)


def rust_test_on_s3(test: str, url: str) -> str:
    os.environ["S3_BROKER_STORE"] = url
    report = s3_tests("--", "--ignored", test)
    check(b" 1 passed" in report, f"the test did not run: {report!r}")
    return "holds"


def sqlite_parts(given: argparse.Namespace, program: Callable[[str], str]) -> dict[str, Part]:
    command = [program("sqlite_broker"), "--data={}/data"]
    is_kafka = partial(behaves_like_kafka, program("kafka-wire"), given.versions)
    parts: dict[str, Part] = {"sqlite, check": partial(on_new_broker, command, is_kafka)}
    for client in crashes.COPIES:
        copy = partial(crashes.copy_exactly_once, client=client, faults=[kill] * given.kills, seed=given.seed)
        parts[f"sqlite, {client}"] = partial(on_new_broker, [*command, NO_LEASE], copy)

    parts["sqlite, full disk"] = partial(on_new_broker, command, crashes.writes_fail_for_a_while)
    return parts | {"sqlite, fixtures": partial(fixtures, command, "sqlite", given)}


def s3_parts(given: argparse.Namespace, program: Callable[[str], str], bucket: str | None) -> dict[str, Part]:
    in_folder = [S3_BROKER, "--store=file://{}/data"]
    parts: dict[str, Part] = {
        "folder, check": partial(
            on_new_broker, in_folder, partial(behaves_like_kafka, program("kafka-wire"), given.versions)
        ),
        "folder, fixtures": partial(fixtures, in_folder, "objects", given),
        "folder, fixtures with special characters": partial(split_fixture, given),
    }
    if not bucket:
        return parts

    works = {"check": partial(behaves_like_kafka, program("kafka-wire"), given.versions)}
    for client, second in zip(crashes.COPIES, (take_over, take_over_from_frozen), strict=True):
        faults = [kill, second] * max(1, given.kills // 3)
        works[client] = partial(crashes.copy_exactly_once, client=client, faults=faults, seed=given.seed)
    for name, work in works.items():
        parts[f"s3, {name}"] = partial(on_new_broker, [S3_BROKER, f"--store={bucket}/{name}"], work)
    # This part takes minutes, so it runs only on request.
    if given.only == "aged":
        parts["s3, aged"] = partial(rust_test_on_s3, "aged_store_reopens_without_losing_offsets", f"{bucket}/aged")
    return parts | {"s3, contract": partial(rust_test_on_s3, "stores_pass_conformance_on_s3", f"{bucket}/contract")}


def report(name: str, part: Part) -> None:
    start = time.monotonic()
    try:
        print(f"{name}: {part()} ({time.monotonic() - start:.0f} s)", flush=True)
    except Exception as failure:
        print(f"{name}: FAILED: {failure}", flush=True)
        raise


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32), help="of the moments of the faults")
    parser.add_argument(
        "--kills", type=int, default=4, help="for each client on SQLite; S3 gets a third, and takeovers"
    )
    parser.add_argument("--versions", default="newest", help="for `kafka-wire check`: newest, ends or all")
    parser.add_argument("--only", default="", help="the parts whose name contains this, such as sqlite or fixtures")
    parser.add_argument("--write-fixtures", metavar="NUMBER", help="writes the fixtures with this number first")
    parser.add_argument("--released", action="store_true", help="the newest release's programs write those fixtures")
    parser.add_argument("--no-rollback", dest="rollback", action="store_false", help="builds and runs no released broker")
    parser.add_argument("--programs", help="the folder with `sqlite_broker` and `kafka-wire`, instead of building them")
    given = parser.parse_args()
    print(f"seed {given.seed}", flush=True)

    def program(name: str) -> str:
        return f"{given.programs}/{name}" if given.programs else str(cargo(name))

    with contextlib.ExitStack() as stack:
        parts = sqlite_parts(given, program)
        if not given.only.startswith("sqlite"):
            s3_tests("--no-run")
            needs_server = not given.only.startswith(("fixtures", "folder"))
            bucket = stack.enter_context(seaweedfs()) if needs_server and install_seaweedfs() else None
            parts |= s3_parts(given, program, bucket)

        chosen = {name: part for name, part in parts.items() if given.only in name}
        check(chosen, f"no part has {given.only!r} in its name")
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            results([pool.submit(report, name, part) for name, part in chosen.items()])


if __name__ == "__main__":
    ending(main)
