//! Renames topics while keeping the mapping one-to-one.
//!
//! With `A=B`, clients see the cluster's topic B as A. Two names must then be hidden: a request for
//! B must not reach any topic, and the cluster's own topic A must not be visible to clients. The
//! proxy appends a suffix to both names that is illegal in topic names. As a result, the cluster
//! finds no topic for a request for B, and the proxy can recognize the hidden entries in a
//! response.

use std::borrow::Cow;

use kafka_coordinator::internal::select;
use kafka_wire::frame::{RequestFrame, ResponseFrame};
use kafka_wire::gateway::{NameValue, Named};
use kafka_wire::inspect::{self, StructValue, Value};
use kafka_wire::internal::{Role, Roles, response_message};
use kafka_wire::messages::{ConsumerGroupHeartbeatRequest, StreamsGroupHeartbeatRequest};
use kafka_wire::{
    ApiKey, DecodeOptions, EntityType, ErrorCode, FieldSchema, KafkaString, MessageSchema,
};

use crate::proxy::Result;
use crate::proxy::apis::replace_message;

/// The suffix that marks a topic name as hidden. Its `#` sorts before every legal character in a
/// topic name, so a pagination cursor at a hidden topic resumes right after that topic.
const HIDDEN: &str = "#hidden";

/// Limits the work for all patterns of one request, in matching steps of a few nanoseconds each.
const MAX_PATTERN_WORK: usize = 64 << 20;

/// Topic mappings, as pairs of client-facing name and upstream name.
#[derive(Debug)]
pub(crate) struct Topics(Vec<(String, String)>);

impl Topics {
    /// Creates the mapping. Fails if a name occurs twice on either side, because renaming must be
    /// reversible.
    pub(crate) fn new(pairs: Vec<(String, String)>) -> Result<Self, String> {
        for (number, (alias, upstream)) in pairs.iter().enumerate() {
            for (other_alias, other_upstream) in pairs.iter().take(number) {
                let name = match (alias == other_alias, upstream == other_upstream) {
                    (true, _) => alias,
                    (_, true) => upstream,
                    _ => continue,
                };
                return Err(format!("--rename-topic: {name:?} is mapped twice; keep one mapping"));
            }
        }
        Ok(Self(pairs))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn in_cluster(&self, name: &str) -> Option<&String> {
        self.0.iter().find(|(alias, _)| alias == name).map(|(_, upstream)| upstream)
    }

    fn for_clients(&self, name: &str) -> Option<&String> {
        self.0.iter().find(|(_, upstream)| upstream == name).map(|(alias, _)| alias)
    }

    /// Whether this name is unavailable to clients because its topic is exposed under another name.
    fn is_moved(&self, name: &str) -> bool {
        self.for_clients(name).is_some() && self.in_cluster(name).is_none()
    }

    /// Whether clients cannot see the cluster's topic `name`, because another topic is exposed
    /// under that name.
    fn is_shadowed(&self, name: &str) -> bool {
        self.in_cluster(name).is_some() && self.for_clients(name).is_none()
    }

    /// Builds the error response for a subscription whose pattern matches a renamed topic. The
    /// broker evaluates the pattern with its own names, so it would assign the wrong topics.
    pub(crate) fn reject_pattern(&self, request: &RequestFrame) -> Result<Option<ResponseFrame>> {
        let (patterns, error) = match request.header.request_api_key {
            ApiKey::CONSUMER_GROUP_HEARTBEAT => {
                let heartbeat: ConsumerGroupHeartbeatRequest = request.message()?;
                (
                    Vec::from_iter(heartbeat.subscribed_topic_regex),
                    ErrorCode::INVALID_REGULAR_EXPRESSION,
                )
            }
            ApiKey::STREAMS_GROUP_HEARTBEAT => {
                let heartbeat: StreamsGroupHeartbeatRequest = request.message()?;
                let parts =
                    heartbeat.topology.into_iter().flat_map(|topology| topology.subtopologies);
                (
                    parts.flat_map(|part| part.source_topic_regex).collect(),
                    ErrorCode::STREAMS_INVALID_TOPOLOGY,
                )
            }
            _ => return Ok(None),
        };

        let names = self.0.iter().flat_map(|(alias, upstream)| [alias, upstream]);
        let names: Vec<KafkaString> = names.map(|name| name.as_str().into()).collect();
        let mut work = 0;
        for pattern in patterns.iter().filter(|pattern| !pattern.is_empty()) {
            let reason = match select(pattern, names.iter(), &mut work).as_deref() {
                Ok([]) if work < MAX_PATTERN_WORK => continue,
                Ok([name, ..]) => format!(
                    "the pattern matches the topic {name}, which a proxy renames; subscribe by \
                     name, or use a pattern that the client evaluates (group.protocol=classic)"
                ),
                _ => "a proxy that renames topics cannot evaluate the pattern".to_owned(),
            };
            return Ok(request.refuse(error, Some(&reason))?);
        }
        Ok(None)
    }

    /// Renames a topic in a request.
    pub(crate) fn to_cluster(&self, named: &mut Named<'_>) {
        let Some(name) = topic_name(named) else { return };
        if let Some(upstream) = self.in_cluster(name) {
            *name = upstream.clone().into();
        } else if self.is_moved(name) {
            name.to_mut().push_str(HIDDEN);
        }
    }

    /// Renames a topic in a response. Returns whether the response needs [`hide`](Self::hide).
    pub(crate) fn to_client(&self, named: &mut Named<'_>) -> bool {
        let Some(name) = topic_name(named) else { return false };
        if let Some(alias) = self.for_clients(name) {
            *name = alias.clone().into();
            return false;
        }
        *name = match name.strip_suffix(HIDDEN) {
            Some(requested) if self.is_moved(requested) => requested.to_owned().into(),
            None if self.is_shadowed(name) => format!("{name}{HIDDEN}").into(),
            _ => return false,
        };
        true
    }

    /// Hides topics in a response that has already been renamed. For a mapping `A=B`, removes the
    /// cluster's own topic A, and reports a request for B as an unknown topic.
    pub(crate) fn hide(
        &self,
        schema: &'static MessageSchema,
        response: &mut ResponseFrame,
    ) -> Result<()> {
        let bytes = response_message(response, schema).ok_or("the response header is malformed")?;
        let options = DecodeOptions::new().with_memory_limit(usize::MAX);
        let mut message = inspect::read(schema, &bytes, response.version, &options)?;
        // "Unknown topic" makes no sense for CreateTopics, so report an invalid name.
        let error = match response.api_key {
            ApiKey::CREATE_TOPICS => ErrorCode::INVALID_TOPIC_EXCEPTION,
            _ => ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
        };
        self.hide_in(&mut message, &Roles::new(schema, response.version), error, false);
        let edited = inspect::write(schema, &message, response.version)?;
        replace_message(&mut response.body, bytes.len(), edited.into());
        Ok(())
    }

    fn hide_in(
        &self,
        value: &mut StructValue,
        roles: &Roles<'_>,
        error: ErrorCode,
        in_moved: bool,
    ) {
        let is_moved = in_moved || names(value, roles).any(|name| self.is_moved(name));
        let is_marked =
            |name: &str| name.strip_suffix(HIDDEN).is_some_and(|name| self.is_shadowed(name));
        let is_invalid = |field: &FieldSchema, code| {
            is_moved
                && roles.is_error_code(field)
                && code == i64::from(ErrorCode::INVALID_TOPIC_EXCEPTION.0)
        };
        for (field, value) in value.fields_mut() {
            match value {
                Value::Int(code) if is_invalid(field, *code) => *code = error.0.into(),
                Value::Text(text) if is_moved && roles.of(field) == Some(Role::ErrorMessage) => {
                    *text = "this topic name is reserved by the proxy".to_owned();
                }
                Value::Struct(inner) => self.hide_in(inner, roles, error, is_moved),
                Value::Array(elements) => elements.retain_mut(|element| match element {
                    Value::Text(name) => !is_marked(name),
                    Value::Struct(inner) => {
                        self.hide_in(inner, roles, error, is_moved);
                        !names(inner, roles).any(is_marked)
                    }
                    _ => true,
                }),
                _ => {}
            }
        }
    }
}

fn topic_name<'n, 'a>(named: &'n mut Named<'a>) -> Option<&'n mut Cow<'a, str>> {
    match (named.entity, &mut named.value) {
        (EntityType::TopicName, NameValue::Text(name)) => Some(name),
        _ => None,
    }
}

/// The string fields of a struct that may contain a topic name.
fn names<'v>(value: &'v StructValue, roles: &Roles<'_>) -> impl Iterator<Item = &'v str> {
    let is_name = move |field: &FieldSchema| {
        let entity = roles.entity(value.schema(), field);
        matches!(entity, Some(EntityType::TopicName | EntityType::ResourceName))
    };
    value.fields().filter_map(move |(field, value)| match value {
        Value::Text(name) if is_name(field) => Some(name.as_str()),
        _ => None,
    })
}
