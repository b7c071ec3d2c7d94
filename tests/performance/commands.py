#!/usr/bin/env python3
"""Compares the CPU time of the commands with Kafka's tools and tshark, and prints a TSV.

Usage: commands.py PATH/TO/kafka-wire [ROUNDS [SUBSTRING]]. SUBSTRING selects cases by their description.
Needs an optimized build, tshark, and what tests/interop/setup installs.

Each case runs on an input and on one ten times as large, in turn with its baseline, and the fastest round counts.
The ratio compares the time that the larger input adds, which leaves out startup and most of the JVM's warm-up.
"""

import json
import os
import pathlib
import resource
import struct
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "interop/checks"))
from programs import CACHE
from raw import Codec, Message, crc32c, frame, varint

NOW = 1_700_000_000_000
# The name of the input file, which is also the standard input.
FILE = "00000000000000000000.log"
JAVA = ["java", "-XX:+UseSerialGC", "-Xms1g", "-cp", f"{CACHE}/classes:{CACHE}/lib/*"]
DUMP = [*JAVA, "org.apache.kafka.tools.DumpLogSegments", "--files", FILE]
GENERATOR = "org.apache.kafka.message.MessageGenerator -p wide -i schemas -o java -m MessageDataGenerator"
# What follows a command's options, if it is not FILE.
OPERANDS = {"convert": [], "import-schema": ["schemas", "--out", "rust"]}
TSHARK = ["tshark", "-n", "-r", FILE]
BASELINES = {
    "Kafka's JSON converters": [*JAVA, "Messages"],
    "Kafka's generator": [*JAVA, *GENERATOR.split()],
    "DumpLogSegments": DUMP,
    "DumpLogSegments --deep-iteration": [*DUMP, "--deep-iteration"],
    "DumpLogSegments --print-data-log": [*DUMP, "--print-data-log"],
    "DumpLogSegments --offsets-decoder": [*DUMP, "--offsets-decoder"],
    "DumpLogSegments --cluster-metadata-decoder": [*DUMP, "--cluster-metadata-decoder"],
    "tshark": TSHARK,
    "tshark -O kafka": [*TSHARK, "-O", "kafka"],
    "tshark -T json -J kafka": [*TSHARK, "-T", "json", "-J", "kafka"],
}


def body(name: str, version: int, **fields: object) -> bytes:
    codec = Codec(name, version)
    return codec.encode(codec.root, "", fields)


def metadata(topics: int, partitions: int) -> Message:
    rows = [{"PartitionIndex": n, "ReplicaNodes": [1, 2, 3], "IsrNodes": [1, 2, 3]} for n in range(partitions)]
    return {
        "Brokers": [{"NodeId": 1, "Host": "broker-1.example.com", "Port": 9092}],
        "Topics": [{"Name": f"topic-{n}", "Partitions": rows} for n in range(topics)],
    }


def line(source: str, name: str, version: int, **fields: object) -> bytes:
    """A line for `convert` that has the key `source`, which is "hex" or "json"."""
    head = {"message": name, "version": version}
    text = json.dumps(head | {"hex": body(name, version, **fields).hex()}).encode()
    converted = json.loads(subprocess.check_output([sys.argv[1], "convert"], input=text))
    return json.dumps(head | {source: converted[source]}, separators=(",", ":")).encode() + b"\n"


def batch(count: int, key: bytes | None, value: bytes, headers: int = 0) -> bytes:
    def sized(data: bytes | None) -> bytes:
        return b"\1" if data is None else varint(2 * len(data)) + data

    content = sized(key) + sized(value) + varint(2 * headers) + (sized(b"trace") + sized(b"4bf92f35")) * headers
    rest = struct.pack(">hiqqqhii", 0, count - 1, NOW, NOW, -1, -1, -1, count)
    rest += b"".join(sized(b"\0\0" + varint(2 * n) + content) for n in range(count))
    return struct.pack(">qiibI", 0, len(rest) + 9, 0, 2, crc32c(rest)) + rest


def segment(records: int, per_batch: int, key: bytes | None, value: bytes, headers: int = 0) -> bytes:
    rest = batch(per_batch, key, value, headers)[8:]
    return b"".join(struct.pack(">q", offset) + rest for offset in range(0, records, per_batch))


def capture(exchanges: int, request: bytes, response: bytes) -> bytes:
    """A pcap file of raw IP packets, with one connection that repeats an exchange."""
    packets = [struct.pack("<IHHiIII", 0xA1B2C3D4, 2, 4, 0, 0, 65535, 101)]
    ports, sent = (50000, 9092), [0, 0]

    def send(side: int, flags: int, data: bytes) -> None:
        size = 40 + len(data)
        record = struct.pack("<IIII", NOW // 1000, len(packets), size, size)
        ip = struct.pack(">HHIBBHII", 0x4500, size, 0, 64, 6, 0, 0x7F000001, 0x7F000001)
        tcp = struct.pack(">HHIIBBHI", ports[side], ports[1 - side], sent[side], sent[1 - side], 80, flags, 65535, 0)
        packets.append(record + ip + tcp + data)
        sent[side] += len(data) or 1

    send(0, 0x02, b"")
    send(1, 0x12, b"")
    for n in range(exchanges):
        frames = request[:8] + struct.pack(">i", n) + request[12:], struct.pack(">ii", len(response) + 4, n) + response
        for side, data in enumerate(frames):
            for start in range(0, len(data), 60_000):
                send(side, 0x18, data[start : start + 60_000])
    return b"".join(packets)


def schema(structs: int, fields: int) -> bytes:
    """A message with an array of each struct."""
    members = [{"name": f"Field{n}", "type": "int32", "versions": f"{n % 4}+"} for n in range(fields)]
    arrays = [{"name": f"List{n}", "type": f"[]Item{n}", "versions": "0+", "fields": members} for n in range(structs)]
    head = {"type": "data", "name": "Wide", "validVersions": "0-3", "flexibleVersions": "2+"}
    return json.dumps(head | {"fields": arrays}, indent=2).encode()


TEXT = b'{"order":12345,"customer":"c-0042","items":["book","lamp"],"total":59.90,"status":"payment-pending"}'
COMMIT_KEY = b"\0\1" + body("../group-coordinator/OffsetCommitKey", 0, group="billing", topic="orders", partition=3)
COMMIT = b"\0\3" + body("../group-coordinator/OffsetCommitValue", 3, offset=123_456, commitTimestamp=NOW)
PARTITION = b"\1\3\0" + body("../metadata/PartitionRecord", 0, Replicas=[1, 2, 3], Isr=[1, 2, 3], Leader=1)
PRODUCE = frame(
    "Produce", 7, Acks=1, TopicData=[{"Name": "orders", "PartitionData": [{"Records": batch(10, b"key", TEXT)}]}]
)
PRODUCED = body("ProduceResponse", 7, Responses=[{"Name": "orders", "PartitionResponses": [{}]}])

# A description, the larger size, a function from a size to the input, and the calls with their baselines.
Case = tuple[str, int, Callable[[int], bytes], dict[str, str]]


def conversions(source: str) -> list[Case]:
    calls = {"convert": "Kafka's JSON converters"}

    def topics(count: int, partitions: int) -> bytes:
        return line(source, "MetadataResponse", 12, **metadata(count, partitions))

    def envelope(size: int) -> bytes:
        return line(source, "EnvelopeRequest", 0, RequestData=TEXT * (size // len(TEXT)))

    return [
        (f"{source}: {{}} small Metadata responses", 200_000, lambda n: topics(1, 1) * n, calls),
        (f"{source}: 10 Metadata responses of {{}} partitions", 50_000, lambda n: topics(n // 10, 10) * 10, calls),
        (f"{source}: 10 Envelopes of {{}} bytes", 8_000_000, lambda n: envelope(n) * 10, calls),
    ]


def decoded(topic: str, decoder: str) -> dict[str, str]:
    return {f"dump-log {mode}--topic {topic}": f"DumpLogSegments --{decoder}-decoder" for mode in ("", "--json ")}


RECORDS = dict.fromkeys(["dump-log", "dump-log --json"], "DumpLogSegments --print-data-log")
CHECKS = {"dump-log --batches": "DumpLogSegments", "dump-log --verify": "DumpLogSegments --deep-iteration"}
IMPORT = {"import-schema": "Kafka's generator"}
TREES = {"explain": "tshark -O kafka", "explain --json": "tshark -T json -J kafka"}
CASES: list[Case] = [
    *conversions("hex"),
    *conversions("json"),
    ("{} structs of 10 fields", 2_000, lambda n: schema(n, 10), IMPORT),
    ("a struct of {} fields", 5_000, lambda n: schema(1, n), IMPORT),
    ("{} records of 100 bytes, 100 per batch", 1_000_000, lambda n: segment(n, 100, b"key", TEXT), RECORDS | CHECKS),
    ("{} batches of one record", 300_000, lambda n: segment(n, 1, b"key", TEXT), RECORDS | CHECKS),
    ("100 records of {} bytes", 1_000_000, lambda n: segment(100, 1, None, TEXT * (n // len(TEXT))), RECORDS),
    ("300 records with {} headers", 20_000, lambda n: segment(300, 1, None, TEXT, n), RECORDS),
    (
        "{} offset commits",
        300_000,
        lambda n: segment(n, 10, COMMIT_KEY, COMMIT),
        decoded("__consumer_offsets", "offsets"),
    ),
    (
        "{} partition records",
        300_000,
        lambda n: segment(n, 10, None, PARTITION),
        decoded("__cluster_metadata", "cluster-metadata"),
    ),
    (
        "a capture of {} Produce requests",
        20_000,
        lambda n: capture(n, PRODUCE, PRODUCED),
        TREES | {"explain --list": "tshark"},
    ),
    (
        "a capture of 10 Metadata responses of {} partitions",
        10_000,
        lambda n: capture(10, frame("Metadata", 8), body("MetadataResponse", 8, **metadata(n // 10, 10))),
        TREES,
    ),
]


def seconds(command: Sequence[str], directory: pathlib.Path) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    with (directory / FILE).open("rb") as stdin:
        null = subprocess.DEVNULL
        subprocess.run(command, cwd=directory, stdin=stdin, stdout=null, stderr=null, check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main(program: str, rounds: int, wanted: str) -> None:
    print("call", "input", "baseline", "ratio", "growth", sep="\t")
    with tempfile.TemporaryDirectory() as one, tempfile.TemporaryDirectory() as other:
        directories = pathlib.Path(one), pathlib.Path(other)
        for directory in directories:
            (directory / "schemas").mkdir()
            (directory / "schemas/Wide.json").symlink_to(directory / FILE)
        for description, size, generate, calls in CASES:
            if wanted not in description:
                continue
            for directory, n in zip(directories, (size // 10, size), strict=True):
                (directory / FILE).write_bytes(generate(n))
            commands = {call: [program, *call.split(), *OPERANDS.get(call, [FILE])] for call in calls}
            commands |= {name: BASELINES[name] for name in calls.values()}
            runs = [(name, directory) for directory in directories for name in commands] * rounds
            best = dict.fromkeys(runs, float("inf"))
            for name, directory in runs:
                best[name, directory] = min(best[name, directory], seconds(commands[name], directory))
            for call, baseline in calls.items():
                small, large, peer_small, peer_large = (best[n, d] for n in (call, baseline) for d in directories)
                ratio = (large - small) / (peer_large - peer_small)
                row = call, description.format(f"{size:,}"), baseline, f"{ratio:.2f}", f"{large / small:.1f}"
                print(*row, sep="\t", flush=True)


if __name__ == "__main__":
    main(os.path.abspath(sys.argv[1]), int(sys.argv[2]) if sys.argv[2:] else 3, "".join(sys.argv[3:]))
