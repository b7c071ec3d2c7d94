//! The fast path for encoding an array of numbers in a flexible version.
//!
//! Most such arrays list the replicas of a partition, so only the code for up to three elements is inlined.

use alloc::vec::Vec;

use super::encode_flexible;
use crate::codec::{Codec, MethodsOf, Writer};
use crate::error::EncodeError;

/// Same as [`encode_flexible`], with an inlined fast path for up to three elements.
#[inline(always)]
pub(super) fn encode<'de, T: Codec<'de>>(
    array: &Vec<T>,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    match put_few(array, writer) {
        true => Ok(()),
        false => writer.with_moved(|writer| encode_any(array, writer)),
    }
}

#[inline(never)]
fn encode_any<'de, T: Codec<'de>>(array: &Vec<T>, writer: &mut Writer) -> Result<(), EncodeError> {
    encode_flexible(array, writer)
}

/// Writes the array if it has at most three elements and fits in the spare capacity. Returns
/// whether it was written.
#[inline(always)]
fn put_few<'de, T: Codec<'de>>(elements: &[T], writer: &mut Writer) -> bool {
    if let Some(counted) = writer.counted()
        && elements.len() <= 3
    {
        *counted += 1 + elements.len() * T::WIDTH;
        return true;
    }
    // This check lets LLVM remove the capacity check in each arm.
    writer.has_room(1 + 3 * T::WIDTH)
        && match elements {
            [] => put_with_count::<T, 0>([], writer),
            [a] => put_with_count([a], writer),
            [a, b] => put_with_count([a, b], writer),
            [a, b, c] => put_with_count([a, b, c], writer),
            _ => false,
        }
}

#[inline(always)]
fn put_with_count<'de, T: Codec<'de>, const COUNT: usize>(
    elements: [&T; COUNT],
    writer: &mut Writer,
) -> bool {
    writer.put_block(const { 1 + COUNT * T::WIDTH }, |block| {
        let [count, ..] = (COUNT + 1).to_le_bytes();
        block.put_array([count]);
        for element in &elements {
            T::TO_BLOCK(element, block);
        }
    })
}
