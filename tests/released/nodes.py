"""The peers that the programs talk to: a client's calls, and a mock KRaft quorum."""

import base64
import contextlib
import json
import socket
import socketserver
import struct
import subprocess
import threading
import urllib.error
import urllib.request
from pathlib import Path

METADATA_LOG = Path(__file__).parent / "files/__cluster_metadata-0/00000000000000000000.log"
TOPIC = "__cluster_metadata"
# The one version that the quorum speaks of each API; all are flexible.
APIS = {1: ("Fetch", 12), 54: ("EndQuorumEpoch", 1), 55: ("DescribeQuorum", 2), 60: ("DescribeCluster", 1)}


@contextlib.contextmanager
def held_port():
    """A port that refuses connections. Linux lets our program listen there, and gives it to nobody else."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        yield held.getsockname()[1]


def sized(body):
    return struct.pack(">i", len(body)) + body


def read_frame(stream):
    size = stream.read(4)
    return stream.read(struct.unpack(">i", size)[0]) if len(size) == 4 else None


def connect(port):
    socket.create_connection(("127.0.0.1", port), timeout=60).close()


def ask_for_metadata(port):
    """Sends Metadata v1 for all topics, and waits for the answer."""
    with socket.create_connection(("127.0.0.1", port), timeout=60) as connection:
        connection.sendall(sized(struct.pack(">hhih1si", 3, 1, 5, 1, b"c", -1)))
        connection.recv(4, socket.MSG_WAITALL)


def commit_an_offset(port):
    """Gives a broker something for each metric: a topic, an open partition, a commit and an error."""

    def text(value):
        return struct.pack(">h", len(value)) + value

    def ask(key, version, body):
        connection.sendall(sized(struct.pack(">hhi", key, version, 5) + text(b"c") + body))
        return read_frame(answers)

    one = struct.pack(">i", 1)
    partition = one + text(b"orders") + one + struct.pack(">i", 0)
    member = text(b"billing") + struct.pack(">i", -1) + text(b"")
    with socket.create_connection(("127.0.0.1", port), timeout=60) as connection, connection.makefile("rb") as answers:
        ask(3, 1, one + text(b"orders"))  # Metadata creates the topic.
        ask(3, 1, one + text(b"no name"))
        ask(2, 1, struct.pack(">i", -1) + partition + struct.pack(">q", -1))  # ListOffsets
        ask(10, 0, text(b"billing"))  # FindCoordinator
        committed = ask(8, 2, member + struct.pack(">q", -1) + partition + struct.pack(">q", 0) + text(b""))
    assert committed.endswith(b"\0\0"), f"OffsetCommit has failed: {committed.hex()}"


def ask_control(port, route):
    """Sends `METHOD PATH [BODY]` to an HTTP server, and returns the status and the text of its answer."""
    method, path, *body = route.split(" ", 2)
    request = urllib.request.Request(f"http://127.0.0.1:{port}{path}", "".join(body).encode() or None, method=method)
    try:
        response = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60)
    except urllib.error.HTTPError as refusal:
        response = refusal
    with response:
        return response.status, response.read().decode()


class Quorum(socketserver.ThreadingTCPServer):
    """Three voters on one port. Node 1 leads, and each EndQuorumEpoch starts a new epoch."""

    daemon_threads = True

    def __init__(self, convert):
        super().__init__(("127.0.0.1", 0), Voter)
        self.convert, self.port, self.epoch = convert, self.server_address[1], 1
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        # Otherwise the thread polls whatever gets the socket's descriptor next, and so keeps a free port in use.
        self.shutdown()
        self.server_close()

    def answer(self, key, version):
        if key == 18:
            ranges = [(18, 0, 0)] + [(key, version, version) for key, (_, version) in APIS.items()]
            entries = b"".join(struct.pack(">hhh", *entry) for entry in ranges)
            return struct.pack(">hi", 35 if version else 0, len(ranges)) + entries
        name = APIS[key][0]
        line = {"message": f"{name}Response", "version": version, "json": self.response(name)}
        done = subprocess.run(self.convert, input=json.dumps(line), text=True, capture_output=True, check=True)
        return b"\0" + bytes.fromhex(json.loads(done.stdout)["hex"])

    def response(self, name):
        partition = {"partitionIndex": 0, "errorCode": 0}
        fine = {"errorCode": 0, "errorMessage": None, "throttleTimeMs": 0}
        if name == "DescribeCluster":
            cluster = {"endpointType": 1, "clusterId": "mock", "controllerId": 1, "clusterAuthorizedOperations": 0}
            return {**fine, **cluster, "brokers": []}
        if name == "Fetch":
            records = base64.b64encode(METADATA_LOG.read_bytes()).decode()
            partition |= {"highWatermark": 1, "lastStableOffset": -1, "logStartOffset": 0, "records": records}
            partition |= {"abortedTransactions": None, "preferredReadReplica": -1}
            responses = [{"topic": TOPIC, "partitions": [partition]}]
            return {"throttleTimeMs": 0, "errorCode": 0, "sessionId": 0, "responses": responses}
        partition |= {"leaderId": 1, "leaderEpoch": self.epoch}
        topics = [{"topicName": TOPIC, "partitions": [partition]}]
        if name == "EndQuorumEpoch":
            self.epoch += 1
            return {"errorCode": 0, "topics": topics}
        state = {"replicaDirectoryId": "AQEBAQEBAQEBAQEBAQEBAQ", "logEndOffset": 1}
        state |= {"lastFetchTimestamp": 1700000000000, "lastCaughtUpTimestamp": 1700000000000}
        replicas = [{"replicaId": node, **state} for node in (1, 2, 3, 4)]
        partition |= {"errorMessage": None, "highWatermark": 1}
        partition |= {"currentVoters": replicas[:3], "observers": replicas[3:]}
        listeners = [{"name": "CONTROLLER", "host": "127.0.0.1", "port": self.port}]
        nodes = [{"nodeId": node, "listeners": listeners} for node in (1, 2, 3)]
        return {"errorCode": 0, "errorMessage": None, "topics": topics, "nodes": nodes}


class Voter(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(ConnectionError):
            while frame := read_frame(self.rfile):
                key, version = struct.unpack(">hh", frame[:4])
                self.wfile.write(sized(frame[4:8] + self.server.answer(key, version)))
