//! Encoding and decoding of fields, and of Kafka's own types.
//!
#![doc = include_str!("codec/README.md")]

use crate::error::{DecodeError, EncodeError};
use crate::schema::{DefaultValue, FieldType};

mod array;
mod block;
mod boxed;
#[cfg(any(feature = "inspect", feature = "gateway"))]
pub(crate) mod by_schema;
mod by_version;
mod bytes;
mod conversion;
pub(crate) mod entry;
mod field;
mod field_pairs;
mod field_reader;
mod field_writer;
mod int_array;
mod kafka_bytes;
mod layout;
mod lazy_array;
mod methods;
mod misplaced;
mod nullable;
mod number;
mod one_of;
mod reader;
mod records;
mod runs;
mod string;
mod structs;
mod tag_section;
mod unusable_default;
pub(crate) mod varint;
mod verdict;
pub(crate) mod wire_default;
mod writer;

pub use block::{Block, BlockMut};
pub use by_version::{decode_struct, encode_struct};
pub use conversion::Conversion;
pub(crate) use conversion::{AdapterMethods, Collection, Encode, ReadBack};
pub use field::{Field, OptionalField};
pub use field_pairs::FieldPairs;
#[cfg(feature = "inspect")]
pub(crate) use field_reader::NO_FIELD;
pub use field_reader::{FieldReader, Null};
pub use field_writer::FieldWriter;
use field_writer::OpenSection;
#[cfg(feature = "inspect")]
pub(crate) use field_writer::WriteFields;
pub(crate) use field_writer::write_each;
pub use int_array::{DebugElement, IntArray, IntElement};
pub use kafka_bytes::{KafkaBytes, SecretBytes};
pub use layout::WireLayout;
pub use lazy_array::{LazyArray, LazyElement};
pub use methods::Methods;
pub(crate) use methods::MethodsOf;
pub use misplaced::{
    ArrayOfStructs, Disguised, DisguisedInOption, Milliseconds, Misplaced, NeedsAdapter,
    NumberInOption, OnTheWire, OptionInField, OptionInOption, OptionOfNumber, StructOfFields,
    UnknownTaggedFields,
};
pub use nullable::Nullable;
use nullable::null_is_a_length;
pub(crate) use one_of::one_of;
pub use reader::Reader;
#[cfg(any(feature = "inspect", feature = "gateway"))]
pub(crate) use reader::{Known, Tags};
pub use records::{Records, RecordsRef};
pub use string::KafkaString;
pub use structs::{Struct, struct_of};
pub use tag_section::TagSection;
pub use writer::Writer;

/// A type that can be encoded and decoded as a message field.
///
/// Kafka's types implement this trait ([`FieldType`] shows the encoding of each), and
/// `#[derive(KafkaMessage)]` implements it for structs, tuple structs and enums. Call its methods
/// only from a hand-written implementation; to encode or decode a whole message, use
/// [`KafkaMessage`](crate::KafkaMessage). `'de` is the lifetime of the input bytes, which a type
/// such as `&str` borrows.
///
/// For a foreign type that converts to a wire type, such as a `Duration`, write an
/// [`Adapter`](crate::Adapter) instead. Implement `Codec` by hand for a type that needs direct
/// access to the `Reader` or `Writer`, such as a message embedded in a bytes field. Your
/// implementation may change the reader's or writer's version; the enclosing message's version is
/// restored before the next field.
///
/// ```
/// use kafka_wire::messages::EndQuorumEpochResponse as Inner;
/// use kafka_wire::{Codec, DecodeError, DefaultValue, EncodeError, FieldType, KafkaMessage, Reader, Writer};
///
/// /// Bytes on the wire, which contain version 0 of another message.
/// #[derive(Default, PartialEq)]
/// struct Embedded(Inner);
///
/// impl<'de> Codec<'de> for Embedded {
///     const TYPE: FieldType = FieldType::Bytes;
///
///     fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
///         let length = reader.count(1)?;
///         let mut part = reader.sub(length)?;
///         let inner = Inner::read(&mut part, 0)?;
///         reader.rejoin(&part).map(|()| Self(inner))
///     }
///     fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
///         writer.put_length(self.0.encoded_len(0)?)?;
///         self.0.write(writer, 0)
///     }
///     fn is_default(&self, _: DefaultValue) -> bool {
///         *self == Self::default()
///     }
/// }
/// ```
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a Kafka type; add `#[derive(kafka_wire::KafkaMessage)]` (in place of `Default`) to `{Self}` if it is your own struct or enum, or use one of the types or bounds in the notes",
    label = "not a Kafka type",
    note = "supported types: bool, i8, i16, i32, i64, u16, u32, f64, uuid::Uuid; KafkaString, String, &str; Bytes, Vec<u8>, &[u8]; Records; a Vec of these; a struct, newtype or integer enum that derives `KafkaMessage` (but not an enum of requests or records)",
    note = "a foreign type needs an adapter, `#[kafka(with = …)]`; replace a tuple with a struct that has the derive",
    note = "for a type parameter that is a message, write the bound `kafka_wire::KafkaMessageOwned` or `kafka_wire::RequestOwned`; both include `for<'de> Codec<'de>`"
)]
pub trait Codec<'de>: Default {
    /// This type's schema.
    const TYPE: FieldType;

    /// The smallest size of a value in `version` of a message. `flexible` says whether that version
    /// is flexible. Decoding rejects an array if its count times this size exceeds the remaining
    /// bytes.
    #[inline]
    fn min_size(version: i16, flexible: bool) -> usize {
        match const { Self::WIDTH } {
            0 => Self::TYPE.min_size(version, flexible),
            width => width,
        }
    }

    /// Decodes a value.
    ///
    /// # Errors
    /// If the bytes are not a valid encoding of this type.
    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError>;

    /// Encodes the value.
    ///
    /// # Errors
    /// If the value cannot be encoded in the writer's version.
    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError>;

    /// Whether the value equals `default`, the field's default in the schema.
    /// [`Unset`](DefaultValue::Unset) stands for the type's own default.
    ///
    /// A tagged field that holds its default is not encoded. A default value can also be omitted
    /// without an error in a version that does not have the field.
    fn is_default(&self, default: DefaultValue) -> bool;

    /// Builds the value for a field's schema default. The provided method ignores `default` and
    /// returns the type's own default, so override it if fields of this type declare other
    /// defaults. Without the override, a struct with such a field fails to encode and decode.
    #[inline(always)]
    fn from_default(default: DefaultValue) -> Self {
        let _ = default;
        Self::default()
    }

    /// The fast paths that the runtime uses to read and write this type.
    #[doc(hidden)]
    const METHODS: Methods<'de, Self> = Methods::BY_HAND;
}
