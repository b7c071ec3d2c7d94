//! An encoded message that serializes as Kafka's JSON.

use alloc::vec::Vec;
use core::fmt;

use serde::{Serialize, Serializer};

use super::check::{Purpose, check};
use super::error::Error;
use super::serialize::{Style, serialize};
use super::unknown_tagged_fields::UnknownTaggedField;
use crate::codec::Reader;
use crate::options::DecodeOptions;
use crate::schema::MessageSchema;
use crate::version::ApiVersion;

/// An encoded message that serializes as Kafka's JSON, with any serde serializer.
///
/// It reads the bytes while it serializes, and builds no intermediate value. Keys are in schema
/// order. To hide secrets, get the view from `explain::Secrets::json`.
///
/// ```
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::{DecodeOptions, KafkaMessage, json};
///
/// let bytes = b"\x00\x4a\x01\x01\x09\x02\xca\xfe";
/// let view = json::View::new(EndQuorumEpochResponse::SCHEMA, bytes, 1, &DecodeOptions::new())?;
/// assert_eq!(serde_json::to_string(&view).unwrap(), r#"{"errorCode":74,"topics":[]}"#);
/// assert_eq!(view.unknown_tagged_fields()[0].tag, 9);
/// # Ok::<(), json::Error>(())
/// ```
#[derive(Clone)]
pub struct View<'a> {
    schema: &'static MessageSchema,
    /// A cursor at the message's first byte, without limits.
    start: Reader<'a>,
    style: Style<'a>,
    pub(super) unknown_tagged_fields: Vec<UnknownTaggedField>,
}

impl<'a> View<'a> {
    /// Checks that `bytes` are exactly one message. After that, only the serializer can fail.
    ///
    /// # Errors
    /// Same as [`from_slice_with`](crate::KafkaMessage::from_slice_with).
    pub fn new(
        schema: &'static MessageSchema,
        bytes: &'a [u8],
        version: ApiVersion,
        options: &DecodeOptions,
    ) -> Result<Self, Error> {
        Self::checked(schema, bytes, version, options, Purpose::Stream)
    }

    /// Writes only the size of records, as Kafka's request log does: the key `records` becomes
    /// `recordsSizeInBytes`. Such JSON cannot be converted back.
    #[must_use]
    pub fn with_records_as_sizes(mut self) -> Self {
        self.style.records_as_sizes = true;
        self
    }

    /// The unknown tagged fields of the message and of the structs in it, which the JSON omits.
    #[must_use]
    pub fn unknown_tagged_fields(&self) -> &[UnknownTaggedField] {
        &self.unknown_tagged_fields
    }

    pub(super) fn checked(
        schema: &'static MessageSchema,
        bytes: &'a [u8],
        version: ApiVersion,
        options: &DecodeOptions,
        purpose: Purpose,
    ) -> Result<Self, Error> {
        let reader = Reader::new(bytes, &options.by_schema(schema, bytes.len()));
        let unknown_tagged_fields = check(schema, reader, version, purpose)?;
        Ok(Self { unknown_tagged_fields, ..Self::unchecked(schema, bytes, version) })
    }

    /// Creates a view without its unknown tagged fields. Serializing it fails if `bytes` are
    /// malformed.
    pub(super) fn unchecked(
        schema: &'static MessageSchema,
        bytes: &'a [u8],
        version: ApiVersion,
    ) -> Self {
        let start =
            Reader::new(bytes, &PERMISSIVE).at_version(version, schema.is_flexible(version));
        Self { schema, start, style: Style::default(), unknown_tagged_fields: Vec::new() }
    }

    /// Creates a view of the message at `body` in `bytes`, with the values that `redaction` names
    /// replaced. It has no unknown tagged fields, because they could be secret too.
    #[cfg(feature = "explain")]
    pub(crate) fn redacted(
        schema: &'static MessageSchema,
        bytes: &'a [u8],
        body: core::ops::Range<usize>,
        version: ApiVersion,
        redaction: &'a dyn super::serialize::Redaction,
    ) -> Result<Self, Error> {
        let mut view = Self::unchecked(schema, bytes.get(..body.end).unwrap_or_default(), version);
        view.start.take(body.start)?;
        view.style.redaction = Some(redaction);
        check(schema, view.start.clone(), version, Purpose::Stream)?;
        Ok(view)
    }
}

/// The options for bytes that have already passed the caller's limits.
const PERMISSIVE: DecodeOptions = DecodeOptions::UNLIMITED.with_misplaced_tags_kept(true);

impl Serialize for View<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serialize(&self.schema.root, self.start.clone(), self.style, serializer)
    }
}

/// Omits the bytes, which may contain secrets.
impl fmt::Debug for View<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("View")
            .field("message", &self.schema.name())
            .field("version", &self.start.version())
            .finish_non_exhaustive()
    }
}
