//! Reads fields other than structs and arrays of structs.

use super::{FieldReader, Null};
use crate::codec::{Block, Codec, MethodsOf, Nullable};
use crate::error::{DecodeError, DecodeErrorKind};
use crate::schema::FieldType;

/// Reads field `index`.
#[inline(always)]
pub(in crate::codec) fn read_value<'de, T: Codec<'de>>(
    value: &mut T,
    fields: &mut FieldReader<'de>,
    index: u16,
) {
    if const { T::WIDTH > 0 }
        && let Some((bytes, rest)) = fields.reader.peek().split_at_checked(T::WIDTH)
    {
        fields.reader.set_rest(rest);
        *value = T::FROM_BLOCK(&mut Block::new(bytes));
        return;
    }
    match const { T::WIDTH > 0 } {
        // Not inlined, so that reading a number needs no stack frame.
        true => read_missing_value(value, fields, index),
        false => read_any_value(value, fields, index),
    }
}

#[inline(always)]
fn read_any_value<'de, T: Codec<'de>>(value: &mut T, fields: &mut FieldReader<'de>, index: u16) {
    match T::DECODE(&mut fields.reader) {
        Ok(read) => *value = read,
        Err(error) => fields.fail(error, index),
    }
}

/// Records the error for a truncated fixed-width value.
#[cold]
#[inline(never)]
fn read_missing_value<'de, T: Codec<'de>>(
    value: &mut T,
    fields: &mut FieldReader<'de>,
    index: u16,
) {
    read_any_value(value, fields, index);
}

/// Same as [`read_value`], for an `Option`.
#[inline(always)]
pub(in crate::codec) fn read_nullable<'de, T: Nullable<'de>>(
    place: &mut Option<T>,
    fields: &mut FieldReader<'de>,
    index: u16,
    null: Null,
) {
    let offset = fields.reader.offset();
    let version = fields.reader.version();
    let flexible = fields.reader.is_flexible();
    let result = match (const { T::TYPE }, null) {
        (FieldType::Struct(_), Null::Never) => T::decode(&mut fields.reader).map(Some),
        (FieldType::Struct(_), Null::Tagged) => T::decode_tagged_nullable(&mut fields.reader),
        _ => T::decode_nullable(&mut fields.reader),
    };
    if const { T::BY_HAND } {
        fields.reader.set_version(version, flexible);
    }
    match result {
        Ok(None) if null == Null::Never => {
            fields.fail(DecodeError::new(DecodeErrorKind::UnexpectedNull, offset), index);
        }
        Ok(value) => *place = value,
        Err(error) => fields.fail(error, index),
    }
}
