//! DescribeConfigs.

use std::collections::HashSet;

use kafka_wire::messages::describe_configs::*;
use kafka_wire::server::{Context, Refused};

use super::{error_of, invalid_request};
use crate::authorizer::{Operation, Target};
use crate::configs::Resource;
use crate::distinct::distinct;
use crate::state::State;
use crate::topics::check_name;

/// The most resources in one answer, because each is much longer than its name.
const RESOURCES: usize = 1000;

reads!(DescribeConfigsRequest => answer);

fn answer(
    state: &State,
    request: DescribeConfigsRequest,
    context: &Context,
) -> Result<DescribeConfigsResponse, Refused> {
    let resources =
        distinct(&request.resources, |asked| (asked.resource_type, &asked.resource_name));
    let results = resources.enumerate().map(|(number, asked)| {
        let mut configs = match number < RESOURCES {
            true => describe(state, context, asked, request.include_synonyms),
            false => Err(invalid_request("a request may name at most 1000 resources")),
        };
        let described = configs.as_mut().map(std::mem::take).unwrap_or_default();
        let Refused { code: error_code, message: error_message } = error_of(configs);
        DescribeConfigsResult {
            error_code,
            error_message,
            resource_type: asked.resource_type,
            resource_name: asked.resource_name.clone(),
            configs: described,
            ..Default::default()
        }
    });
    Ok(DescribeConfigsResponse { results: results.collect(), ..Default::default() })
}

/// Checks that a resource exists on this node, and that the client may do `operation` to it.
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
    state.rights.check(context, operation, target)?;
    match resource {
        Resource::Topic => {
            check_name(name)?;
            state.topics.get(name)?;
        }
        Resource::Broker if name.is_empty() => {}
        Resource::Broker | Resource::Logger if name != state.nodes.of(context).to_string() => {
            return Err(invalid_request("a node answers only for its own id"));
        }
        _ if name.is_empty() => return Err(invalid_request("the resource needs a name")),
        _ => {}
    }
    Ok(resource)
}

fn describe(
    state: &State,
    context: &Context,
    asked: &DescribeConfigsResource,
    include_synonyms: bool,
) -> Result<Vec<DescribeConfigsResourceResult>, Refused> {
    let name = &asked.resource_name;
    let resource = find(state, context, Operation::DescribeConfigs, asked.resource_type, name)?;
    // Like null, an empty list asks for all.
    let keys: HashSet<&str> =
        asked.configuration_keys.iter().flatten().map(|key| key.as_str()).collect();
    let configs = resource
        .definitions()
        .iter()
        .filter(|config| keys.is_empty() || keys.contains(config.name));
    let configs = configs.filter_map(|config| {
        let values = match name.is_empty() {
            true => state.configs.cluster_wide(config).into_iter().collect(),
            false => {
                state.configs.values(resource, name, state.configs.given(resource, name), config)
            }
        };
        let synonyms =
            values.iter().filter(|_| include_synonyms).map(|value| DescribeConfigsSynonym {
                name: value.name.into(),
                value: Some(value.text.into()),
                source: value.source,
                ..Default::default()
            });
        let value = values.first()?;
        Some(DescribeConfigsResourceResult {
            name: config.name.into(),
            value: Some(value.text.into()),
            read_only: config.is_read_only,
            config_source: value.source,
            synonyms: synonyms.collect(),
            config_type: config.kind.number(),
            documentation: None,
            ..Default::default()
        })
    });
    Ok(configs.collect())
}
