//! Whether a request or response is built in.

use super::MessageSchema;

/// Where a schema comes from.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Origin {
    /// One of this crate's requests and responses.
    BuiltIn,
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

    pub(crate) const fn is_built_in(&self) -> bool {
        matches!(self.origin, Origin::BuiltIn)
    }
}
