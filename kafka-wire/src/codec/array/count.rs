//! Reads and validates an array's element count.

use crate::codec::{Codec, MethodsOf, Reader, one_of, struct_of};
use crate::error::DecodeError;
use crate::schema::{StructSchema, largest_min_size, min_size};

/// Reads the count of an array of `T`, and checks that the remaining bytes can hold the elements.
#[inline(always)]
pub(super) fn count<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    flexible: bool,
) -> Result<usize, DecodeError> {
    let before = reader.remaining();
    match nullable_count::<T>(reader, flexible)? {
        Some(count) => Ok(count),
        None => Err(reader.null_since(before)),
    }
}

/// Same as [`count`], but returns `None` for a null array.
#[inline(always)]
pub(super) fn nullable_count<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    flexible: bool,
) -> Result<Option<usize>, DecodeError> {
    let count = one_of!(T::IS_STRUCT, count_of_structs::<T>, count_of_values::<T>);
    count(reader, flexible)
}

#[inline(always)]
fn count_of_values<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    flexible: bool,
) -> Result<Option<usize>, DecodeError> {
    reader.nullable_count_in(T::min_size(reader.version(), flexible), flexible)
}

/// Reads the count of a struct array, and checks that the remaining bytes can hold that many
/// structs. The first check uses a compile-time element size, and nearly every count passes it. The
/// exact minimum size for this version is computed only if that check fails.
#[inline(always)]
fn count_of_structs<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    flexible: bool,
) -> Result<Option<usize>, DecodeError> {
    let schema = const { struct_of::<T>() };
    if !flexible {
        return count_in_old_version(reader, schema);
    }
    let before = reader.remaining();
    let Some(count) = reader.length_in(true)? else { return Ok(None) };
    let (size, exact) = const { largest_min_size(struct_of::<T>(), true) };
    let size = size as usize;
    if count.checked_mul(size).is_some_and(|bytes| bytes <= reader.remaining()) {
        return Ok(Some(count));
    }
    let smallest = match exact {
        true => Some(size),
        false => check(count, schema, reader.version(), reader.remaining()),
    };
    match smallest {
        None => Ok(Some(count)),
        Some(smallest) => Err(reader.count_too_large(count, smallest, before)),
    }
}

/// Reads the count of a struct array in a non-flexible version. Not inlined, because straight-line
/// code handles only flexible versions.
#[inline(never)]
fn count_in_old_version(
    reader: &mut Reader<'_>,
    schema: &StructSchema,
) -> Result<Option<usize>, DecodeError> {
    reader.nullable_count_in(min_size(schema, reader.version(), false), false)
}

/// Checks that `count` structs can fit in `remaining` bytes. Returns `None` if they can, or the
/// minimum struct size to report if they cannot. The reader is not passed in, so that the caller
/// can keep it in registers.
#[cold]
#[inline(never)]
fn check(count: usize, schema: &StructSchema, version: i16, remaining: usize) -> Option<usize> {
    let smallest = min_size(schema, version, true);
    let fits = count.checked_mul(smallest).is_some_and(|bytes| bytes <= remaining);
    (!fits).then_some(smallest)
}
