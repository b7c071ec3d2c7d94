//! Applies renaming to messages embedded in `bytes` fields.

use alloc::borrow::Cow;
use alloc::vec::Vec;

use bytes::Bytes;

use super::visit::Visit;
use super::{NameValue, rename_body};
use crate::api_key::ApiKey;
use crate::codec::{Null, Reader, Writer};
use crate::error::{DecodeError, DecodeErrorKind};
use crate::frame::{RequestFrame, ResponseFrame};
use crate::gateway::GatewayError;
use crate::messages;
use crate::roles::entities::Class;
use crate::schema::FieldType;

impl Visit<'_> {
    /// Visits the message embedded in `bytes`, and returns its new encoding if it changed.
    /// Unrecognized content, such as a non-consumer group's metadata, is left unchanged.
    pub(super) fn embedded(
        &mut self,
        class: Class,
        bytes: &[u8],
    ) -> Result<Option<NameValue<'static>>, GatewayError> {
        let changed = match class {
            Class::Subscription => self.versioned("ConsumerProtocolSubscription", bytes)?,
            Class::Assignment => self.versioned("ConsumerProtocolAssignment", bytes)?,
            Class::Principal => self.versioned("DefaultPrincipalData", bytes)?,
            Class::Request => self.request(bytes)?,
            Class::Response => self.response(bytes)?,
            _ => None,
        };
        Ok(changed.map(|bytes| NameValue::Address(Cow::Owned(bytes))))
    }

    /// Visits a message that has an int16 version prefix.
    fn versioned(&mut self, name: &str, bytes: &[u8]) -> Result<Option<Vec<u8>>, GatewayError> {
        let Some(schema) = messages::schema(name) else { return Ok(None) };
        let Some((prefix, body)) = bytes.split_first_chunk::<2>() else { return Ok(None) };
        // Newer versions only append fields, so read them as the newest known version.
        let version = i16::from_be_bytes(*prefix).min(schema.versions.max());
        if !schema.versions.contains(version) {
            return Ok(None);
        }
        let mut whole = Reader::new(body, self.options);
        whole.set_version(version, schema.is_flexible(version));
        let ty = FieldType::Struct(&schema.root);
        if whole.skip(&ty, Null::Never).is_err() {
            return Ok(None);
        }
        let renamed = rename_body(schema, version, body, self.options, self.lookup, self.visitor)?;
        Ok(renamed.map(|body| [prefix, &*body].concat()))
    }

    /// Visits the request inside an Envelope.
    fn request(&mut self, bytes: &[u8]) -> Result<Option<Vec<u8>>, GatewayError> {
        let bytes = Bytes::copy_from_slice(bytes);
        let mut frame = RequestFrame::read(&mut Reader::shared(&bytes, self.options))?;
        not_envelope(frame.header.request_api_key)?;
        if !self.lookup.request(&mut frame, self.options, self.visitor)? {
            return Ok(None);
        }
        let mut out = Vec::new();
        Writer::append(&mut out, |writer| frame.write(writer))?;
        Ok(Some(out))
    }

    /// Visits the response inside an Envelope, which cannot be decoded without the request.
    fn response(&mut self, bytes: &[u8]) -> Result<Option<Vec<u8>>, GatewayError> {
        let Some(request) = self.lookup.enveloped else { return Ok(None) };
        let bytes = Bytes::copy_from_slice(bytes);
        let mut reader = Reader::shared(&bytes, self.options);
        let mut frame = ResponseFrame::read(&mut reader, request.api_key, request.version)?;
        not_envelope(frame.api_key)?;
        if !self.lookup.response(&mut frame, self.options, self.visitor)? {
            return Ok(None);
        }
        let mut out = Vec::new();
        Writer::append(&mut out, |writer| frame.write(writer))?;
        Ok(Some(out))
    }
}

/// Rejects a nested Envelope, as Kafka does. This also bounds the recursion depth.
fn not_envelope(key: ApiKey) -> Result<(), DecodeError> {
    match key {
        ApiKey::ENVELOPE => {
            Err(DecodeError::new(DecodeErrorKind::UnexpectedApiKey { api_key: key.0 }, 0))
        }
        _ => Ok(()),
    }
}
