//! The traits through which generated code reads and writes a field.
//!
//! Generated code accesses a field's type through only one trait, so that rustc reports a missing
//! codec only once. The traits have blanket impls, so other crates cannot implement them.
//!
//! `read` and `write` handle any version. `read` is never inlined, so it is compiled once per type.
//! The fast path of `write` is hardly larger than a call, so it may be inlined.
//! `decode` and `encode` are called by the straight-line code for flexible versions.

use super::nullable::has_presence_byte;
use super::{
    Block, BlockMut, Codec, FieldReader, FieldWriter, MethodsOf, Null, Nullable, OpenSection,
    Reader, WireLayout, Writer,
};
use crate::error::{DecodeError, EncodeError};
use crate::schema::{DefaultValue, FieldType, StructSchema};

/// Reads and writes a field whose type is not an `Option`. The `schema` and `index` arguments
/// identify the field in errors.
// Keep this diagnostic identical to the one on `Codec`: rustc may use either, and deduplicates
// errors only if their text matches.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a Kafka type; add `#[derive(kafka_wire::KafkaMessage)]` (in place of `Default`) to `{Self}` if it is your own struct or enum, or use one of the types or bounds in the notes",
    label = "not a Kafka type",
    note = "supported types: bool, i8, i16, i32, i64, u16, u32, f64, uuid::Uuid; KafkaString, String, &str; Bytes, Vec<u8>, &[u8]; Records; a Vec of these; a struct, newtype or integer enum that derives `KafkaMessage` (but not an enum of requests or records)",
    note = "a foreign type needs an adapter, `#[kafka(with = …)]`; replace a tuple with a struct that has the derive",
    note = "for a type parameter that is a message, write the bound `kafka_wire::KafkaMessageOwned` or `kafka_wire::RequestOwned`; both include `for<'de> Codec<'de>`"
)]
pub trait Field<'de>: Sized {
    /// Always `Self`.
    type Type;
    /// Same as [`Codec::TYPE`].
    const TYPE: FieldType;
    /// The type's compile-time wire layout.
    const LAYOUT: WireLayout;

    /// Same as [`Codec::from_default`].
    fn from_default(default: DefaultValue) -> Self;
    /// Same as [`Codec::is_default`].
    fn is_default(&self, default: DefaultValue) -> bool;
    /// Decodes in place; `self` already holds the field's default.
    fn read(&mut self, fields: &mut FieldReader<'de>, index: u16);
    /// Writes the value.
    fn write(&self, fields: &mut FieldWriter, index: u16);
    /// Writes the value as a tagged field, preceded by its tag and size.
    fn write_tag(
        &self,
        section: &mut OpenSection<'_>,
        tag: u32,
        fields: &mut FieldWriter,
        index: u16,
    );
    /// Decodes in a flexible version.
    fn decode(
        reader: &mut Reader<'de>,
        schema: &'static StructSchema,
        index: u16,
    ) -> Result<Self, DecodeError>;
    /// Encodes in a flexible version.
    fn encode(
        &self,
        writer: &mut Writer,
        schema: &'static StructSchema,
        index: u16,
    ) -> Result<(), EncodeError>;
    /// Reads a value of fixed width.
    fn from_block(block: &mut Block<'_>) -> Self;
    /// Writes a value of fixed width.
    fn to_block(&self, block: &mut BlockMut<'_>);

    // When a tuple struct declares its own trait bounds, its generated code calls the methods below
    // instead of those of `Codec`.

    /// Same as [`Codec::min_size`].
    fn min_size(version: i16, flexible: bool) -> usize;
    /// Same as [`Codec::decode`].
    fn decode_value(reader: &mut Reader<'de>) -> Result<Self, DecodeError>;
    /// Same as [`Codec::encode`].
    fn encode_value(&self, writer: &mut Writer) -> Result<(), EncodeError>;
}

impl<'de, T: Codec<'de>> Field<'de> for T {
    type Type = T;
    const TYPE: FieldType = <T as Codec>::TYPE;
    const LAYOUT: WireLayout = T::METHODS.layout;

    #[inline(always)]
    fn from_default(default: DefaultValue) -> Self {
        Codec::from_default(default)
    }

    #[inline(always)]
    fn is_default(&self, default: DefaultValue) -> bool {
        Codec::is_default(self, default)
    }

    #[inline(never)]
    fn read(&mut self, fields: &mut FieldReader<'de>, index: u16) {
        T::READ_FIELD(self, fields, index);
    }

    #[inline]
    fn write(&self, fields: &mut FieldWriter, index: u16) {
        T::WRITE_FIELD(self, fields, index);
    }

    #[inline(never)]
    fn write_tag(
        &self,
        section: &mut OpenSection<'_>,
        tag: u32,
        fields: &mut FieldWriter,
        index: u16,
    ) {
        if const { T::WIDTH == 0 } {
            write_tagged_value(self, section, tag, fields, index);
        } else if !fields.put_tagged_number(section, tag, self) {
            write_any_tagged_number(self, section, tag, fields, index);
        }
    }

    #[inline(always)]
    fn decode(
        reader: &mut Reader<'de>,
        schema: &'static StructSchema,
        index: u16,
    ) -> Result<Self, DecodeError> {
        match T::DECODE_FLEXIBLE(reader) {
            Ok(value) => Ok(value),
            Err(error) => Err(error.in_field(schema, index)),
        }
    }

    #[inline(always)]
    fn encode(
        &self,
        writer: &mut Writer,
        schema: &'static StructSchema,
        index: u16,
    ) -> Result<(), EncodeError> {
        match T::ENCODE_FLEXIBLE(self, writer) {
            Ok(()) => Ok(()),
            Err(error) => Err(error.in_field(schema, index)),
        }
    }

    #[inline(always)]
    fn from_block(block: &mut Block<'_>) -> Self {
        T::FROM_BLOCK(block)
    }

    #[inline(always)]
    fn to_block(&self, block: &mut BlockMut<'_>) {
        T::TO_BLOCK(self, block);
    }

    #[inline(always)]
    fn min_size(version: i16, flexible: bool) -> usize {
        <T as Codec>::min_size(version, flexible)
    }

    #[inline(always)]
    fn decode_value(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        Codec::decode(reader)
    }

    #[inline(always)]
    fn encode_value(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        Codec::encode(self, writer)
    }
}

#[inline(always)]
fn write_tagged_value<'de, T: Codec<'de>>(
    value: &T,
    section: &mut OpenSection<'_>,
    tag: u32,
    fields: &mut FieldWriter,
    index: u16,
) {
    let size = fields.begin_tag(section, tag);
    Field::write(value, fields, index);
    fields.end_tag(size, index);
}

/// Slow path for writing a tagged number. Not inlined, so that the fast path needs no stack frame.
#[cold]
#[inline(never)]
fn write_any_tagged_number<'de, T: Codec<'de>>(
    value: &T,
    section: &mut OpenSection<'_>,
    tag: u32,
    fields: &mut FieldWriter,
    index: u16,
) {
    write_tagged_value(value, section, tag, fields, index);
}

/// Same as [`Field`], but for a field of type `Option<Self>`. The `null` argument of the methods
/// says whether the field can be null in the current version.
#[allow(missing_docs, reason = "the items are those of `Field`")]
#[diagnostic::on_unimplemented(
    message = "`{Self}` cannot be null in Kafka's protocol; remove the `Option`, or add `#[derive(kafka_wire::KafkaMessage)]` (in place of `Default`) to `{Self}` if it is your own struct",
    label = "never null",
    note = "strings, bytes, records, arrays and structs with the derive can be null; numbers, bools and UUIDs cannot: add `#[kafka(none = <value>)]` with the wire value that peers send for `None`, or `#[kafka(optional)]` if `None` means absent"
)]
pub trait OptionalField<'de>: Sized {
    const TYPE: FieldType;
    const LAYOUT: WireLayout;

    fn from_default(default: DefaultValue) -> Self;
    fn is_default(value: &Option<Self>, default: DefaultValue) -> bool;
    fn read(place: &mut Option<Self>, fields: &mut FieldReader<'de>, index: u16, null: Null);
    fn write(value: &Option<Self>, fields: &mut FieldWriter, index: u16, null: Null);
    fn write_tag(
        value: &Option<Self>,
        section: &mut OpenSection<'_>,
        tag: u32,
        fields: &mut FieldWriter,
        index: u16,
        null: Null,
    );
    fn decode(
        reader: &mut Reader<'de>,
        schema: &'static StructSchema,
        index: u16,
        null: Null,
    ) -> Result<Option<Self>, DecodeError>;
    fn encode(
        value: &Option<Self>,
        writer: &mut Writer,
        schema: &'static StructSchema,
        index: u16,
        null: Null,
    ) -> Result<(), EncodeError>;

    // When a tuple struct declares its own trait bounds, its generated code calls the methods below
    // instead of those of `Nullable`.

    fn min_nullable_size(version: i16, flexible: bool) -> usize;
    fn decode_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError>;
    fn encode_nullable(value: Option<&Self>, writer: &mut Writer) -> Result<(), EncodeError>;
    fn decode_tagged_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError>;
    fn encode_tagged_nullable(value: Option<&Self>, writer: &mut Writer)
    -> Result<(), EncodeError>;
}

impl<'de, T: Nullable<'de>> OptionalField<'de> for T {
    const TYPE: FieldType = <T as Codec>::TYPE;
    const LAYOUT: WireLayout = T::METHODS.layout;

    #[inline(always)]
    fn from_default(default: DefaultValue) -> Self {
        Codec::from_default(default)
    }

    /// Whether `value` equals `default`, which must not be null.
    #[inline(always)]
    fn is_default(value: &Option<Self>, default: DefaultValue) -> bool {
        matches!(value, Some(value) if Codec::is_default(value, default))
    }

    #[inline(never)]
    fn read(place: &mut Option<Self>, fields: &mut FieldReader<'de>, index: u16, null: Null) {
        T::read_nullable_field(place, fields, index, null);
    }

    #[inline]
    fn write(value: &Option<Self>, fields: &mut FieldWriter, index: u16, null: Null) {
        T::write_nullable_field(value, fields, index, null);
    }

    #[inline(never)]
    fn write_tag(
        value: &Option<Self>,
        section: &mut OpenSection<'_>,
        tag: u32,
        fields: &mut FieldWriter,
        index: u16,
        null: Null,
    ) {
        let size = fields.begin_tag(section, tag);
        OptionalField::write(value, fields, index, null);
        fields.end_tag(size, index);
    }

    #[inline(always)]
    fn decode(
        reader: &mut Reader<'de>,
        schema: &'static StructSchema,
        index: u16,
        null: Null,
    ) -> Result<Option<Self>, DecodeError> {
        let before = reader.remaining();
        let result = if const { has_presence_byte::<T>() } && matches!(null, Null::Never) {
            T::DECODE_FLEXIBLE(reader).map(Some)
        } else {
            T::decode_flexible_nullable(reader)
        };
        let error = match result {
            Ok(None) if matches!(null, Null::Never) => reader.null_since(before),
            Ok(value) => return Ok(value),
            Err(error) => error,
        };
        Err(error.in_field(schema, index))
    }

    #[inline(always)]
    fn encode(
        value: &Option<Self>,
        writer: &mut Writer,
        schema: &'static StructSchema,
        index: u16,
        null: Null,
    ) -> Result<(), EncodeError> {
        let result = match (value, null) {
            (None, Null::Never) => Err(EncodeError::unexpected_null()),
            (Some(value), Null::Never) if const { has_presence_byte::<T>() } => {
                T::ENCODE_FLEXIBLE(value, writer)
            }
            _ => T::encode_flexible_nullable(value.as_ref(), writer),
        };
        match result {
            Ok(()) => Ok(()),
            Err(error) => Err(error.in_field(schema, index)),
        }
    }

    #[inline(always)]
    fn min_nullable_size(version: i16, flexible: bool) -> usize {
        <T as Nullable>::min_nullable_size(version, flexible)
    }

    #[inline(always)]
    fn decode_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError> {
        Nullable::decode_nullable(reader)
    }

    #[inline(always)]
    fn encode_nullable(value: Option<&Self>, writer: &mut Writer) -> Result<(), EncodeError> {
        Nullable::encode_nullable(value, writer)
    }

    #[inline(always)]
    fn decode_tagged_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError> {
        Nullable::decode_tagged_nullable(reader)
    }

    #[inline(always)]
    fn encode_tagged_nullable(
        value: Option<&Self>,
        writer: &mut Writer,
    ) -> Result<(), EncodeError> {
        Nullable::encode_tagged_nullable(value, writer)
    }
}
