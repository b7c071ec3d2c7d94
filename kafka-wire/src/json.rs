//! Converts any message, including yours, to and from Kafka's JSON.
//!
//! The format matches the `…JsonConverter` classes that Kafka's code generator produces. Kafka uses
//! it in the request log, in the dump tools and in the `quorum-state` file, which has an additional
//! `data_version` key. A message is a JSON object. Each field's key is its schema name with a
//! lower-case first letter.
//!
//! | | to JSON | from JSON |
//! |---|---|---|
//! | a message, as text | [`to_string`] | [`from_str`] |
//! | a message, as a `serde_json::Value` | [`to_json`] | [`from_json`] |
//! | bytes, as text | [`View`] | [`encode_str`] |
//! | bytes, as a `serde_json::Value` | [`decode`] | [`encode`] |
//! | a [`StructValue`], as a `serde_json::Value` | [`write()`] | [`read`] |
//!
//! The text functions are several times faster, because they build no `Value`.
//!
//! **None of them hides secrets.** For a log, use `explain::Secrets::json`.
//!
//! | type | JSON |
//! |---|---|
//! | bool | `true`, `false` |
//! | int8 to int64, uint16, uint32 | an integer |
//! | float64 | a number with a fraction or exponent, `1.0`; `"NaN"`, `"Infinity"`, `"-Infinity"` |
//! | string | a string |
//! | uuid | 16 bytes in URL-safe base64: 22 characters without padding |
//! | bytes, records | base64 with padding |
//! | struct, array, null | an object, an array, `null` |
//!
//! The object contains every field of the version, except tagged fields that hold their default.
//! When parsing, keys can be in any order, but a missing untagged field, an unknown key or a
//! duplicate key is an error. Parsing accepts a field from another version. If that field has a
//! non-default value, encoding then fails, or drops the value if the field is `ignorable`.
//!
//! A tagged `optional` field has a key unless it is `None`, so `Some(0)` survives a round trip.
//!
//! An unknown variant that an enum's fallback keeps is `{"unknownTag":2}`. Parsing rejects that key
//! unless the variant's bytes are among the [unknown tagged fields](Json::unknown_tagged_fields).
//!
//! `serde_json` parses and prints the text. It rejects an escaped unpaired surrogate such as
//! `"\ud800"`, which UTF-8 cannot represent. Java's converters accept such an escape and write `?`
//! instead, which changes the text.
//!
//! Kafka's own format loses data in two places: it writes all records as `""`, and it omits unknown
//! tagged fields. This module writes records as base64, which Kafka's converters can read, and
//! stores unknown tagged fields [separately](Json::unknown_tagged_fields).
//!
//! This module is also stricter than Kafka's converters. They ignore unknown keys, ignore
//! whitespace and leftover bits in base64, and accept 128 to 256 for an int8. All of these are
//! errors here.
//!
//! ```
//! use kafka_wire::messages::EndQuorumEpochResponse;
//! use kafka_wire::{json, DecodeOptions, KafkaMessage};
//!
//! let schema = EndQuorumEpochResponse::SCHEMA;
//! let bytes = b"\x00\x4a\x01\x01\x09\x02\xca\xfe";
//! let json = json::decode(schema, bytes, 1, &DecodeOptions::default())?;
//! assert_eq!(json.value.to_string(), r#"{"errorCode":74,"topics":[]}"#);
//! assert_eq!(json.unknown_tagged_fields[0].tag, 9);
//! assert_eq!(json::encode(schema, &json, 1)?, bytes);
//!
//! let json = serde_json::json!({"errorCode": 74, "topics": [{"topicName": 5, "partitions": []}]});
//! assert_eq!(
//!     json::encode(schema, &json.into(), 1).unwrap_err().to_string(),
//!     "EndQuorumEpochResponse.topics[0].topicName: expected a string, found 5 (version 1)"
//! );
//! # Ok::<(), json::Error>(())
//! ```
//!
//! Text has its keys in schema order. A `Value` keeps that order only with `serde_json`'s
//! `preserve_order` feature. NaN payloads are lost.

mod check;
mod cost;
mod error;
mod index_set;
mod key_index;
mod layout;
#[cfg(feature = "messages")]
mod log_record;
mod parse;
mod scalar;
mod serialize;
mod tagged_fields;
mod to_bytes;
mod to_value;
mod unknown_tagged_fields;
mod view;

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use bytes::Bytes;

pub use error::{Error, ErrorKind};
#[cfg(feature = "messages")]
pub use log_record::{LogRecordJson, control_record, log_record};
#[cfg(feature = "explain")]
pub(crate) use scalar::key;
#[cfg(feature = "explain")]
pub(crate) use serialize::Redaction;
pub use unknown_tagged_fields::UnknownTaggedField;
pub use view::View;

use crate::codec::Codec;
use crate::error::{DecodeErrorKind, EncodeError};
use crate::inspect::{self, StructValue};
use crate::message::KafkaMessage;
use crate::options::DecodeOptions;
use crate::schema::MessageSchema;
use crate::version::ApiVersion;
use check::Purpose;
use parse::Input;
use to_bytes::to_bytes;

/// A message in Kafka's JSON format, plus the data that the format cannot represent.
#[derive(Debug, Clone, PartialEq)]
pub struct Json {
    /// The message as an object.
    pub value: serde_json::Value,
    /// The unknown tagged fields of the message and of the structs in it.
    pub unknown_tagged_fields: Vec<UnknownTaggedField>,
}

impl From<serde_json::Value> for Json {
    fn from(value: serde_json::Value) -> Self {
        Self { value, unknown_tagged_fields: Vec::new() }
    }
}

/// Converts a message into JSON text. Like Kafka, it omits unknown tagged fields; [`to_json`] and
/// [`View`] return them. Secrets are not hidden.
///
/// ```
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::{ErrorCode, json};
///
/// let response =
///     EndQuorumEpochResponse { error_code: ErrorCode::FENCED_LEADER_EPOCH, ..Default::default() };
/// let text = json::to_string(&response, 1)?;
/// assert_eq!(text, r#"{"errorCode":74,"topics":[]}"#);
/// assert_eq!(json::from_str::<EndQuorumEpochResponse>(&text, 1)?, response);
/// # Ok::<(), json::Error>(())
/// ```
///
/// # Errors
/// Same as [`to_bytes`](KafkaMessage::to_bytes).
pub fn to_string<'de, M: KafkaMessage + Codec<'de>>(
    message: &M,
    version: ApiVersion,
) -> Result<String, Error> {
    text_of_encoded(M::SCHEMA, &message.to_bytes(version)?, version)
}

/// Converts JSON text into a message of type `M`.
///
/// # Errors
/// Same as [`encode_str`].
pub fn from_str<M: KafkaMessage + for<'de> Codec<'de>>(
    text: &str,
    version: ApiVersion,
) -> Result<M, Error> {
    message_of_encoded(encode_str(M::SCHEMA, text, &[], version)?, version)
}

/// Encodes JSON text and `unknown_tagged_fields` into bytes, using only the schema.
///
/// # Errors
/// If `text` is not valid JSON, and otherwise the same as [`encode`].
pub fn encode_str(
    schema: &'static MessageSchema,
    text: &str,
    unknown_tagged_fields: &[UnknownTaggedField],
    version: ApiVersion,
) -> Result<Vec<u8>, Error> {
    to_bytes(schema, Input::Text(text), unknown_tagged_fields, version)
}

/// Decodes all of `bytes` into JSON, using only the schema.
///
/// # Errors
/// Same as [`from_slice_with`](KafkaMessage::from_slice_with). The JSON counts against
/// [`DecodeOptions::memory_limit`].
pub fn decode(
    schema: &'static MessageSchema,
    bytes: &[u8],
    version: ApiVersion,
    options: &DecodeOptions,
) -> Result<Json, Error> {
    let view = View::checked(schema, bytes, version, options, Purpose::Value)?;
    let value = serde_json::to_value(&view).map_err(serializer_error)?;
    Ok(Json { value, unknown_tagged_fields: view.unknown_tagged_fields })
}

/// Encodes JSON into bytes, using only the schema.
///
/// # Errors
/// If `json` does not match the schema, or if a value cannot be encoded in `version`.
pub fn encode(
    schema: &'static MessageSchema,
    json: &Json,
    version: ApiVersion,
) -> Result<Vec<u8>, Error> {
    to_bytes(schema, Input::Value(&json.value), &json.unknown_tagged_fields, version)
}

/// Converts a message into JSON.
///
/// ```
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::{ErrorCode, json};
///
/// let response =
///     EndQuorumEpochResponse { error_code: ErrorCode::FENCED_LEADER_EPOCH, ..Default::default() };
/// let json = json::to_json(&response, 1)?;
/// assert_eq!(json.value, serde_json::json!({"errorCode": 74, "topics": []}));
/// assert_eq!(json::from_json::<EndQuorumEpochResponse>(&json, 1)?, response);
/// # Ok::<(), json::Error>(())
/// ```
///
/// # Errors
/// Same as [`to_bytes`](KafkaMessage::to_bytes).
pub fn to_json<'de, M: KafkaMessage + Codec<'de>>(
    message: &M,
    version: ApiVersion,
) -> Result<Json, Error> {
    let bytes = message.to_bytes(version)?;
    decode(M::SCHEMA, &bytes, version, &DecodeOptions::UNLIMITED).map_err(read_back_error)
}

/// Converts JSON into a message of type `M`, by encoding it in `version` and decoding the result.
///
/// # Errors
/// Same as [`encode`].
pub fn from_json<M: KafkaMessage + for<'de> Codec<'de>>(
    json: &Json,
    version: ApiVersion,
) -> Result<M, Error> {
    message_of_encoded(encode(M::SCHEMA, json, version)?, version)
}

/// Converts a dynamic message value to JSON for `version`.
///
/// ```
/// use kafka_wire::inspect::sample_value;
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::{json, KafkaMessage};
///
/// let schema = EndQuorumEpochResponse::SCHEMA;
/// let json = json::write(schema, &sample_value(schema, 0), 0)?;
/// assert_eq!(json.value["topics"][0]["partitions"][0]["leaderEpoch"], 0);
/// # Ok::<(), json::Error>(())
/// ```
///
/// # Errors
/// Same as [`inspect::write`].
pub fn write(
    schema: &'static MessageSchema,
    value: &StructValue,
    version: ApiVersion,
) -> Result<Json, Error> {
    if !core::ptr::eq(value.schema(), &schema.root) && *value.schema() != schema.root {
        return Err(EncodeError::wrong_type().in_message(schema, version).into());
    }
    let bytes = inspect::write(schema, value, version)?;
    let options = DecodeOptions::UNLIMITED.with_misplaced_tags_kept(true);
    decode(schema, &bytes, version, &options).map_err(read_back_error)
}

/// Converts JSON into the value of a message in `version`, including unknown tagged fields.
///
/// The JSON may omit only tagged fields and fields that do not exist in `version`. Omitted fields
/// get their defaults.
///
/// # Errors
/// If the message does not have `version`, or if `json` does not match the schema.
pub fn read(
    schema: &'static MessageSchema,
    json: &Json,
    version: ApiVersion,
) -> Result<StructValue, Error> {
    to_value::to_value(schema, Input::Value(&json.value), &json.unknown_tagged_fields, version)
}

/// Converts bytes that this module has just encoded into text. They are checked only after a
/// failure, to find the error's path.
fn text_of_encoded(
    schema: &'static MessageSchema,
    bytes: &[u8],
    version: ApiVersion,
) -> Result<String, Error> {
    let view = View::unchecked(schema, bytes, version);
    serde_json::to_string(&view).map_err(|error| {
        let checked = View::new(schema, bytes, version, &DecodeOptions::UNLIMITED);
        checked.map_or_else(read_back_error, |_| serializer_error(error))
    })
}

/// Decodes bytes that this module has just encoded.
fn message_of_encoded<M: KafkaMessage + for<'de> Codec<'de>>(
    bytes: Vec<u8>,
    version: ApiVersion,
) -> Result<M, Error> {
    let message = M::from_bytes_with(&Bytes::from(bytes), version, &DecodeOptions::UNLIMITED);
    message.map_err(|error| read_back_error(error.into()))
}

/// Converts an error of `serde_json`'s serializers, which do not fail for a checked message.
fn serializer_error(error: serde_json::Error) -> Error {
    Error::unexpected("a message that JSON can represent", error.to_string())
}

/// Converts an error from decoding bytes that this module has just encoded.
///
/// Such an error occurs only for an array whose elements encode to zero bytes, because the decoder
/// limits the length of those arrays.
fn read_back_error(error: Error) -> Error {
    match error.kind() {
        ErrorKind::Decode(error) => match error.kind() {
            DecodeErrorKind::CountTooLarge { count, .. } => Error::unreadable_array(error, count),
            _ => error.clone().into(),
        },
        _ => error,
    }
}
