//! An enum of all built-in response types.

use crate::api_key::ApiKey;
use crate::error::{DecodeError, EncodeError};
use crate::frame::ResponseFrame;
use crate::header::ResponseHeader;
use crate::message::{KafkaMessage, Response};
use crate::messages::*;
use crate::version::ApiVersion;

macro_rules! any_response {
    ($($(#[$doc:meta])* $variant:ident($response:ty),)*) => {
        /// Any decoded response of Kafka 4.4. A response whose API or version has no built-in
        /// schema stays undecoded.
        ///
        /// Using this enum links the decoders and encoders of all responses into your binary.
        /// Prefer decoding only the responses you need, or use [`rename`](crate::gateway::rename)
        /// and [`inspect`](crate::inspect), which need no per-API code.
        #[derive(Debug, Clone, PartialEq)]
        #[non_exhaustive]
        #[allow(clippy::large_enum_variant, reason = "responses are moved once, and a box is an allocation")]
        pub enum AnyResponse {
            $($(#[$doc])* $variant($response),)*
            /// A response whose API or version has no built-in schema.
            Undecoded(ResponseFrame),
        }

        impl AnyResponse {
            /// Decodes the message of a frame.
            ///
            /// # Errors
            /// If the message is malformed.
            pub fn from_frame(frame: ResponseFrame) -> Result<Self, DecodeError> {
                match frame.api_key {
                    $(<$response as Response>::API_KEY
                        if <$response>::SCHEMA.versions.contains(frame.version) =>
                    {
                        Ok(Self::$variant(frame.message()?))
                    })*
                    _ => Ok(Self::Undecoded(frame)),
                }
            }

            /// Encodes the response as a frame with `header` in `version`. An undecoded response
            /// ignores `version` and keeps its original one.
            ///
            /// To forward a response, pass its frame's [`version`](ResponseFrame::version), not the
            /// request's. They differ if a server rejects the version of an ApiVersions request.
            ///
            /// # Errors
            /// If the message does not have `version`, or if a value cannot be encoded in it.
            pub fn to_frame(
                &self,
                header: ResponseHeader,
                version: ApiVersion,
            ) -> Result<ResponseFrame, EncodeError> {
                match self {
                    $(Self::$variant(message) => {
                        let body = message.to_bytes(version)?;
                        Ok(ResponseFrame::new(<$response>::SCHEMA, version, header, body))
                    })*
                    Self::Undecoded(frame) => {
                        let mut frame = frame.clone();
                        frame.header = header;
                        Ok(frame)
                    }
                }
            }

            /// The response's API key.
            #[must_use]
            pub fn api_key(&self) -> ApiKey {
                match self {
                    $(Self::$variant(_) => <$response as Response>::API_KEY,)*
                    Self::Undecoded(frame) => frame.api_key,
                }
            }
        }

        $(impl From<$response> for AnyResponse {
            fn from(message: $response) -> Self {
                Self::$variant(message)
            }
        })*
    };
}

any_response! {
    /// API key 0.
    Produce(ProduceResponse),
    /// API key 1.
    Fetch(FetchResponse),
    /// API key 2.
    ListOffsets(ListOffsetsResponse),
    /// API key 3.
    Metadata(MetadataResponse),
    /// API key 8.
    OffsetCommit(OffsetCommitResponse),
    /// API key 9.
    OffsetFetch(OffsetFetchResponse),
    /// API key 10.
    FindCoordinator(FindCoordinatorResponse),
    /// API key 11.
    JoinGroup(JoinGroupResponse),
    /// API key 12.
    Heartbeat(HeartbeatResponse),
    /// API key 13.
    LeaveGroup(LeaveGroupResponse),
    /// API key 14.
    SyncGroup(SyncGroupResponse),
    /// API key 15.
    DescribeGroups(DescribeGroupsResponse),
    /// API key 16.
    ListGroups(ListGroupsResponse),
    /// API key 17.
    SaslHandshake(SaslHandshakeResponse),
    /// API key 18.
    ApiVersions(ApiVersionsResponse),
    /// API key 19.
    CreateTopics(CreateTopicsResponse),
    /// API key 20.
    DeleteTopics(DeleteTopicsResponse),
    /// API key 21.
    DeleteRecords(DeleteRecordsResponse),
    /// API key 22.
    InitProducerId(InitProducerIdResponse),
    /// API key 23.
    OffsetForLeaderEpoch(OffsetForLeaderEpochResponse),
    /// API key 24.
    AddPartitionsToTxn(AddPartitionsToTxnResponse),
    /// API key 25.
    AddOffsetsToTxn(AddOffsetsToTxnResponse),
    /// API key 26.
    EndTxn(EndTxnResponse),
    /// API key 27.
    WriteTxnMarkers(WriteTxnMarkersResponse),
    /// API key 28.
    TxnOffsetCommit(TxnOffsetCommitResponse),
    /// API key 29.
    DescribeAcls(DescribeAclsResponse),
    /// API key 30.
    CreateAcls(CreateAclsResponse),
    /// API key 31.
    DeleteAcls(DeleteAclsResponse),
    /// API key 32.
    DescribeConfigs(DescribeConfigsResponse),
    /// API key 33.
    AlterConfigs(AlterConfigsResponse),
    /// API key 34.
    AlterReplicaLogDirs(AlterReplicaLogDirsResponse),
    /// API key 35.
    DescribeLogDirs(DescribeLogDirsResponse),
    /// API key 36.
    SaslAuthenticate(SaslAuthenticateResponse),
    /// API key 37.
    CreatePartitions(CreatePartitionsResponse),
    /// API key 38.
    CreateDelegationToken(CreateDelegationTokenResponse),
    /// API key 39.
    RenewDelegationToken(RenewDelegationTokenResponse),
    /// API key 40.
    ExpireDelegationToken(ExpireDelegationTokenResponse),
    /// API key 41.
    DescribeDelegationToken(DescribeDelegationTokenResponse),
    /// API key 42.
    DeleteGroups(DeleteGroupsResponse),
    /// API key 43.
    ElectLeaders(ElectLeadersResponse),
    /// API key 44.
    IncrementalAlterConfigs(IncrementalAlterConfigsResponse),
    /// API key 45.
    AlterPartitionReassignments(AlterPartitionReassignmentsResponse),
    /// API key 46.
    ListPartitionReassignments(ListPartitionReassignmentsResponse),
    /// API key 47.
    OffsetDelete(OffsetDeleteResponse),
    /// API key 48.
    DescribeClientQuotas(DescribeClientQuotasResponse),
    /// API key 49.
    AlterClientQuotas(AlterClientQuotasResponse),
    /// API key 50.
    DescribeUserScramCredentials(DescribeUserScramCredentialsResponse),
    /// API key 51.
    AlterUserScramCredentials(AlterUserScramCredentialsResponse),
    /// API key 52.
    Vote(VoteResponse),
    /// API key 53.
    BeginQuorumEpoch(BeginQuorumEpochResponse),
    /// API key 54.
    EndQuorumEpoch(EndQuorumEpochResponse),
    /// API key 55.
    DescribeQuorum(DescribeQuorumResponse),
    /// API key 56.
    AlterPartition(AlterPartitionResponse),
    /// API key 57.
    UpdateFeatures(UpdateFeaturesResponse),
    /// API key 58.
    Envelope(EnvelopeResponse),
    /// API key 59.
    FetchSnapshot(FetchSnapshotResponse),
    /// API key 60.
    DescribeCluster(DescribeClusterResponse),
    /// API key 61.
    DescribeProducers(DescribeProducersResponse),
    /// API key 62.
    BrokerRegistration(BrokerRegistrationResponse),
    /// API key 63.
    BrokerHeartbeat(BrokerHeartbeatResponse),
    /// API key 64.
    UnregisterBroker(UnregisterBrokerResponse),
    /// API key 65.
    DescribeTransactions(DescribeTransactionsResponse),
    /// API key 66.
    ListTransactions(ListTransactionsResponse),
    /// API key 67.
    AllocateProducerIds(AllocateProducerIdsResponse),
    /// API key 68.
    ConsumerGroupHeartbeat(ConsumerGroupHeartbeatResponse),
    /// API key 69.
    ConsumerGroupDescribe(ConsumerGroupDescribeResponse),
    /// API key 70.
    ControllerRegistration(ControllerRegistrationResponse),
    /// API key 71.
    GetTelemetrySubscriptions(GetTelemetrySubscriptionsResponse),
    /// API key 72.
    PushTelemetry(PushTelemetryResponse),
    /// API key 73.
    AssignReplicasToDirs(AssignReplicasToDirsResponse),
    /// API key 74.
    ListConfigResources(ListConfigResourcesResponse),
    /// API key 75.
    DescribeTopicPartitions(DescribeTopicPartitionsResponse),
    /// API key 76.
    ShareGroupHeartbeat(ShareGroupHeartbeatResponse),
    /// API key 77.
    ShareGroupDescribe(ShareGroupDescribeResponse),
    /// API key 78.
    ShareFetch(ShareFetchResponse),
    /// API key 79.
    ShareAcknowledge(ShareAcknowledgeResponse),
    /// API key 80.
    AddRaftVoter(AddRaftVoterResponse),
    /// API key 81.
    RemoveRaftVoter(RemoveRaftVoterResponse),
    /// API key 82.
    UpdateRaftVoter(UpdateRaftVoterResponse),
    /// API key 83.
    InitializeShareGroupState(InitializeShareGroupStateResponse),
    /// API key 84.
    ReadShareGroupState(ReadShareGroupStateResponse),
    /// API key 85.
    WriteShareGroupState(WriteShareGroupStateResponse),
    /// API key 86.
    DeleteShareGroupState(DeleteShareGroupStateResponse),
    /// API key 87.
    ReadShareGroupStateSummary(ReadShareGroupStateSummaryResponse),
    /// API key 88.
    StreamsGroupHeartbeat(StreamsGroupHeartbeatResponse),
    /// API key 89.
    StreamsGroupDescribe(StreamsGroupDescribeResponse),
    /// API key 90.
    DescribeShareGroupOffsets(DescribeShareGroupOffsetsResponse),
    /// API key 91.
    AlterShareGroupOffsets(AlterShareGroupOffsetsResponse),
    /// API key 92.
    DeleteShareGroupOffsets(DeleteShareGroupOffsetsResponse),
    /// API key 93.
    StreamsGroupTopologyDescriptionUpdate(StreamsGroupTopologyDescriptionUpdateResponse),
    /// API key 94.
    UnregisterController(UnregisterControllerResponse),
}
