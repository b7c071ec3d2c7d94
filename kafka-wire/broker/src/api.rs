//! Request handlers, with one file per API or group of related APIs.

use kafka_wire::messages::*;
use kafka_wire::server::Refused;
use kafka_wire::{ErrorCode, KafkaMessage};

use crate::error::{Error, ErrorKind};

/// Implements `Handle` for a request type by calling an
/// `async fn(&Broker, request, &Context) -> Result<response, Refused>`.
macro_rules! handles {
    ($request:ty => $handler:expr) => {
        impl kafka_wire::server::Handle<$request> for crate::broker::Broker {
            async fn handle(
                &self,
                request: $request,
                context: &kafka_wire::server::Context,
            ) -> kafka_wire::server::Reply<<$request as kafka_wire::Request>::Response> {
                self.respond_under_lease(context);
                $handler(self, request, context).await.map(Into::into)
            }
        }
    };
}

/// Implements `Handle` using a `fn(&State, request, &Context)`, for requests that only read
/// metadata.
macro_rules! reads {
    ($request:ty => $handler:expr) => {
        handles!($request => async |broker: &crate::broker::Broker, request, context| {
            $handler(&broker.state(), request, context)
        });
    };
}

/// Implements `Handle` using a `fn(&mut Draft, request, &Context)`. The response is sent once all
/// metadata changes are durable.
macro_rules! changes {
    ($request:ty => $handler:expr) => {
        handles!($request => async |broker: &crate::broker::Broker, request, context| {
            let response = broker.0.metadata.change_for(context, |draft| $handler(draft, request, context));
            response.await.map_err(crate::api::metadata_write_error)?
        });
    };
}

mod acls;
mod alter_configs;
mod alter_replica_log_dirs;
mod client_quotas;
mod create_partitions;
mod create_topics;
mod delegation;
mod delete_records;
mod delete_topics;
mod describe_cluster;
mod describe_configs;
mod describe_log_dirs;
mod describe_producers;
mod describe_quorum;
mod describe_topic_partitions;
mod elect_leaders;
mod fan_out;
mod fetch;
mod fetch_reads;
mod find_coordinator;
mod groups;
mod list_config_resources;
mod list_offsets;
mod metadata;
mod offset_fetch;
mod offset_for_leader_epoch;
pub(crate) mod produce;
mod reassignments;
mod rebuilt_batches;
mod response_budget;
mod scram_credentials;
mod share_fetch;
mod share_groups;
mod share_offsets;
mod transactions;
mod update_features;
mod write_txn_markers;

/// The `read_committed` isolation level in Fetch and ListOffsets requests. It hides open and
/// aborted transactions.
const READ_COMMITTED: i8 = 1;

/// The supported APIs. The server layer handles ApiVersions and SASL requests itself.
#[derive(Debug, KafkaMessage)]
#[kafka(requests)]
#[allow(clippy::large_enum_variant, reason = "the server decodes each request by itself")]
pub(crate) enum Api {
    SaslHandshake(SaslHandshakeRequest),
    SaslAuthenticate(SaslAuthenticateRequest),

    Metadata(MetadataRequest),
    DescribeCluster(DescribeClusterRequest),
    DescribeTopicPartitions(DescribeTopicPartitionsRequest),
    DescribeLogDirs(DescribeLogDirsRequest),
    DescribeQuorum(DescribeQuorumRequest),
    FindCoordinator(FindCoordinatorRequest),

    CreateTopics(CreateTopicsRequest),
    DeleteTopics(DeleteTopicsRequest),
    CreatePartitions(CreatePartitionsRequest),
    ElectLeaders(ElectLeadersRequest),
    AlterPartitionReassignments(AlterPartitionReassignmentsRequest),
    ListPartitionReassignments(ListPartitionReassignmentsRequest),
    AlterReplicaLogDirs(AlterReplicaLogDirsRequest),
    UpdateFeatures(UpdateFeaturesRequest),

    DescribeConfigs(DescribeConfigsRequest),
    AlterConfigs(AlterConfigsRequest),
    IncrementalAlterConfigs(IncrementalAlterConfigsRequest),
    ListConfigResources(ListConfigResourcesRequest),

    Produce(ProduceRequest),
    Fetch(FetchRequest),
    ListOffsets(ListOffsetsRequest),
    DeleteRecords(DeleteRecordsRequest),
    OffsetForLeaderEpoch(OffsetForLeaderEpochRequest),

    InitProducerId(InitProducerIdRequest),
    AddPartitionsToTxn(AddPartitionsToTxnRequest),
    AddOffsetsToTxn(AddOffsetsToTxnRequest),
    EndTxn(EndTxnRequest),
    WriteTxnMarkers(WriteTxnMarkersRequest),
    DescribeProducers(DescribeProducersRequest),
    DescribeTransactions(DescribeTransactionsRequest),
    ListTransactions(ListTransactionsRequest),

    JoinGroup(JoinGroupRequest),
    SyncGroup(SyncGroupRequest),
    Heartbeat(HeartbeatRequest),
    LeaveGroup(LeaveGroupRequest),
    ConsumerGroupHeartbeat(ConsumerGroupHeartbeatRequest),
    ConsumerGroupDescribe(ConsumerGroupDescribeRequest),
    OffsetCommit(OffsetCommitRequest),
    TxnOffsetCommit(TxnOffsetCommitRequest),
    OffsetFetch(OffsetFetchRequest),
    OffsetDelete(OffsetDeleteRequest),
    ListGroups(ListGroupsRequest),
    DescribeGroups(DescribeGroupsRequest),
    DeleteGroups(DeleteGroupsRequest),

    ShareGroupHeartbeat(ShareGroupHeartbeatRequest),
    ShareGroupDescribe(ShareGroupDescribeRequest),
    ShareFetch(ShareFetchRequest),
    ShareAcknowledge(ShareAcknowledgeRequest),
    DescribeShareGroupOffsets(DescribeShareGroupOffsetsRequest),
    AlterShareGroupOffsets(AlterShareGroupOffsetsRequest),
    DeleteShareGroupOffsets(DeleteShareGroupOffsetsRequest),

    CreateAcls(CreateAclsRequest),
    DescribeAcls(DescribeAclsRequest),
    DeleteAcls(DeleteAclsRequest),
    DescribeUserScramCredentials(DescribeUserScramCredentialsRequest),
    AlterUserScramCredentials(AlterUserScramCredentialsRequest),
    DescribeClientQuotas(DescribeClientQuotasRequest),
    AlterClientQuotas(AlterClientQuotasRequest),
}

/// The error response for a failed metadata write. As with a timeout in Kafka, the write may still
/// have taken effect. The cause is logged but not sent to clients.
fn metadata_write_error(error: Error) -> Refused {
    match error.kind() {
        ErrorKind::Refused(code) => with_default_message(code),
        _ => {
            Refused::new(ErrorCode::REQUEST_TIMED_OUT, "the change could not be stored; try again")
        }
    }
}

/// Replaces `KAFKA_STORAGE_ERROR` with `NOT_LEADER_OR_FOLLOWER` for Produce and Fetch versions that
/// are too old to support the storage error.
fn for_version(code: ErrorCode, has_storage_error: bool) -> ErrorCode {
    match code {
        ErrorCode::KAFKA_STORAGE_ERROR if !has_storage_error => ErrorCode::NOT_LEADER_OR_FOLLOWER,
        code => code,
    }
}

/// Extracts the error code and message from a result. `Ok` maps to no error.
fn error_of<T>(result: Result<T, Refused>) -> Refused {
    with_default_message(result.err().unwrap_or_default())
}

fn invalid_request(text: &str) -> Refused {
    Refused::new(ErrorCode::INVALID_REQUEST, text)
}

/// The error for a resource that appears twice in a request. The resource is left unchanged.
fn duplicate_error() -> Refused {
    invalid_request("the resource appears more than once in the request")
}

/// Fills in a missing error message from the code's name, because clients display the message.
fn with_default_message(refused: impl Into<Refused>) -> Refused {
    let Refused { code, message } = refused.into();
    let name =
        code.name().filter(|_| code.is_error()).map(|name| name.to_lowercase().replace('_', " "));
    Refused { code, message: message.or_else(|| name.map(Into::into)) }
}
