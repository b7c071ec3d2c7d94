//! A `Box` is encoded like its content.

#![allow(clippy::borrowed_box, reason = "the signatures are those of `Methods`")]

use alloc::boxed::Box;

use super::{Codec, FieldReader, FieldWriter, Methods, MethodsOf, Null, Nullable, Reader, Writer};
use crate::error::{DecodeError, EncodeError};
use crate::schema::{DefaultValue, FieldType};

impl<'de, T: Codec<'de>> Codec<'de> for Box<T> {
    const TYPE: FieldType = T::TYPE;
    const METHODS: Methods<'de, Self> = Methods {
        layout: T::METHODS.layout.boxed(size_of::<T>()),
        read_field,
        write_field,
        decode_flexible,
        encode_flexible,
        ..Methods::VALUE
    };

    #[inline]
    fn min_size(version: i16, flexible: bool) -> usize {
        T::min_size(version, flexible)
    }

    #[inline(always)]
    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        reader.reserve(T::MEMORY)?;
        T::decode(reader).map(Self::new)
    }

    #[inline(always)]
    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        T::encode(self, writer)
    }

    #[inline(always)]
    fn is_default(&self, default: DefaultValue) -> bool {
        T::is_default(self, default)
    }

    #[inline(always)]
    fn from_default(default: DefaultValue) -> Self {
        Self::new(T::from_default(default))
    }
}

impl<'de, T: Nullable<'de>> Nullable<'de> for Box<T> {
    #[inline]
    fn min_nullable_size(version: i16, flexible: bool) -> usize {
        T::min_nullable_size(version, flexible)
    }

    #[inline(always)]
    fn decode_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError> {
        boxed(T::decode_nullable(reader)?, reader)
    }

    #[inline(always)]
    fn decode_flexible_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError> {
        boxed(T::decode_flexible_nullable(reader)?, reader)
    }

    #[inline(always)]
    fn encode_flexible_nullable(
        value: Option<&Self>,
        writer: &mut Writer,
    ) -> Result<(), EncodeError> {
        T::encode_flexible_nullable(value.map(|value| &**value), writer)
    }

    #[inline(always)]
    fn read_nullable_field(
        place: &mut Option<Self>,
        fields: &mut FieldReader<'de>,
        index: u16,
        null: Null,
    ) {
        let mut value = None;
        T::read_nullable_field(&mut value, fields, index, null);
        if value.is_some() {
            fields.boxed(T::MEMORY, index);
        }
        *place = value.map(Self::new);
    }

    #[inline(always)]
    fn encode_nullable(value: Option<&Self>, writer: &mut Writer) -> Result<(), EncodeError> {
        T::encode_nullable(value.map(|value| &**value), writer)
    }

    #[inline]
    fn decode_tagged_nullable(reader: &mut Reader<'de>) -> Result<Option<Self>, DecodeError> {
        boxed(T::decode_tagged_nullable(reader)?, reader)
    }

    #[inline]
    fn encode_tagged_nullable(
        value: Option<&Self>,
        writer: &mut Writer,
    ) -> Result<(), EncodeError> {
        T::encode_tagged_nullable(value.map(|value| &**value), writer)
    }
}

/// Boxes a non-null value and charges the allocation against the memory limit.
#[inline(always)]
fn boxed<'de, T: Codec<'de>>(
    value: Option<T>,
    reader: &mut Reader<'de>,
) -> Result<Option<Box<T>>, DecodeError> {
    match value {
        Some(value) => {
            reader.reserve(T::MEMORY)?;
            Ok(Some(Box::new(value)))
        }
        None => Ok(None),
    }
}

#[inline(always)]
fn read_field<'de, T: Codec<'de>>(value: &mut Box<T>, fields: &mut FieldReader<'de>, index: u16) {
    fields.boxed(T::MEMORY, index);
    T::READ_FIELD(value, fields, index);
}

#[inline(always)]
fn write_field<'de, T: Codec<'de>>(value: &Box<T>, fields: &mut FieldWriter, index: u16) {
    T::WRITE_FIELD(value, fields, index);
}

#[inline(always)]
fn decode_flexible<'de, T: Codec<'de>>(reader: &mut Reader<'de>) -> Result<Box<T>, DecodeError> {
    reader.reserve(T::MEMORY)?;
    T::DECODE_FLEXIBLE(reader).map(Box::new)
}

#[inline(always)]
fn encode_flexible<'de, T: Codec<'de>>(
    value: &Box<T>,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    T::ENCODE_FLEXIBLE(value, writer)
}
