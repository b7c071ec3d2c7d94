//! Encodes the elements of an array.

use crate::codec::field_writer::write_walked_elements;
use crate::codec::runs::to_run;
use crate::codec::{Codec, MethodsOf, Writer, one_of};
use crate::error::EncodeError;

type Encode<T> = fn(&[T], &mut Writer, bool) -> Result<(), EncodeError>;

/// Encodes the elements of an array, after its count.
#[inline(always)]
pub(in crate::codec) fn encode_elements<'de, T: Codec<'de>>(
    elements: &[T],
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    let encode = one_of!(T::STRAIGHT, by_version, encoder::<T>());
    encode(elements, writer, writer.is_flexible())
}

/// Selects the encoder for elements of type `T`. For a struct with straight-line code, the
/// encoder handles only flexible versions. Callers evaluate this in a constant, so that rustc
/// instantiates only the selected function.
pub(super) const fn encoder<'de, T: Codec<'de>>() -> Encode<T> {
    match T::FIXED {
        _ if T::IS_STRUCT && !T::STRAIGHT => {
            |elements, writer, _| write_walked_elements(elements, writer)
        }
        0 if T::NESTED => nested,
        0 => flat,
        _ if T::FIXED_FROM == i16::MIN => fixed,
        _ => fixed_in_later_versions,
    }
}

#[inline(always)]
fn by_version<'de, T: Codec<'de>>(
    elements: &[T],
    writer: &mut Writer,
    flexible: bool,
) -> Result<(), EncodeError> {
    match flexible {
        true => (const { encoder::<T>() })(elements, writer, true),
        false => write_walked_elements(elements, writer),
    }
}

/// Encodes elements that contain nested arrays. The loop is not inlined, so each nesting level
/// compiles to a separate function.
#[inline(always)]
fn nested<'de, T: Codec<'de>>(
    elements: &[T],
    writer: &mut Writer,
    flexible: bool,
) -> Result<(), EncodeError> {
    let version = writer.version();
    let result = if elements.is_empty() { Ok(()) } else { each_out_of_line(elements, writer) };
    // No-op at run time. Tells LLVM that the elements left version and flexibility unchanged.
    writer.set_version(version, flexible);
    result
}

#[inline(never)]
fn each_out_of_line<'de, T: Codec<'de>>(
    elements: &[T],
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    each(elements, writer, T::STRAIGHT || writer.is_flexible())
}

/// Encodes elements that need no inner loop. Moves the writer into a local, which the compiler can
/// keep in registers.
#[inline(always)]
fn flat<'de, T: Codec<'de>>(
    elements: &[T],
    writer: &mut Writer,
    flexible: bool,
) -> Result<(), EncodeError> {
    let version = writer.version();
    let result = writer.with_moved(
        #[inline(always)]
        |writer| each(elements, writer, flexible),
    );
    // No-op at run time, as in `nested`.
    writer.set_version(version, flexible);
    result
}

#[inline(always)]
fn fixed_in_later_versions<'de, T: Codec<'de>>(
    elements: &[T],
    writer: &mut Writer,
    flexible: bool,
) -> Result<(), EncodeError> {
    match writer.version() < T::FIXED_FROM {
        true => flat(elements, writer, flexible),
        false => fixed(elements, writer, flexible),
    }
}

/// Encodes fixed-size elements with a single capacity check. Falls back to one element at a time if
/// any element has tagged fields.
#[inline(always)]
fn fixed<'de, T: Codec<'de>>(
    elements: &[T],
    writer: &mut Writer,
    _: bool,
) -> Result<(), EncodeError> {
    if elements.is_empty() {
        return Ok(());
    }
    let put = writer.put_run(
        elements.len().wrapping_mul(T::STRIDE),
        || !elements.iter().any(|element| T::HAS_TAGGED_FIELDS(element)),
        |writer| to_run(elements, writer),
    );
    if put {
        return Ok(());
    }
    writer.with_moved(|writer| one_by_one(elements, writer))
}

#[cold]
#[inline(never)]
fn one_by_one<'de, T: Codec<'de>>(elements: &[T], writer: &mut Writer) -> Result<(), EncodeError> {
    let write = one_of!(T::IS_STRUCT, write_walked_elements, each_out_of_line);
    write(elements, writer)
}

/// Encodes the elements one at a time. For structs, this is called only in flexible versions.
#[inline(always)]
fn each<'de, T: Codec<'de>>(
    elements: &[T],
    writer: &mut Writer,
    flexible: bool,
) -> Result<(), EncodeError> {
    let version = writer.version();
    let mut result = Ok(());
    // The exit condition comes last, so that LLVM turns each error into a jump out of the loop.
    let mut rest = elements.iter();
    if let Some(mut element) = rest.next() {
        loop {
            writer.set_version(version, flexible);
            let encode = one_of!(T::STRAIGHT, T::ENCODE_FLEXIBLE, T::encode);
            if let Err(error) = encode(element, writer) {
                result = Err(error.at_index(index_of(element, elements)));
                break;
            }
            let Some(next) = rest.next() else { break };
            element = next;
        }
    }
    result
}

/// Computes an element's index from its address, so that the encoding loop needs no counter.
#[inline(always)]
fn index_of<T>(element: &T, elements: &[T]) -> usize {
    let offset = core::ptr::from_ref(element).addr() - elements.as_ptr().addr();
    // Zero-sized elements are all equal, so the first one is the one that failed.
    offset.checked_div(size_of::<T>()).unwrap_or_default()
}
