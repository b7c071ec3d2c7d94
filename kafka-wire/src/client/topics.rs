//! Checks that a request's topics can still be identified in the chosen version (KIP-516).
//!
//! In an API that switched from topic names to topic ids, both fields are `ignorable`. Encoding
//! therefore silently drops the field that the version does not have.

use alloc::vec::Vec;
use core::ops::ControlFlow;

use bytes::Bytes;

use super::scan::{Found, Input, scan};
use crate::api_key::ApiKey;
use crate::codec::Codec;
use crate::message::Request;
use crate::schema::{EntityType, FieldSchema, FieldType, MessageSchema, StructSchema};
use crate::version::{ApiVersion, VersionRange};

/// The last version of `M` that identifies topics by name. Returns `None` if the API never switched
/// from topic names to topic ids.
pub(super) const fn last_without_ids<M: Request>() -> Option<ApiVersion> {
    const {
        match first_with_ids(&M::SCHEMA.root, M::SCHEMA.versions, Names::of::<M>()) {
            Some(first) if first > M::SCHEMA.versions.min() => Some(first - 1),
            _ => None,
        }
    }
}

/// Whether encoding `request` in `version` drops a topic's only identifier: its name in a version
/// that uses ids, or its id in a version that uses names.
pub(super) fn are_lost<'de, M: Request + Codec<'de>>(request: &M, version: ApiVersion) -> bool {
    let Some(last) = last_without_ids::<M>() else { return false };
    let topics = |version| {
        identified(M::SCHEMA, Names::of::<M>(), version, &request.to_segments(version).ok()?)
    };
    // If the request cannot be encoded, the caller reports that.
    let Some(here) = topics(version) else { return false };
    if !here.is_empty() && !here.contains(&false) {
        return false;
    }
    let has_ids = version > last;
    match topics(if has_ids { last } else { last + 1 }) {
        Some(there) => (0..).zip(there).any(|(at, there)| there && here.get(at) != Some(&true)),
        // The request cannot be encoded in a version that uses names, so every topic needs an id.
        None => has_ids && !here.is_empty(),
    }
}

/// Returns one flag per topic, set if the topic has a non-empty name or a nonzero id in `version`.
/// Returns `None` if `request` is malformed.
fn identified(
    schema: &'static MessageSchema,
    names: Names,
    version: ApiVersion,
    request: &[Bytes],
) -> Option<Vec<bool>> {
    let mut topics = Vec::new();
    scan(schema, version, Input::segments(request), |owner, found| {
        names.note(owner, &found, &mut topics);
        ControlFlow::Continue(())
    })?;
    Some(topics)
}

/// Returns the first of `versions` in which `schema` or one of its nested structs has a topic id
/// field.
const fn first_with_ids(
    schema: &StructSchema,
    versions: VersionRange,
    names: Names,
) -> Option<ApiVersion> {
    let mut fields = schema.fields;
    while let [field, rest @ ..] = fields {
        let versions = versions.intersect(field.versions);
        if names.is_id(field, schema) && !versions.is_empty() {
            return Some(versions.min());
        }
        if let FieldType::Struct(inner) | FieldType::Array(&FieldType::Struct(inner)) = field.ty
            && let Some(first) = first_with_ids(inner, versions, names)
        {
            return Some(first);
        }
        fields = rest;
    }
    None
}

/// How to recognize a topic name. A custom struct for one of Kafka's APIs may omit `entity`.
#[derive(Clone, Copy)]
enum Names {
    /// Only by `entity = "topicName"`.
    Marked,
    /// Also any string that a UUID in the same struct replaces in the next version.
    BeforeId,
    /// Every string is a topic name.
    AllStrings,
}

impl Names {
    const fn of<M: Request>() -> Self {
        match M::API_KEY {
            _ if M::SCHEMA.is_built_in() => Self::Marked,
            ApiKey::PRODUCE
            | ApiKey::FETCH
            | ApiKey::OFFSET_COMMIT
            | ApiKey::OFFSET_FETCH
            | ApiKey::TXN_OFFSET_COMMIT
            | ApiKey::ALTER_PARTITION => Self::BeforeId,
            ApiKey::DELETE_TOPICS => Self::AllStrings,
            _ => Self::Marked,
        }
    }

    /// Adds a scanned value to `topics`, which has a flag for each topic so far.
    #[inline(always)]
    fn note(self, owner: &StructSchema, found: &Found<'_>, topics: &mut Vec<bool>) {
        let is_set = match *found {
            Found::Element(field) if self.holds_topics(field, owner) => return topics.push(false),
            Found::Length(field, length) if self.is_name(field, owner) => length != Some(0),
            Found::Fixed(field, id) if self.is_id(field, owner) => id != [0; 16],
            _ => return,
        };
        if let Some(topic) = topics.last_mut() {
            *topic |= is_set;
        }
    }

    /// Whether this is an array of topics: either topic names, or structs with a topic name field.
    fn holds_topics(self, array: &FieldSchema, owner: &StructSchema) -> bool {
        matches!(array.ty, FieldType::Array(FieldType::Struct(element)) if self.has_name(element))
            || self.is_name(array, owner)
    }

    /// Whether `field` is a topic id, meaning a UUID in a struct that also has a topic name.
    const fn is_id(self, field: &FieldSchema, owner: &StructSchema) -> bool {
        matches!(field.ty, FieldType::Uuid) && self.has_name(owner)
    }

    const fn has_name(self, schema: &StructSchema) -> bool {
        let mut fields = schema.fields;
        while let [field, rest @ ..] = fields {
            if matches!(field.ty, FieldType::String) && self.is_name(field, schema) {
                return true;
            }
            fields = rest;
        }
        false
    }

    const fn is_name(self, field: &FieldSchema, owner: &StructSchema) -> bool {
        match (field.entity_type, self, &field.ty) {
            (Some(entity), ..) => matches!(entity, EntityType::TopicName),
            (None, Self::BeforeId, FieldType::String) => is_replaced_by_uuid(field, owner),
            (None, Self::AllStrings, FieldType::String | FieldType::Array(FieldType::String)) => {
                field.tag.is_none()
            }
            _ => false,
        }
    }
}

const fn is_replaced_by_uuid(name: &FieldSchema, owner: &StructSchema) -> bool {
    let mut fields = owner.fields;
    while let [field, rest @ ..] = fields {
        if matches!(field.ty, FieldType::Uuid) && field.versions.min() - 1 == name.versions.max() {
            return true;
        }
        fields = rest;
    }
    false
}
