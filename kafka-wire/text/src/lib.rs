//! All of `kafka-wire`'s `unsafe` code: the string type, the write buffer, and in-place array
//! initialization.
//!
//! These items make strings and arrays cheap to decode, and every value cheap to encode. More than
//! half of the `unsafe` blocks are in the buffer and array code, so even a message without strings
//! runs `unsafe` code when it is encoded or decoded. The project's other crates forbid `unsafe`.
//!
//! - [`Text`] is assembled from three words in registers. Copying a string byte by byte and then
//!   moving it with wider loads would cause a store-forwarding stall, a cost that instruction
//!   counts do not show.
//! - Text in a frame is nearly always short ASCII, and more of the frame follows it.
//!   [`ascii_prefix`] and [`Text::from_ascii_prefix`] then check three words without a loop.
//! - [`Buffer`] is a vector split into its raw parts. Its methods write only into spare capacity,
//!   so they have no grow path.
//! - [`fill_defaults`] and [`push_in_capacity`] create the elements of an array in place, with little
//!   code to compile.

#![no_std]

extern crate alloc;

mod buffer;
mod elements;
mod prefix;
mod text;
mod words;

pub use buffer::{Buffer, MOST_OF_ITEM, lend};
pub use elements::{fill_defaults, push_in_capacity};
pub use prefix::{ascii, ascii_prefix};
pub use text::{INLINE, Text};
