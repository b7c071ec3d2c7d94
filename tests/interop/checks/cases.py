"""The cases in tests/data/cases.jsonl whose source is "Kafka's classes" have the bytes that these write."""

import argparse
import json
import uuid

from case_bytes import NOW, Written, batch, message, read_by_kafka, record, request, response, sealed
from programs import ROOT, check, ending

ID = uuid.UUID("5b1f0c6e-27d4-4a83-9c10-e3a7b64d2f58")
DIRECTORY = uuid.UUID("0e7a91c2-64b8-4d35-a1f9-3c82d5407be6")
ENDPOINT = {"Name": "QUORUM", "Host": "voter-2.test", "Port": 19193}


def good(written, detail, edit=None):
    source = "Kafka's classes" + (f"; edit: {edit}" if edit else "")
    known = {"source": source, "hex": written.data.hex(), "expect": "ok", "expect_detail": detail}
    return known | {"values": written.values, "error_field": None, "error_offset": None}


def bad(written, field, offset, detail, edit=None):
    header = {path: value for path, value in written.values.items() if path.startswith("header.")}
    error = {"expect": "error", "values": header, "error_field": field, "error_offset": offset}
    return good(written, detail, edit) | error


def headers_and_api_versions():
    def asked(version):
        body = message("ApiVersionsRequest", version, ClientSoftwareName="till", ClientSoftwareVersion="7.2")
        return request(18, version, 2, body)

    keys = [{"ApiKey": 18, "MinVersion": 0, "MaxVersion": 3}]
    answer = response(0, message("ApiVersionsResponse", 4, ApiKeys=keys, ThrottleTimeMs=9))
    fallback = message("ApiVersionsResponse", 0, ErrorCode=35, ApiKeys=keys)
    header = message("RequestHeader", 2, RequestApiKey=18, RequestApiVersion=3, CorrelationId=41, ClientId="till-3")
    unknown = message("DescribeTopicPartitionsResponse", 0, Topics=[{"ErrorCode": 3, "Name": "gone"}], NextCursor=None)
    topics = [{"Name": "sales", "PartitionIndexes": [4, 2]}]
    reassignments = message("ListPartitionReassignmentsRequest", 0, TimeoutMs=750, Topics=topics)
    features = {
        "SupportedFeatures": [{"Name": "group.version", "MinVersion": 0, "MaxVersion": 1}],
        "FinalizedFeaturesEpoch": 512,
        "FinalizedFeatures": [{"Name": "group.version", "MaxVersionLevel": 1, "MinVersionLevel": 1}],
    }
    newer = asked(4).edit(6, "0004", "0309")
    newer = Written(newer.data, newer.values | {"header.RequestApiVersion": 777})
    partitions = [{"Index": 1, "Records": batch(record(b"k", b"old"), magic=0)}]
    produce = message("ProduceRequest", 3, TransactionalId=None, TopicData=[{"Name": "s", "PartitionData": partitions}])
    size = len(answer.data)
    return {
        "HDR-01": good(asked(3), "the request header is v2, so a tag section comes before the body"),
        "HDR-02": good(asked(4), "a whole frame with header v2"),
        "HDR-04": bad(
            response(1, message("ApiVersionsResponse", 4, ApiKeys=keys)),
            *("ApiKeys", 10, "a tag section in the header shifts the body, whose count then reads as null"),
            "written with response header v1, which ApiVersions never has",
        ),
        "HDR-05": good(response(1, unknown), "the response header is v1, with a tag section"),
        "HDR-13": bad(
            answer.edit(0, f"{size - 4:08x}", f"{size:08x}"),
            *("FrameSize", 0, "fewer bytes follow than the size says", "the size counts itself"),
        ),
        "HDR-14": bad(answer.cut(size - 2), "FrameSize", 0, "the size is incomplete", "cut after two bytes"),
        "HDR-20": good(request(46, 0, 2, reassignments), "the client id has an int16 length in header v2 too"),
        "HDR-23": good(header, "the header of an ApiVersions v3 request"),
        "AV-02": good(message("ApiVersionsResponse", 0, ErrorCode=35, ApiKeys=[]), "an error without keys"),
        "AV-03": bad(response(0, fallback), "ApiKeys", 10, "KIP-511: a frame with a v0 body is not one of v4"),
        "AV-05": good(message("ApiVersionsResponse", 3, ApiKeys=keys, **features), "three known tagged fields"),
        "AV-06": bad(
            answer.cut(1).sized_again(),
            *("_tagged_fields", size - 1, "the last tag section is missing", "last byte removed, size corrected"),
        ),
        "AV-08": bad(
            answer.cut(size - 16).sized_again(),
            *("ApiKeys[0].MaxVersion", 15, "the body ends inside an int16", "cut after 16 bytes, size corrected"),
        ),
        "AV-09": {"version": 777}
        | bad(newer, "(version)", 6, "the header is readable in an unknown version", "the version is set to 777"),
        "AV-12": bad(fallback, "ApiKeys", 2, "KIP-511: a v0 body is not one of v4"),
        "HOS-10": bad(
            request(0, 0, 1, produce.edit(0, "ffff", "")),
            *("(version)", 6, "Kafka 4 advertises Produce v0, but cannot decode it"),
            "v3 without its transactional id, which is the layout of v0",
        ),
    }


def nulls_and_tags():
    cursor = {"TopicName": "sales", "PartitionIndex": 12}
    page = {"Topics": [{"Name": "sales"}], "ResponsePartitionLimit": 50, "Cursor": cursor}
    moves = [{"Name": "sales", "Partitions": [{"PartitionIndex": 6, "Replicas": [21, 22]}]}]
    more = message("CreatePartitionsRequest", 0, Topics=[{"Name": "sales", "Count": 8, "Assignments": None}])
    tags = {"DivergingEpoch": {"Epoch": 5, "EndOffset": 9000}, "CurrentLeader": {"LeaderId": 2, "LeaderEpoch": 7}}
    return {
        "NUL-02": good(message("DescribeTopicPartitionsRequest", 0, **page), "a nullable struct that is present"),
        "NUL-27": good(
            message("AlterPartitionReassignmentsRequest", 0, Topics=moves), "a nullable array with elements"
        ),
        "NUL-29": good(more, "a null array with an int32 length"),
        "NUL-32": bad(
            more.edit(15, "ffffffff", "80000000"),
            *("Topics[0].Assignments", 15, "a length is neither -1 nor a count", "the length -1 is set to -2147483648"),
        ),
        "TAG-01": good(fetched(12, None, **tags), "two known tags in a partition, each a struct with its tag section"),
    }


def fetched(version, records, **partition):
    topic = {"TopicId": ID} if version >= 13 else {"Topic": "sales"}
    partition = {"PartitionIndex": 3, "HighWatermark": 77, "Records": records, **partition}
    return message("FetchResponse", version, Responses=[topic | {"Partitions": [partition]}])


def metadata_record(name, record_type, version, /, **values):
    return message(name, version, f"01{record_type:02x}{version:02x}", **values)


def kraft():
    feature = metadata_record("FeatureLevelRecord", 12, 0, Name="metadata.version", FeatureLevel=27)
    placed = {"TopicId": ID, "Replicas": [2], "Isr": [2], "Leader": 2, "LeaderEpoch": 4, "Directories": [DIRECTORY]}
    partition = metadata_record("PartitionRecord", 3, 1, PartitionId=5, **placed)
    first = [metadata_record("BeginTransactionRecord", 23, 0), feature, metadata_record("EndTransactionRecord", 24, 0)]
    second = [metadata_record("TopicRecord", 2, 0, Name="sales", TopicId=ID), partition]
    log = b"".join(batch(*(record(None, r.data) for r in rs), base=base) for base, rs in ((1, first), (4, second)))
    leader = {"LeaderId": 2, "LeaderEpoch": 4}
    snapshot = {"SnapshotId": {"EndOffset": 800, "Epoch": 3}, "Position": 16}
    chunk = {"CurrentLeader": leader, "Size": 99, "UnalignedRecords": log[16:40], **snapshot}
    voter = {"VoterId": 2, "VoterDirectoryId": DIRECTORY, "Endpoints": [ENDPOINT]}
    voter |= {"KRaftVersionFeature": {"MinSupportedVersion": 0, "MaxSupportedVersion": 1}}
    state = {"ErrorMessage": "", "CurrentVoters": [{"ReplicaId": 2, "ReplicaDirectoryId": DIRECTORY}], **leader}

    def topics(name, partition):
        return [{name: "__cluster_metadata", "Partitions": [partition]}]

    begin = {"Topics": topics("TopicName", {"VoterDirectoryId": DIRECTORY, **leader}), "LeaderEndpoints": [ENDPOINT]}
    ask = {"ClusterId": "shop", "Topics": topics("Name", {"ReplicaDirectoryId": DIRECTORY, **snapshot})}
    give = {"Topics": topics("Name", chunk), "NodeEndpoints": [{"NodeId": 2, "Host": "voter-2.test", "Port": 19193}]}
    quorum = {"Topics": topics("TopicName", state), "Nodes": [{"NodeId": 2, "Listeners": [ENDPOINT]}]}
    return {
        "KR-02": good(read_by_kafka(log), "two batches of the metadata log"),
        "KR-03": good(feature, "three uvarints (frame version, record type, record version), then a flexible body"),
        "KR-05": good(partition, "version 1 has directories"),
        "KR-11": good(message("BeginQuorumEpochRequest", 1, **begin), "version 1 is flexible, and has endpoints"),
        "KR-14": good(message("FetchSnapshotRequest", 1, **ask), "tag 0 in the partition, and another at the top"),
        "KR-15": good(message("FetchSnapshotResponse", 1, **give), "unaligned records, and tags at two levels"),
        "KR-18": good(message("VotersRecord", 0, Version=0, Voters=[voter]), "the value of a control record"),
        "KR-21": good(message("DescribeQuorumResponse", 2, **quorum), "version 2 has directory ids and nodes"),
    }


def records():
    one = batch(record(b"till", b"two apples"), base=70)
    two = one + batch(record(None, b"a pear", timestamp=NOW + 5), base=71)
    texts = [record(None, b"an apple, " * count) for count in (3, 9)]
    headers = [("origin", b"till-3"), ("empty", b""), ("none", None)]
    crc = one[17:21].hex()
    topics = [
        {"Name": name, "PartitionData": [{"Index": index, "Records": one} for index in range(count)]}
        for name, count in (("sales", 2), ("returns", 1))
    ]
    return {
        "REC-01": good(read_by_kafka(batch(record(b"till", None))), "a tombstone: the value's length is -1"),
        "REC-02": good(read_by_kafka(batch(record(b"", b""))), "an empty key and value are not null"),
        "REC-04": good(read_by_kafka(batch(base=500)), "compaction leaves a batch without records"),
        "REC-05": good(read_by_kafka(batch(record(b"k", b"v", headers))), "lengths of headers are zigzag varints"),
        "REC-07": good(
            read_by_kafka(batch(record(b"till", None), delete_horizon=NOW + 86_400_000)),
            "with attribute bit 6, the base timestamp is the delete horizon",
        ),
        "REC-08": good(
            read_by_kafka(batch(record(None, b"v"), append_time=NOW + 60)),
            "with attribute bit 3, each record has the batch's highest timestamp",
        ),
        "REC-10": good(read_by_kafka(batch(*texts, codec="snappy")), "Snappy has the framing of snappy-java"),
        "REC-11": good(read_by_kafka(batch(*texts, codec="lz4")), "an LZ4 frame"),
        "REC-19": good(response(1, fetched(16, two)), "a topic id, and records whose length takes two bytes"),
        "REC-20": bad(
            Written(one, {}).edit(17, crc, f"{int(crc, 16) ^ 0xFFFFFFFF:08x}"),
            *("batch[0].CRC", 17, "a wrong checksum", "the checksum is inverted"),
        ),
        "REC-22": good(
            fetched(4, sealed(one[:62] + b"\1" + one[63:])),
            *("the attributes of a record are one raw byte", "the record's attributes are set to 1, CRC corrected"),
        ),
        "REC-23": good(fetched(4, batch(record(b"k", b"old"), magic=0)), "a v4 response may hold messages of magic 0"),
        "REC-25": good(fetched(4, two[:-9]), "records may end inside a batch", "the records lack their last 9 bytes"),
        "REC-26": bad(
            Written(one, {}).cut(9),
            *("batch[0].BatchLength", 8, "a partial batch is told apart from damage", "the last 9 bytes are removed"),
        ),
        "REC-40": good(request(0, 11, 2, message("ProduceRequest", 11, Acks=-1, TopicData=topics)), "three partitions"),
        "REC-41": good(
            read_by_kafka(sealed(one[:35] + bytes(8) + one[43:])),
            *("a highest timestamp below the base timestamp is kept", "the highest timestamp is 0, CRC corrected"),
        ),
        "CAP-02": good(response(1, fetched(12, two)), "records in the first flexible version"),
        "CAP-20": good(fetched(11, batch(base=500)), "a batch without records in a response"),
    }


def groups():
    parts = [{"Topic": "sales-of-may", "Partitions": [0, 1, 2]}, {"Topic": "returns", "Partitions": [4]}]
    assignment = message("ConsumerProtocolAssignment", 1, "0001", AssignedPartitions=parts)
    plain = {"Topics": ["sales", "returns"], "UserData": b"\7\7"}
    newest = message(
        "ConsumerProtocolSubscription", 3, "0003", **plain, OwnedPartitions=[], GenerationId=9, RackId="r2"
    )
    short = message("ConsumerProtocolSubscription", 0, "0001", **plain)
    members = [{"memberId": "till-3", "groupInstanceId": None, "clientId": "till", "clientHost": "/127.0.0.1"}]
    group = message("GroupMetadataValue", 3, "0003", protocolType="consumer", members=members)
    member = group.data.index(b"\0\6till-3")
    protocols = [{"Name": name, "Metadata": newest.data} for name in ("range", "sticky")]
    join = message("JoinGroupRequest", 9, GroupId="tills", ProtocolType="consumer", Protocols=protocols, Reason=None)
    offsets = [{"Name": "sales", "Partitions": [{"PartitionIndex": 1, "CommittedOffset": 78, "CommittedMetadata": ""}]}]
    commit = message("OffsetCommitRequest", 9, GroupId="tills", GenerationIdOrMemberEpoch=9, Topics=offsets)
    wanted = {"GroupId": "tills", "MemberId": None, "MemberEpoch": -1}
    wanted |= {"Topics": [{"Name": "sales", "PartitionIndexes": [1, 0]}]}
    found = message("FindCoordinatorResponse", 1, ErrorMessage="fine", NodeId=2, Host="broker-2.test", Port=19092)
    return {
        "CP-02": bad(assignment, "UserData", 22, "an assignment is not a subscription"),
        "CP-03": bad(
            short, "OwnedPartitions", len(short.data), "a field of v1 is missing", "a v0 body after version 1"
        ),
        "CP-05": good(newest, "version 3 has a generation and a rack"),
        "CP-07": bad(
            group.edit(member, "", "0003"),
            *("members[0].groupInstanceId", member + 5, "a member in another layout", "a version before the member"),
        ),
        "CAP-05": good(request(9, 9, 2, message("OffsetFetchRequest", 9, Groups=[wanted])), "a null member id"),
        "CAP-06": good(request(8, 9, 2, commit), "a commit"),
        "CAP-11": good(request(11, 9, 2, join), "subscriptions inside bytes"),
        "CAP-15": good(response(0, found), "a coordinator has no rack"),
    }


def others():
    configs = [{"Name": "retention.ms", "Value": "60000"}, {"Name": "segment.ms", "Value": None}]
    topics = [{"Name": "sales", "NumPartitions": -1, "ReplicationFactor": -1, "Configs": configs}]
    filters = {"ResourceTypeFilter": 2, "ResourceNameFilter": None, "PrincipalFilter": None, "HostFilter": None}
    init = message("InitProducerIdRequest", 4, TransactionalId=None, TransactionTimeoutMs=45000, ProducerId=-1)
    states = [{"TransactionalId": "till-3", "ProducerId": 81, "TransactionState": "Ongoing"}]
    nodes = {"ReplicaNodes": [2, 3], "IsrNodes": [2], "EligibleLeaderReplicas": [], "LastKnownElr": []}
    described = [
        {"Name": name, "TopicId": topic_id, "Partitions": [{"LeaderId": 2, **nodes}], "TopicAuthorizedOperations": 280}
        for name, topic_id in (("returns", DIRECTORY), ("sales", ID))
    ]
    verify = {"TransactionalId": "till-3", "VerifyOnly": True, "Topics": [{"Name": "sales", "Partitions": [3]}]}
    acquired = {"Records": batch(record(None, b"v")), "AcquiredRecords": [{"LastOffset": 0, "DeliveryCount": 2}]}
    shared = {"Responses": [{"TopicId": ID, "Partitions": [acquired]}]}
    shared |= {"NodeEndpoints": [{"NodeId": 2, "Host": "broker-2.test", "Port": 19092, "Rack": None}]}

    def produced(version, **partition):
        responses = [{"Name": "sales", "PartitionResponses": [{"Index": 3, "ErrorMessage": None, **partition}]}]
        return response(1, message("ProduceResponse", version, Responses=responses))

    return {
        "CAP-03": good(request(19, 7, 2, message("CreateTopicsRequest", 7, Topics=topics)), "nullable config values"),
        "CAP-08": good(request(29, 3, 2, message("DescribeAclsRequest", 3, **filters)), "three null filters"),
        "CAP-09": good(request(22, 4, 2, init), "a null transactional id"),
        "CAP-12": good(
            response(1, message("ListTransactionsResponse", 1, TransactionStates=states)), "one transaction"
        ),
        "CAP-14": good(produced(9, BaseOffset=70, RecordErrors=[]), "no record errors, and a null message"),
        "CAP-17": good(produced(11, ErrorCode=3, BaseOffset=-1, LogStartOffset=-1), "an error, with offsets of -1"),
        "CAP-18": good(
            response(1, message("DescribeTopicPartitionsResponse", 0, Topics=described)),
            "two topics, with empty lists of eligible leaders",
        ),
        "TXN-02": good(message("AddPartitionsToTxnRequest", 4, Transactions=[verify]), "version 4 lists transactions"),
        "SHR-01": good(message("ShareFetchResponse", 1, **shared), "acquired records; the endpoints are not tagged"),
    }


def main():
    arguments = argparse.ArgumentParser(description=__doc__)
    arguments.add_argument("--write", action="store_true", help="write the file instead")
    path = ROOT / "tests/data/cases.jsonl"
    made = headers_and_api_versions() | nulls_and_tags() | kraft() | records() | groups() | others()
    stored = [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines()]
    wanted = [case | made.get(case["id"], {}) for case in stored]
    if arguments.parse_args().write:
        path.write_text("".join(json.dumps(case) + "\n" for case in wanted), encoding="utf-8")
        return
    differing = [case["id"] for case, other in zip(stored, wanted, strict=True) if case != other]
    check(not differing, f"Kafka writes other bytes for {differing}")
    print(f"{len(made)} cases have Kafka's bytes")


if __name__ == "__main__":
    ending(main)
