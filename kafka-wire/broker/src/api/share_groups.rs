//! Share group membership requests, and share group support for ListGroups and DeleteGroups.

use kafka_coordinator::shares::{ShareGroups, ShareService};
use kafka_coordinator::transactions::OFFSETS_TOPIC;
use kafka_wire::messages::list_groups::ListedGroup;
use kafka_wire::messages::share_group_describe::DescribedGroup;
use kafka_wire::messages::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};

use super::with_default_message;
use crate::access::authorizer::Operation::{self, Delete, Describe, Read};
use crate::access::authorizer::Target;
use crate::broker::Broker;
use crate::coordinators::{share_settings, subscribe};
use crate::metadata::topics::Topic;
use crate::runtime::distinct::distinct;
use crate::runtime::sync::map_concurrently;

/// The number of share groups that a request processes concurrently. The groups only wait for their
/// coordinators' writes, which share group commits, so this limit bounds memory, not store calls.
pub(super) const MAX_CONCURRENT_GROUPS: usize = 128;

handles!(ShareGroupHeartbeatRequest => heartbeat);
handles!(ShareGroupDescribeRequest => describe);

/// Checks that the client may perform `operation` on a group, and that this node is its
/// coordinator.
pub(super) async fn admit(
    broker: &Broker,
    context: &Context,
    operation: Operation,
    id: &str,
) -> Result<ShareService<ShareGroups>, ErrorCode> {
    broker.state().permissions.check(context, operation, Target::Group(id))?;
    broker.0.groups.ensure_topic().await?;
    broker.state().check_coordinator(context, OFFSETS_TOPIC, id)?;
    broker.0.shares.groups.of(id).await
}

/// Checks that `id` is an existing share group or an unused group id. For an unused id, also
/// creates the `__share_group_state` topic if it is missing.
pub(super) async fn prepare_group(broker: &Broker, id: &str) -> Result<(), Refused> {
    let shares = &broker.0.shares;
    if shares.members(id).await?.is_some() {
        return Ok(());
    }
    if broker.0.groups.of(id).await?.with(|groups, _| groups.summary(id)).is_some() {
        return Err(Refused::new(ErrorCode::GROUP_ID_NOT_FOUND, "the group is not a share group"));
    }
    Ok(shares.partitions.ensure_topic().await?)
}

/// Checks that the share group `id` already exists, or that creating it would not exceed the group
/// limit. Do not await between this check and creating the group, because concurrent requests could
/// then all pass the check.
pub(super) fn check_group_limit(
    broker: &Broker,
    coordinator: &ShareService<ShareGroups>,
    id: &str,
) -> Result<(), Refused> {
    if coordinator.with(|groups, _| groups.members(id))?.is_some() {
        return Ok(());
    }
    let services = broker.0.shares.groups.services();
    let counts =
        services.iter().filter_map(|service| service.with(|groups, _| groups.list().len()).ok());
    if counts.sum::<usize>() >= broker.storage().limits.max_groups {
        let text = "the broker has reached its share group limit";
        return Err(Refused::new(ErrorCode::GROUP_MAX_SIZE_REACHED, text));
    }
    Ok(())
}

/// Fails with `code` if `id` is a share group. Used by requests for other group types.
pub(super) async fn reject_share_group(
    broker: &Broker,
    context: &Context,
    id: &str,
    code: ErrorCode,
) -> Result<(), ErrorCode> {
    // Skip the check for an unauthorized client, so that it cannot learn that the group exists. The
    // group coordinator will reject its request.
    let may_describe = || broker.state().permissions.allows(context, Describe, Target::Group(id));
    let shares = &broker.0.shares;
    if shares.are_in_use() && may_describe() && Box::pin(shares.members(id)).await?.is_some() {
        return Err(code);
    }
    Ok(())
}

async fn heartbeat(
    broker: &Broker,
    request: ShareGroupHeartbeatRequest,
    context: &Context,
) -> Result<ShareGroupHeartbeatResponse, Refused> {
    let groups =
        admit(broker, context, Read, &request.group_id).await.map_err(with_default_message)?;
    for topic in request.subscribed_topic_names.iter().flatten() {
        broker
            .state()
            .permissions
            .check(context, Describe, Target::Topic(topic))
            .map_err(with_default_message)?;
    }
    if request.member_epoch == 0 {
        prepare_group(broker, &request.group_id).await?;
        check_group_limit(broker, &groups, &request.group_id)?;
    }

    let host = format!("/{}", context.peer().ip().to_canonical());
    let client = (context.client_id().unwrap_or_default(), host.as_str());
    let response = groups.call(|groups, now| {
        // The client retries, and then creates a new group.
        if request.member_epoch == 0 && broker.0.shares.is_deleting(&request.group_id) {
            return Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS);
        }
        let state = broker.state();
        let settings = share_settings(&state, &request.group_id);
        let topic_named = |name: &str| state.topics.get(name).ok().map(Topic::for_groups);
        groups.heartbeat(now, client, &request, &settings, topic_named)
    });
    let response = response.await?.map_err(with_default_message)?;

    // Record the current partitions, so that any added later are recognized as new.
    if let Some(assignment) = &response.assignment {
        let group = &request.group_id;
        let topics = assignment.topic_partitions.iter();
        let topics = topics.map(|topic| topic.topic_id).collect();
        let partitions = broker.0.shares.partitions.of(group).await?;
        partitions
            .call(|partitions, _| subscribe(partitions, &broker.state(), group, topics))
            .await?;
    }
    Ok(response)
}

async fn describe(
    broker: &Broker,
    request: ShareGroupDescribeRequest,
    context: &Context,
) -> Result<ShareGroupDescribeResponse, Refused> {
    let ids: Vec<_> = distinct(&request.group_ids, |id| id).collect();
    let groups = map_concurrently(MAX_CONCURRENT_GROUPS, ids, |id| async move {
        match describe_one(broker, context, id).await {
            Ok(group) => {
                let is_requested = request.include_authorized_operations;
                let operations =
                    broker.state().permissions.operations(context, Target::Group(id), is_requested);
                DescribedGroup { authorized_operations: operations, ..group }
            }
            Err(code) => {
                let Refused { code: error_code, message: error_message } =
                    with_default_message(code);
                DescribedGroup {
                    group_id: id.clone(),
                    error_code,
                    error_message,
                    ..Default::default()
                }
            }
        }
    });
    Ok(ShareGroupDescribeResponse { groups: groups.await, ..Default::default() })
}

async fn describe_one(
    broker: &Broker,
    context: &Context,
    id: &str,
) -> Result<DescribedGroup, ErrorCode> {
    let groups = admit(broker, context, Describe, id).await?;
    let name_of = |id| broker.state().topics.name(&KafkaString::new(), id).ok().cloned();
    let group = groups.call(|groups, _| groups.describe(id, name_of)).await?;
    let group = group.ok_or(ErrorCode::GROUP_ID_NOT_FOUND)?;

    for topic in group.members.iter().flat_map(|member| &member.assignment.topic_partitions) {
        broker.state().permissions.check(context, Describe, Target::Topic(&topic.topic_name))?;
    }
    Ok(group)
}

/// Lists the share groups on this node that match the request's filters.
pub(super) async fn list(
    broker: &Broker,
    request: &ListGroupsRequest,
    context: &Context,
) -> Result<Vec<ListedGroup>, ErrorCode> {
    let passes = |filter: &[KafkaString], value: &str| {
        filter.is_empty() || filter.iter().any(|entry| entry.trim().eq_ignore_ascii_case(value))
    };
    let mut listed = Vec::new();
    if !passes(&request.types_filter, "share") {
        return Ok(listed);
    }
    let states =
        ["Empty", "Stable"].map(|state| passes(&request.states_filter, state).then_some(state));

    let coordinators = &broker.0.shares.groups;
    for index in coordinators.indexes() {
        let list = |groups: &mut ShareGroups, _| {
            for (id, members) in groups.list() {
                let [empty, stable] = states;
                let Some(state) = (if members == 0 { empty } else { stable }) else { continue };
                listed.push(ListedGroup {
                    group_id: id.clone(),
                    protocol_type: "share".into(),
                    group_state: state.into(),
                    group_type: "share".into(),
                    ..Default::default()
                });
            }
        };
        let done = coordinators.get(index).await?.call(list).await;
        done.map_err(|_| ErrorCode::COORDINATOR_LOAD_IN_PROGRESS)?;
    }

    // Describe permission on the cluster makes all groups visible.
    let state = broker.state();
    let may_see = |target| state.permissions.allows(context, Describe, target);
    let is_listed = |id: &str| {
        let may_see_group = state.permissions.allows(context, Describe, Target::Group(id));
        (may_see_group || may_see(Target::Cluster))
            && state.check_coordinator(context, OFFSETS_TOPIC, id).is_ok()
    };
    listed.retain(|group| is_listed(&group.group_id));
    Ok(listed)
}

/// Deletes an empty share group. Its partition state is deleted first, so that a recreated group
/// cannot inherit it. No member can join in between, because the deletion would then be rejected
/// with the offsets already gone.
pub(super) async fn delete(broker: &Broker, context: &Context, id: &str) -> Result<(), ErrorCode> {
    let groups = admit(broker, context, Delete, id).await?;
    let shares = &broker.0.shares;
    let deletion = groups
        .call(|groups, _| require_empty(groups.members(id)).map(|()| shares.begin_deletion(id)));
    let _deletion = deletion.await??;

    let partitions = shares.partitions.of(id).await?;
    partitions.call(|partitions, _| partitions.delete(id, |_| true)).await?;
    groups.call(|groups, _| groups.delete(id)).await?
}

pub(super) async fn check_empty(broker: &Broker, id: &str) -> Result<(), ErrorCode> {
    require_empty(broker.0.shares.members(id).await?)
}

fn require_empty(members: Option<usize>) -> Result<(), ErrorCode> {
    match members {
        None => Err(ErrorCode::GROUP_ID_NOT_FOUND),
        Some(0) => Ok(()),
        Some(_) => Err(ErrorCode::NON_EMPTY_GROUP),
    }
}
