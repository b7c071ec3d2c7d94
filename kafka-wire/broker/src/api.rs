//! The requests that the broker answers, one file for each API or for a few related ones.

use kafka_wire::messages::*;
use kafka_wire::server::Refused;
use kafka_wire::{ErrorCode, KafkaMessage};

use crate::error::{Error, ErrorKind};

/// Implements `Handle` by an `async fn(&Broker, request, &Context) -> Result<response, Refused>`.
macro_rules! answers {
    ($request:ty => $answer:expr) => {
        impl kafka_wire::server::Handle<$request> for crate::broker::Broker {
            async fn handle(
                &self,
                request: $request,
                context: &kafka_wire::server::Context,
            ) -> kafka_wire::server::Reply<<$request as kafka_wire::Request>::Response> {
                self.answer_under_lease(context);
                $answer(self, request, context).await.map(Into::into)
            }
        }
    };
}

/// The same by a `fn(&State, request, &Context)`, for a request that only reads the metadata.
macro_rules! reads {
    ($request:ty => $answer:expr) => {
        answers!($request => async |broker: &crate::broker::Broker, request, context| {
            $answer(&broker.state(), request, context)
        });
    };
}

/// The same by a `fn(&mut Draft, request, &Context)`. The answer is sent when all changes are durable.
macro_rules! changes {
    ($request:ty => $answer:expr) => {
        answers!($request => async |broker: &crate::broker::Broker, request, context| {
            let answer = broker.0.metadata.change_for(context, |draft| $answer(draft, request, context));
            answer.await.map_err(crate::api::not_stored)?
        });
    };
}

mod acls;
mod alter_configs;
mod alter_replica_log_dirs;
mod client_quotas;
mod create_partitions;
mod create_topics;
mod delete_records;
mod delete_topics;
mod describe_cluster;
mod describe_configs;
mod describe_log_dirs;
mod describe_producers;
mod describe_quorum;
mod describe_topic_partitions;
mod elect_leaders;
mod fetch;
mod find_coordinator;
mod groups;
mod list_config_resources;
mod list_offsets;
mod metadata;
mod offset_for_leader_epoch;
mod produce;
mod reads;
mod reassignments;
mod room;
mod scram_credentials;
mod share_fetch;
mod share_groups;
mod share_offsets;
mod spread;
mod transactions;
mod update_features;
mod write_txn_markers;

/// The isolation level of Fetch and ListOffsets that hides open and aborted transactions.
const READ_COMMITTED: i8 = 1;

/// The server answers ApiVersions and the SASL requests itself.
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

/// The refusal after a write of the metadata has failed. It may have landed, as after a timeout in Kafka.
/// The cause is in the broker's log, and not for clients.
fn not_stored(error: Error) -> Refused {
    match error.kind() {
        ErrorKind::Refused(code) => explained(code),
        _ => {
            Refused::new(ErrorCode::REQUEST_TIMED_OUT, "the change could not be stored; try again")
        }
    }
}

/// The code for a partition in a version of Produce or Fetch that may lack `KAFKA_STORAGE_ERROR`.
fn for_version(code: ErrorCode, has_storage_error: bool) -> ErrorCode {
    match code {
        ErrorCode::KAFKA_STORAGE_ERROR if !has_storage_error => ErrorCode::NOT_LEADER_OR_FOLLOWER,
        code => code,
    }
}

/// The error code and text of a result; no error for `Ok`.
fn error_of<T>(result: Result<T, Refused>) -> Refused {
    explained(result.err().unwrap_or_default())
}

fn invalid_request(text: &str) -> Refused {
    Refused::new(ErrorCode::INVALID_REQUEST, text)
}

/// The refusal for something that a request names twice, and so does nothing to.
fn twice() -> Refused {
    invalid_request("the request names it more than once")
}

/// Gives an error without a text the name of its code, because clients show the text.
fn explained(refused: impl Into<Refused>) -> Refused {
    let Refused { code, message } = refused.into();
    let name =
        code.name().filter(|_| code.is_error()).map(|name| name.to_lowercase().replace('_', " "));
    Refused { code, message: message.or_else(|| name.map(Into::into)) }
}
