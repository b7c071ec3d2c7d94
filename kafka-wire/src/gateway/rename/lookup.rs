//! Applies renaming to frames, looking up their schemas by API key.

use bytes::Bytes;

use super::{Named, rename_body};
use crate::api_key::ApiKey;
use crate::codec::Reader;
use crate::frame::{RequestFrame, ResponseFrame};
use crate::gateway::GatewayError;
use crate::messages;
use crate::options::DecodeOptions;
use crate::pairing::RequestInfo;
use crate::schema::{MessageKind, MessageSchema};

/// Context for resolving a frame's schema, including a frame nested in an Envelope.
#[derive(Clone, Copy, Default)]
pub(super) struct Lookup<'l> {
    /// Schemas that take precedence over the built-in schemas.
    pub(super) schemas: &'l [&'static MessageSchema],
    /// For an Envelope response, the inner request that it responds to.
    pub(super) enveloped: Option<&'l RequestInfo>,
}

impl Lookup<'_> {
    /// Applies renaming to a request. Returns whether it changed.
    pub(super) fn request(
        self,
        frame: &mut RequestFrame,
        options: &DecodeOptions,
        visitor: &mut dyn FnMut(&mut Named<'_>),
    ) -> Result<bool, GatewayError> {
        let key = frame.header.request_api_key;
        let version = frame.header.request_api_version;
        let schema = self.schema(MessageKind::Request, key)?;
        let message = frame.message_bytes(schema)?;
        let renamed = rename_body(schema, version, &message, options, self, visitor)?;
        Ok(replace_end(&mut frame.body, message.len(), renamed))
    }

    /// Applies renaming to a response. Returns whether it changed.
    pub(super) fn response(
        self,
        frame: &mut ResponseFrame,
        options: &DecodeOptions,
        visitor: &mut dyn FnMut(&mut Named<'_>),
    ) -> Result<bool, GatewayError> {
        let key = frame.api_key;
        let version = frame.version;
        let schema = self.schema(MessageKind::Response, key)?;
        let mut reader = Reader::new(&frame.body, options);
        if key.response_header_version(version).unwrap_or(0)
            < schema.response_header_version(version)
        {
            reader.skip_tagged_fields()?;
        }
        let length = reader.remaining();
        let renamed = rename_body(schema, version, reader.peek(), options, self, visitor)?;
        Ok(replace_end(&mut frame.body, length, renamed))
    }

    fn schema(
        self,
        kind: MessageKind,
        key: ApiKey,
    ) -> Result<&'static MessageSchema, GatewayError> {
        let mut schemas = self.schemas.iter().chain(messages::SCHEMAS).copied();
        schemas
            .find(|schema| schema.kind == kind && schema.api_key == Some(key.0))
            .ok_or(GatewayError::UnknownApi(key))
    }
}

/// Replaces the last `length` bytes of `body` with `message`. Returns `false` and does nothing if
/// `message` is `None`.
///
/// The start of `body` is preserved. For an API that [`ApiKey`] does not know, those bytes are
/// header fields that were not parsed.
fn replace_end(body: &mut Bytes, length: usize, message: Option<Bytes>) -> bool {
    let Some(message) = message else { return false };
    *body = match body.slice(..body.len() - length) {
        header if header.is_empty() => message,
        header => [header, message].concat().into(),
    };
    true
}
