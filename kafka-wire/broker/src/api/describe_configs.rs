//! DescribeConfigs.

use std::collections::HashSet;

use kafka_wire::messages::describe_configs::*;
use kafka_wire::server::{Context, Refused};

use super::{error_of, invalid_request};
use crate::access::authorizer::{Operation, Target};
use crate::configs::{ConfigDescription, Resource};
use crate::metadata::state::State;
use crate::metadata::topics::check_name;

/// The fixed cost of each described config or synonym, in bytes. It counts against the request's
/// memory limit, in addition to the name and value.
const ENTRY_OVERHEAD: usize = 16;

reads!(DescribeConfigsRequest => respond);

/// Describes the configs of the requested resources, within the request's memory limit.
///
/// The first description of each topic or node is exempt from the limit, because the number of
/// topics and nodes already bounds their total size.
fn respond(
    state: &State,
    request: DescribeConfigsRequest,
    context: &Context,
) -> Result<DescribeConfigsResponse, Refused> {
    let mut budget = context.memory_limit();
    let mut seen = HashSet::new();
    let results = request.resources.iter().map(|resource| {
        let number = resource.resource_type;
        let name = &resource.resource_name;
        let is_bounded = matches!(Resource::of(number), Ok(Resource::Topic | Resource::Broker))
            && seen.insert((number, name));
        let mut configs = match is_bounded || budget > 0 {
            true => describe(state, context, resource, request.include_synonyms),
            false => Err(invalid_request("the response is too large; request fewer resources")),
        };

        let described = configs.as_mut().map_or_default(std::mem::take);
        if !is_bounded {
            budget = budget.saturating_sub(described.iter().map(bytes).sum());
        }
        let Refused { code: error_code, message: error_message } = error_of(configs);
        DescribeConfigsResult {
            error_code,
            error_message,
            resource_type: number,
            resource_name: name.clone(),
            configs: described,
            ..Default::default()
        }
    });
    Ok(DescribeConfigsResponse { results: results.collect(), ..Default::default() })
}

fn bytes(config: &DescribeConfigsResourceResult) -> usize {
    let synonyms = config.synonyms.iter().map(|synonym| (&synonym.name, &synonym.value));
    let entries = synonyms.chain([(&config.name, &config.value)]);
    entries
        .map(|(name, value)| ENTRY_OVERHEAD + name.len() + value.as_deref().map_or(0, str::len))
        .sum()
}

/// Resolves the resource type and checks that the client may perform `operation` on the resource.
pub(super) fn find(
    state: &State,
    context: &Context,
    operation: Operation,
    resource_type: i8,
    name: &str,
) -> Result<Resource, Refused> {
    let resource = Resource::of(resource_type)?;
    let target = match resource {
        Resource::Topic => Target::Topic(name),
        Resource::Group => Target::Group(name),
        _ => Target::Cluster,
    };
    state.permissions.check(context, operation, target)?;
    Ok(resource)
}

/// Checks that the resource name is valid and that this node is responsible for it.
pub(super) fn check_owner(
    state: &State,
    context: &Context,
    resource: Resource,
    name: &str,
) -> Result<(), Refused> {
    match resource {
        Resource::Topic if !name.is_empty() => check_name(name)?,
        Resource::Broker if name.is_empty() => {}
        Resource::Broker | Resource::Logger if name != state.nodes.of(context).to_string() => {
            return Err(invalid_request("the resource name must be the id of this node"));
        }
        _ if name.is_empty() => return Err(invalid_request("the resource name must not be empty")),
        _ => {}
    }
    Ok(())
}

fn describe(
    state: &State,
    context: &Context,
    requested: &DescribeConfigsResource,
    include_synonyms: bool,
) -> Result<Vec<DescribeConfigsResourceResult>, Refused> {
    let name = &requested.resource_name;
    let resource = find(state, context, Operation::DescribeConfigs, requested.resource_type, name)?;
    if resource == Resource::Topic {
        check_name(name)?;
        state.topics.get(name)?;
    }
    check_owner(state, context, resource, name)?;

    // An empty list, like null, requests all configs.
    let keys: HashSet<&str> =
        requested.configuration_keys.iter().flatten().map(|key| key.as_str()).collect();
    let configs =
        state.configs.describe(resource, name, |key| keys.is_empty() || keys.contains(key));
    Ok(configs.into_iter().map(|config| result(config, include_synonyms)).collect())
}

fn result(config: ConfigDescription, include_synonyms: bool) -> DescribeConfigsResourceResult {
    let mut synonyms = Vec::new();
    if include_synonyms {
        synonyms.extend(config.synonyms.into_iter().map(|(name, value, source)| {
            DescribeConfigsSynonym { name, value, source, ..Default::default() }
        }));
    }
    DescribeConfigsResourceResult {
        name: config.name,
        value: config.value,
        read_only: config.is_read_only,
        is_sensitive: config.is_sensitive,
        config_source: config.source,
        synonyms,
        config_type: config.kind,
        documentation: None,
        ..Default::default()
    }
}
