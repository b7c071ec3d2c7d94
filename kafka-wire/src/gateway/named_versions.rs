//! Finds the API versions that identify topics by name.

use crate::api_key::ApiKey;
use crate::messages;
use crate::roles::Roles;
use crate::schema::{EntityType, MessageSchema, StructSchema};
use crate::version::VersionRange;

/// Returns the versions of an API that identify every topic by name. The range starts at the API's
/// oldest version and ends before the first version that identifies a topic only by id. Returns
/// `NONE` if no version qualifies or the API has no built-in schema.
///
/// A gateway that relies on topic names but does not maintain a [`TopicNames`](super::TopicNames)
/// table should advertise only these versions, and should omit any API whose range is empty:
///
/// ```
/// use kafka_wire::gateway::versions_with_topic_names;
/// use kafka_wire::{ApiKey, VersionRange};
///
/// assert_eq!(versions_with_topic_names(ApiKey::FETCH), VersionRange::new(4, 12));
/// assert_eq!(versions_with_topic_names(ApiKey::METADATA), ApiKey::METADATA.versions());
/// assert_eq!(versions_with_topic_names(ApiKey::SHARE_FETCH), VersionRange::NONE);
/// ```
#[must_use]
pub fn versions_with_topic_names(key: ApiKey) -> VersionRange {
    match (messages::request_schema(key), messages::response_schema(key)) {
        (Some(request), Some(response)) => versions_with_topic_names_by(request, response),
        _ => VersionRange::NONE,
    }
}

/// Same as [`versions_with_topic_names`], but uses the given schemas instead of the built-in ones.
#[must_use]
pub fn versions_with_topic_names_by(
    request: &MessageSchema,
    response: &MessageSchema,
) -> VersionRange {
    let versions = request.versions.intersect(response.versions);
    let named = |version: &i16| {
        let messages = [request, response];
        messages.iter().all(|it| has_names(&Roles::new(it, *version), &it.root, *version))
    };
    match (versions.min()..=versions.max()).take_while(named).last() {
        Some(last) if !versions.is_empty() => VersionRange::new(versions.min(), last),
        _ => VersionRange::NONE,
    }
}

/// Whether every struct that has a topic id in `version` also has a topic name.
fn has_names(roles: &Roles<'_>, structure: &StructSchema, version: i16) -> bool {
    let fields = || structure.fields.iter().filter(|field| field.versions.contains(version));
    let has_entity = |wanted| fields().any(|field| roles.entity(structure, field) == Some(wanted));
    let nested = || fields().filter_map(|field| field.ty.nested());
    (!has_entity(EntityType::TopicId) || has_entity(EntityType::TopicName))
        && nested().all(|nested| has_names(roles, nested, version))
}
