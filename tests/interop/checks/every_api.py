"""A small world on a broker, and requests of every API about it. Hardly any of them changes what a later one sees."""

import time
from collections.abc import Iterator

from programs import check, settled
from raw import Connection, Message, batch

Request = tuple[str, int, Message]

# Kafka's numbers for types of configs' resources.
TOPIC, BROKER, METRICS, GROUP = 2, 4, 16, 32
UNKNOWN_ID = b"\7" * 16


class World:
    """After a prefix: the topics `a`, `ab`, `d` and `dd`, the group `a` and the share group `d` with offsets, and the
    open transaction `a`.
    """

    def __init__(self, admin: Connection, prefix: str, partitions: int = 1) -> None:
        self.prefix = prefix
        self.a, self.ab, self.missing = prefix + "a", prefix + "ab", prefix + "m"

        names = [self.a, self.ab, prefix + "d", prefix + "dd"]
        topics = [{"Name": name, "NumPartitions": 1, "ReplicationFactor": 1} for name in names]
        topics[0]["NumPartitions"] = partitions
        created = admin.ask("CreateTopics", 7, Topics=topics, timeoutMs=60_000)["Topics"]
        self.ids = {topic["Name"]: topic["TopicId"] for topic in created} | {self.missing: UNKNOWN_ID}

        ends = [{"Name": name, "Partitions": [{"Timestamp": -1}]} for name in names]
        prepare(admin, "ListOffsets", 7, ReplicaId=-1, Topics=ends)
        for kind in (0, 1):
            prepare(admin, "FindCoordinator", 4, KeyType=kind, CoordinatorKeys=[self.a])

        offsets = [{"PartitionIndex": index} for index in range(partitions)]
        topics = [{"Name": self.a, "Partitions": offsets}, {"Name": self.ab, "Partitions": [{}]}]
        prepare(admin, "OffsetCommit", 9, GroupId=self.a, Topics=topics)
        topics = [{"TopicName": topic["Name"], "Partitions": topic["Partitions"]} for topic in topics]
        prepare(admin, "AlterShareGroupOffsets", 0, GroupId=prefix + "d", Topics=topics)

        producer = prepare(admin, "InitProducerId", 4, TransactionalId=self.a, TransactionTimeoutMs=900_000)
        added = [{"Name": self.a, "Partitions": list(range(partitions))}, {"Name": self.ab, "Partitions": [0]}]
        api, version, fields = add_partitions(self.a, producer["ProducerId"], added)
        prepare(admin, api, version, **fields)

    def requests(self) -> Iterator[Request]:
        parts = (self.cluster, self.records, self.groups, self.shares, self.transactions, self.settings, self.topics)
        for part in parts:
            yield from part()

    def each_topic(self, name: str = "Name", **fields: object) -> list[Message]:
        """An entry for two topics that exist and for one that does not, with the name and the id."""
        return [{name: topic, "TopicId": self.ids[topic], **fields} for topic in (self.a, self.ab, self.missing)]

    def cluster(self) -> Iterator[Request]:
        operations = {"IncludeClusterAuthorizedOperations": True, "IncludeTopicAuthorizedOperations": True}
        named = [{"Name": name} for name in (self.a, self.ab, self.missing, self.a + "?")]
        yield "Metadata", 10, {"Topics": named, "AllowAutoTopicCreation": False, **operations}
        yield "Metadata", 12, {"Topics": [{"TopicId": id_} for id_ in self.ids.values()], **operations}
        yield "Metadata", 12, {"Topics": [named[0], {"TopicId": self.ids[self.ab]}]}
        yield "Metadata", 12, {"Topics": None}
        yield "DescribeTopicPartitions", 0, {"Topics": named}
        yield "DescribeCluster", 2, operations
        yield "DescribeLogDirs", 4, {"Topics": self.each_topic("Topic", Partitions=[0])}
        yield "DescribeQuorum", 2, {"Topics": [{"TopicName": "__cluster_metadata", "Partitions": [{}]}]}
        for kind in (0, 1):
            yield "FindCoordinator", 4, {"KeyType": kind, "CoordinatorKeys": [self.a, self.ab]}

        yield "ElectLeaders", 2, {"TopicPartitions": self.each_topic("Topic", Partitions=[0])}
        yield "AlterPartitionReassignments", 1, {"Topics": self.each_topic(Partitions=[{}])}
        yield "ListPartitionReassignments", 0, {"Topics": self.each_topic(PartitionIndexes=[0])}
        yield "AlterReplicaLogDirs", 2, {"Dirs": [{"Path": "/none", "Topics": self.each_topic(Partitions=[0])}]}
        for version, level in ((1, 1), (1, 9), (2, 1), (2, 0)):
            update = {"Feature": "group.version", "MaxVersionLevel": level}
            yield "UpdateFeatures", version, {"FeatureUpdates": [update]}

    def records(self) -> Iterator[Request]:
        now = int(time.time() * 1000)
        plain = [{"Records": batch(-1, -1, -1, False, now)}]
        for version in (9, 13):
            yield "Produce", version, {"Acks": 1, "TimeoutMs": 9000, "TopicData": self.each_topic(PartitionData=plain)}
        topics = self.each_topic(PartitionData=[{"Records": batch(1 << 50, 0, 0, True, now)}])
        yield "Produce", 11, {"TransactionalId": self.missing, "Acks": -1, "TimeoutMs": 9000, "TopicData": topics}

        for version in (12, 13):
            for replica, epoch in ((-1, -1), (1, -1), (5, -1), (5, 0)):
                topics = self.each_topic("Topic", Partitions=[{"CurrentLeaderEpoch": epoch, "PartitionMaxBytes": 999}])
                yield "Fetch", version, {"ReplicaId": replica, "Topics": topics}
        for session, epoch in ((0, 1), (7, 0), (7, 1), (7, -1), (0, -2)):
            topics = self.each_topic("Topic", Partitions=[{}])
            yield "Fetch", 12, {"SessionId": session, "SessionEpoch": epoch, "Topics": topics}

        for replica, count in ((-1, 1), (-1, 2), (5, 1)):
            topics = self.each_topic(Partitions=[{"Timestamp": -1}] * count)
            yield "ListOffsets", 7, {"ReplicaId": replica, "Topics": topics}
        yield "OffsetForLeaderEpoch", 4, {"Topics": self.each_topic("Topic", Partitions=[{}])}
        yield "DeleteRecords", 2, {"Topics": self.each_topic(Partitions=[{}, {}]), "TimeoutMs": 9000}
        yield "DescribeProducers", 0, {"Topics": self.each_topic(PartitionIndexes=[0])}

    def groups(self) -> Iterator[Request]:
        member = {"GroupId": self.a, "MemberId": "gone", "GenerationId": 1}
        protocol = {"ProtocolType": "consumer", "Protocols": [{"Name": "range"}], "SessionTimeoutMs": 30_000}
        yield "JoinGroup", 9, member | protocol
        yield "SyncGroup", 4, member | {"Assignments": [{"MemberId": "gone"}]}
        yield "Heartbeat", 4, member
        yield "LeaveGroup", 5, member | {"Members": [{"MemberId": "gone"}]}

        joining = {"GroupId": self.ab, "MemberId": "m", "RebalanceTimeoutMs": 9000, "TopicPartitions": []}
        yield "ConsumerGroupHeartbeat", 1, joining | {"SubscribedTopicNames": [self.a, self.missing]}
        operations = {"IncludeAuthorizedOperations": True}
        ids = [self.a, self.ab, self.missing]
        yield "ConsumerGroupDescribe", 1, {"GroupIds": ids, **operations}
        for version in (5, 6):
            yield "DescribeGroups", version, {"Groups": ids, **operations}
        yield "ListGroups", 5, {"StatesFilter": ["Empty"]}

        for version in (9, 10):
            yield "OffsetCommit", version, {"GroupId": self.a, "Topics": self.each_topic(Partitions=[{}])}
        for topics in (self.each_topic(PartitionIndexes=[0]), None):
            yield "OffsetFetch", 7, {"GroupId": self.a, "Topics": topics}
            for version in (9, 10):
                yield "OffsetFetch", version, {"Groups": [{"GroupId": id_, "Topics": topics} for id_ in ids[::2]]}
        yield "OffsetDelete", 0, {"GroupId": self.a, "Topics": self.each_topic(Partitions=[{}])[1:]}
        yield "DeleteGroups", 2, {"GroupsNames": ids[1:]}

    def shares(self) -> Iterator[Request]:
        group, joined = self.prefix + "d", self.prefix + "dd"
        for topics in (self.each_topic("TopicName", Partitions=[0]), None):
            yield "DescribeShareGroupOffsets", 0, {"Groups": [{"GroupId": group, "Topics": topics}]}
        yield "AlterShareGroupOffsets", 0, {"GroupId": group, "Topics": self.each_topic("TopicName", Partitions=[{}])}

        member = {"GroupId": group, "MemberId": "A" * 21 + "Q"}
        # For a partition that exists, the answer depends on whether Kafka has loaded it. With an authorizer, Kafka
        # fails on the id of a missing topic.
        beyond = {"PartitionIndex": 9999}
        topics = self.each_topic(Partitions=[beyond])[:2]
        yield "ShareFetch", 2, member | {"MaxRecords": 1, "BatchSize": 1, "Topics": topics}
        partitions = [beyond | {"AcknowledgementBatches": [{"AcknowledgeTypes": [1]}]}]
        request = member | {"Topics": self.each_topic(Partitions=partitions)[:2]}
        yield "ShareFetch", 2, request | {"ShareSessionEpoch": 1, "MaxRecords": 1, "BatchSize": 1}
        yield "ShareAcknowledge", 2, request | {"ShareSessionEpoch": -1}
        yield "DeleteShareGroupOffsets", 0, {"GroupId": group, "Topics": self.each_topic("TopicName")[1:]}

        yield "ShareGroupHeartbeat", 1, member | {"GroupId": joined, "SubscribedTopicNames": [self.a, self.missing]}
        ids = [group, joined, self.a, self.missing]
        yield "ShareGroupDescribe", 1, {"GroupIds": ids, "IncludeAuthorizedOperations": True}

    def transactions(self) -> Iterator[Request]:
        yield "InitProducerId", 4, {}
        yield "InitProducerId", 4, {"TransactionalId": self.ab, "TransactionTimeoutMs": 9000}
        yield "DescribeTransactions", 0, {"TransactionalIds": [self.a, self.missing]}
        yield "ListTransactions", 1, {"StateFilters": ["Ongoing"]}

        stranger = {"TransactionalId": self.a, "ProducerId": 1 << 50}
        topics = self.each_topic(Partitions=[0])
        for some in (topics, topics[:2], [topics[0], {"Name": "__consumer_offsets", "Partitions": [0]}]):
            yield add_partitions(self.a, 1 << 50, some)
        yield "AddPartitionsToTxn", 4, {"Transactions": [stranger | {"Topics": topics[:2]}]}
        yield "AddOffsetsToTxn", 3, stranger | {"GroupId": self.ab}
        for version in (3, 6):
            yield "TxnOffsetCommit", version, stranger | {"GroupId": self.a, "Topics": self.each_topic(Partitions=[{}])}
        yield "EndTxn", 3, stranger
        marker = {"ProducerId": 1 << 51, "Topics": self.each_topic(PartitionIndexes=[0])}
        yield "WriteTxnMarkers", 1, {"Markers": [marker]}

    def settings(self) -> Iterator[Request]:
        named = ((TOPIC, self.a), (TOPIC, self.missing), (BROKER, "1"), (METRICS, self.a), (GROUP, self.a))
        resources = [{"ResourceType": kind, "ResourceName": name} for kind, name in named]
        yield "DescribeConfigs", 4, {"Resources": [one | {"ConfigurationKeys": ["none"]} for one in resources]}
        yield "AlterConfigs", 2, {"Resources": resources[:3], "ValidateOnly": True}
        yield "IncrementalAlterConfigs", 1, {"Resources": resources[:3] + resources[4:], "ValidateOnly": True}
        yield "ListConfigResources", 1, {"ResourceTypes": [METRICS]}

        acl = {"ResourceType": 2, "ResourceName": self.a, "ResourcePatternType": 3, "Operation": 3, "PermissionType": 3}
        hosts = ("", "10.0.0.0/33", "10.0.0/8", "::/129", "name/8", "10.0.0.0/")
        yield "CreateAcls", 3, {"Creations": [acl | {"Principal": "User:eve", "Host": host} for host in hosts]}
        of_nobody = acl | {"ResourceTypeFilter": 1, "PatternTypeFilter": 1, "PrincipalFilter": "User:nobody"}
        yield "DescribeAcls", 3, of_nobody
        yield "DeleteAcls", 3, {"Filters": [of_nobody]}

        yield "DescribeUserScramCredentials", 0, {"Users": [{"Name": self.a}]}
        yield "AlterUserScramCredentials", 0, {"Deletions": [{"Name": self.a, "Mechanism": 1}]}
        yield "DescribeClientQuotas", 0, {"Components": [{"EntityType": "user", "Match": self.a}]}
        for value in (1, 1.5):
            entry = {"Entity": [{"EntityType": "user"}], "Ops": [{"Key": "producer_byte_rate", "Value": value}]}
            yield "AlterClientQuotas", 1, {"Entries": [entry], "ValidateOnly": True}

    def topics(self) -> Iterator[Request]:
        names = (self.a, self.missing, self.a + "?", "__cluster_metadata")
        for count in (1, 10_001):
            topics = [{"Name": name, "NumPartitions": count, "ReplicationFactor": 1} for name in names]
            yield "CreateTopics", 7, {"Topics": topics, "validateOnly": True}
        yield "CreatePartitions", 3, {"Topics": self.each_topic(Count=2000), "ValidateOnly": True, "TimeoutMs": 9000}

        both = [{"Name": self.a}, {"TopicId": self.ids[self.a]}]
        others = [{"Name": self.prefix + "d"}, {"TopicId": self.ids[self.prefix + "dd"]}, {"Name": self.missing}]
        for topics in (both, [*others, {"TopicId": UNKNOWN_ID}]):
            yield "DeleteTopics", 6, {"Topics": topics, "TimeoutMs": 9000}
        new = [{"Name": self.a + "new"}, {"Name": self.a + "?"}]
        yield "Metadata", 12, {"Topics": new, "AllowAutoTopicCreation": True, "IncludeTopicAuthorizedOperations": True}


def add_partitions(transactional_id: str, producer_id: int, topics: list[Message]) -> Request:
    fields = {"TransactionalId": transactional_id, "ProducerId": producer_id, "Topics": topics}
    return "AddPartitionsToTxn", 3, {"V3AndBelow" + name: value for name, value in fields.items()}


def codes(value: object) -> Iterator[int]:
    """All error codes of a response."""
    if isinstance(value, list):
        for element in value:
            yield from codes(element)
    elif isinstance(value, dict):
        for name, field in value.items():
            yield from [field] if name.endswith("ErrorCode") else codes(field)


def prepare(admin: Connection, api: str, version: int, **fields: object) -> Message:
    """Asks until the answer has no error."""
    answer: Message = settled(lambda: admin.ask(api, version, **fields), lambda answer: not any(codes(answer)))
    check(not any(codes(answer)), f"{api} failed: {answer}")
    return answer
