//! The trait bound on the request types in a request enum.

use crate::codec::Codec;
use crate::message::Request;

// Do not move this trait: cargo-semver-checks identifies a derived trait by its module path.
/// A request that can be decoded, implemented by the derive.
#[doc(hidden)]
pub trait RequestCodec<'de>: Request + Codec<'de> {
    /// Marks whether the request borrows from its frame: a reference type if it does, and `()` if
    /// not. This turns a lifetime error into a trait bound error, which can have a custom
    /// diagnostic.
    type Frame;
}
