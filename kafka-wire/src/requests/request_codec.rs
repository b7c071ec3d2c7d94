//! The trait bound on the request types in a request enum.

use crate::codec::Codec;
use crate::message::Request;

// Do not move this trait: cargo-semver-checks identifies a derived trait by its module path.
/// A request that can be decoded, implemented by the derive.
#[doc(hidden)]
pub trait RequestCodec<'de>: Request + Codec<'de> {
    /// A reference type if the request borrows from its frame, and `()` if it owns its data. A
    /// bound on this type rejects a borrowing request with a trait bound error. Unlike a lifetime
    /// error, that error can have a custom diagnostic.
    type Frame;
}
