//! DescribeClientQuotas and AlterClientQuotas. Only byte rate quotas are enforced.

use kafka_wire::messages::client_quota_record::{self, ClientQuotaRecord};
use kafka_wire::messages::{alter_client_quotas::*, describe_client_quotas::*};
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};
use tracing::warn;

use super::{error_of, invalid_request};
use crate::access::authorizer::{Operation, Target};
use crate::access::quotas::{CONSUMER_BYTE_RATE, PRODUCER_BYTE_RATE};
use crate::limits::check_capacity;
use crate::metadata::draft::Draft;
use crate::metadata::records::Change;
use crate::metadata::state::{QuotaEntity, State};
use crate::runtime::distinct::repeated;

const TYPES: [&str; 3] = ["user", "client-id", "ip"];
const CLIENT_QUOTA_KEYS: &[&str] =
    &[PRODUCER_BYTE_RATE, CONSUMER_BYTE_RATE, "request_percentage", "controller_mutation_rate"];
const FRACTIONAL: [&str; 2] = ["request_percentage", "controller_mutation_rate"];
const IP_QUOTA_KEYS: &[&str] = &["connection_creation_rate"];

/// The filter match type that selects the entity with a given name.
const EXACT: i8 = 0;
/// The filter match type that selects the default entity.
const DEFAULT: i8 = 1;
/// The filter match type that selects every entity of a type.
const SPECIFIED: i8 = 2;

reads!(DescribeClientQuotasRequest => describe);
changes!(AlterClientQuotasRequest => alter);

fn describe(
    state: &State,
    request: DescribeClientQuotasRequest,
    context: &Context,
) -> Result<DescribeClientQuotasResponse, Refused> {
    state.permissions.check(context, Operation::DescribeConfigs, Target::Cluster)?;
    let components = &request.components;
    if components.iter().any(|component| !TYPES.contains(&&*component.entity_type)) {
        return Err(Refused::new(
            ErrorCode::UNSUPPORTED_VERSION,
            "unknown entity type; expected user, client-id or ip",
        ));
    }
    entity(components.iter().map(|component| (&component.entity_type, &None)))?;
    if components.iter().any(|c| {
        !(EXACT..=SPECIFIED).contains(&c.match_type)
            || (c.match_type == EXACT) != c.r#match.is_some()
    }) {
        return Err(invalid_request(
            "invalid match type; use `exact` with a name, or `default` or `any` without one",
        ));
    }
    let is_found = |entity: &QuotaEntity| {
        let matches = |c: &ComponentData| {
            entity.get(&*c.entity_type).is_some_and(|name| match c.match_type {
                EXACT | DEFAULT => *name == c.r#match,
                _ => true,
            })
        };
        components.iter().all(matches) && (!request.strict || entity.len() == components.len())
    };
    let entries =
        state.quotas.iter().filter(|(entity, _)| is_found(entity)).map(|(entity, values)| {
            let entity = entity.iter().map(|(kind, name)| EntityData {
                entity_type: kind.clone(),
                entity_name: name.clone(),
                ..Default::default()
            });
            let values = values.iter().map(|(key, value)| ValueData {
                key: key.clone(),
                value: *value,
                ..Default::default()
            });
            EntryData { entity: entity.collect(), values: values.collect(), ..Default::default() }
        });
    Ok(DescribeClientQuotasResponse {
        error_message: None,
        entries: Some(entries.collect()),
        ..Default::default()
    })
}

fn alter(
    state: &mut Draft<'_>,
    request: AlterClientQuotasRequest,
    context: &Context,
) -> Result<AlterClientQuotasResponse, Refused> {
    state.permissions.check(context, Operation::AlterConfigs, Target::Cluster)?;
    let entries = request.entries.iter().map(|entry| {
        let Refused { code: error_code, message: error_message } =
            error_of(change(state, entry, request.validate_only));
        // Kafka lists the client id before the user, whatever their order in the request.
        let mut parts = Vec::from_iter(&entry.entity);
        parts.sort_by_key(|part| part.entity_type.as_str());
        let entity = parts.into_iter().map(|part| ResponseEntityData {
            entity_type: part.entity_type.clone(),
            entity_name: part.entity_name.clone(),
            ..Default::default()
        });
        ResponseEntryData {
            error_code,
            error_message,
            entity: entity.collect(),
            ..Default::default()
        }
    });
    Ok(AlterClientQuotasResponse { entries: entries.collect(), ..Default::default() })
}

fn change(
    state: &mut Draft<'_>,
    entry: &RequestEntryData,
    validate_only: bool,
) -> Result<(), Refused> {
    let entity = entity(entry.entity.iter().map(|part| (&part.entity_type, &part.entity_name)))?;
    if entity.is_empty() || !repeated(entry.ops.iter().map(|op| &op.key)).is_empty() {
        return Err(invalid_request(
            "the quota entity is empty, or a quota key appears more than once",
        ));
    }
    let keys = if entity.contains_key("ip") { IP_QUOTA_KEYS } else { CLIENT_QUOTA_KEYS };
    let others = state.quotas.len() - usize::from(state.quotas.contains_key(&entity));
    check_capacity(others, entity.values().flatten().map(KafkaString::as_str))?;
    for op in &entry.ops {
        if !keys.contains(&op.key.as_str()) {
            return Err(invalid_request(&format!(
                "unknown quota key; expected one of {}",
                keys.join(", ")
            )));
        }
        let is_positive = op.value > 0.0;
        if !op.remove && !is_positive {
            return Err(invalid_request("a quota must be greater than 0"));
        }
        if !op.remove && !FRACTIONAL.contains(&op.key.as_str()) && op.value.fract() != 0.0 {
            return Err(invalid_request("this quota must be an integer"));
        }
    }

    for op in entry.ops.iter().filter(|_| !validate_only) {
        if !op.remove && ![PRODUCER_BYTE_RATE, CONSUMER_BYTE_RATE].contains(&op.key.as_str()) {
            warn!("this quota has no effect: {}", op.key);
        }
        let parts = entity.iter().map(|(kind, name)| client_quota_record::EntityData {
            entity_type: kind.clone(),
            entity_name: name.clone(),
            ..Default::default()
        });
        state.write(Change::Quota(ClientQuotaRecord {
            entity: parts.collect(),
            key: op.key.as_str().into(),
            value: op.value,
            remove: op.remove,
            ..Default::default()
        }));
    }
    Ok(())
}

fn entity<'a>(
    parts: impl Iterator<Item = (&'a KafkaString, &'a Option<KafkaString>)>,
) -> Result<QuotaEntity, Refused> {
    let invalid = || {
        invalid_request(
            "invalid quota entity; expected ip, user, client-id, or user with client-id",
        )
    };
    let mut entity = QuotaEntity::new();
    for (kind, name) in parts {
        let kind = TYPES.into_iter().find(|known| kind == known).ok_or_else(invalid)?;
        if entity.insert(kind.into(), name.as_deref().map(Into::into)).is_some() {
            return Err(invalid());
        }
    }
    if entity.contains_key("ip") && entity.len() > 1 { Err(invalid()) } else { Ok(entity) }
}
