"""The responses of Kafka's broker to a Fetch or ShareFetch whose topics are all denied."""

import contextlib
import io
import random
from collections.abc import Iterator, Sequence
from typing import Any

from broker import Kafka
from every_api import codes, prepare
from programs import check, settled
from raw import Codec, Connection, Message, frame

FETCH, SHARE_FETCH, TOPIC_AUTHORIZATION_FAILED = 1, 78, 29
APIS = {FETCH: "Fetch", SHARE_FETCH: "ShareFetch"}
TOPICS, PARTITIONS = ("a", "b", "c"), range(3)

SETTINGS = """
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
allow.everyone.if.no.acl.found=true
"""
# In Kafka's numbers: denies everyone Read on every topic.
ACL = {"ResourceType": 2, "ResourceName": "*", "ResourcePatternType": 3, "Principal": "User:*", "Host": "*"}
ACL |= {"Operation": 3, "PermissionType": 2}


def is_denial(line: Message) -> bool:
    return line["api"] in APIS and line["code"] == TOPIC_AUTHORIZATION_FAILED


class Denier:
    """Sends requests for random partitions to a broker that denies them."""

    def __init__(self, address: str, seed: str) -> None:
        self.connection, self.choices = Connection(address), random.Random(seed)
        topics = [{"Name": name, "NumPartitions": len(PARTITIONS), "ReplicationFactor": 1} for name in TOPICS]
        created = prepare(self.connection, "CreateTopics", 7, Topics=topics, timeoutMs=60_000)
        self.ids = {topic["Name"]: topic["TopicId"] for topic in created["Topics"]}
        prepare(self.connection, "CreateAcls", 3, Creations=[ACL])

        # The broker learns of the topics and the ACL after its controller has responded.
        found = settled(
            lambda: set(codes(self.connection.ask("Fetch", 13, **self.fetch()))) - {0},
            lambda found: found == {TOPIC_AUTHORIZATION_FAILED},
        )
        check(found == {TOPIC_AUTHORIZATION_FAILED}, f"Kafka responds with {found} instead of a denial")

    def some(self, items: Sequence[Any]) -> list[Any]:
        return self.choices.sample(items, self.choices.randint(1, len(items)))

    def fetch(self) -> Message:
        def topic(name: str) -> Message:
            partitions = [{"Partition": index} for index in self.some(PARTITIONS)]
            return {"Topic": name, "TopicId": self.ids[name], "Partitions": partitions}

        return {"ReplicaId": -1, "SessionEpoch": -1, "Topics": [topic(name) for name in self.some(TOPICS)]}

    def share_fetch(self, version: int) -> Message:
        """Opens a session first, because only its later requests may acknowledge records."""
        member = {"GroupId": "g", "MemberId": str(self.choices.getrandbits(64)), "MaxRecords": 1, "BatchSize": 1}
        ids, indexes = self.some(list(self.ids.values())), sorted(self.some(PARTITIONS))

        def topics(batches: list[Message]) -> list[Message]:
            partitions = [{"PartitionIndex": index, "AcknowledgementBatches": batches} for index in indexes]
            return [{"TopicId": topic_id, "Partitions": partitions} for topic_id in ids]

        self.connection.ask("ShareFetch", version, **member, ShareSessionEpoch=0, Topics=topics([]))
        batches = self.choices.choice([[], [{"AcknowledgeTypes": [1]}]])
        return member | {"ShareSessionEpoch": 1, "Topics": topics(batches)}

    def deny(self, api: int, version: int) -> Message:
        """Returns a request and its response, as a line of `refusals.py`."""
        name = APIS[api]
        request = self.fetch() if api == FETCH else self.share_fetch(version)
        codec = Codec(f"{name}Request", version)
        response = self.connection.exchange(frame(name, version, **request), codec.is_flexible)
        return {
            "message": f"{name}Request",
            "api": api,
            "version": version,
            "hex": codec.encode(codec.root, "", request).hex(),
            "code": TOPIC_AUTHORIZATION_FAILED,
            "text": None,
            "throttle": 0,
            "refusal": (response if api == FETCH else normalized(response, version, request)).hex(),
        }


def normalized(body: bytes, version: int, request: Message) -> bytes:
    """Puts a ShareFetch response in request order, and clears the group's lock timeout, which `Refusal` cannot know."""
    codec = Codec("ShareFetchResponse", version)
    response = codec.decode(codec.root, "", io.BytesIO(body).read)
    order = [topic["TopicId"] for topic in request["Topics"]]
    response["Responses"].sort(key=lambda topic: order.index(topic["TopicId"]))
    for topic in response["Responses"]:
        topic["Partitions"].sort(key=lambda partition: partition["PartitionIndex"])
    return codec.encode(codec.root, "", response | {"AcquisitionLockTimeoutMs": 0})


@contextlib.contextmanager
def denier(seed: str) -> Iterator[Denier]:
    with Kafka(SETTINGS) as kafka:
        yield Denier(kafka.address, seed)
