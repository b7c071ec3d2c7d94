//! Dispatches between a struct's two codecs: straight-line code for flexible versions, and
//! the field-by-field path for any version ("the walk").

use super::{Codec, MethodsOf, Reader, Writer, field_reader, field_writer};
use crate::error::{DecodeError, EncodeError};

/// [`Codec::decode`] for a struct.
#[inline(never)]
pub fn decode_struct<'de, T: Codec<'de>>(reader: &mut Reader<'de>) -> Result<T, DecodeError> {
    decode_inline(reader)
}

/// [`Codec::encode`] for a struct.
#[inline(never)]
pub fn encode_struct<'de, T: Codec<'de>>(
    value: &T,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    encode_inline(value, writer)
}

/// Decodes a struct with its straight-line code if it has any and the version is flexible.
/// Otherwise decodes it field by field.
#[inline(always)]
pub(super) fn decode_inline<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
) -> Result<T, DecodeError> {
    match T::STRAIGHT && reader.is_flexible() {
        true => T::DECODE_FLEXIBLE(reader),
        false => field_reader::walk(reader),
    }
}

/// Same as [`decode_inline`], for encoding.
#[inline(always)]
pub(super) fn encode_inline<'de, T: Codec<'de>>(
    value: &T,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    match T::STRAIGHT && writer.is_flexible() {
        true => T::ENCODE_FLEXIBLE(value, writer),
        false => field_writer::walk(value, writer),
    }
}
