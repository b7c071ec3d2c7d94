//! The trait bound on the request types in a request enum.

use crate::codec::Codec;
use crate::message::Request;

// Do not move this trait: cargo-semver-checks identifies a derived trait by its module path.
/// A request that can be decoded, implemented by the derive.
#[doc(hidden)]
pub trait RequestCodec<'de>: Request + Codec<'de> {
    /// A reference if the request has a lifetime, and otherwise `()`. A bound on this type can have
    /// a custom diagnostic, which a lifetime error cannot.
    type Frame;
}
