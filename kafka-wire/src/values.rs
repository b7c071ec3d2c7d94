//! Generates test values of any message in any version, from a seed.
//!
//! [`Values`] generates edge cases for codecs: numeric limits, lengths around uvarint boundaries,
//! nulls, unknown tagged fields, and empty and nested arrays. [`smallest`] returns the value with
//! the shortest encoding, and [`example`] returns a readable value for documentation. All three
//! need only the schema. You can get values as bytes, as a [`StructValue`], as the message's own
//! type, or, with the `json` feature, as Kafka's JSON.
//!
//! [`assert_round_trip`] is a one-line round-trip test for your struct.
//!
//! [`Versioned`] pairs a message with a version in which it can be encoded. With the `arbitrary`
//! feature, it can be a fuzz target's input. With the `proptest` feature, it has a proptest
//! strategy, and the `strategy` module has strategies for a fixed version. Both features work with
//! custom messages too.
//!
//! ```
//! use kafka_wire::messages::EndQuorumEpochRequest;
//! use kafka_wire::values::Values;
//! use kafka_wire::KafkaMessage;
//!
//! let mut values = Values::new(7);
//! for _ in 0..100 {
//!     let request: EndQuorumEpochRequest = values.message(1)?;
//!     let bytes = request.to_bytes(1).expect("it was made for version 1");
//!     assert_eq!(EndQuorumEpochRequest::from_slice(&bytes, 1)?, request);
//! }
//!
//! let error = values.message::<EndQuorumEpochRequest>(9).unwrap_err();
//! assert_eq!(error.version(), Some(9));
//! # Ok::<(), kafka_wire::DecodeError>(())
//! ```

mod adapted;
#[cfg(feature = "arbitrary")]
mod arbitrary;
mod defaults;
mod example;
mod printed;
mod random;
mod round_trip;
mod smallest;
#[cfg(feature = "proptest")]
pub mod strategy;
mod versioned;

use alloc::string::String;
use alloc::vec::Vec;

use uuid::Uuid;

use crate::codec::Codec;
use crate::error::{DecodeError, EncodeError};
use crate::inspect::{EMPTY_BATCH, StructValue, Value, write};
use crate::message::KafkaMessage;
use crate::schema::{FieldSchema, FieldType, MessageSchema, StructSchema};
use crate::tagged::TaggedFields;
use crate::version::ApiVersion;

pub use example::example;
use random::Random;
pub use round_trip::{assert_round_trip, assert_round_trip_keeps, assert_round_trip_of};
#[cfg(feature = "json")]
pub use smallest::smallest_json;
pub use smallest::{smallest, smallest_bytes, smallest_message};
pub use versioned::Versioned;

/// The maximum total number of array elements in a generated value, which keeps nested arrays
/// small.
const ELEMENTS: usize = 64;
/// The maximum total size of the strings and byte strings in a generated value.
const BYTES: usize = 1 << 17;

/// A deterministic generator of message values, driven by a seed or by fuzzer input.
///
/// Another release may generate different values from the same seed.
#[derive(Debug, Clone)]
pub struct Values {
    random: Random,
    /// The remaining array element budget for the value being generated.
    elements: usize,
    bytes: usize,
    /// Whether structs get unknown tagged fields.
    has_unknown_tags: bool,
}

/// The message version that a value is generated for.
#[derive(Clone, Copy)]
struct At {
    version: ApiVersion,
    flexible: bool,
}

impl Values {
    /// Creates a generator from a seed.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self { random: Random::Seed(seed), elements: 0, bytes: 0, has_unknown_tags: true }
    }

    /// Generates values from `data`, such as fuzzer input. Shorter data and smaller bytes produce
    /// simpler values. Once the data runs out, the remaining fields get their defaults.
    ///
    /// ```
    /// use kafka_wire::messages::EndQuorumEpochResponse;
    /// use kafka_wire::values::Values;
    ///
    /// let simplest: EndQuorumEpochResponse = Values::from_data(&[]).message(1)?;
    /// assert_eq!(simplest, EndQuorumEpochResponse::default());
    /// let other: EndQuorumEpochResponse = Values::from_data(&[1, 2]).message(1)?;
    /// assert_eq!(other.error_code.0, i16::MAX);
    /// # Ok::<(), kafka_wire::DecodeError>(())
    /// ```
    #[must_use]
    pub fn from_data(data: &[u8]) -> Self {
        Self { random: Random::from_data(data), elements: 0, bytes: 0, has_unknown_tags: true }
    }

    /// Generates a message value that can be encoded in `version`. Fields that do not exist in that
    /// version keep their defaults, unless they are ignorable.
    pub fn value(&mut self, schema: &'static MessageSchema, version: ApiVersion) -> StructValue {
        (self.elements, self.bytes) = (ELEMENTS, BYTES);
        self.structure(&schema.root, At { version, flexible: schema.is_flexible(version) })
    }

    /// Returns the next value as bytes.
    ///
    /// # Errors
    /// If the message does not have the version.
    pub fn bytes(
        &mut self,
        schema: &'static MessageSchema,
        version: ApiVersion,
    ) -> Result<Vec<u8>, EncodeError> {
        let value = self.value(schema, version);
        write(schema, &value, version)
    }

    /// Returns the next value as Kafka's JSON.
    ///
    /// # Errors
    /// If the message does not have the version.
    #[cfg(feature = "json")]
    pub fn json(
        &mut self,
        schema: &'static MessageSchema,
        version: ApiVersion,
    ) -> Result<crate::json::Json, crate::json::Error> {
        let value = self.value(schema, version);
        crate::json::write(schema, &value, version)
    }

    /// Returns the next value as the message type `M`, which may be a custom message.
    ///
    /// # Errors
    /// If the message does not have the version, or if an [`Adapter`](crate::Adapter) or a
    /// hand-written [`Codec`] rejects the value. For example, [`Millis`](crate::Millis) rejects
    /// negative numbers. Call this method again to get another value.
    pub fn message<M: KafkaMessage + for<'de> Codec<'de>>(
        &mut self,
        version: ApiVersion,
    ) -> Result<M, DecodeError> {
        // For an unsupported version, use empty bytes and let decoding report the error.
        let bytes = self.bytes(M::SCHEMA, version).unwrap_or_default();
        M::from_slice(&bytes, version)
    }

    fn structure(&mut self, schema: &'static StructSchema, at: At) -> StructValue {
        if schema.is_enum() {
            return self.variant(schema, at);
        }
        let mut value = StructValue::new(schema);
        for (field, place) in value.fields_mut() {
            let is_present = field.versions.contains(at.version);
            // A records field can default to null. It must get a value if this version does not
            // allow null.
            let needs_value = is_present && *place == Value::Null && !field.is_nullable(at.version);
            if needs_value || (is_present || field.ignorable) && self.random.below(5) > 0 {
                *place = self.field(field, at);
            }
        }
        if self.has_unknown_tags && at.flexible && self.random.below(4) == 3 {
            value.unknown_tagged_fields = self.unknown_tagged_fields(schema);
        }
        value
    }

    /// Generates an enum with data: its default, or one variant that the version has.
    fn variant(&mut self, schema: &'static StructSchema, at: At) -> StructValue {
        let mut value = StructValue::new(schema);
        let mut variants: Vec<_> =
            value.fields_mut().filter(|(field, _)| field.is_tagged(at.version)).collect();
        let chosen = self.random.below(variants.len() + 1).checked_sub(1);
        if let Some((field, place)) = chosen.and_then(|index| variants.get_mut(index)) {
            **place = match field.ty {
                FieldType::Bool => Value::Bool(true),
                ty => self.of_type(&ty, at),
            };
        }
        value
    }

    fn field(&mut self, field: &FieldSchema, at: At) -> Value {
        // With `nullable = empty`, null would not round-trip.
        let keeps_null = field.is_nullable(at.version) && !field.null_as_empty;
        match keeps_null && self.random.below(4) == 0 {
            true => Value::Null,
            false => self.of_type(&field.ty, at),
        }
    }

    fn of_type(&mut self, ty: &FieldType, at: At) -> Value {
        match ty {
            FieldType::Bool => Value::Bool(self.random.below(2) == 1),
            FieldType::Float64 => Value::Float(self.random.float()),
            FieldType::Uuid => Value::Uuid(self.uuid()),
            FieldType::String => Value::Text(self.text()),
            FieldType::Bytes => Value::Bytes(self.some_bytes()),
            FieldType::Records => Value::Bytes(self.records()),
            FieldType::Struct(schema) => Value::Struct(self.structure(schema, at)),
            // Keep arrays of zero-size elements empty, because decoding rejects a count that
            // exceeds the remaining bytes.
            FieldType::Array(element) if element.min_size(at.version, at.flexible) == 0 => {
                Value::Array(Vec::new())
            }
            FieldType::Array(element) => {
                let count = self.random.count().min(self.elements);
                self.elements -= count;
                Value::Array((0..count).map(|_| self.of_type(element, at)).collect())
            }
            integer => {
                let (min, max) = integer.primitive().range().unwrap_or_default();
                Value::Int(self.random.int(min, max))
            }
        }
    }

    fn uuid(&mut self) -> Uuid {
        match self.random.below(4) {
            0 => Uuid::nil(),
            _ => Uuid::from_u64_pair(self.random.next(), self.random.next()),
        }
    }

    /// Generates a string of random length that mixes one- to four-byte UTF-8 characters.
    fn text(&mut self) -> String {
        const LETTERS: [char; 6] = ['a', '"', '\0', 'é', '漢', '😀'];
        let length = self.length();
        let mut text = String::with_capacity(length);
        while text.len() < length {
            let letter = LETTERS.get(self.random.below(LETTERS.len())).copied().unwrap_or('a');
            let fits = text.len() + letter.len_utf8() <= length;
            text.push(if fits { letter } else { 'z' });
        }
        text
    }

    fn some_bytes(&mut self) -> Vec<u8> {
        let length = self.length();
        (0..length).map(|_| self.random.byte()).collect()
    }

    /// Generates a records field: empty, one or two empty batches, or random bytes.
    fn records(&mut self) -> Vec<u8> {
        match self.random.below(4) {
            0 => Vec::new(),
            1 => self.some_bytes(),
            count => EMPTY_BATCH.repeat(count - 1),
        }
    }

    fn length(&mut self) -> usize {
        let length = self.random.length().min(self.bytes);
        self.bytes -= length;
        length
    }

    /// Generates one or two tagged fields whose tags the struct does not declare in any version.
    fn unknown_tagged_fields(&mut self, schema: &StructSchema) -> TaggedFields {
        let free = |tag: &u32| schema.tagged(*tag).is_none();
        let mut tags: Vec<u32> = (0..).filter(free).take(2).collect();
        tags.extend([127, 128, 16_383, 16_384].iter().filter(|tag| free(tag)));
        let mut fields = TaggedFields::default();
        for _ in 0..=self.random.below(2) {
            let tag = tags.get(self.random.below(tags.len())).copied().unwrap_or(u32::MAX >> 2);
            fields.insert(tag, self.some_bytes());
        }
        fields
    }
}
