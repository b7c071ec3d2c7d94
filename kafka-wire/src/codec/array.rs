//! Arrays: a count and elements.

#![allow(clippy::ptr_arg, reason = "the signatures are those of `Methods`")]

use alloc::vec::Vec;

use super::runs::put_numbers;
use super::{
    Codec, FieldReader, FieldWriter, Methods, MethodsOf, Null, Nullable, Reader, WireLayout,
    Writer, field_reader, field_writer, null_is_a_length, one_of,
};
use crate::error::{DecodeError, EncodeError};
use crate::schema::{DefaultValue, FieldType};

mod count;
mod decode;
mod encode;
mod numbers;

use count::{count, nullable_count};
use decode::{decode_elements, decoder};
pub(super) use encode::encode_elements;
use encode::encoder;

impl<'de, T: Codec<'de>> Codec<'de> for Vec<T> {
    const TYPE: FieldType = FieldType::Array(&T::TYPE);
    const METHODS: Methods<'de, Self> = Methods {
        layout: WireLayout::array(T::FIXED == 0).of_elements(T::METHODS.layout),
        read_field: if T::IS_STRUCT { field_reader::read_array } else { field_reader::read_value },
        write_field: match (T::IS_STRUCT, T::FIXED) {
            (true, _) => field_writer::write_array,
            (false, 0) => field_writer::write_values,
            (false, _) => field_writer::write_value,
        },
        decode_flexible,
        encode_flexible: if T::WIDTH > 0 { numbers::encode } else { encode_flexible },
        encode_in_room,
        ..Methods::VALUE
    };

    #[inline]
    fn min_size(_: i16, flexible: bool) -> usize {
        if flexible { 1 } else { 4 }
    }

    #[inline(always)]
    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        let count = count::<T>(reader, reader.is_flexible())?;
        decode_elements(reader, count, reader.is_flexible())
    }

    #[inline(always)]
    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        writer.put_length(self.len())?;
        encode_elements(self, writer)
    }

    #[inline]
    fn is_default(&self, _: DefaultValue) -> bool {
        self.is_empty()
    }
}

impl<'de, T: Codec<'de>> Nullable<'de> for Vec<T> {
    null_is_a_length!(put_null, |reader, flexible| {
        match nullable_count::<T>(reader, flexible)? {
            Some(count) => decode_elements(reader, count, flexible).map(Some),
            None => Ok(None),
        }
    });

    #[inline(always)]
    fn read_nullable_field(
        place: &mut Option<Self>,
        fields: &mut FieldReader<'de>,
        index: u16,
        null: Null,
    ) {
        let read =
            one_of!(T::IS_STRUCT, field_reader::read_nullable_array, field_reader::read_nullable);
        read(place, fields, index, null);
    }

    #[inline(always)]
    fn write_nullable_field(
        value: &Option<Self>,
        fields: &mut FieldWriter,
        index: u16,
        null: Null,
    ) {
        let write = one_of!(
            T::IS_STRUCT || T::FIXED == 0,
            field_writer::write_nullable_array,
            field_writer::write_nullable
        );
        write(value, fields, index, null);
    }
}

#[inline(always)]
fn decode_flexible<'de, T: Codec<'de>>(reader: &mut Reader<'de>) -> Result<Vec<T>, DecodeError> {
    let count = count::<T>(reader, true)?;
    (const { decoder::<T>() })(reader, count, true)
}

#[inline(always)]
fn encode_flexible<'de, T: Codec<'de>>(
    array: &Vec<T>,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    writer.put_length_in(array.len(), true)?;
    (const { encoder::<T>() })(array, writer, true)
}

#[inline(always)]
fn encode_in_room<'de, T: Codec<'de>>(array: &Vec<T>, writer: &mut Writer) -> bool {
    let width = const { T::WIDTH };
    width > 0
        && writer.has_room(4 + width.saturating_mul(array.len()))
        && writer.put_short_length(array.len())
        && put_numbers(array, writer)
}
