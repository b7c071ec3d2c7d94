"""No request multiplies the example broker's memory. For a request of every API, each list is sent with a thousand
entries, equal or numbered, alone and beside each other text at a great length. Linux only.
"""

import argparse
import pathlib
import re
from collections.abc import Iterator
from typing import Any

from broker import Example
from every_api import Request, World
from programs import check, ending
from raw import Connection, Message, frame

ENTRIES = 1000
LONGEST = 32_000
# What a request may add to the broker's peak memory: so many bytes, and so many for each of its own.
BASE, FACTOR = 16 << 20, 100
INDEXES = ("Index", "Partition", "PartitionIndex")

Path = tuple[str | int, ...]


def paths(value: object, kind: type, path: Path = ()) -> Iterator[Path]:
    """Where a request has values of a type. Of a list, only the first entry counts."""
    if isinstance(value, kind) and value:
        yield path
    if isinstance(value, dict):
        for name, field in value.items():
            yield from paths(field, kind, (*path, name))
    elif isinstance(value, list) and value:
        yield from paths(value[0], kind, (*path, 0))


def holder(request: Message, path: Path) -> Any:
    value: Any = request
    for step in path[:-1]:
        value = value[step]
    return value


def numbered(entry: object, number: int) -> object:
    if isinstance(entry, dict):
        texts = {name: f"{field}{number}" for name, field in entry.items() if isinstance(field, str)}
        return entry | texts | dict.fromkeys(INDEXES, number)
    return f"{entry}{number}" if isinstance(entry, str) else number


def variants(request: Message) -> Iterator[tuple[str, Message]]:
    for path in paths(request, list):
        first = holder(request, path)[path[-1]][0]
        # These types are single bytes.
        numbers = range(100 if path[-1] in ("ResourceTypes", "AcknowledgeTypes") else ENTRIES)
        texts = [text for text in paths(request, str) if text[: len(path)] != path]
        for how, entries in (("equal", [first] * ENTRIES), ("numbered", [numbered(first, n) for n in numbers])):
            for text in (None, *texts):
                variant = unshared(request)
                holder(variant, path)[path[-1]] = entries
                if text:
                    holder(variant, text)[text[-1]] = "x" * LONGEST
                yield f"{how} {path}, long {text}", variant


def unshared(value: Any) -> Any:
    """A copy in which no two places share a list."""
    if isinstance(value, dict):
        return {name: unshared(field) for name, field in value.items()}
    return [unshared(entry) for entry in value] if isinstance(value, list) else value


def peak(process: pathlib.Path) -> int:
    return int(re.findall(r"VmHWM:\s*(\d+)", (process / "status").read_text())[0]) << 10


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    with Example() as broker:
        process = pathlib.Path(f"/proc/{broker.process.pid}")
        connection = Connection(broker.address)
        requests: dict[object, Request] = {}
        for api, version, fields in World(connection, "", ENTRIES).requests():
            # One request for each set of lists.
            requests.setdefault((api, *paths(fields, list)), (api, version, fields))

        sent, most, failures = 0, 0, []
        for api, version, fields in requests.values():
            for how, variant in variants(fields):
                request = frame(api, version, **variant)
                # This makes the peak what the process has now.
                (process / "clear_refs").write_text("5")
                before = peak(process)
                answer = connection.exchange(request, is_flexible=False)

                taken = max(peak(process) - before, len(answer))
                sent, most = sent + 1, max(most, taken)
                if taken > BASE + FACTOR * len(request):
                    failures.append(f"{api} v{version}, {how}: {len(request)} bytes took {taken}")

    check(not failures, "\n".join(failures))
    print(f"none of {sent} requests took more than {most >> 10} KiB")


if __name__ == "__main__":
    ending(main)
