//! ListConfigResources.

use kafka_wire::messages::list_config_resources::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};

use crate::access::authorizer::{Operation, Target};
use crate::configs::Resource;
use crate::metadata::state::State;

reads!(ListConfigResourcesRequest => respond);

fn respond(
    state: &State,
    request: ListConfigResourcesRequest,
    context: &Context,
) -> Result<ListConfigResourcesResponse, Refused> {
    state.permissions.check(context, Operation::DescribeConfigs, Target::Cluster)?;
    let types = &request.resource_types;
    if types.iter().any(|number| Resource::of(*number).is_err()) {
        return Err(ErrorCode::UNSUPPORTED_VERSION.into());
    }
    // Version 0 lists only client metrics subscriptions.
    let resources = Resource::ALL.into_iter().filter(|resource| match context.version() {
        0 => *resource == Resource::ClientMetrics,
        _ => types.is_empty() || types.contains(&(*resource as i8)),
    });
    let listed = resources.flat_map(|resource| {
        let names: Vec<KafkaString> = match resource {
            Resource::Topic => state.topics.by_name.keys().cloned().collect(),
            Resource::Broker | Resource::Logger => {
                state.nodes.running().map(|node| node.id.to_string().into()).collect()
            }
            _ => state.configs.names(resource).into_iter().cloned().collect(),
        };
        names.into_iter().map(move |resource_name| ConfigResource {
            resource_name,
            resource_type: resource as i8,
            ..Default::default()
        })
    });
    Ok(ListConfigResourcesResponse { config_resources: listed.collect(), ..Default::default() })
}
