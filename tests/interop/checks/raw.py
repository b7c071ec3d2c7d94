"""Single requests to a broker, as dicts with the field names of Kafka's schemas. Tagged fields are left out."""

import functools
import gzip
import io
import json
import pathlib
import re
import socket
import struct
from collections.abc import Callable, Sequence
from typing import Any

SCHEMAS = pathlib.Path(__file__).resolve().parents[2] / "data/schemas/clients"
# How long a stalled broker may take for an answer.
PATIENCE_S = 120
NUMBERS = {"bool": ">?", "int8": ">b", "int16": ">h", "uint16": ">H", "int32": ">i", "int64": ">q", "float64": ">d"}
SIZED = ("string", "bytes", "records")

Message = dict[str, Any]


@functools.cache
def schema(name: str) -> Message:
    found: Message = json.loads(re.sub(r"(?m)^\s*//.*$", "", (SCHEMAS / f"{name}.json").read_text()))
    return found


@functools.cache
def within(versions: str, version: int) -> bool:
    if versions == "none":
        return False
    first, _, last = versions.replace("+", "-32767").partition("-")
    return int(first) <= version <= int(last or first)


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


class Codec:
    """Encodes and decodes one message in one of its versions."""

    def __init__(self, name: str, version: int) -> None:
        self.root, self.version = schema(name), version
        self.common = {struct_["name"]: struct_ for struct_ in self.root.get("commonStructs", [])}
        self.is_flexible = within(self.root["flexibleVersions"], version)

    def length(self, kind: str, length: int) -> bytes:
        return varint(length + 1) if self.is_flexible else struct.pack(">h" if kind == "string" else ">i", length)

    def has_marker(self, field: Message, kind: str) -> bool:
        """Whether a byte before a struct says that it is not null."""
        return kind == field.get("type") and within(field.get("nullableVersions", "none"), self.version)

    def fields(self, owner: Message, kind: str) -> list[Message]:
        every = self.common.get(kind, owner)["fields"]
        return [field for field in every if within(field["versions"], self.version) and "tag" not in field]

    def encode(self, field: Message, kind: str, value: Any) -> bytes:
        if kind in NUMBERS:
            default = str(field.get("default", 0)).lower().replace("false", "0").replace("true", "1")
            return struct.pack(NUMBERS[kind], int(default, 0) if value is None else value)
        if kind == "uuid":
            return bytes(value or 16)
        if value is None and within(field.get("nullableVersions", "none"), self.version):
            return self.length(kind, -1) if kind in SIZED or kind.startswith("[]") else b"\xff"
        if kind in SIZED:
            data: bytes = value.encode() if isinstance(value, str) else value or b""
            return self.length(kind, len(data)) + data
        if kind.startswith("[]"):
            elements = [self.encode(field, kind[2:], one) for one in value or []]
            return self.length(kind, len(elements)) + b"".join(elements)
        content = b"".join(self.encode(f, f["type"], value.get(f["name"])) for f in self.fields(field, kind))
        return b"\1" * self.has_marker(field, kind) + content + b"\0" * self.is_flexible

    def decode(self, field: Message, kind: str, read: Callable[[int], bytes]) -> Any:
        def number() -> int:
            byte = read(1)[0]
            return byte if byte < 128 else byte & 127 | number() << 7

        if kind in NUMBERS:
            return struct.unpack(NUMBERS[kind], read(struct.calcsize(NUMBERS[kind])))[0]
        if kind == "uuid":
            return read(16)
        if kind in SIZED or kind.startswith("[]"):
            fixed = "int16" if kind == "string" else "int32"
            length = number() - 1 if self.is_flexible else self.decode(field, fixed, read)
            if length < 0:
                return None
            if kind.startswith("[]"):
                return [self.decode(field, kind[2:], read) for _ in range(length)]
            return read(length).decode() if kind == "string" else read(length)
        if self.has_marker(field, kind) and read(1) == b"\xff":
            return None
        message = {f["name"]: self.decode(f, f["type"], read) for f in self.fields(field, kind)}
        for _ in range(number() if self.is_flexible else 0):
            number()
            read(number())
        return message


class Connection:
    def __init__(self, address: str) -> None:
        host, port = address.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), PATIENCE_S)
        self.reader = self.socket.makefile("rb")

    def close(self) -> None:
        self.reader.close()
        self.socket.close()

    def ask(self, api: str, version: int, **request: Any) -> Message:
        codec = Codec(f"{api}Response", version)
        body = self.exchange(frame(api, version, **request), codec.is_flexible)
        response: Message = codec.decode(codec.root, "", io.BytesIO(body).read)
        return response

    def exchange(self, request: bytes, is_flexible: bool = True) -> bytes:
        """Sends a frame, and returns the response without its header."""
        self.socket.sendall(request)
        # The size, the correlation id and the header's empty tags.
        if len(header := self.reader.read(8 + is_flexible)) < 8 + is_flexible:
            api, version = struct.unpack_from(">hh", request, 4)
            raise ConnectionError(f"the broker closed the connection after API {api} version {version}")
        return self.reader.read(int.from_bytes(header[:4], "big") - 4 - is_flexible)


def frame(api: str, version: int, **request: Any) -> bytes:
    codec = Codec(f"{api}Request", version)
    header = struct.pack(">hhih", codec.root["apiKey"], version, 1, -1) + b"\0" * codec.is_flexible
    content = header + codec.encode(codec.root, "", request)
    return struct.pack(">i", len(content)) + content


def batch(
    producer_id: int,
    epoch: int,
    sequence: int,
    transactional: bool,
    timestamp: int,
    values: Sequence[bytes | None] = (b"x",),
    keys: Sequence[bytes] = (),
    gzipped: bool = False,
) -> bytes:
    """A batch of records, with a key for each or for none. A value of `None` is a tombstone."""

    # Numbers in records are zigzag-encoded: 2n for n, and 1 for -1.
    def sized(data: bytes | None) -> bytes:
        return b"\1" if data is None else varint(2 * len(data)) + data

    records = b""
    for n, value in enumerate(values):
        records += sized(b"\0\0%b%b%b\0" % (varint(2 * n), sized(keys[n] if keys else None), sized(value)))

    attributes, count = (16 if transactional else 0) | (1 if gzipped else 0), len(values)
    rest = struct.pack(">hiqqqhii", attributes, count - 1, timestamp, timestamp, producer_id, epoch, sequence, count)
    rest += gzip.compress(records, mtime=0) if gzipped else records
    return struct.pack(">qiibI", 0, len(rest) + 9, -1, 2, crc32c(rest)) + rest


def crc32c(data: bytes) -> int:
    table = crc32c_table()
    crc = 0xFFFFFFFF
    for byte in data:
        crc = crc >> 8 ^ table[crc & 0xFF ^ byte]
    return crc ^ 0xFFFFFFFF


@functools.cache
def crc32c_table() -> list[int]:
    table = list(range(256))
    for _ in range(8):
        table = [crc >> 1 ^ (0x82F63B78 if crc & 1 else 0) for crc in table]
    return table
