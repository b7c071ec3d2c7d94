//! The requests that this broker supports, and who answers each.

use std::sync::Arc;
use std::time::Duration;

use kafka_wire::messages::*;
use kafka_wire::server::{Answer, Context, Handle, Limits, Refused, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage};

use crate::api::{
    cluster, configs, consumer_groups, delete_records, fetch, groups, list_offsets, metadata,
    offsets, produce, topics,
};
use crate::broker::{Broker, CLUSTER_ID, NODE_ID};
use crate::groups::{Client, kept};

#[derive(Debug, KafkaMessage)]
#[kafka(requests)]
pub(crate) enum Request {
    ApiVersions(ApiVersionsRequest),
    SaslHandshake(SaslHandshakeRequest),
    SaslAuthenticate(SaslAuthenticateRequest),
    Metadata(MetadataRequest),
    DescribeCluster(DescribeClusterRequest),
    FindCoordinator(FindCoordinatorRequest),
    CreateTopics(CreateTopicsRequest),
    DeleteTopics(DeleteTopicsRequest),
    CreatePartitions(CreatePartitionsRequest),
    DescribeConfigs(DescribeConfigsRequest),
    IncrementalAlterConfigs(IncrementalAlterConfigsRequest),
    Produce(ProduceRequest),
    Fetch(Box<FetchRequest>),
    ListOffsets(ListOffsetsRequest),
    DeleteRecords(DeleteRecordsRequest),
    InitProducerId(InitProducerIdRequest),
    JoinGroup(Box<JoinGroupRequest>),
    SyncGroup(Box<SyncGroupRequest>),
    Heartbeat(HeartbeatRequest),
    LeaveGroup(LeaveGroupRequest),
    ConsumerGroupHeartbeat(Box<ConsumerGroupHeartbeatRequest>),
    OffsetCommit(OffsetCommitRequest),
    OffsetFetch(OffsetFetchRequest),
    ListGroups(ListGroupsRequest),
    DescribeGroups(DescribeGroupsRequest),
    ConsumerGroupDescribe(ConsumerGroupDescribeRequest),
    DeleteGroups(DeleteGroupsRequest),
    OffsetDelete(OffsetDeleteRequest),
}

/// Creates the server for a broker.
pub(crate) fn server(broker: &Arc<Broker>) -> Server {
    let given = &broker.settings.limits;
    let mut limits = Limits::default();
    limits.max_connections = given.max_connections;
    limits.max_connections_per_ip = given.max_connections_per_address;
    limits.socket_request_max_bytes = given.max_request_bytes;
    limits.queued_max_request_bytes =
        given.max_queued_bytes.max(given.max_request_bytes.saturating_add(4));
    limits.request_memory = Some(given.max_request_memory);
    limits.shutdown_grace = Duration::from_secs(5);
    let server = Server::from_arc::<Request, _>(Arc::clone(broker))
        .with_limits(limits)
        .with_identity(CLUSTER_ID, NODE_ID);
    match broker.settings.sasl.mechanisms() {
        Some(mechanisms) => server.with_sasl(mechanisms),
        None => server,
    }
}

fn client(context: &Context) -> Client {
    Client { id: context.client_id().map(kept), host: context.peer().ip().to_string() }
}

/// Waits for the other members of a group, unless the connection ends first.
async fn while_connected<R>(
    context: &Context,
    answer: impl Future<Output = Result<R, Refused>>,
) -> Reply<R> {
    tokio::select! {
        biased;
        answer = answer => answer.map(Answer::now),
        () = context.closed() => Err(ErrorCode::NOT_COORDINATOR.into()),
    }
}

impl Handle<MetadataRequest> for Broker {
    async fn handle(&self, request: MetadataRequest, context: &Context) -> Reply<MetadataResponse> {
        Ok(Answer::now(metadata::answer(self, &request, context.version())))
    }
}

impl Handle<DescribeClusterRequest> for Broker {
    async fn handle(
        &self,
        request: DescribeClusterRequest,
        _: &Context,
    ) -> Reply<DescribeClusterResponse> {
        Ok(Answer::now(cluster::describe(self, &request)?))
    }
}

impl Handle<FindCoordinatorRequest> for Broker {
    async fn handle(
        &self,
        request: FindCoordinatorRequest,
        context: &Context,
    ) -> Reply<FindCoordinatorResponse> {
        Ok(Answer::now(cluster::coordinators(self, &request, context.version())))
    }
}

impl Handle<CreateTopicsRequest> for Broker {
    async fn handle(
        &self,
        request: CreateTopicsRequest,
        _: &Context,
    ) -> Reply<CreateTopicsResponse> {
        Ok(Answer::now(topics::create(self, &request)))
    }
}

impl Handle<DeleteTopicsRequest> for Broker {
    async fn handle(
        &self,
        request: DeleteTopicsRequest,
        _: &Context,
    ) -> Reply<DeleteTopicsResponse> {
        Ok(Answer::now(topics::delete(self, &request)))
    }
}

impl Handle<CreatePartitionsRequest> for Broker {
    async fn handle(
        &self,
        request: CreatePartitionsRequest,
        _: &Context,
    ) -> Reply<CreatePartitionsResponse> {
        Ok(Answer::now(topics::create_partitions(self, &request)))
    }
}

impl Handle<DescribeConfigsRequest> for Broker {
    async fn handle(
        &self,
        request: DescribeConfigsRequest,
        _: &Context,
    ) -> Reply<DescribeConfigsResponse> {
        Ok(Answer::now(configs::describe(self, &request)))
    }
}

impl Handle<IncrementalAlterConfigsRequest> for Broker {
    async fn handle(
        &self,
        request: IncrementalAlterConfigsRequest,
        _: &Context,
    ) -> Reply<IncrementalAlterConfigsResponse> {
        Ok(Answer::now(configs::alter(self, &request)))
    }
}

impl Handle<ProduceRequest> for Broker {
    async fn handle(&self, request: ProduceRequest, context: &Context) -> Reply<ProduceResponse> {
        Ok(Answer::now(
            produce::answer(self, context.peer().ip(), &request, context.version()).await,
        ))
    }
}

impl Handle<FetchRequest> for Broker {
    async fn handle(&self, request: FetchRequest, context: &Context) -> Reply<FetchResponse> {
        Ok(Answer::now(fetch::answer(self, &request, context).await))
    }
}

impl Handle<ListOffsetsRequest> for Broker {
    async fn handle(
        &self,
        request: ListOffsetsRequest,
        context: &Context,
    ) -> Reply<ListOffsetsResponse> {
        Ok(Answer::now(
            list_offsets::answer(self, context.peer().ip(), &request, context.version()).await,
        ))
    }
}

impl Handle<DeleteRecordsRequest> for Broker {
    async fn handle(
        &self,
        request: DeleteRecordsRequest,
        _: &Context,
    ) -> Reply<DeleteRecordsResponse> {
        Ok(Answer::now(delete_records::answer(self, &request)))
    }
}

impl Handle<InitProducerIdRequest> for Broker {
    async fn handle(
        &self,
        request: InitProducerIdRequest,
        _: &Context,
    ) -> Reply<InitProducerIdResponse> {
        Ok(Answer::now(produce::init_producer_id(self, &request)?))
    }
}

impl Handle<JoinGroupRequest> for Broker {
    async fn handle(
        &self,
        request: JoinGroupRequest,
        context: &Context,
    ) -> Reply<JoinGroupResponse> {
        while_connected(context, groups::join(self, &client(context), &request, context.version()))
            .await
    }
}

impl Handle<SyncGroupRequest> for Broker {
    async fn handle(
        &self,
        request: SyncGroupRequest,
        context: &Context,
    ) -> Reply<SyncGroupResponse> {
        while_connected(context, groups::sync(self, &request)).await
    }
}

impl Handle<HeartbeatRequest> for Broker {
    async fn handle(&self, request: HeartbeatRequest, _: &Context) -> Reply<HeartbeatResponse> {
        Ok(Answer::now(groups::heartbeat(self, &request)))
    }
}

impl Handle<LeaveGroupRequest> for Broker {
    async fn handle(
        &self,
        request: LeaveGroupRequest,
        context: &Context,
    ) -> Reply<LeaveGroupResponse> {
        Ok(Answer::now(groups::leave(self, &request, context.version())))
    }
}

impl Handle<ConsumerGroupHeartbeatRequest> for Broker {
    async fn handle(
        &self,
        request: ConsumerGroupHeartbeatRequest,
        context: &Context,
    ) -> Reply<ConsumerGroupHeartbeatResponse> {
        Ok(Answer::now(consumer_groups::heartbeat(self, &client(context), &request)?))
    }
}

impl Handle<OffsetCommitRequest> for Broker {
    async fn handle(
        &self,
        request: OffsetCommitRequest,
        _: &Context,
    ) -> Reply<OffsetCommitResponse> {
        Ok(Answer::now(offsets::commit(self, &request)))
    }
}

impl Handle<OffsetFetchRequest> for Broker {
    async fn handle(
        &self,
        request: OffsetFetchRequest,
        context: &Context,
    ) -> Reply<OffsetFetchResponse> {
        Ok(Answer::now(offsets::fetch(self, &request, context.version())))
    }
}

impl Handle<ListGroupsRequest> for Broker {
    async fn handle(&self, request: ListGroupsRequest, _: &Context) -> Reply<ListGroupsResponse> {
        Ok(Answer::now(groups::list(self, &request)))
    }
}

impl Handle<DescribeGroupsRequest> for Broker {
    async fn handle(
        &self,
        request: DescribeGroupsRequest,
        context: &Context,
    ) -> Reply<DescribeGroupsResponse> {
        Ok(Answer::now(groups::describe(self, &request, context.version())))
    }
}

impl Handle<ConsumerGroupDescribeRequest> for Broker {
    async fn handle(
        &self,
        request: ConsumerGroupDescribeRequest,
        _: &Context,
    ) -> Reply<ConsumerGroupDescribeResponse> {
        Ok(Answer::now(consumer_groups::describe(self, &request)))
    }
}

impl Handle<DeleteGroupsRequest> for Broker {
    async fn handle(
        &self,
        request: DeleteGroupsRequest,
        _: &Context,
    ) -> Reply<DeleteGroupsResponse> {
        Ok(Answer::now(groups::delete(self, &request)))
    }
}

impl Handle<OffsetDeleteRequest> for Broker {
    async fn handle(
        &self,
        request: OffsetDeleteRequest,
        _: &Context,
    ) -> Reply<OffsetDeleteResponse> {
        Ok(Answer::now(offsets::delete(self, &request)))
    }
}
