//! An adapter's placeholder, which takes the place of an implicit default that the adapter rejects.
#![cfg_attr(
    not(all(feature = "gateway", feature = "inspect")),
    allow(dead_code, unused_mut, unused_variables, reason = "each feature reads a part")
)]

use alloc::string::String;
use alloc::vec::Vec;
use core::{fmt, ptr};

#[cfg(any(feature = "gateway", feature = "inspect", feature = "schemas"))]
use super::{DefaultValue, Marks};
use super::{FieldSchema, FieldType};
use crate::version::ApiVersion;

/// Encodes the placeholder in a version, which may be flexible. Returns `None` if the adapter
/// accepts the field's default.
pub(crate) type EncodePlaceholder = fn(ApiVersion, bool) -> Option<Vec<u8>>;

/// The placeholder of a field that has an adapter and no explicit default.
#[derive(Clone, Copy)]
pub(crate) struct Placeholder(pub(crate) Option<EncodePlaceholder>);

impl Placeholder {
    /// The bytes of the placeholder, unless they differ between calls, as a random id's do.
    fn constant(self, version: ApiVersion, flexible: bool) -> Option<Vec<u8>> {
        let bytes = self.0?(version, flexible)?;
        self.0?(version, flexible).filter(|again| *again == bytes)
    }
}

impl PartialEq for Placeholder {
    fn eq(&self, other: &Self) -> bool {
        // A clock can advance between two calls, so compare the functions first.
        self.0.zip(other.0).is_some_and(|(own, other)| ptr::fn_addr_eq(own, other))
            || self.constant(ApiVersion::MAX, true) == other.constant(ApiVersion::MAX, true)
    }
}

impl fmt::Debug for Placeholder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("..")
    }
}

/// A placeholder that Kafka's schemas can state as a `default`.
pub(crate) enum Stated {
    Bool(bool),
    Int(i64),
    Float(f64),
    /// A string, or a UUID in Kafka's base64.
    Text(String),
}

#[doc(hidden)]
impl FieldSchema {
    #[must_use]
    #[inline]
    pub const fn placeholder(mut self, encode: EncodePlaceholder) -> Self {
        #[cfg(any(feature = "gateway", feature = "inspect", feature = "schemas"))]
        {
            self.placeholder = Placeholder(Some(encode));
        }
        self
    }
}

#[cfg(any(feature = "gateway", feature = "inspect", feature = "schemas"))]
impl FieldSchema {
    /// The bytes of the placeholder, if the field needs one.
    pub(crate) fn encoded_placeholder(
        &self,
        version: ApiVersion,
        flexible: bool,
    ) -> Option<Vec<u8>> {
        self.placeholder.0?(version, flexible)
    }

    /// Whether the field has a tag that says more than its absence, even if it holds the default.
    pub(crate) fn sends_default(&self) -> bool {
        self.tag.is_some() && (self.optional || self.holds_placeholder())
    }

    /// Whether the value of the absent field is, or contains, a placeholder.
    fn holds_placeholder(&self) -> bool {
        let is_null = !self.nullable_versions.is_empty() && self.default != DefaultValue::Empty;
        self.marks.has(Marks::PLACEHOLDER)
            || self.encoded_placeholder(ApiVersion::MAX, true).is_some()
            || matches!(self.ty, FieldType::Struct(schema) if !is_null && schema.fields.iter().any(Self::holds_placeholder))
    }

    /// The placeholder as a default. Bytes, arrays and structs have none, and "null" means null.
    #[cfg(any(feature = "inspect", feature = "schemas"))]
    pub(crate) fn stated_placeholder(&self) -> Option<Stated> {
        let bytes = self.placeholder.constant(0, false)?;
        let number = bytes.iter().fold(0, |number, byte| number << 8 | u128::from(*byte));
        let text = |bytes: &[u8]| Stated::Text(String::from_utf8_lossy(bytes).into());
        Some(match self.ty {
            FieldType::String => text(bytes.get(size_of::<i16>()..).filter(|it| it != b"null")?),
            FieldType::Uuid => text(&kafka_rules::uuid::to_base64(number)),
            FieldType::Bool => Stated::Bool(number != 0),
            FieldType::Float64 => Stated::Float(f64::from_bits(number.try_into().ok()?)),
            ty => {
                let max = *ty.range()?.end();
                let number = i128::try_from(number).ok()?;
                // Two's complement: a number above the maximum is negative.
                let wrap = if number > max.into() { 1 << (8 * ty.width()) } else { 0 };
                Stated::Int((number - wrap).try_into().ok()?)
            }
        })
    }

    /// The bytes of the placeholder in each version in which a field inside it starts.
    pub(crate) fn placeholder_by_version(&self) -> Vec<(ApiVersion, Vec<u8>)> {
        let mut versions = Vec::from([self.versions.min()]);
        self.ty.first_versions(self.versions.min(), &mut versions);
        versions.sort_unstable();
        let encoded = |version| Some((version, self.placeholder.constant(version, true)?));
        versions.into_iter().filter_map(encoded).collect()
    }
}

impl FieldType {
    /// Adds the first version of each field inside this type, which exists from version `first` on.
    pub(crate) fn first_versions(&self, first: ApiVersion, versions: &mut Vec<ApiVersion>) {
        for field in self.nested().into_iter().flat_map(|schema| schema.fields) {
            let first = first.max(field.versions.min());
            if !versions.contains(&first) {
                versions.push(first);
            }
            field.ty.first_versions(first, versions);
        }
    }
}
