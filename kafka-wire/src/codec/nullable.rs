//! Types that can be null.

use super::{
    Codec, FieldReader, FieldWriter, MethodsOf, Null, Reader, Writer, field_reader, field_writer,
    one_of,
};
use crate::error::{DecodeError, EncodeError, EncodeErrorKind};
use crate::schema::FieldType;

/// A type that can be null in Kafka's protocol: strings, bytes, records, arrays and structs.
///
/// A nullable field is an `Option`. Null is encoded as a length or count of -1: `ffff` for a
/// string, `ffffffff` for other types, or `00` if the length is compact. A nullable struct is
/// preceded by a presence byte instead (KIP-893).
///
/// The provided methods choose the null encoding based on [`Codec::TYPE`], so an empty impl is
/// enough. Numbers cannot be null: encoding `None` is an error, and decoding always returns `Some`.
#[diagnostic::on_unimplemented(
    message = "`{Self}` cannot be null in Kafka's protocol; remove the `Option`, or add `#[derive(kafka_wire::KafkaMessage)]` (in place of `Default`) to `{Self}` if it is your own struct",
    label = "never null",
    note = "strings, bytes, records, arrays and structs with the derive can be null; numbers, bools and UUIDs cannot: add `#[kafka(none = <value>)]` with the wire value that peers send for `None`, or `#[kafka(optional)]` if `None` means absent"
)]
pub trait Nullable<'de>: Codec<'de> {
    /// The minimum encoded size in bytes when the field is nullable.
    #[inline(always)]
    fn min_nullable_size(version: i16, flexible: bool) -> usize {
        if const { has_presence_byte::<Self>() } { 1 } else { Self::min_size(version, flexible) }
    }

    /// Decodes a value or null. A struct is preceded by an int8, which is negative for null.
    ///
    /// # Errors
    /// If the bytes are neither a value nor null.
    #[inline(always)]
    fn decode_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError> {
        let is_present = match const { has_presence_byte::<Self>() } {
            true => reader.presence()?,
            false => !take_null(&Self::TYPE, reader),
        };
        match is_present {
            true => Self::decode(reader).map(Some),
            false => Ok(None),
        }
    }

    /// Same as [`decode_nullable`](Self::decode_nullable), in a flexible version.
    #[doc(hidden)]
    #[inline(always)]
    fn decode_flexible_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError> {
        let decode = one_of!(
            Self::IS_STRUCT,
            decode_struct,
            one_of!(Self::BY_HAND, decode_by_hand, Self::decode_nullable)
        );
        decode(reader)
    }

    /// Same as [`encode_nullable`](Self::encode_nullable), in a flexible version.
    #[doc(hidden)]
    #[inline(always)]
    fn encode_flexible_nullable(
        value: Option<&Self>,
        writer: &mut Writer,
    ) -> Result<(), EncodeError> {
        let encode = one_of!(
            Self::IS_STRUCT,
            encode_struct,
            one_of!(Self::BY_HAND, encode_by_hand, Self::encode_nullable)
        );
        encode(value, writer)
    }

    /// Decodes field `index` of a struct in place.
    #[doc(hidden)]
    #[inline(always)]
    fn read_nullable_field(
        place: &mut Option<Self>,
        fields: &mut FieldReader<'de>,
        index: u16,
        null: Null,
    ) {
        let read = one_of!(
            Self::IS_STRUCT,
            field_reader::read_nullable_struct,
            field_reader::read_nullable
        );
        read(place, fields, index, null);
    }

    /// Writes field `index` of a struct.
    #[doc(hidden)]
    #[inline(always)]
    fn write_nullable_field(
        value: &Option<Self>,
        fields: &mut FieldWriter,
        index: u16,
        null: Null,
    ) {
        let write = one_of!(
            Self::IS_STRUCT,
            field_writer::write_nullable_struct,
            field_writer::write_nullable
        );
        write(value, fields, index, null);
    }

    /// Writes a value or null.
    ///
    /// # Errors
    /// Same as [`Codec::encode`].
    #[inline(always)]
    fn encode_nullable(value: Option<&Self>, writer: &mut Writer) -> Result<(), EncodeError> {
        let Some(value) = value else { return put_null(&Self::TYPE, writer) };
        if const { has_presence_byte::<Self>() } {
            writer.put_array([1]);
        }
        value.encode(writer)
    }

    /// Writes null if it fits in the spare capacity, and returns whether it did.
    #[doc(hidden)]
    #[inline(always)]
    fn null_in_room(writer: &mut Writer) -> bool {
        let _ = writer;
        false
    }

    /// Same as [`decode_nullable`](Self::decode_nullable), for a tagged field. A tagged struct's
    /// presence marker is a uvarint, which is 0 for null.
    ///
    /// # Errors
    /// If the bytes are neither a value nor null.
    #[inline(always)]
    fn decode_tagged_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError> {
        if const { !has_presence_byte::<Self>() } {
            return Self::decode_nullable(reader);
        }
        match reader.tagged_presence()? {
            true => Self::decode(reader).map(Some),
            false => Ok(None),
        }
    }

    /// Same as [`encode_nullable`](Self::encode_nullable), for a tagged field.
    ///
    /// # Errors
    /// Same as [`Codec::encode`].
    #[inline(always)]
    fn encode_tagged_nullable(
        value: Option<&Self>,
        writer: &mut Writer,
    ) -> Result<(), EncodeError> {
        match value {
            _ if const { !has_presence_byte::<Self>() } => Self::encode_nullable(value, writer),
            None => {
                writer.put_array([0]);
                Ok(())
            }
            Some(value) => {
                writer.put_array([1]);
                value.encode(writer)
            }
        }
    }
}

/// Whether being nullable changes a value's encoding. This is true only for structs, which get a
/// presence byte.
pub(super) const fn has_presence_byte<'de, T: Codec<'de>>() -> bool {
    matches!(T::TYPE, FieldType::Struct(_))
}

/// Consumes the length prefix of a `ty` value if it encodes null. Returns whether it did.
fn take_null(ty: &FieldType, reader: &mut Reader<'_>) -> bool {
    let mut ahead = reader.clone();
    let is_null = match ty {
        FieldType::String => matches!(ahead.nullable_str_length(ahead.is_flexible()), Ok(None)),
        _ => ty.width() == 0 && matches!(ahead.length(), Ok(None)),
    };
    if is_null {
        reader.restore(&ahead);
    }
    is_null
}

/// Writes the null encoding for type `ty`.
#[inline(always)]
fn put_null(ty: &FieldType, writer: &mut Writer) -> Result<(), EncodeError> {
    match ty {
        FieldType::Struct(_) => writer.put_array([0xff]),
        FieldType::String => writer.put_null_str(),
        _ if ty.width() == 0 => writer.put_null(),
        _ => return Err(EncodeError::new(EncodeErrorKind::Other("a number cannot be null"))),
    }
    Ok(())
}

fn decode_by_hand<'de, T: Nullable<'de>>(
    reader: &mut Reader<'de>,
) -> Result<Option<T>, DecodeError> {
    reader.keeping_version(T::decode_nullable)
}

fn encode_by_hand<'de, T: Nullable<'de>>(
    value: Option<&T>,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    writer.keeping_version(|writer| T::encode_nullable(value, writer))
}

/// Decodes a nullable struct in a flexible version. A negative int8 presence marker means null.
#[inline(always)]
fn decode_struct<'de, T: Codec<'de>>(reader: &mut Reader<'de>) -> Result<Option<T>, DecodeError> {
    match reader.presence()? {
        true => T::DECODE_FLEXIBLE(reader).map(Some),
        false => Ok(None),
    }
}

/// The inverse of [`decode_struct`].
#[inline(always)]
fn encode_struct<'de, T: Codec<'de>>(
    value: Option<&T>,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    match value {
        Some(value) => {
            writer.put_array([1]);
            T::ENCODE_FLEXIBLE(value, writer)
        }
        None => {
            writer.put_array([0xff]);
            Ok(())
        }
    }
}

/// Implements [`Nullable`] for a type that encodes null in its length prefix. `$put_null` writes
/// null, and `$decode` decodes a value or null in any version.
macro_rules! null_is_a_length {
    ($put_null:ident, |$reader:ident, $flexible:ident| $decode:expr) => {
        #[inline(always)]
        fn min_nullable_size(version: i16, flexible: bool) -> usize {
            Self::min_size(version, flexible)
        }
        #[inline(always)]
        fn decode_nullable($reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError> {
            let $flexible = $reader.is_flexible();
            $decode
        }
        #[inline(always)]
        fn decode_flexible_nullable(
            $reader: &mut Reader<'de>,
        ) -> Result<Option<Self>, DecodeError> {
            let $flexible = true;
            $decode
        }
        #[inline(always)]
        fn encode_flexible_nullable(
            value: Option<&Self>,
            writer: &mut Writer,
        ) -> Result<(), EncodeError> {
            match value {
                Some(value) => <Self as $crate::codec::MethodsOf>::ENCODE_FLEXIBLE(value, writer),
                None => {
                    writer.put_array([0]);
                    Ok(())
                }
            }
        }
        #[inline(always)]
        fn encode_nullable(value: Option<&Self>, writer: &mut Writer) -> Result<(), EncodeError> {
            match value {
                Some(value) => value.encode(writer),
                None => {
                    writer.$put_null();
                    Ok(())
                }
            }
        }
        #[inline(always)]
        fn null_in_room(writer: &mut Writer) -> bool {
            writer.put_null_in_room(const { matches!(Self::TYPE, FieldType::String) })
        }
        #[inline(always)]
        fn decode_tagged_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError> {
            Self::decode_nullable(reader)
        }
        #[inline(always)]
        fn encode_tagged_nullable(
            value: Option<&Self>,
            writer: &mut Writer,
        ) -> Result<(), EncodeError> {
            Self::encode_nullable(value, writer)
        }
    };
}
pub(super) use null_is_a_length;
