//! Decoding and encoding errors.

mod decode;
mod encode;
mod located;
mod path;
mod rejection;

pub use decode::{DecodeError, DecodeErrorKind, Protocol};
pub use encode::{EncodeError, EncodeErrorKind};
pub use path::{Path, PathSegment};
pub(crate) use rejection::Rejection;
