//! Encodes and decodes arrays of fixed-size elements with a single bounds check.

use alloc::vec::Vec;

use super::{Block, BlockMut, Codec, MethodsOf, Writer, one_of};

/// A size threshold for array elements, in bytes. For larger elements, a separate pass checks that
/// all tag sections are empty before decoding starts. For smaller elements, the decoding loop does
/// that check.
const LARGE: usize = 32;

/// Expands to the function `$of::<T, N>` where `N` equals `$size`.
///
/// `$size` is an associated constant of `T`, which Rust does not allow as a const generic argument.
/// The macro therefore matches it against every supported size.
macro_rules! sized {
    ($size:expr, $of:ident) => {
        sized! { $size, $of,
            1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31 32 33
            34 35 36 37 38 39 40 41 42 43 44 45 46 47 48 49 50 51 52 53 54 55 56 57 58 59 60 61 62 63
            64 65
        }
    };
    ($size:expr, $of:ident, $($number:literal)*) => {
        match $size {
            $($number => $of::<T, $number>,)*
            _ => too_long::<T>,
        }
    };
}

/// Decodes `run` as consecutive elements of [`STRIDE`](MethodsOf::STRIDE) bytes each. Returns
/// `None` if any element has a non-empty tag section.
#[inline(always)]
pub(super) fn from_run<'de, T: Codec<'de>>(run: &[u8]) -> Option<Vec<T>> {
    one_of!(T::IS_STRUCT, sized!(T::STRIDE, from_tagged), sized!(T::STRIDE, from_plain))(run)
}

/// Fills the `match` arm of `sized!` for elements that are too large for the fixed-size fast path.
/// Never called, because [`WireLayout`](super::WireLayout) does not mark these elements as
/// fixed-size.
fn too_long<'de, T: Codec<'de>>(_: &[u8]) -> Option<Vec<T>> {
    None
}

// LLVM unrolls a loop over a slice of arrays, whose length it knows, but not over `chunks_exact`.

#[inline(always)]
fn from_plain<'de, T: Codec<'de>, const N: usize>(run: &[u8]) -> Option<Vec<T>> {
    let read = |element: &[u8; N]| T::FROM_BLOCK(&mut Block::new(element));
    Some(run.as_chunks::<N>().0.iter().map(read).collect())
}

#[inline(always)]
fn from_tagged<'de, T: Codec<'de>, const N: usize>(run: &[u8]) -> Option<Vec<T>> {
    let run = run.as_chunks::<N>().0;
    let read = |element: &[u8; N]| T::FROM_BLOCK(&mut Block::new(element));
    // For large elements, check the tag counts in a separate loop. In a long loop body, LLVM spills
    // the counts to memory, so each element would wait for the previous element. For small
    // elements, a second loop would cost more than it saves.
    if const { N > LARGE } {
        if !has_no_tags(run) {
            return None;
        }
        // `collect` would be a call that derives the count from the size by division.
        let mut elements = Vec::with_capacity(run.len());
        elements.extend(run.iter().map(read));
        return Some(elements);
    }
    let mut tags = 0;
    let read = |element: &[u8; N]| {
        tags |= tag_count(element);
        read(element)
    };
    let elements: Vec<T> = run.iter().map(read).collect();
    if tags != 0 {
        discard(elements);
        return None;
    }
    Some(elements)
}

#[inline(always)]
fn tag_count<const N: usize>(element: &[u8; N]) -> u8 {
    element.last().copied().unwrap_or_default()
}

#[inline(always)]
fn has_no_tags<const N: usize>(run: &[[u8; N]]) -> bool {
    // LLVM unrolls only loops with a known trip count.
    let (fours, rest) = run.as_chunks::<4>();
    let mut tags = 0;
    for four in fours {
        tags |= four.iter().map(tag_count).fold(0, |tags, count| tags | count);
    }
    rest.iter().map(tag_count).fold(tags, |tags, count| tags | count) == 0
}

/// Drops `elements`. Not inlined, because LLVM would otherwise update the counters of the drop loop
/// in every iteration of the caller's decoding loop.
#[cold]
#[inline(never)]
fn discard<T>(elements: Vec<T>) {
    drop(elements);
}

/// Writes each element as [`STRIDE`](MethodsOf::STRIDE) bytes; structs get an empty tag section. If
/// any element has tagged fields, writes nothing and returns `false`. The caller must reserve the
/// capacity.
#[inline(always)]
pub(super) fn to_run<'de, T: Codec<'de>>(elements: &[T], writer: &mut Writer) -> bool {
    one_of!(T::IS_STRUCT, put_structs, put_numbers)(elements, writer)
}

#[inline(always)]
fn put_structs<'de, T: Codec<'de>>(elements: &[T], writer: &mut Writer) -> bool {
    writer.put_each_in_room(elements, T::STRIDE, |element, bytes| {
        if T::HAS_TAGGED_FIELDS(element) {
            return false;
        }
        T::TO_BLOCK(element, &mut BlockMut::new(bytes));
        true
    })
}

/// Writes elements of [`WIDTH`](MethodsOf::WIDTH) bytes. The caller must reserve the capacity.
///
/// Elements are written four at a time, with one capacity check and one length update per group.
/// The remainder is unrolled by hand, because LLVM would needlessly vectorize a loop over at most
/// three elements.
#[inline(always)]
pub(super) fn put_numbers<'de, T: Codec<'de>>(elements: &[T], writer: &mut Writer) -> bool {
    let mut rest = elements;
    let mut put = true;
    while let Some((four, others)) = rest.split_first_chunk::<4>() {
        if !put_some(four, writer) {
            return false;
        }
        rest = others;
    }
    if let Some((two, one)) = rest.split_first_chunk::<2>() {
        put = put && put_some(two, writer);
        rest = one;
    }
    if let Some((one, _)) = rest.split_first_chunk::<1>() {
        put = put && put_some(one, writer);
    }
    put
}

#[inline(always)]
fn put_some<'de, T: Codec<'de>, const COUNT: usize>(
    elements: &[T; COUNT],
    writer: &mut Writer,
) -> bool {
    writer.put_block(const { COUNT * T::WIDTH }, |block| {
        for element in elements {
            T::TO_BLOCK(element, block);
        }
    })
}
