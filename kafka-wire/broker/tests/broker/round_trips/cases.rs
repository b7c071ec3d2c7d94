//! The requests whose round trips are checked, and the APIs that are exempt.

use kafka_wire::ApiKey as K;

use super::template::Template;

/// The requests to measure, in order. The topic `orders` has one partition per item. `UNOPENED` is a
/// new topic of the same size, and `PRODUCER` is the producer id of the transactional id `copy`.
pub(super) const CASES: &[Template<'_>] = &[
    // Records.
    (
        K::PRODUCE,
        11,
        "Acks=-1 TimeoutMs=30000 TopicData Name=UNOPENED PartitionData* Index=# Records=-1",
    ),
    (
        K::PRODUCE,
        11,
        "Acks=-1 TimeoutMs=30000 TopicData Name=orders PartitionData* Index=# Records=-1",
    ),
    (
        K::FETCH,
        12,
        "MaxWaitMs=30000 MinBytes=1 Topics Topic=orders Partitions* Partition=# \
         PartitionMaxBytes=1000",
    ),
    (
        K::LIST_OFFSETS,
        7,
        "ReplicaId=-1 Topics Name=UNOPENED Partitions* PartitionIndex=# Timestamp=-1",
    ),
    (
        K::LIST_OFFSETS,
        7,
        "ReplicaId=-1 Topics Name=orders Partitions* PartitionIndex=# Timestamp=1",
    ),
    (
        K::LIST_OFFSETS,
        7,
        "ReplicaId=-1 Topics Name=orders Partitions* PartitionIndex=# Timestamp=-3",
    ),
    (K::OFFSET_FOR_LEADER_EPOCH, 4, "Topics Topic=UNOPENED Partitions* Partition=#"),
    (K::DESCRIBE_PRODUCERS, 0, "Topics Name=UNOPENED PartitionIndexes*=#"),
    (K::DESCRIBE_LOG_DIRS, 4, "Topics Topic=UNOPENED Partitions*=#"),
    (K::DELETE_RECORDS, 2, "Topics Name=orders Partitions* PartitionIndex=# Offset=1"),
    (K::DELETE_RECORDS, 2, "Topics Name=orders Partitions* PartitionIndex=# Offset=-1"),
    // Transactions.
    (K::ADD_PARTITIONS_TO_TXN, 3, ADD_PARTITIONS),
    (
        K::PRODUCE,
        12,
        "TransactionalId=copy Acks=-1 TimeoutMs=30000 TopicData Name=UNOPENED PartitionData* \
         Index=# Records=PRODUCER",
    ),
    (
        K::TXN_OFFSET_COMMIT,
        5,
        "TransactionalId=copy GroupId=copy ProducerId=PRODUCER Topics Name=orders Partitions* \
         PartitionIndex=#",
    ),
    (K::END_TXN, 5, "TransactionalId=copy ProducerId=PRODUCER Committed=true"),
    (K::DESCRIBE_TRANSACTIONS, 0, "TransactionalIds*=id-#"),
    (K::LIST_TRANSACTIONS, 0, ""),
    // Topics.
    (K::CREATE_TOPICS, 7, "Topics* Name=new-# NumPartitions=1 ReplicationFactor=1"),
    (K::CREATE_PARTITIONS, 3, "Topics* Name=new-# Count=2 Assignments=null"),
    (K::METADATA, 9, "Topics* Name=new-#"),
    (K::DESCRIBE_TOPIC_PARTITIONS, 0, "Topics* Name=new-#"),
    (K::LIST_PARTITION_REASSIGNMENTS, 0, "Topics Name=orders PartitionIndexes*=#"),
    (
        K::ALTER_CONFIGS,
        2,
        "Resources* ResourceType=2 ResourceName=new-# Configs Name=retention.ms Value=-1",
    ),
    (
        K::INCREMENTAL_ALTER_CONFIGS,
        1,
        "Resources* ResourceType=2 ResourceName=new-# Configs Name=retention.bytes Value=1000",
    ),
    (
        K::DESCRIBE_CONFIGS,
        4,
        "Resources* ResourceType=2 ResourceName=new-# ConfigurationKeys=retention.ms",
    ),
    (
        K::CREATE_ACLS,
        3,
        "Creations* ResourceType=2 ResourceName=new-# Principal=User:alice Host=* Operation=3 \
         PermissionType=3",
    ),
    (
        K::DELETE_ACLS,
        3,
        "Filters* ResourceTypeFilter=2 ResourceNameFilter=new-# Operation=1 PermissionType=1",
    ),
    // Classic and consumer groups.
    (K::FIND_COORDINATOR, 4, "CoordinatorKeys*=group-#"),
    (
        K::CONSUMER_GROUP_HEARTBEAT,
        1,
        "GroupId=wide-consumer MemberId=a RebalanceTimeoutMs=60000 SubscribedTopicNames*=new-# \
         TopicPartitions=",
    ),
    (K::CONSUMER_GROUP_DESCRIBE, 0, "GroupIds*=consumer-#"),
    (K::OFFSET_COMMIT, 8, "GroupId=wide Topics Name=orders Partitions* PartitionIndex=#"),
    (K::OFFSET_DELETE, 0, "GroupId=wide Topics Name=orders Partitions* PartitionIndex=#"),
    (K::OFFSET_FETCH, 8, "Groups* GroupId=group-#"),
    (K::DESCRIBE_GROUPS, 5, "Groups*=group-#"),
    (K::LIST_GROUPS, 4, ""),
    (K::DELETE_GROUPS, 2, "GroupsNames*=group-#"),
    // Share groups.
    (K::SHARE_GROUP_HEARTBEAT, 1, "GroupId=wide-member MemberId=a SubscribedTopicNames*=new-#"),
    (
        K::ALTER_SHARE_GROUP_OFFSETS,
        0,
        "GroupId=wide-share Topics TopicName=UNOPENED Partitions* PartitionIndex=#",
    ),
    (K::DESCRIBE_SHARE_GROUP_OFFSETS, 0, "Groups GroupId=wide-share"),
    (
        K::ALTER_SHARE_GROUP_OFFSETS,
        0,
        "GroupId=wide-share Topics* TopicName=new-# Partitions StartOffset=0",
    ),
    (K::DELETE_SHARE_GROUP_OFFSETS, 0, "GroupId=wide-share Topics* TopicName=new-#"),
    (K::SHARE_GROUP_DESCRIBE, 1, "GroupIds*=share-#"),
    (K::DESCRIBE_SHARE_GROUP_OFFSETS, 0, "Groups* GroupId=share-#"),
    (K::DELETE_GROUPS, 2, "GroupsNames*=share-#"),
    (K::DELETE_TOPICS, 5, "TopicNames*=new-#"),
];

pub(super) const ADD_PARTITIONS: &str = "V3AndBelowTransactionalId=copy \
    V3AndBelowProducerId=PRODUCER V3AndBelowTopics Name=orders Partitions*=#";

/// The APIs that take many items but have no case.
pub(super) const EXCEPTIONS: &[K] = &[
    // Waits once per partition. Admin clients send one partition, to abort a hanging transaction.
    K::WRITE_TXN_MARKERS,
    // These need a share session, so `shares.rs` bounds their round trips.
    K::SHARE_FETCH,
    K::SHARE_ACKNOWLEDGE,
    // A single node has no replicas to elect or move, so these write nothing.
    K::ELECT_LEADERS,
    K::ALTER_PARTITION_REASSIGNMENTS,
    K::ALTER_REPLICA_LOG_DIRS,
];

/// The APIs whose requests name no partitions or topics, and at most one group.
pub(super) const WITHOUT_ITEMS: &[K] = &[
    K::API_VERSIONS,
    K::SASL_HANDSHAKE,
    K::SASL_AUTHENTICATE,
    K::DESCRIBE_CLUSTER,
    K::DESCRIBE_QUORUM,
    K::UPDATE_FEATURES,
    K::LIST_CONFIG_RESOURCES,
    K::INIT_PRODUCER_ID,
    K::ADD_OFFSETS_TO_TXN,
    K::JOIN_GROUP,
    K::SYNC_GROUP,
    K::HEARTBEAT,
    K::LEAVE_GROUP,
    K::DESCRIBE_ACLS,
    K::DESCRIBE_USER_SCRAM_CREDENTIALS,
    K::ALTER_USER_SCRAM_CREDENTIALS,
    K::DESCRIBE_CLIENT_QUOTAS,
    K::ALTER_CLIENT_QUOTAS,
];

/// The requests that are sent once per item, before the cases.
pub(super) const SETUP: &[Template<'_>] = &[
    (K::INIT_PRODUCER_ID, 4, "TransactionalId=id-# TransactionTimeoutMs=60000"),
    (K::OFFSET_COMMIT, 8, "GroupId=group-# Topics Name=other Partitions CommittedOffset=0"),
    (
        K::CONSUMER_GROUP_HEARTBEAT,
        1,
        "GroupId=consumer-# MemberId=a RebalanceTimeoutMs=60000 SubscribedTopicNames=other \
         TopicPartitions=",
    ),
    (
        K::ALTER_SHARE_GROUP_OFFSETS,
        0,
        "GroupId=share-# Topics TopicName=other Partitions StartOffset=0",
    ),
    (K::SHARE_GROUP_HEARTBEAT, 1, "GroupId=busy-share MemberId=a SubscribedTopicNames=other"),
];

/// The requests that other clients repeat during the cases, with a new number each time.
pub(super) const NEIGHBORS: &[Template<'_>] = &[
    (K::PRODUCE, 11, "Acks=-1 TimeoutMs=30000 TopicData Name=other PartitionData Records=-1"),
    (K::INIT_PRODUCER_ID, 4, "TransactionalId=busy-# TransactionTimeoutMs=60000"),
    (K::OFFSET_COMMIT, 8, "GroupId=busy Topics Name=other Partitions CommittedOffset=#"),
    (K::SHARE_GROUP_HEARTBEAT, 1, "GroupId=busy-share MemberId=a MemberEpoch=2 RackId=#"),
    (
        K::ALTER_SHARE_GROUP_OFFSETS,
        0,
        "GroupId=busy-# Topics TopicName=other Partitions StartOffset=0",
    ),
    (
        K::ALTER_CONFIGS,
        2,
        "Resources ResourceType=2 ResourceName=other Configs Name=retention.bytes Value=999999#",
    ),
];
