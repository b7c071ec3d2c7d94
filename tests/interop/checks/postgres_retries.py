"""librdkafka stores no duplicate after a write in doubt, although its next batches are already in flight.

Two relays fix the order of events. The first batch is stored but fails, and the second fails without being stored. The
third arrives after the log has reopened, but before the producer has seen either failure.
"""

import contextlib
import socket
import threading
from collections.abc import Callable, Iterator

import crashes
from broker import free_ports
from database import Postgres
from programs import HERE, PYTHON, check, run
from stores import Brokers

IN_DOUBT, LOST, LATE = VALUES = ["stored but failed", "not stored", "still in flight"]

# Relays between the sockets of a client and a server.
Relay = Callable[[socket.socket, socket.socket], None]


def in_thread(work: Callable[..., None], *arguments: object) -> None:
    def until_closed() -> None:
        with contextlib.suppress(OSError):
            work(*arguments)

    threading.Thread(target=until_closed, daemon=True).start()


@contextlib.contextmanager
def relaying(target: int, relay: Relay) -> Iterator[int]:
    """Yields a port whose connections go through `relay` to the port `target`."""

    def serve(client: socket.socket) -> None:
        with client, socket.create_connection(("127.0.0.1", target)) as server:
            relay(client, server)

    def accept() -> None:
        while True:
            in_thread(serve, listener.accept()[0])

    with socket.create_server(("127.0.0.1", 0)) as listener:
        in_thread(accept)
        yield listener.getsockname()[1]
        listener.shutdown(socket.SHUT_RDWR)


def cut_writes(pending: list[str], broker: socket.socket, database: socket.socket) -> None:
    """Cuts the connection once for each pending value: after its commit for IN_DOUBT, and otherwise before it."""
    is_in_doubt = threading.Event()

    def return_results() -> None:
        while (data := database.recv(1 << 16)) and not is_in_doubt.is_set():
            broker.sendall(data)
        broker.shutdown(socket.SHUT_RDWR)

    in_thread(return_results)
    while data := broker.recv(1 << 16):
        if value := next((value for value in pending if value.encode() in data), None):
            pending.remove(value)
            if value != IN_DOUBT:
                break
            is_in_doubt.set()
        database.sendall(data)
    database.shutdown(socket.SHUT_RDWR)


def read_frame(peer: socket.socket) -> bytes:
    if len(size := peer.recv(4, socket.MSG_WAITALL)) < 4:
        raise ConnectionError("the peer has closed the connection")
    return size + peer.recv(int.from_bytes(size, "big"), socket.MSG_WAITALL)


def serialize_batches(is_done: threading.Event, client: socket.socket, broker: socket.socket) -> None:
    """Forwards one request at a time. The first time, it collects all three batches before it forwards any."""
    while True:
        requests = [read_frame(client)]
        if IN_DOUBT.encode() in requests[0] and not is_done.is_set():
            while LATE.encode() not in requests[-1]:
                requests.append(read_frame(client))
            is_done.set()

        responses = []
        for request in requests:
            broker.sendall(request)
            responses.append(read_frame(broker))
        client.sendall(b"".join(responses))


def stores_each_record_once(postgres: Postgres, program: str) -> str:
    # The store itself retries a failed statement once.
    pending, is_done, port = [IN_DOUBT, LOST, LOST], threading.Event(), free_ports(1)[0]
    with (
        relaying(postgres.port, lambda *sockets: cut_writes(pending, *sockets)) as database,
        relaying(port, lambda *sockets: serialize_batches(is_done, *sockets)) as advertised,
    ):
        url = postgres.create("retries").replace(f":{postgres.port}/", f":{database}/")
        address = f"127.0.0.1:{advertised}"
        with Brokers(program, f"--url={url}", f"--advertise={address}") as brokers:
            brokers.ports[0] = port
            brokers.start(port)
            crashes.create(address, "retries", 1)

            producer = [PYTHON, str(HERE / "clients/confluent_pipelined.py"), address, "retries", *VALUES]
            offsets = run(producer).decode().splitlines()
            stored = crashes.values(address, "retries", 0)

    check(is_done.is_set() and not pending, f"the relays did not inject every fault; left: {pending}")
    check(stored == VALUES, f"the log has {stored}")
    check(offsets == ["0", "1", "2"], f"the producer reports {offsets}")
    return "a write in doubt duplicates no record"
