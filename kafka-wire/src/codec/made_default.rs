//! Records in a field's schema how its type builds the default, so that the round-trip assertions
//! can check it. This is stored only with the `values` feature.

use alloc::vec::Vec;

use super::{Codec, Writer};
use crate::schema::{DefaultValue, FieldSchema};

#[doc(hidden)]
impl FieldSchema {
    /// Records that the field's Rust type is `T`.
    #[must_use]
    #[inline]
    pub const fn made_by<'de, T: Codec<'de>>(self) -> Self {
        self.made_as(bytes_of_default::<T>)
    }
}

/// Encodes the `T` built from `default`, in a non-flexible `version`.
pub(crate) fn bytes_of_default<'de, T: Codec<'de>>(
    default: DefaultValue,
    version: i16,
) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    let written = Writer::append(&mut bytes, |writer| {
        writer.set_version(version, false);
        T::from_default(default).encode(writer)
    });
    written.ok().map(|()| bytes)
}
