//! Writes fields other than structs and arrays of structs.

use alloc::vec::Vec;

use super::FieldWriter;
use crate::codec::field_reader::Null;
use crate::codec::nullable::has_presence_byte;
use crate::codec::{BlockMut, Codec, MethodsOf, Nullable};
use crate::schema::FieldType;

/// Writes field `index`.
#[inline(always)]
pub(in crate::codec) fn write_value<'de, T: Codec<'de>>(
    value: &T,
    fields: &mut FieldWriter,
    index: u16,
) {
    if !T::ENCODE_IN_ROOM(value, &mut fields.writer) {
        write_any_value(value, fields, index);
    }
}

/// Writes field `index` as an array of variable-width values. Short values, the common case, are
/// written directly. This bypasses the array's [`Codec::encode`], which would move the writer to
/// the stack and back.
#[inline(always)]
pub(in crate::codec) fn write_values<'de, T: Codec<'de>>(
    elements: &Vec<T>,
    fields: &mut FieldWriter,
    index: u16,
) {
    if !fields.writer.put_short_length(elements.len()) {
        return write_any_values(elements, fields, index, None);
    }
    let mut rest = elements.as_slice();
    while let [element, others @ ..] = rest {
        if !T::ENCODE_IN_ROOM(element, &mut fields.writer) {
            return write_any_values(elements, fields, index, Some(elements.len() - rest.len()));
        }
        rest = others;
    }
}

/// Slow path that writes the rest of an array. `written` is the number of elements already written,
/// or `None` if the count is not written either. Not inlined, so that the caller needs no stack
/// frame.
#[inline(never)]
fn write_any_values<'de, T: Codec<'de>>(
    elements: &[T],
    fields: &mut FieldWriter,
    index: u16,
    written: Option<usize>,
) {
    if written.is_none() {
        fields.put_count(elements.len(), index);
    }
    let mut at = written.unwrap_or_default();
    while let Some(element) = elements.get(at) {
        if let Err(error) = T::ENCODE(element, &mut fields.writer) {
            return fields.fail(error.at_index(at), index);
        }
        at += 1;
    }
}

/// Slow path for writing field `index`. Not inlined, so that callers need no stack frame.
#[inline(never)]
fn write_any_value<'de, T: Codec<'de>>(value: &T, fields: &mut FieldWriter, index: u16) {
    if const { T::WIDTH > 0 } {
        // A UUID has the largest width.
        let mut bytes = [0; 16];
        if let Some(bytes) = bytes.get_mut(..T::WIDTH) {
            T::TO_BLOCK(value, &mut BlockMut::new(bytes));
            fields.put_any(bytes);
        }
        return;
    }
    if let Err(error) = T::ENCODE(value, &mut fields.writer) {
        fields.fail(error, index);
    }
}

/// Same as [`write_value`], for an `Option`.
#[inline(always)]
pub(in crate::codec) fn write_nullable<'de, T: Nullable<'de>>(
    value: &Option<T>,
    fields: &mut FieldWriter,
    index: u16,
    null: Null,
) {
    if const { !has_presence_byte::<T>() }
        && match value {
            Some(value) => T::ENCODE_IN_ROOM(value, &mut fields.writer),
            None => null != Null::Never && T::null_in_room(&mut fields.writer),
        }
    {
        return;
    }
    write_any_nullable(value, fields, index, null);
}

#[inline(never)]
fn write_any_nullable<'de, T: Nullable<'de>>(
    value: &Option<T>,
    fields: &mut FieldWriter,
    index: u16,
    null: Null,
) {
    let version = fields.writer.version();
    let flexible = fields.writer.is_flexible();
    let result = match (value, const { T::TYPE }, null) {
        (None, _, Null::Never) => return fields.fail_null(index),
        (None, FieldType::Struct(_), Null::Tagged) => {
            T::encode_tagged_nullable(None, &mut fields.writer)
        }
        (None, ..) => T::encode_nullable(None, &mut fields.writer),
        (Some(value), FieldType::Struct(_), Null::Tagged) => {
            T::encode_tagged_nullable(Some(value), &mut fields.writer)
        }
        (Some(value), FieldType::Struct(_), Null::Here) => {
            T::encode_nullable(Some(value), &mut fields.writer)
        }
        // Call `encode_nullable`, as straight-line code does, because a hand-written impl can
        // differ from `encode`.
        (Some(value), ..) if const { T::BY_HAND && !has_presence_byte::<T>() } => {
            T::encode_nullable(Some(value), &mut fields.writer)
        }
        (Some(value), ..) => value.encode(&mut fields.writer),
    };
    if const { T::BY_HAND } {
        fields.writer.set_version(version, flexible);
    }
    if let Err(error) = result {
        fields.fail(error, index);
    }
}
