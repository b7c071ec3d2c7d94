//! Lets the round-trip assertions check `Codec::from_default`. With the `values` feature, a field's
//! schema stores a function that builds and encodes the field's default value.

use alloc::vec::Vec;

use super::{Codec, wire_default};
use crate::schema::{DefaultValue, FieldSchema};

#[doc(hidden)]
impl FieldSchema {
    /// Attaches a function that builds the field's default as a `T` and encodes it, for use by the
    /// round-trip assertions.
    #[must_use]
    #[inline]
    pub const fn made_by<'de, T: Codec<'de>>(self) -> Self {
        // A newtype's adapter may reject a `none` value, which then bypasses the newtype.
        if T::METHODS.layout.is_adapted { self } else { self.made_as(bytes_of_default::<T>) }
    }
}

/// Encodes the `T` built from `default`, in a non-flexible `version`.
pub(crate) fn bytes_of_default<'de, T: Codec<'de>>(
    default: DefaultValue,
    version: i16,
) -> Option<Vec<u8>> {
    wire_default::encoded(version, false, |writer| T::from_default(default).encode(writer))
}
