"""Lets Kafka's classes write messages, frames and batches of given values, for the cases in `cases.py`."""

import base64
import dataclasses
import functools
import json
import struct
import subprocess
import uuid

from programs import JAVA, ROOT, check
from raw import crc32c

NOW = 1_700_000_000_000
SCHEMAS = {path.stem: path for path in (ROOT / "tests/data/schemas").rglob("*.json")}
ZEROS = {"string": "", "bytes": b"", "records": b"", "uuid": uuid.UUID(int=0), "bool": False}


@dataclasses.dataclass(frozen=True)
class Written:
    """Bytes, and the values that a decoder must find in them, by path."""

    data: bytes
    values: dict

    def edit(self, offset, old, new):
        """Replaces the hex `old` at `offset` with the hex `new`."""
        end = offset + len(old) // 2
        check(self.data[offset:end].hex() == old, f"{self.data.hex()} has no {old} at {offset}")
        return Written(self.data[:offset] + bytes.fromhex(new) + self.data[end:], self.values)

    def cut(self, count):
        return Written(self.data[:-count], self.values)

    def sized_again(self):
        return Written(struct.pack(">i", len(self.data) - 4) + self.data[4:], self.values)


@functools.cache
def java(*program):
    return subprocess.Popen([*JAVA, *program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def ask(line, *program):
    print(json.dumps(line), file=java(*program).stdin, flush=True)
    answer = json.loads(java(*program).stdout.readline())
    check("error" not in answer, f"Kafka refuses {answer}")
    return answer


def message(name, version, prefix="", /, **values):
    """The message after the hex `prefix`. Fields have their schema's names, and its defaults unless given."""
    schema = json.loads(SCHEMAS[name].read_text(encoding="utf-8"))
    shared = {struct["name"]: struct["fields"] for struct in schema.get("commonStructs", [])}

    def as_json(value, field):
        if isinstance(value, list):
            return [as_json(element, field) for element in value]
        if isinstance(value, dict):
            fields = shared.get(field["type"].removeprefix("[]")) or field["fields"]
            check(set(value) <= {inner["name"] for inner in fields}, f"{name} lacks one of {list(value)}")
            needed = [f for f in fields if f["name"] in value or ("tag" not in f and has(f["versions"], version))]
            return {f["name"][0].lower() + f["name"][1:]: as_json(value.get(f["name"], default(f)), f) for f in needed}
        if isinstance(value, uuid.UUID):
            return base64.urlsafe_b64encode(value.bytes).decode().rstrip("=")
        return base64.b64encode(value).decode() if isinstance(value, bytes) else value

    answer = ask({"message": name, "version": version, "json": as_json(values, schema)}, "Messages")
    return Written(bytes.fromhex(prefix + answer["hex"]), dict(by_path(values, "")))


def has(versions, version):
    low, _, high = versions.rstrip("+").partition("-")
    return int(low) <= version and (versions.endswith("+") or version <= int(high or low))


def default(field):
    kind, given = field["type"], field.get("default")
    if given == "null":
        return None
    if given not in (None, "") and kind != "string":
        return str(given).lower() == "true" if kind == "bool" else int(str(given), 0)
    return [] if kind.startswith("[]") else {} if kind[0].isupper() else given or ZEROS.get(kind, 0)


def by_path(value, path):
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from by_path(inner, f"{path}.{name}" if path else name)
    elif isinstance(value, list) and any(not isinstance(element, (int, str)) for element in value):
        for index, element in enumerate(value):
            yield from by_path(element, f"{path}[{index}]")
    else:
        yield path, value.hex() if isinstance(value, bytes) else str(value) if isinstance(value, uuid.UUID) else value


def request(key, version, header_version, body):
    fields = {"RequestApiKey": key, "RequestApiVersion": version, "CorrelationId": 41, "ClientId": "till-3"}
    return frame(message("RequestHeader", header_version, **fields), body)


def response(header_version, body):
    return frame(message("ResponseHeader", header_version, CorrelationId=41), body)


def frame(header, body):
    values = {f"header.{path}": value for path, value in header.values.items()}
    values |= {f"body.{path}": value for path, value in body.values.items()}
    return Written(bytes(4) + header.data + body.data, values).sized_again()


def record(key, value, headers=(), timestamp=NOW):
    headers = [[name, hex_or_null(content)] for name, content in headers]
    return {"timestamp": timestamp, "key": hex_or_null(key), "value": hex_or_null(value), "headers": headers}


def hex_or_null(value):
    return None if value is None else value.hex()


def batch(*records, magic=2, codec="none", base=0, append_time=-1, delete_horizon=-1):
    line = {"magic": magic, "codec": codec, "base": base, "append_time": append_time, "delete_horizon": delete_horizon}
    return bytes.fromhex(ask(line | {"records": records}, "OneBatch")["hex"])


def sealed(data):
    """A batch of magic 2 with the CRC-32C of what it holds now."""
    return data[:17] + struct.pack(">I", crc32c(data[21:])) + data[21:]


def read_by_kafka(data):
    """Batches, with the values that Kafka reads in them."""

    def of_record(read):
        headers = [[name.encode().hex(), value] for name, value in read.get("headers", [])]
        found = {name: read[name] for name in ("offset", "timestamp", "key", "value")}
        return found | {"headers": headers} if headers else found

    def of_batch(read):
        names = {"baseOffset": "base_offset", "lastOffset": "last_offset", "maxTimestamp": "max_timestamp"}
        names |= {"producerId": "producer_id", "producerEpoch": "producer_epoch", "baseSequence": "base_sequence"}
        names |= {"partitionLeaderEpoch": "partition_leader_epoch", "compression": "compression"}
        horizon = {"baseTimestamp": read["delete_horizon"], "attributes": 64} if "delete_horizon" in read else {}
        found = {ours: read[kafkas] for ours, kafkas in names.items()} | horizon
        return found | {"crc": f"{read['crc']:08x}", "records": [of_record(record) for record in read["records"]]}

    return Written(
        data, {"batches": [of_batch(read) for read in ask({"hex": data.hex()}, "Batches", "read")["batches"]]}
    )
