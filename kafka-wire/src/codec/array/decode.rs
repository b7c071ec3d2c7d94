//! Decodes the elements of an array.

use alloc::vec::Vec;

use kafka_text::push_in_capacity;

use crate::codec::runs::from_run;
use crate::codec::{Codec, MethodsOf, Reader, field_reader, one_of};
use crate::error::DecodeError;

type Decode<'de, T> = fn(&mut Reader<'de>, usize, bool) -> Result<Vec<T>, DecodeError>;

/// Decodes `count` elements. The caller has checked that the remaining bytes can hold them.
#[inline(always)]
pub(super) fn decode_elements<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
    flexible: bool,
) -> Result<Vec<T>, DecodeError> {
    let decode = one_of!(T::STRAIGHT, by_version, decoder::<T>());
    decode(reader, count, flexible)
}

/// Selects the decoder for elements of type `T`. For a struct with straight-line code, the
/// decoder handles only flexible versions. Callers evaluate this in a constant, so that rustc
/// instantiates only the selected function.
pub(super) const fn decoder<'de, T: Codec<'de>>() -> Decode<'de, T> {
    match T::FIXED {
        _ if T::IS_STRUCT && !T::STRAIGHT => walked,
        0 if T::NESTED => nested,
        0 => flat,
        _ if T::FIXED_FROM == i16::MIN => fixed,
        _ => fixed_in_later_versions,
    }
}

#[inline(always)]
fn by_version<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
    flexible: bool,
) -> Result<Vec<T>, DecodeError> {
    match flexible {
        true => (const { decoder::<T>() })(reader, count, true),
        false => walked(reader, count, false),
    }
}

#[inline(always)]
fn walked<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
    _: bool,
) -> Result<Vec<T>, DecodeError> {
    charge::<T>(reader, count)?;
    field_reader::read_reserved_elements(reader, count)
}

/// Decodes elements that contain nested arrays. The loop is not inlined, so each nesting level
/// compiles to a separate function.
#[inline(always)]
fn nested<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
    flexible: bool,
) -> Result<Vec<T>, DecodeError> {
    let version = reader.version();
    let elements = if count == 0 { Ok(Vec::new()) } else { each_out_of_line(reader, count) };
    // No-op at run time. Tells LLVM that the elements left version and flexibility unchanged.
    reader.set_version(version, flexible);
    elements
}

#[inline(never)]
fn each_out_of_line<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
) -> Result<Vec<T>, DecodeError> {
    charge::<T>(reader, count)?;
    each(reader, count, T::STRAIGHT || reader.is_flexible())
}

/// Decodes elements that need no inner loop. Works on a local copy of the reader, which the
/// compiler can keep in registers.
#[inline(always)]
fn flat<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
    flexible: bool,
) -> Result<Vec<T>, DecodeError> {
    charge::<T>(reader, count)?;
    let version = reader.version();
    let elements = reader.with_copy(
        #[inline(always)]
        |reader| each(reader, count, flexible),
    )?;
    // No-op at run time, as in `nested`.
    reader.set_version(version, flexible);
    Ok(elements)
}

#[inline(always)]
fn fixed_in_later_versions<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
    flexible: bool,
) -> Result<Vec<T>, DecodeError> {
    match reader.version() < T::FIXED_FROM {
        true => flat(reader, count, flexible),
        false => fixed(reader, count, flexible),
    }
}

/// Decodes fixed-size elements with a single bounds check. Falls back to one element at a time if
/// any has tagged fields or the input is truncated.
#[inline(always)]
fn fixed<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
    _: bool,
) -> Result<Vec<T>, DecodeError> {
    charge::<T>(reader, count)?;
    if let Some((run, rest)) = reader.peek().split_at_checked(count.wrapping_mul(T::STRIDE))
        && let Some(elements) = from_run(run)
    {
        reader.set_rest(rest);
        return Ok(elements);
    }
    reader.with_copy(|reader| one_by_one(reader, count))
}

#[cold]
#[inline(never)]
fn one_by_one<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
) -> Result<Vec<T>, DecodeError> {
    let read: fn(&mut Reader<'de>, usize) -> _ = one_of!(
        T::IS_STRUCT,
        field_reader::read_reserved_elements,
        |reader, count| each(reader, count, reader.is_flexible())
    );
    read(reader, count)
}

/// Charges the memory for `count` elements against the memory limit. Each decoder calls this
/// separately, so that [`nested`] can do so in its out-of-line loop instead of in inlined code.
#[inline(always)]
fn charge<'de, T: Codec<'de>>(reader: &mut Reader<'de>, count: usize) -> Result<(), DecodeError> {
    reader.reserve(count.saturating_mul(T::MEMORY))
}

/// Decodes `count` elements one at a time. The caller has charged them against the memory limit.
/// For structs, this is called only in flexible versions.
#[inline(always)]
fn each<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
    count: usize,
    flexible: bool,
) -> Result<Vec<T>, DecodeError> {
    let version = reader.version();
    let mut elements = Vec::with_capacity(count);
    while elements.len() < count {
        reader.set_version(version, flexible);
        let decode = one_of!(T::STRAIGHT, T::DECODE_FIELDS, T::decode);
        match decode(reader) {
            Ok(element) => push_in_capacity(&mut elements, element),
            Err(error) => return Err(error.at_index(elements.len())),
        }
        // Reading tags after the push lets LLVM store the defaults of tagged fields as constants.
        if T::LEAVES_TAGS
            && !reader.no_tagged_fields()
            && let [earlier @ .., element] = elements.as_mut_slice()
            && let Err(error) = reader.tagged_fields_of(element)
        {
            return Err(error.at_index(earlier.len()));
        }
    }
    Ok(elements)
}
