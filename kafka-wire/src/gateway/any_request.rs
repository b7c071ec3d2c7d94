//! An enum of all built-in request types.

use crate::api_key::ApiKey;
use crate::error::EncodeError;
use crate::frame::RequestFrame;
use crate::header::RequestHeader;
use crate::message::Request;
use crate::messages::*;
use crate::requests;
use kafka_derive::KafkaMessage;

macro_rules! any_request {
    ($($(#[$doc:meta])* $variant:ident($request:ident),)*) => {
        /// Any decoded request of Kafka 4.4. A request whose API or version has no built-in schema
        /// stays undecoded.
        ///
        /// An unstable version, such as InitProducerId 6, also stays undecoded. An unknown version
        /// of ApiVersions is an error. A gateway that checks or rewrites requests should reject
        /// undecoded requests instead of forwarding them.
        ///
        /// This is an ordinary `#[kafka(requests)]` enum; see
        /// [`Requests`](crate::requests::Requests). Using it links the decoders of all requests
        /// into your binary. Prefer an enum of only the requests you serve, or
        /// [`rename`](crate::gateway::rename) and [`inspect`](crate::inspect), which need no
        /// per-API code.
        #[derive(Debug, Clone, PartialEq, KafkaMessage)]
        #[kafka(requests)]
        #[non_exhaustive]
        #[allow(clippy::large_enum_variant, reason = "requests are moved once, and a box is an allocation")]
        pub enum AnyRequest {
            $($(#[$doc])* $variant($request),)*
            /// A request whose API or version has no stable built-in schema.
            #[kafka(fallback)]
            Undecoded(RequestFrame),
        }

        impl AnyRequest {
            /// Encodes the request as a frame with `header`, using the header's API version. Same
            /// as [`requests::to_frame`].
            ///
            /// # Errors
            /// If the request does not have the version, or if a value cannot be encoded in it.
            #[inline]
            pub fn to_frame(&self, header: RequestHeader) -> Result<RequestFrame, EncodeError> {
                requests::to_frame(self, header)
            }

            /// The request's API key.
            #[must_use]
            pub fn api_key(&self) -> ApiKey {
                match self {
                    $(Self::$variant(_) => <$request as Request>::API_KEY,)*
                    Self::Undecoded(frame) => frame.header.request_api_key,
                }
            }
        }

        $(impl From<$request> for AnyRequest {
            #[inline]
            fn from(message: $request) -> Self {
                Self::$variant(message)
            }
        })*
    };
}

any_request! {
    /// API key 0.
    Produce(ProduceRequest),
    /// API key 1.
    Fetch(FetchRequest),
    /// API key 2.
    ListOffsets(ListOffsetsRequest),
    /// API key 3.
    Metadata(MetadataRequest),
    /// API key 8.
    OffsetCommit(OffsetCommitRequest),
    /// API key 9.
    OffsetFetch(OffsetFetchRequest),
    /// API key 10.
    FindCoordinator(FindCoordinatorRequest),
    /// API key 11.
    JoinGroup(JoinGroupRequest),
    /// API key 12.
    Heartbeat(HeartbeatRequest),
    /// API key 13.
    LeaveGroup(LeaveGroupRequest),
    /// API key 14.
    SyncGroup(SyncGroupRequest),
    /// API key 15.
    DescribeGroups(DescribeGroupsRequest),
    /// API key 16.
    ListGroups(ListGroupsRequest),
    /// API key 17.
    SaslHandshake(SaslHandshakeRequest),
    /// API key 18.
    ApiVersions(ApiVersionsRequest),
    /// API key 19.
    CreateTopics(CreateTopicsRequest),
    /// API key 20.
    DeleteTopics(DeleteTopicsRequest),
    /// API key 21.
    DeleteRecords(DeleteRecordsRequest),
    /// API key 22.
    InitProducerId(InitProducerIdRequest),
    /// API key 23.
    OffsetForLeaderEpoch(OffsetForLeaderEpochRequest),
    /// API key 24.
    AddPartitionsToTxn(AddPartitionsToTxnRequest),
    /// API key 25.
    AddOffsetsToTxn(AddOffsetsToTxnRequest),
    /// API key 26.
    EndTxn(EndTxnRequest),
    /// API key 27.
    WriteTxnMarkers(WriteTxnMarkersRequest),
    /// API key 28.
    TxnOffsetCommit(TxnOffsetCommitRequest),
    /// API key 29.
    DescribeAcls(DescribeAclsRequest),
    /// API key 30.
    CreateAcls(CreateAclsRequest),
    /// API key 31.
    DeleteAcls(DeleteAclsRequest),
    /// API key 32.
    DescribeConfigs(DescribeConfigsRequest),
    /// API key 33.
    AlterConfigs(AlterConfigsRequest),
    /// API key 34.
    AlterReplicaLogDirs(AlterReplicaLogDirsRequest),
    /// API key 35.
    DescribeLogDirs(DescribeLogDirsRequest),
    /// API key 36.
    SaslAuthenticate(SaslAuthenticateRequest),
    /// API key 37.
    CreatePartitions(CreatePartitionsRequest),
    /// API key 38.
    CreateDelegationToken(CreateDelegationTokenRequest),
    /// API key 39.
    RenewDelegationToken(RenewDelegationTokenRequest),
    /// API key 40.
    ExpireDelegationToken(ExpireDelegationTokenRequest),
    /// API key 41.
    DescribeDelegationToken(DescribeDelegationTokenRequest),
    /// API key 42.
    DeleteGroups(DeleteGroupsRequest),
    /// API key 43.
    ElectLeaders(ElectLeadersRequest),
    /// API key 44.
    IncrementalAlterConfigs(IncrementalAlterConfigsRequest),
    /// API key 45.
    AlterPartitionReassignments(AlterPartitionReassignmentsRequest),
    /// API key 46.
    ListPartitionReassignments(ListPartitionReassignmentsRequest),
    /// API key 47.
    OffsetDelete(OffsetDeleteRequest),
    /// API key 48.
    DescribeClientQuotas(DescribeClientQuotasRequest),
    /// API key 49.
    AlterClientQuotas(AlterClientQuotasRequest),
    /// API key 50.
    DescribeUserScramCredentials(DescribeUserScramCredentialsRequest),
    /// API key 51.
    AlterUserScramCredentials(AlterUserScramCredentialsRequest),
    /// API key 52.
    Vote(VoteRequest),
    /// API key 53.
    BeginQuorumEpoch(BeginQuorumEpochRequest),
    /// API key 54.
    EndQuorumEpoch(EndQuorumEpochRequest),
    /// API key 55.
    DescribeQuorum(DescribeQuorumRequest),
    /// API key 56.
    AlterPartition(AlterPartitionRequest),
    /// API key 57.
    UpdateFeatures(UpdateFeaturesRequest),
    /// API key 58.
    Envelope(EnvelopeRequest),
    /// API key 59.
    FetchSnapshot(FetchSnapshotRequest),
    /// API key 60.
    DescribeCluster(DescribeClusterRequest),
    /// API key 61.
    DescribeProducers(DescribeProducersRequest),
    /// API key 62.
    BrokerRegistration(BrokerRegistrationRequest),
    /// API key 63.
    BrokerHeartbeat(BrokerHeartbeatRequest),
    /// API key 64.
    UnregisterBroker(UnregisterBrokerRequest),
    /// API key 65.
    DescribeTransactions(DescribeTransactionsRequest),
    /// API key 66.
    ListTransactions(ListTransactionsRequest),
    /// API key 67.
    AllocateProducerIds(AllocateProducerIdsRequest),
    /// API key 68.
    ConsumerGroupHeartbeat(ConsumerGroupHeartbeatRequest),
    /// API key 69.
    ConsumerGroupDescribe(ConsumerGroupDescribeRequest),
    /// API key 70.
    ControllerRegistration(ControllerRegistrationRequest),
    /// API key 71.
    GetTelemetrySubscriptions(GetTelemetrySubscriptionsRequest),
    /// API key 72.
    PushTelemetry(PushTelemetryRequest),
    /// API key 73.
    AssignReplicasToDirs(AssignReplicasToDirsRequest),
    /// API key 74.
    ListConfigResources(ListConfigResourcesRequest),
    /// API key 75.
    DescribeTopicPartitions(DescribeTopicPartitionsRequest),
    /// API key 76.
    ShareGroupHeartbeat(ShareGroupHeartbeatRequest),
    /// API key 77.
    ShareGroupDescribe(ShareGroupDescribeRequest),
    /// API key 78.
    ShareFetch(ShareFetchRequest),
    /// API key 79.
    ShareAcknowledge(ShareAcknowledgeRequest),
    /// API key 80.
    AddRaftVoter(AddRaftVoterRequest),
    /// API key 81.
    RemoveRaftVoter(RemoveRaftVoterRequest),
    /// API key 82.
    UpdateRaftVoter(UpdateRaftVoterRequest),
    /// API key 83.
    InitializeShareGroupState(InitializeShareGroupStateRequest),
    /// API key 84.
    ReadShareGroupState(ReadShareGroupStateRequest),
    /// API key 85.
    WriteShareGroupState(WriteShareGroupStateRequest),
    /// API key 86.
    DeleteShareGroupState(DeleteShareGroupStateRequest),
    /// API key 87.
    ReadShareGroupStateSummary(ReadShareGroupStateSummaryRequest),
    /// API key 88.
    StreamsGroupHeartbeat(StreamsGroupHeartbeatRequest),
    /// API key 89.
    StreamsGroupDescribe(StreamsGroupDescribeRequest),
    /// API key 90.
    DescribeShareGroupOffsets(DescribeShareGroupOffsetsRequest),
    /// API key 91.
    AlterShareGroupOffsets(AlterShareGroupOffsetsRequest),
    /// API key 92.
    DeleteShareGroupOffsets(DeleteShareGroupOffsetsRequest),
    /// API key 93.
    StreamsGroupTopologyDescriptionUpdate(StreamsGroupTopologyDescriptionUpdateRequest),
    /// API key 94.
    UnregisterController(UnregisterControllerRequest),
}
