//! Facts about a Rust field or struct that do not affect its encoding. They share one byte, so that
//! they do not enlarge the schemas.
#![cfg_attr(
    not(all(feature = "gateway", feature = "inspect")),
    allow(dead_code, reason = "each feature reads a part")
)]

use super::{MessageSchema, StructSchema};

/// A set of marks.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Marks(u8);

impl Marks {
    pub(crate) const NONE: Self = Self(0);
    /// The field's `tagged_versions` was explicitly set to the same range as its `versions`.
    pub(crate) const REPEATS_VERSIONS: Self = Self(1);
    /// The field holds an [`ErrorCode`](crate::ErrorCode) or an array of them. Built-in messages
    /// are not marked.
    pub(crate) const ERROR_CODE: Self = Self(1 << 1);
    /// The field holds [`SecretBytes`](crate::SecretBytes) or an array of them. Built-in messages
    /// are not marked.
    pub(crate) const SECRET: Self = Self(1 << 2);
    /// The struct has a `skip` field.
    pub(crate) const SKIPS: Self = Self(1 << 3);
    /// The field was loaded from an export that states its placeholder. No field has `SKIPS`, so
    /// the two share a bit.
    pub(crate) const PLACEHOLDER: Self = Self::SKIPS;
    /// The struct is a config entry with `std_traits`, whose `Debug` output hides a secret value.
    pub(crate) const CONFIG_ENTRY: Self = Self(1 << 4);
    /// The field is a set or a map, so its array has no duplicate keys and may be reordered.
    pub(crate) const COLLECTION: Self = Self(1 << 5);
    /// The struct is an enum with data.
    pub(crate) const ENUM: Self = Self(1 << 6);
    /// The struct is an enum that keeps unknown variants.
    pub(crate) const FALLBACK: Self = Self(1 << 7);

    pub(crate) const fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(crate) const fn has(self, mark: Self) -> bool {
        self.0 & mark.0 != 0
    }
}

/// Compares only the marks that an exported schema has.
impl PartialEq for Marks {
    fn eq(&self, other: &Self) -> bool {
        [Self::SECRET, Self::ENUM, Self::FALLBACK]
            .iter()
            .all(|mark| self.has(*mark) == other.has(*mark))
    }
}

impl MessageSchema {
    /// Whether the message contains a type that can be much larger in memory than on the wire.
    pub(crate) const fn has_large_values(&self) -> bool {
        !self.is_built_in() && self.root.has_large_values()
    }
}

impl StructSchema {
    const fn has_large_values(&self) -> bool {
        let mut fields = self.fields;
        while let [field, rest @ ..] = fields {
            if field.marks.has(Marks::COLLECTION)
                || matches!(field.ty.nested(), Some(nested) if nested.has_large_values())
            {
                return true;
            }
            fields = rest;
        }
        self.marks.has(Marks::ENUM)
    }

    /// Whether this struct or one inside it has a `skip` field.
    pub(crate) fn has_skipped(&self) -> bool {
        self.marks.has(Marks::SKIPS) || self.has_nested_skipped()
    }

    /// Whether a struct inside this one has a `skip` field.
    pub(crate) fn has_nested_skipped(&self) -> bool {
        self.fields.iter().filter_map(|field| field.ty.nested()).any(Self::has_skipped)
    }
}
