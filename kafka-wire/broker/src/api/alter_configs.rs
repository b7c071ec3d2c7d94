//! AlterConfigs, which replaces all configs of a resource, and IncrementalAlterConfigs.

use kafka_wire::messages::{alter_configs as whole, incremental_alter_configs as incremental};
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};

use super::describe_configs::{check_owner, find};
use super::{duplicate_error, error_of, invalid_request, metadata_write_error};
use crate::access::authorizer::Operation;
use crate::broker::Broker;
use crate::configs::{ConfigOverrides, DELETE, MIN_IN_SYNC, Resource, SET};
use crate::limits::check_capacity;
use crate::metadata::draft::Draft;
use crate::runtime::distinct::{distinct, repeated};

/// A config name, operation and value.
type Alteration<'a> = (&'a KafkaString, i8, Option<&'a str>);

/// Implements the handler for AlterConfigs or IncrementalAlterConfigs. One macro serves both APIs
/// because their messages use the same type and field names.
macro_rules! alters {
    ($api:ident, $request:ident, $response:ident, replaces: $replaces:literal, $operation:expr) => {
        handles!($api::$request => async |broker: &Broker, request: $api::$request, context| {
            let changed = broker.0.metadata.change_for(context, |state| {
                let repeated = repeated(request.resources.iter().map(|r| (r.resource_type, &r.resource_name)));
                let resources = distinct(&request.resources, |r| (r.resource_type, &r.resource_name));
                let responses = resources.map(|resource| {
                    let key = (resource.resource_type, &resource.resource_name);
                    let changes = resource.configs.iter().map(|c| (&c.name, $operation(c), c.value.as_deref()));
                    let refused = match repeated.contains(&key) {
                        true => duplicate_error(),
                        false => error_of(alter(state, context, key, changes.collect(), $replaces, request.validate_only)),
                    };
                    $api::AlterConfigsResourceResponse {
                        error_code: refused.code,
                        error_message: refused.message,
                        resource_type: resource.resource_type,
                        resource_name: resource.resource_name.clone(),
                        ..Default::default()
                    }
                });
                responses.collect::<Vec<_>>()
            });
            let responses = changed.await.map_err(metadata_write_error)?;

            for accepted in responses.iter().filter(|entry| !entry.error_code.is_error()) {
                if accepted.resource_type == Resource::Group as i8 {
                    broker.0.shares.reconfigure(&accepted.resource_name);
                }
            }
            Ok::<_, Refused>($api::$response { responses, ..Default::default() })
        });
    };
}

alters!(whole, AlterConfigsRequest, AlterConfigsResponse, replaces: true, set);
alters!(incremental, IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse, replaces: false, operation);

fn set(_: &whole::AlterableConfig) -> i8 {
    SET
}

fn operation(config: &incremental::AlterableConfig) -> i8 {
    config.config_operation
}

/// Applies the changes to one resource atomically.
fn alter(
    state: &mut Draft<'_>,
    context: &Context,
    (resource_type, name): (i8, &KafkaString),
    changes: Vec<Alteration<'_>>,
    replaces: bool,
    validate_only: bool,
) -> Result<(), Refused> {
    if !repeated(changes.iter().map(|(name, ..)| *name)).is_empty() {
        return Err(invalid_request("the request names a config more than once"));
    }
    if changes.iter().any(|(_, operation, value)| *operation != DELETE && value.is_none()) {
        return Err(invalid_request("a config value may be null only in a delete operation"));
    }

    let resource = find(state, context, Operation::AlterConfigs, resource_type, name)?;
    if resource == Resource::Broker {
        // For other resource types, Kafka validates the name only after the operations.
        check_owner(state, context, resource, name)?;
    }

    let mut overrides = if replaces {
        ConfigOverrides::default()
    } else {
        state.configs.overrides(resource, name).clone()
    };
    for (name, operation, value) in &changes {
        overrides.change(resource, name, *operation, *value)?;
    }
    check_owner(state, context, resource, name)?;
    state.configs.check(resource, name, &overrides)?;
    if resource == Resource::Broker {
        check_min_in_sync(name, &changes, replaces)?;
    }
    if resource == Resource::Topic {
        state.topics.get(name)?;
    } else {
        let others = state.configs.names(resource).into_iter().filter(|other| *other != name);
        check_capacity(others.count(), [name.as_str()])?;
    }
    if validate_only {
        return Ok(());
    }

    state.set_configs(resource, name, &overrides);
    Ok(())
}

/// Rejects changes that remove the cluster-wide `min.insync.replicas` or alter it per node
/// (KIP-966). As in Kafka, deleting a per-node value is rejected even if none is set.
fn check_min_in_sync(
    node: &str,
    changes: &[Alteration<'_>],
    replaces: bool,
) -> Result<(), Refused> {
    let is_legal = match changes.iter().find(|(name, ..)| *name == MIN_IN_SYNC) {
        Some((_, operation, _)) => node.is_empty() && *operation != DELETE,
        None => !(node.is_empty() && replaces),
    };
    if is_legal {
        return Ok(());
    }
    let text = format!("{MIN_IN_SYNC} must stay set cluster-wide and cannot be set per node");
    Err(Refused::new(ErrorCode::INVALID_CONFIG, text))
}
