//! Finds the built-in schemas that can stand in for custom ones, because they have the same layout.

use super::layout::{Format, Part, pairs};
use crate::api_key::ApiKey;
use crate::message::{KafkaMessage, Request};
use crate::messages::of_api;
use crate::schema::{MessageKind, MessageSchema};
use crate::version::ApiVersion;

/// Kafka's request and response for the API key of custom messages.
pub(crate) struct Counterpart {
    request: Option<&'static MessageSchema>,
    response: Option<&'static MessageSchema>,
}

impl Counterpart {
    /// The counterpart of a private API, or of messages that are themselves built in.
    pub(crate) const NONE: Self = Self { request: None, response: None };

    /// Looks up the counterpart at compile time, so that only the schemas of one API are linked.
    pub(crate) const fn of<M: Request>() -> &'static Self {
        &const { Self::find(M::SCHEMA, <M::Response as KafkaMessage>::SCHEMA) }
    }

    pub(super) const fn find(request: &MessageSchema, response: &MessageSchema) -> Self {
        match request.api_key {
            Some(key) if !(request.is_built_in() && response.is_built_in()) => Self {
                request: of_api(MessageKind::Request, ApiKey(key)),
                response: of_api(MessageKind::Response, ApiKey(key)),
            },
            _ => Self::NONE,
        }
    }

    /// Kafka's request, if it has the layout of `custom` in `version`.
    pub(super) fn request(
        &self,
        custom: &MessageSchema,
        version: ApiVersion,
    ) -> Option<&'static MessageSchema> {
        self.request.filter(|kafka| has_layout_of(custom, kafka, version))
    }

    /// Kafka's response, if it has the layout of `custom` in `version`.
    pub(crate) fn response(
        &self,
        custom: &MessageSchema,
        version: ApiVersion,
    ) -> Option<&'static MessageSchema> {
        self.response.filter(|kafka| has_layout_of(custom, kafka, version))
    }
}

/// Whether both messages have the same inline values in `version`, whatever their names.
pub(crate) fn has_layout_of(
    custom: &MessageSchema,
    kafka: &MessageSchema,
    version: ApiVersion,
) -> bool {
    if !kafka.versions.contains(version)
        || kafka.is_flexible(version) != custom.is_flexible(version)
    {
        return false;
    }

    // The custom response must be able to decode a null in Kafka's error response.
    let is_request = kafka.kind == MessageKind::Request;
    let allows_null = |(custom, kafka): &(Part<'_>, Part<'_>)| {
        is_request || custom.is_nullable || !kafka.is_nullable
    };
    let format = Format::of(kafka, version);
    let pairs = pairs(format.inline(&custom.root), format.inline(&kafka.root));
    pairs.is_some_and(|pairs| pairs.iter().all(allows_null))
}
