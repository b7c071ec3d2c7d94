//! Properties of a Rust field, beyond its wire format, that the `inspect`, `values` and `evolution` features need.
//! Without these features, the builder functions are no-ops and schemas do not store the properties.
#![cfg_attr(
    not(all(feature = "values", feature = "evolution")),
    allow(dead_code, unused_mut, unused_variables, reason = "each feature reads a part")
)]

use core::fmt;

use super::{DefaultValue, FieldSchema};

#[derive(Clone, Copy)]
pub(crate) struct RustField {
    /// For a field with an adapter or a hand-written codec, a function that tests whether the Rust
    /// type can hold a default.
    #[cfg(any(feature = "values", feature = "evolution"))]
    pub(crate) holds: Option<fn(DefaultValue) -> bool>,
    /// Whether the field has `none = …`, so that its wire default decodes to `None`.
    pub(crate) has_sentinel: bool,
    /// Whether the field is tagged in a struct with `private_tags`.
    pub(crate) has_private_tag: bool,
    /// The variants, if the field holds an integer enum or an array of them.
    pub(crate) variants: &'static [(&'static str, i64)],
}

impl RustField {
    pub(super) const PLAIN: Self = Self {
        #[cfg(any(feature = "values", feature = "evolution"))]
        holds: None,
        has_sentinel: false,
        has_private_tag: false,
        variants: &[],
    };

    /// Whether the field's Rust type can represent `default`.
    #[cfg(any(feature = "values", feature = "evolution"))]
    pub(crate) fn can_hold(&self, default: DefaultValue) -> bool {
        self.holds.is_none_or(|holds| holds(default))
    }
}

/// Compares only the variants, because the other details are not part of the exported schema.
impl PartialEq for RustField {
    fn eq(&self, other: &Self) -> bool {
        self.variants == other.variants
    }
}

impl fmt::Debug for RustField {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("..")
    }
}

#[doc(hidden)]
impl FieldSchema {
    #[must_use]
    #[inline]
    pub const fn holds(mut self, holds: fn(DefaultValue) -> bool) -> Self {
        #[cfg(any(feature = "values", feature = "evolution"))]
        {
            self.rust.holds = Some(holds);
        }
        self
    }

    #[must_use]
    #[inline]
    pub const fn sentinel(mut self) -> Self {
        #[cfg(feature = "inspect")]
        {
            self.rust.has_sentinel = true;
        }
        self
    }

    #[must_use]
    #[inline]
    pub const fn private_tag(mut self) -> Self {
        #[cfg(any(feature = "values", feature = "evolution"))]
        {
            self.rust.has_private_tag = true;
        }
        self
    }
}
