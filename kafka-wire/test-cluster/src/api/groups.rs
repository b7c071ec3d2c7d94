//! The requests of the group coordinator: who may send them, and to which node.

use kafka_coordinator::Producer;
use kafka_coordinator::groups::{Client, GroupRequest, GroupResponse, Resource};
use kafka_coordinator::transactions::{OFFSETS_TOPIC, Protocol, Write};
use kafka_wire::messages::*;
use kafka_wire::server::{Context, Handle, Reply};
use kafka_wire::{ErrorCode, Request};
use tokio::sync::oneshot;

use super::node;
use crate::acls::Operation::{self, Delete, Describe, Read};
use crate::acls::Target;
use crate::broker::{Broker, State};

/// Each request, with the operations that it needs on its groups and on its topics.
macro_rules! group_apis {
    ($($request:ty: $on_group:expr, $on_topic:expr;)*) => {$(
        impl Handle<$request> for Broker {
            async fn handle(&self, request: $request, context: &Context) -> Reply<<$request as Request>::Response> {
                let answer = self.change(|state| ask(state, request.into(), context, $on_group, $on_topic));
                let response = answer.await.map_err(|_| ErrorCode::NOT_COORDINATOR)?;
                Ok(<$request as Request>::Response::try_from(response)?.into())
            }
        }
    )*};
}

group_apis! {
    JoinGroupRequest: Read, Describe;
    SyncGroupRequest: Read, Describe;
    HeartbeatRequest: Read, Describe;
    LeaveGroupRequest: Read, Describe;
    ConsumerGroupHeartbeatRequest: Read, Describe;
    ConsumerGroupDescribeRequest: Describe, Describe;
    OffsetCommitRequest: Read, Read;
    TxnOffsetCommitRequest: Read, Read;
    OffsetFetchRequest: Describe, Describe;
    OffsetDeleteRequest: Delete, Read;
    ListGroupsRequest: Describe, Describe;
    DescribeGroupsRequest: Describe, Describe;
    DeleteGroupsRequest: Delete, Describe;
}

fn ask(
    state: &mut State,
    request: GroupRequest,
    context: &Context,
    on_group: Operation,
    on_topic: Operation,
) -> oneshot::Receiver<GroupResponse> {
    // Whoever may describe the cluster sees all groups in the list.
    let mut sees_all = false;
    let mut in_transaction = Ok(());
    match &request {
        GroupRequest::ListGroups(_) => {
            sees_all = state.acls.check(context, Describe, Target::Cluster).is_ok()
        }
        other => {
            state.need_topic(OFFSETS_TOPIC);
            if let GroupRequest::TxnOffsetCommit(commit) = other {
                in_transaction = verify(state, commit, context);
            }
        }
    }
    let now = state.now();
    let State { groups, topics, acls, .. } = state;
    let admit = |resource: Resource<'_>| match resource {
        Resource::Group(id) => {
            if !sees_all {
                acls.check(context, on_group, Target::Group(id))?;
            }
            topics.check_coordinator(node(context), OFFSETS_TOPIC, id)
        }
        Resource::Topic(name) => acls.check(context, on_topic, Target::Topic(name)),
        Resource::Transaction { .. } => in_transaction,
        _ => Ok(()),
    };
    let (ticket, answer) = oneshot::channel();
    let host = format!("/{}", context.peer().ip());
    let client = Client::new(context.client_id().unwrap_or_default(), &host).with_admit(&admit);
    groups.handle(now, ticket, &client, context.version(), request);
    answer
}

/// Checks that the offsets belong to an open transaction, or adds them to it.
fn verify(
    state: &mut State,
    request: &TxnOffsetCommitRequest,
    context: &Context,
) -> Result<(), ErrorCode> {
    let (transactional_id, group) = (&*request.transactional_id, &*request.group_id);
    state.acls.check(context, Operation::Write, Target::Transaction(transactional_id))?;
    state.acls.check(context, Read, Target::Group(group))?;
    state.topics.check_coordinator(node(context), OFFSETS_TOPIC, group)?;
    let write = Write {
        transactional_id,
        producer: Producer { id: request.producer_id, epoch: request.producer_epoch },
        topic: OFFSETS_TOPIC,
        partition: state.topics.home_of(OFFSETS_TOPIC, group),
        protocol: Protocol::of_txn_offset_commit(context.version()),
    };
    state.verify(&write, context.version() >= 4)
}
