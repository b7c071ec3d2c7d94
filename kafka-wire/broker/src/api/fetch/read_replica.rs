//! Lets a consumer read from a replica in its own rack (KIP-392). All replicas share the leader's log.

use kafka_wire::ApiVersion;
use kafka_wire::messages::fetch::{FetchRequest, FetchTopic};
use kafka_wire::server::Context;

use crate::metadata::partition::{NO_LEADER, Partition};
use crate::metadata::state::State;

/// The first version of Fetch that has the client's rack.
const RACK: ApiVersion = 11;

/// Returns the node id to use in the leadership check: normally this node's id. If this node is a
/// follower that may serve the fetch, returns the leader's id so that the check passes.
pub(super) fn acting_node(state: &State, context: &Context, partition: &Partition) -> i32 {
    let node = state.nodes.of(context);
    let follows = partition.leader != NO_LEADER && partition.replicas.contains(&node);
    if state.nodes.selects_by_rack && context.version() >= RACK && follows {
        partition.leader
    } else {
        node
    }
}

/// Returns the preferred read replica that the leader redirects a consumer to, if any.
pub(super) fn preferred(
    state: &State,
    context: &Context,
    request: &FetchRequest,
    topic: &FetchTopic,
    index: i32,
) -> Option<i32> {
    if !state.nodes.selects_by_rack {
        return None;
    }
    let name = state.topics.name(&topic.topic, topic.topic_id).ok()?;
    let partition = state.topics.partition(name, index).ok()?;

    let is_consumer = request.replica_id < 0 && request.replica_state.replica_id < 0;
    let is_near = |id: i32| {
        let node = state.nodes.get(id).filter(|node| node.is_running);
        node.is_some_and(|node| node.rack.as_ref() == Some(&request.rack_id))
    };

    let leads = state.nodes.of(context) == partition.leader;
    if !leads || !is_consumer || is_near(partition.leader) {
        return None;
    }
    partition.replicas.iter().copied().find(|id| is_near(*id))
}
