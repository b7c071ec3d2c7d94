//! What error responses need to know about the Rust type of a request or response.
#![cfg_attr(not(feature = "gateway"), allow(dead_code, reason = "only `gateway` reads it"))]

use super::MessageSchema;

/// Where a schema comes from. It fits into the padding of [`MessageSchema`], whereas a flag on each
/// field would enlarge every schema.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Origin {
    /// One of this crate's requests and responses.
    BuiltIn,
    /// A custom response whose only top-level field of type `ErrorCode` has this index.
    CustomWithErrorCode(u8),
    /// Any other message.
    Other,
}

/// Always equal, because the origin is not part of the wire schema.
impl PartialEq for Origin {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

#[doc(hidden)]
impl MessageSchema {
    #[must_use]
    #[inline]
    pub const fn built_in(mut self) -> Self {
        self.origin = Origin::BuiltIn;
        self
    }

    #[must_use]
    #[inline]
    pub const fn error_code_at(mut self, index: u8) -> Self {
        self.origin = Origin::CustomWithErrorCode(index);
        self
    }

    pub(crate) const fn is_built_in(&self) -> bool {
        matches!(self.origin, Origin::BuiltIn)
    }
}
