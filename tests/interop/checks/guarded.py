"""The error responses that differ from those of Kafka's request classes, because a client would miss the code."""

import io

from denials import ACL
from every_api import codes, prepare
from programs import check, settled
from raw import Codec, Connection, Message

METADATA, OFFSET_FETCH, ELECT_LEADERS, DESCRIBE_TOPIC_PARTITIONS = 3, 9, 43, 75
TOPIC_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED = 29, 31
# The retriable ones among the codes of `refusals.py`.
RETRIABLE = {3, 7, 14, 16, 41, 100}


def decode(name: str, version: int, body: str) -> Message:
    codec = Codec(name, version)
    message: Message = codec.decode(codec.root, "", io.BytesIO(bytes.fromhex(body)).read)
    return message


def must_fail(api: int, version: int, code: int, request: Message) -> bool:
    """Whether the request asks for all topics, and the response would hide the code."""
    if api == ELECT_LEADERS:
        return version == 0 and request["TopicPartitions"] is None and code != CLUSTER_AUTHORIZATION_FAILED
    is_all = request["Topics"] is None or (not request["Topics"] and version == 0)
    return is_all and code != TOPIC_AUTHORIZATION_FAILED and (version < 13 or code in RETRIABLE)


def differs_as_listed(kafka: Message, ours: Message) -> bool:
    """Returns whether the manual lists a difference for this request, after checking that ours is exactly that one."""
    api, version, code = kafka["api"], kafka["version"], kafka["code"]
    if api in (METADATA, ELECT_LEADERS, DESCRIBE_TOPIC_PARTITIONS):
        fails = must_fail(api, version, code, decode(kafka["message"], version, kafka["hex"]))
        check(fails == ("asks for all topics" in ours.get("error", "")), f"all topics: {ours}")
        return fails
    if api != OFFSET_FETCH or not 2 <= version <= 7 or code not in RETRIABLE:
        return False

    without_offset = {"CommittedOffset": -1, "CommittedLeaderEpoch": -1, "Metadata": "", "ErrorCode": code}
    topics = [
        {
            "Name": topic["Name"],
            "Partitions": [without_offset | {"PartitionIndex": n} for n in topic["PartitionIndexes"]],
        }
        for topic in decode("OffsetFetchRequest", version, kafka["hex"])["Topics"] or []
    ]
    codec = Codec("OffsetFetchResponse", version)
    expected = decode("OffsetFetchResponse", version, kafka["refusal"]) | {"Topics": topics}
    check(ours.get("refusal") == codec.encode(codec.root, "", expected).hex(), f"OffsetFetch: {ours}")
    return True


def check_empty_denials(connection: Connection) -> None:
    """Checks that Kafka's broker denies the requests for all topics with an empty list. Leaves everything denied."""
    # In Kafka's numbers: the operation All, on every topic and on the cluster.
    topics = ACL | {"Operation": 2}
    prepare(
        connection, "CreateAcls", 3, Creations=[topics, topics | {"ResourceType": 4, "ResourceName": "kafka-cluster"}]
    )
    denied = {CLUSTER_AUTHORIZATION_FAILED}
    found = settled(lambda: set(codes(connection.ask("DescribeLogDirs", 3))), lambda found: found == denied)
    check(found == denied, f"Kafka responds with {found} instead of a denial")

    for api, version, array in (
        ("Metadata", 12, "Topics"),
        ("DescribeTopicPartitions", 0, "Topics"),
        ("DescribeLogDirs", 2, "Results"),
        ("ElectLeaders", 0, "ReplicaElectionResults"),
    ):
        response = connection.ask(api, version)
        check(response[array] == [], f"Kafka denies {api} {version} with {response}")
