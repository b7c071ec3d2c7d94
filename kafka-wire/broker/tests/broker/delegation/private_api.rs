//! A private API whose handler delegates any request to the broker.

use bytes::Bytes;
use kafka_broker::Broker;
use kafka_wire::messages::*;
use kafka_wire::server::{Context, Handle, Reply, Server};
use kafka_wire::{ApiKey, ApiVersion, ErrorCode, KafkaMessage, Request};

use crate::support::{Client, Sendable, result};

/// Carries an encoded request, whose version is independent of this request's.
#[derive(Debug, KafkaMessage)]
#[kafka(request, api_key = 30000, versions = "0-30", flexible = "0+", response = DelegateResponse)]
pub(super) struct DelegateRequest {
    pub(super) api_key: ApiKey,
    pub(super) version: ApiVersion,
    pub(super) body: Bytes,
}

#[derive(Debug, KafkaMessage)]
#[kafka(response, api_key = 30000, versions = "0-30", flexible = "0+")]
pub(super) struct DelegateResponse {
    pub(super) error_code: ErrorCode,
    pub(super) body: Bytes,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum PrivateApi {
    Delegate(DelegateRequest),
}

struct Private(Broker);

/// Connects to a custom server that has only the private API.
pub(super) fn connect(broker: &Broker) -> Client {
    Client::of(&Server::new::<PrivateApi, _>(Private(broker.clone())))
}

/// Sends `request`, in `version`, inside a private request in version `outer`.
pub(super) async fn delegate<M: Sendable>(
    broker: &Broker,
    request: &M,
    version: ApiVersion,
    outer: ApiVersion,
) -> Result<M::Response, ErrorCode> {
    let body = request.to_bytes(version).unwrap();
    let request = DelegateRequest { api_key: M::API_KEY, version, body };
    let response = connect(broker).send(&request, outer).await;
    result(response.error_code, ())?;
    Ok(M::Response::from_bytes(&response.body, version).unwrap())
}

macro_rules! apis {
    ($($request:ident)*) => {
        pub(super) const APIS: &[ApiKey] = &[$($request::API_KEY),*];

        impl Handle<DelegateRequest> for Private {
            async fn handle(&self, outer: DelegateRequest, context: &Context) -> Reply<DelegateResponse> {
                let DelegateRequest { api_key, version, body } = outer;
                $(if api_key == $request::API_KEY {
                    let request = $request::from_bytes(&body, version).unwrap();
                    let answer = Box::pin(self.0.handle(request, context)).await?;
                    return Ok(answer.map(move |response| DelegateResponse {
                        error_code: ErrorCode::NONE,
                        body: response.to_bytes(version).unwrap(),
                    }));
                })*
                panic!("{api_key} is not in the table");
            }
        }
    };
}

apis! {
    MetadataRequest DescribeClusterRequest DescribeTopicPartitionsRequest DescribeLogDirsRequest
    DescribeQuorumRequest FindCoordinatorRequest

    CreateTopicsRequest DeleteTopicsRequest CreatePartitionsRequest ElectLeadersRequest
    AlterPartitionReassignmentsRequest ListPartitionReassignmentsRequest AlterReplicaLogDirsRequest
    UpdateFeaturesRequest

    DescribeConfigsRequest AlterConfigsRequest IncrementalAlterConfigsRequest
    ListConfigResourcesRequest

    ProduceRequest FetchRequest ListOffsetsRequest DeleteRecordsRequest OffsetForLeaderEpochRequest

    InitProducerIdRequest AddPartitionsToTxnRequest AddOffsetsToTxnRequest EndTxnRequest
    WriteTxnMarkersRequest DescribeProducersRequest DescribeTransactionsRequest
    ListTransactionsRequest

    JoinGroupRequest SyncGroupRequest HeartbeatRequest LeaveGroupRequest
    ConsumerGroupHeartbeatRequest ConsumerGroupDescribeRequest OffsetCommitRequest
    TxnOffsetCommitRequest OffsetFetchRequest OffsetDeleteRequest ListGroupsRequest
    DescribeGroupsRequest DeleteGroupsRequest

    ShareGroupHeartbeatRequest ShareGroupDescribeRequest ShareFetchRequest ShareAcknowledgeRequest
    DescribeShareGroupOffsetsRequest AlterShareGroupOffsetsRequest DeleteShareGroupOffsetsRequest

    CreateAclsRequest DescribeAclsRequest DeleteAclsRequest DescribeUserScramCredentialsRequest
    AlterUserScramCredentialsRequest DescribeClientQuotasRequest AlterClientQuotasRequest
}
