"""Makes a store slow: a relay that delays a server's answers, and a library that delays each sync of a file."""

import collections
import contextlib
import pathlib
import queue
import re
import socket
import threading
import time

from programs import run
from standby import Relay

HTTP_REQUEST = re.compile(rb"([A-Z]+) (/\S*) HTTP/")
SLOW_SYNC = b"""
#include <sys/syscall.h>
#include <unistd.h>
int fsync(int file) { usleep(MICROSECONDS); return syscall(SYS_fsync, file); }
int fdatasync(int file) { usleep(MICROSECONDS); return syscall(SYS_fdatasync, file); }
"""


def slow_sync(folder: pathlib.Path, milliseconds: int) -> pathlib.Path:
    """Builds a library for LD_PRELOAD."""
    library = folder / f"sync-{milliseconds}.so"
    options = ["-Wall", "-Werror", "-shared", "-fPIC", f"-DMICROSECONDS={milliseconds * 1000}"]
    run(["cc", *options, "-o", str(library), "-x", "c", "-"], input=SLOW_SYNC)
    return library


class FarRelay(Relay):
    """Adds `milliseconds` to each round trip, and does not limit the bandwidth. Counts S3 requests by kind."""

    def __init__(self, target: int, milliseconds: int) -> None:
        self.one_way = milliseconds / 2000
        self.requests: collections.Counter[str] = collections.Counter()
        super().__init__(target)

    def copy(self, source: socket.socket, sink: socket.socket) -> None:
        travelling: queue.SimpleQueue[tuple[float, bytes] | None] = queue.SimpleQueue()

        def deliver() -> None:
            with contextlib.suppress(OSError):
                sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                for due, data in iter(travelling.get, None):
                    time.sleep(max(0, due - time.monotonic()))
                    sink.sendall(data)
                sink.shutdown(socket.SHUT_WR)

        threading.Thread(target=deliver, daemon=True).start()
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 20):
                travelling.put((time.monotonic() + self.one_way, data))
                if request := HTTP_REQUEST.match(data):
                    self.requests["LIST" if b"list-type=" in request[2] else request[1].decode()] += 1
        travelling.put(None)
