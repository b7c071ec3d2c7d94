//! DescribeCluster.

use kafka_wire::ErrorCode;
use kafka_wire::messages::describe_cluster::*;
use kafka_wire::server::{Context, Refused};

use super::with_default_message;
use crate::access::authorizer::Target;
use crate::metadata::state::State;

/// The endpoint type that requests the brokers.
const BROKERS: i8 = 1;
/// The endpoint type that requests the controllers.
const CONTROLLERS: i8 = 2;

reads!(DescribeClusterRequest => respond);

fn respond(
    state: &State,
    request: DescribeClusterRequest,
    context: &Context,
) -> Result<DescribeClusterResponse, Refused> {
    match request.endpoint_type {
        BROKERS => {}
        CONTROLLERS => return Err(with_default_message(ErrorCode::MISMATCHED_ENDPOINT_TYPE)),
        _ => return Err(with_default_message(ErrorCode::UNSUPPORTED_ENDPOINT_TYPE)),
    }
    let nodes =
        state.nodes.all.iter().filter(|node| node.is_running || request.include_fenced_brokers);
    let brokers = nodes.map(|node| DescribeClusterBroker {
        broker_id: node.id,
        host: node.endpoint(context).host.clone(),
        port: node.endpoint(context).port.into(),
        rack: node.rack.clone(),
        is_fenced: !node.is_running,
        ..Default::default()
    });
    let is_requested = request.include_cluster_authorized_operations;
    Ok(DescribeClusterResponse {
        cluster_id: state.start.cluster_id.clone(),
        controller_id: state.nodes.controller(),
        brokers: brokers.collect(),
        cluster_authorized_operations: state.permissions.operations(
            context,
            Target::Cluster,
            is_requested,
        ),
        ..Default::default()
    })
}
