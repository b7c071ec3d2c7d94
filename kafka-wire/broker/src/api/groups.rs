//! Routes group requests to the coordinator that owns the group.

use std::mem::take;

use kafka_coordinator::Producer;
use kafka_coordinator::groups::{GroupRequest, GroupResponse};
use kafka_coordinator::transactions::{OFFSETS_TOPIC, Protocol, Write, txn_offset_commit_error};
use kafka_wire::messages::*;
use kafka_wire::server::{Context, Handle, Refused, Reply};
use kafka_wire::{ApiVersion, ErrorCode, Request};

use super::delegation::check_form;
use super::fan_out::by_partition;
use super::share_groups::{self, MAX_CONCURRENT_GROUPS, reject_share_group};
use super::transactions::verify;
use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::runtime::sync::map_concurrently;

/// The first LeaveGroup version that has a list of members.
const SEVERAL_MEMBERS: ApiVersion = 3;

/// Implements handlers for requests that name a single group. With `Request => CODE`, the handler
/// fails with `CODE` if the group is a share group.
macro_rules! for_one {
    ($($request:ty $(=> $code:ident)?),*) => {$(
        impl Handle<$request> for Broker {
            async fn handle(&self, request: $request, context: &Context) -> Reply<<$request as Request>::Response> {
                self.respond_under_lease(context);
                $(reject_share_group(self, context, &request.group_id, ErrorCode::$code).await?;)?
                self.0.groups.of(&request.group_id).await?.handle(request, context).await
            }
        }
    )*};
}

for_one!(
    JoinGroupRequest => INCONSISTENT_GROUP_PROTOCOL,
    ConsumerGroupHeartbeatRequest => GROUP_ID_NOT_FOUND,
    OffsetCommitRequest => GROUP_ID_NOT_FOUND,
    OffsetDeleteRequest
);

/// Implements a handler that responds with `$code` while the coordinator is loading, which it does
/// after every failed write. `COORDINATOR_LOAD_IN_PROGRESS` would end the member's consumer.
macro_rules! for_member {
    ($request:ty => $response:ident, $code:ident) => {
        impl Handle<$request> for Broker {
            async fn handle(&self, request: $request, context: &Context) -> Reply<$response> {
                self.respond_under_lease(context);
                match self.0.groups.of(&request.group_id).await {
                    Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS) => {
                        Ok($response { error_code: ErrorCode::$code, ..Default::default() }.into())
                    }
                    groups => groups?.handle(request, context).await,
                }
            }
        }
    };
}

// Kafka also acknowledges heartbeats while it loads.
for_member!(HeartbeatRequest => HeartbeatResponse, NONE);
for_member!(SyncGroupRequest => SyncGroupResponse, REBALANCE_IN_PROGRESS);

/// Defines the handler for a request that names several groups. The handler splits the request's
/// `$asked` list by coordinator, and merges the results into the response's `$answered` list.
macro_rules! for_several {
    ($name:ident: $request:ty, $request_field:ident => $response_field:ident, $id:expr) => {
        pub(super) async fn $name(
            broker: &Broker,
            mut request: $request,
            context: &Context,
        ) -> Result<<$request as Request>::Response, Refused> {
            broker.0.groups.ensure_topic().await?;
            let parts = by_partition(
                &broker.state(),
                OFFSETS_TOPIC,
                take(&mut request.$request_field),
                $id,
            );

            let mut response = <$request as Request>::Response::default();
            for (index, part) in parts {
                let mut request = request.clone();
                request.$request_field = part;
                let mut part_response: <$request as Request>::Response =
                    call_coordinator(broker, index, request.into(), context).await?;
                response.$response_field.append(&mut part_response.$response_field);
            }
            Ok(response)
        }
    };
}

for_several!(describe: DescribeGroupsRequest, groups => groups, |id| id);
for_several!(describe_consumers: ConsumerGroupDescribeRequest, group_ids => groups, |id| id);
for_several!(delete_others: DeleteGroupsRequest, groups_names => results, |id| id);
for_several!(fetch_offsets: OffsetFetchRequest, groups => groups, |group| &group.group_id);

/// Implements a handler that describes groups. If the client requests its authorized operations,
/// the coordinator reports every operation as allowed. The handler therefore removes the operations
/// that the client may not perform.
macro_rules! describes {
    ($request:ty => $describe:ident) => {
        handles!($request => async |broker: &Broker, request, context| {
            let mut response = $describe(broker, request, context).await?;
            let state = broker.state();
            for group in &mut response.groups {
                let is_shown = group.authorized_operations != i32::MIN;
                let target = Target::Group(&group.group_id);
                group.authorized_operations = state.permissions.operations(context, target, is_shown);
            }
            Ok::<_, Refused>(response)
        });
    };
}

describes!(DescribeGroupsRequest => describe);
describes!(ConsumerGroupDescribeRequest => describe_consumers);
handles!(DeleteGroupsRequest => delete);
handles!(ListGroupsRequest => list);

impl Handle<LeaveGroupRequest> for Broker {
    async fn handle(
        &self,
        request: LeaveGroupRequest,
        context: &Context,
    ) -> Reply<LeaveGroupResponse> {
        self.respond_under_lease(context);
        let member = ("member_id", !request.member_id.is_empty());
        check_form(context, member, ("members", !request.members.is_empty()), SEVERAL_MEMBERS)?;
        self.0.groups.of(&request.group_id).await?.handle(request, context).await
    }
}

impl Handle<TxnOffsetCommitRequest> for Broker {
    async fn handle(
        &self,
        request: TxnOffsetCommitRequest,
        context: &Context,
    ) -> Reply<TxnOffsetCommitResponse> {
        self.respond_under_lease(context);
        let target = Target::Transaction(&request.transactional_id);
        self.state().permissions.check(context, Operation::Write, target)?;

        reject_share_group(self, context, &request.group_id, ErrorCode::GROUP_ID_NOT_FOUND).await?;
        let groups = self.0.groups.of(&request.group_id).await?;
        let id = request.transactional_id.clone();
        let group = request.group_id.clone();
        let producer = Producer { id: request.producer_id, epoch: request.producer_epoch };
        groups
            .commit_offsets(request, context, verify_offsets(self, context, &id, &group, producer))
            .await
    }
}

async fn call_coordinator<R: TryFrom<GroupResponse, Error = ErrorCode>>(
    broker: &Broker,
    index: i32,
    request: GroupRequest,
    context: &Context,
) -> Result<R, ErrorCode> {
    broker.0.groups.get(index).await?.call(request, context).await?.try_into()
}

/// Deletes groups. An id that the group coordinator does not know is retried as a share group.
async fn delete(
    broker: &Broker,
    request: DeleteGroupsRequest,
    context: &Context,
) -> Result<DeleteGroupsResponse, Refused> {
    let mut response = delete_others(broker, request, context).await?;
    let results = response.results.iter_mut().collect();
    let deletions = map_concurrently(MAX_CONCURRENT_GROUPS, results, |result| async move {
        if result.error_code == ErrorCode::GROUP_ID_NOT_FOUND && broker.0.shares.are_in_use() {
            let deleted = share_groups::delete(broker, context, &result.group_id).await;
            result.error_code = ErrorCode::of(&deleted);
        }
    });
    deletions.await;
    Ok(response)
}

/// Collects this node's groups from all coordinators.
async fn list(
    broker: &Broker,
    request: ListGroupsRequest,
    context: &Context,
) -> Result<ListGroupsResponse, Refused> {
    let mut response = ListGroupsResponse::default();
    for index in broker.0.groups.indexes() {
        let mut part: ListGroupsResponse =
            call_coordinator(broker, index, request.clone().into(), context).await?;
        if part.error_code.is_error() {
            return Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS.into());
        }
        response.groups.append(&mut part.groups);
    }
    response.groups.extend(share_groups::list(broker, &request, context).await?);
    response.groups.sort_unstable_by(|a, b| a.group_id.cmp(&b.group_id));
    Ok(response)
}

/// Checks that the group's offsets partition is part of the producer's open transaction. Newer
/// request versions add the partition to the transaction implicitly.
async fn verify_offsets(
    broker: &Broker,
    context: &Context,
    transactional_id: &str,
    group: &str,
    producer: Producer,
) -> Result<(), ErrorCode> {
    let partition = {
        let state = broker.state();
        state.permissions.check(context, Operation::Read, Target::Group(group))?;
        state.check_coordinator(context, OFFSETS_TOPIC, group)?;
        state.topics.partition_of(OFFSETS_TOPIC, group)
    };

    let protocol = Protocol::of_txn_offset_commit(context.version());
    let write = Write { transactional_id, producer, topic: OFFSETS_TOPIC, partition, protocol };
    let result: Result<(), _> = verify(broker, &[write]).await.into_iter().collect();
    result.map_err(|code| txn_offset_commit_error(code, context.version()))
}
