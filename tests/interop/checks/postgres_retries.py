"""librdkafka stores no duplicate after a write in doubt, although its next batches are already in flight.

Two relays fix the order of events. The first batch is stored but fails, and the second fails without being stored. The
third arrives after the log has reopened, but before the producer has seen either failure.
"""

import contextlib
import socket

import crashes
from database import Postgres
from programs import HERE, PYTHON, check, run
from standby import Relay
from stores import Brokers

IN_DOUBT, LOST, LATE = VALUES = ["stored but failed", "not stored", "still in flight"]


class DatabaseRelay(Relay):
    """Cuts a connection once for each pending value: after its commit for IN_DOUBT, and otherwise before it."""

    def __init__(self, target: int) -> None:
        # The store itself retries a failed statement once.
        self.pending = [IN_DOUBT, LOST, LOST]
        self.in_doubt: socket.socket | None = None
        super().__init__(target)

    def copy(self, source: socket.socket, sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while (data := source.recv(1 << 16)) and source is not self.in_doubt:
                if value := next((value for value in self.pending if value.encode() in data), None):
                    self.pending.remove(value)
                    if value != IN_DOUBT:
                        break
                    self.in_doubt = sink
                sink.sendall(data)
            sink.shutdown(socket.SHUT_RDWR)
            source.shutdown(socket.SHUT_RDWR)


class ClientRelay(Relay):
    """Forwards one request at a time. The first time, it collects all three batches before it forwards any."""

    has_collected = False

    def copy(self, source: socket.socket, sink: socket.socket) -> None:
        # The thread that reads the requests also returns their responses.
        if source.getsockname()[1] == self.port:
            with contextlib.suppress(OSError):
                while True:
                    self.exchange(source, sink)

    def exchange(self, client: socket.socket, broker: socket.socket) -> None:
        requests = [read_frame(client)]
        if IN_DOUBT.encode() in requests[0] and not self.has_collected:
            while LATE.encode() not in requests[-1]:
                requests.append(read_frame(client))
            self.has_collected = True

        responses = []
        for request in requests:
            broker.sendall(request)
            responses.append(read_frame(broker))
        client.sendall(b"".join(responses))


def read_frame(peer: socket.socket) -> bytes:
    if len(size := peer.recv(4, socket.MSG_WAITALL)) < 4:
        raise ConnectionError("the peer has closed the connection")
    return size + peer.recv(int.from_bytes(size, "big"), socket.MSG_WAITALL)


def stores_each_record_once(postgres: Postgres, program: str) -> str:
    database = DatabaseRelay(postgres.port)
    url = postgres.create("retries").replace(f":{postgres.port}/", f":{database.port}/")
    with Brokers(program, f"--url={url}") as brokers:
        clients = ClientRelay(brokers.ports[0])
        address = f"127.0.0.1:{clients.port}"
        brokers.command.append(f"--advertise={address}")
        brokers.start(clients.target)
        crashes.create(address, "retries", 1)

        producer = [PYTHON, str(HERE / "clients/confluent_pipelined.py"), address, "retries", *VALUES]
        offsets = run(producer).decode().splitlines()
        stored = crashes.values(address, "retries", 0)

    pending = database.pending
    check(clients.has_collected and not pending, f"the relays did not inject every fault; left: {pending}")
    check(stored == VALUES, f"the log has {stored}")
    check(offsets == ["0", "1", "2"], f"the producer reports {offsets}")
    return "a write in doubt duplicates no record"
