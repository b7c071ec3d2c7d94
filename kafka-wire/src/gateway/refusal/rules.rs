//! Per-API overrides for error response fields whose value cannot be inferred from the schemas.

use crate::api_key::ApiKey;
use crate::error_code::ErrorCode;

/// Where a field of an error response gets its value.
#[derive(Debug, Clone, Copy)]
pub(super) enum Source {
    /// A constant integer.
    Int(i64),
    /// A constant string.
    Text(&'static str),
    /// Echoes the request field with this name. For an array, the string selects the request
    /// elements to echo: `A` selects the elements of array `A`, `A+B` the elements of both arrays,
    /// and `A.B` the elements of `B` within each element of `A`.
    Asked(&'static str),
    /// Same as `Asked` up to the given version. In later versions, the array is empty.
    AskedUpTo(i16, &'static str),
    /// The error code if the request array with this name has elements, and otherwise 0.
    CodeIfAny(&'static str),
    /// The field's default value, even though the request has a value that could be echoed.
    Default,
    /// An empty value instead of null, for a field whose default is null.
    Empty,
    /// Null if the field is nullable in this version, and otherwise the field's default.
    Null,
    /// An API list containing only the supported versions of ApiVersions.
    OwnVersions,
}

/// An override for one response field: `(API key, struct name, field name, value source)`.
pub(super) type Rule = (i16, &'static str, &'static str, Source);

use Source::{Asked, AskedUpTo, CodeIfAny, Default, Empty, Int, Null, Text};

/// All overrides, sorted by API key. Other fields are inferred from the schemas.
const RULES: &[Rule] = &[
    (0, "ProduceResponse", "Responses", Asked("TopicData")),
    (0, "TopicProduceResponse", "PartitionResponses", Asked("PartitionData")),
    (0, "PartitionProduceResponse", "BaseOffset", Int(-1)),
    (1, "FetchResponse", "SessionId", Asked("SessionId")),
    // From version 13, where topics have ids, Kafka sends only the top-level error.
    (1, "FetchResponse", "Responses", AskedUpTo(12, "Topics")),
    (1, "FetchableTopicResponse", "Partitions", AskedUpTo(12, "Partitions")),
    (1, "PartitionData", "PartitionIndex", Asked("Partition")),
    (1, "PartitionData", "HighWatermark", Int(-1)),
    (1, "PartitionData", "Records", Empty),
    (3, "MetadataResponse", "Topics", Asked("Topics")),
    // For a topic requested by id, null becomes an empty name.
    (3, "MetadataResponseTopic", "Name", Asked("Name")),
    (9, "OffsetFetchResponsePartition", "CommittedOffset", Int(-1)),
    (10, "FindCoordinatorResponse", "NodeId", Int(-1)),
    (10, "FindCoordinatorResponse", "Port", Int(-1)),
    (10, "Coordinator", "NodeId", Int(-1)),
    (10, "Coordinator", "Port", Int(-1)),
    (11, "JoinGroupResponse", "ProtocolName", Null),
    (21, "DeleteRecordsPartitionResult", "LowWatermark", Int(-1)),
    (22, "InitProducerIdResponse", "ProducerEpoch", Int(-1)),
    (30, "CreateAclsResponse", "Results", Asked("Creations")),
    (31, "DeleteAclsResponse", "FilterResults", Asked("Filters")),
    (34, "AlterReplicaLogDirsResponse", "Results", Asked("Dirs.Topics")),
    (34, "AlterReplicaLogDirTopicResult", "TopicName", Asked("Name")),
    (38, "CreateDelegationTokenResponse", "PrincipalType", Text("User")),
    (38, "CreateDelegationTokenResponse", "PrincipalName", Text("ANONYMOUS")),
    (38, "CreateDelegationTokenResponse", "TokenRequesterPrincipalType", Text("User")),
    (38, "CreateDelegationTokenResponse", "TokenRequesterPrincipalName", Text("ANONYMOUS")),
    (38, "CreateDelegationTokenResponse", "IssueTimestampMs", Int(-1)),
    (38, "CreateDelegationTokenResponse", "ExpiryTimestampMs", Int(-1)),
    (38, "CreateDelegationTokenResponse", "MaxTimestampMs", Int(-1)),
    (43, "ElectLeadersResponse", "ReplicaElectionResults", Asked("TopicPartitions")),
    (43, "ReplicaElectionResult", "PartitionResult", Asked("Partitions")),
    (45, "AlterPartitionReassignmentsResponse", "Responses", Asked("Topics")),
    (46, "ListPartitionReassignmentsResponse", "Topics", Asked("Topics")),
    (46, "OngoingTopicReassignment", "Partitions", Asked("PartitionIndexes")),
    (48, "DescribeClientQuotasResponse", "Entries", Null),
    (49, "EntryData", "Entity", Asked("Entity")),
    (50, "DescribeUserScramCredentialsResponse", "Results", Asked("Users")),
    (50, "DescribeUserScramCredentialsResult", "User", Asked("Name")),
    (51, "AlterUserScramCredentialsResponse", "Results", Asked("Deletions+Upsertions")),
    (51, "AlterUserScramCredentialsResult", "User", Asked("Name")),
    // Not echoed, although the request has a `LeaderEpoch` field too.
    (87, "PartitionResult", "LeaderEpoch", Default),
];

/// A Fetch response in which Kafka's broker denies every topic. It has no session id, so the
/// consumer's session ends.
const DENIED_FETCH: &[Rule] = &[
    (1, "FetchResponse", "ErrorCode", Int(0)),
    (1, "FetchResponse", "Responses", Asked("Topics")),
    (1, "FetchableTopicResponse", "Partitions", Asked("Partitions")),
    (1, "PartitionData", "PartitionIndex", Asked("Partition")),
    (1, "PartitionData", "HighWatermark", Int(-1)),
    (1, "PartitionData", "Records", Empty),
];

/// A ShareFetch response in which Kafka's broker denies every topic.
const DENIED_SHARE_FETCH: &[Rule] = &[
    (78, "ShareFetchResponse", "ErrorCode", Int(0)),
    (78, "ShareFetchResponse", "ErrorMessage", Null),
    (78, "ShareFetchResponse", "Responses", Asked("Topics")),
    (78, "PartitionData", "AcknowledgeErrorCode", CodeIfAny("AcknowledgementBatches")),
    (78, "PartitionData", "Records", Empty),
];

/// An OffsetFetch response that also lists the partitions in versions 2 to 7. aiokafka ignores the
/// top-level code, and resets its position in every partition that is not listed.
const RETRIED_OFFSET_FETCH: &[Rule] = &[
    (9, "OffsetFetchResponse", "Topics", Asked("Topics")),
    (9, "OffsetFetchResponsePartition", "CommittedOffset", Int(-1)),
];

/// Returns the overrides that move `code` to the partitions, if consumers report it only there.
///
/// Other codes stay at the top level. KRaft needs them there, and Java's consumer throws on most
/// partition codes, even on retriable ones.
pub(super) fn denial(api_key: i16, code: ErrorCode) -> Option<&'static [Rule]> {
    match (ApiKey(api_key), code) {
        (ApiKey::FETCH, ErrorCode::TOPIC_AUTHORIZATION_FAILED) => Some(DENIED_FETCH),
        (ApiKey::SHARE_FETCH, ErrorCode::TOPIC_AUTHORIZATION_FAILED) => Some(DENIED_SHARE_FETCH),
        _ => None,
    }
}

/// Returns the field overrides for an API's error response with `code`.
pub(super) fn rules(api_key: i16, code: ErrorCode) -> &'static [Rule] {
    if code == ErrorCode::UNSUPPORTED_VERSION && api_key == ApiKey::API_VERSIONS.0 {
        return &[(18, "ApiVersionsResponse", "ApiKeys", Source::OwnVersions)];
    }
    if api_key == ApiKey::OFFSET_FETCH.0 && code.is_retriable() {
        return RETRIED_OFFSET_FETCH;
    }
    let start = RULES.partition_point(|rule| rule.0 < api_key);
    let end = RULES.partition_point(|rule| rule.0 <= api_key);
    RULES.get(start..end).unwrap_or_default()
}

/// The rule for a field of the struct called `name`, if there is one.
pub(super) fn rule(rules: &[Rule], name: &str, field: &str, version: i16) -> Option<Source> {
    let rule = rules.iter().find(|rule| rule.1 == name && rule.2 == field)?;
    Some(match rule.3 {
        AskedUpTo(last, name) if version <= last => Asked(name),
        AskedUpTo(..) => Default,
        source => source,
    })
}
