//! The encoding of a field's default, for types that may be unable to build that value.

use alloc::vec::Vec;

use uuid::Uuid;

use super::{Codec, Reader, WireLayout, Writer};
use crate::error::{EncodeError, EncodeErrorKind};
use crate::options::DecodeOptions;
use crate::schema::{DefaultValue, FieldType};

/// Writes `default` as a value of `ty`.
pub(super) fn put(
    ty: FieldType,
    default: DefaultValue,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    match ty {
        FieldType::Bool => bool::from_default(default).encode(writer),
        FieldType::Float64 => f64::from_default(default).encode(writer),
        FieldType::Uuid => Uuid::from_default(default).encode(writer),
        FieldType::String => <&str>::from_default(default).encode(writer),
        FieldType::Bytes | FieldType::Records | FieldType::Array(_) => writer.put_length(0),
        FieldType::Struct(_) => {
            Err(EncodeError::new(EncodeErrorKind::Other("the adapter rejects the default struct")))
        }
        integer => {
            writer.put_slice(low_bytes(&i64::from_default(default).to_be_bytes(), integer));
            Ok(())
        }
    }
}

/// Consumes the next value if it is `default`, as a value of `ty`. Returns whether it was.
pub(crate) fn take(ty: FieldType, default: DefaultValue, reader: &mut Reader<'_>) -> bool {
    let (version, flexible) = (reader.version(), reader.is_flexible());
    let mut take =
        |bytes: &[u8]| reader.peek().starts_with(bytes) && reader.take(bytes.len()).is_ok();
    match ty.range() {
        Some(_) => take(low_bytes(&i64::from_default(default).to_be_bytes(), ty)),
        None => encoded(version, flexible, |writer| put(ty, default, writer))
            .is_some_and(|bytes| take(&bytes)),
    }
}

/// In big-endian, the low bytes come last.
fn low_bytes(number: &[u8; 8], integer: FieldType) -> &[u8] {
    number.get(number.len().saturating_sub(integer.width())..).unwrap_or_default()
}

/// Returns what `encode` writes in `version`, or `None` if it fails.
pub(crate) fn encoded(
    version: i16,
    flexible: bool,
    encode: impl FnOnce(&mut Writer) -> Result<(), EncodeError>,
) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    let written = Writer::append(&mut bytes, |writer| {
        writer.set_version(version, flexible);
        encode(writer)
    });
    written.ok().map(|()| bytes)
}

/// Whether two values of `ty` have the same bytes in the newest version, and in each version in
/// which a field starts. They must be encodable in the newest one.
pub(super) fn have_same_bytes<W>(
    ty: FieldType,
    encode: fn(&W, &mut Writer) -> Result<(), EncodeError>,
    [first, second]: [&W; 2],
) -> bool {
    let bytes = |value, version| encoded(version, true, |writer| encode(value, writer));
    let are_same = |version| bytes(first, version) == bytes(second, version);
    let mut versions = Vec::new();
    ty.first_versions(0, &mut versions);
    bytes(first, i16::MAX).is_some_and(|newest| Some(newest) == bytes(second, i16::MAX))
        && versions.into_iter().all(are_same)
}

impl WireLayout {
    /// Whether `value`, of the type `ty`, has the bytes of a default that contains a placeholder. If
    /// the field `has_none`, `None` replaces a rejected default, so only placeholders in a struct count.
    #[inline(always)]
    pub fn is_placeholder<T>(
        self,
        value: &T,
        default: fn() -> T,
        has_none: bool,
        ty: FieldType,
        encode: fn(&T, &mut Writer) -> Result<(), EncodeError>,
    ) -> bool {
        (!has_none || matches!(ty, FieldType::Struct(_)) && self.allows(DefaultValue::Empty))
            && self.has_placeholder.is_some_and(|has| has())
            && have_same_bytes(ty, encode, [value, &default()])
    }
}

/// Whether a hand-written codec cannot decode zero or empty, as when it wraps a type with a
/// placeholder. Its own default is then all that an absent field can decode to.
pub(super) fn rejects_zero<'de, T: Codec<'de>>() -> bool {
    // In a version that is not flexible, a zero length means empty.
    let mut zeros = Reader::new(&[0; 16], &DecodeOptions::new()).at_version(0, false);
    matches!(T::TYPE, FieldType::Struct(_)) || T::decode(&mut zeros).is_err()
}

/// Whether the `T` that is built from `default` has the bytes of that default.
pub(super) fn has_the_bytes_of<'de, T: Codec<'de>>(default: DefaultValue) -> bool {
    let built = || encoded(0, false, |writer| T::from_default(default).encode(writer));
    matches!(default, DefaultValue::Unset | DefaultValue::Null)
        || built() == encoded(0, false, |writer| put(T::TYPE, default, writer))
}

/// Whether a hand-written codec builds and recognizes `default`, which both of its methods may ignore.
pub(super) fn is_built_by_hand<'de, T: Codec<'de>>(default: DefaultValue) -> bool {
    // NaN never equals a default.
    let is_nan = matches!(default, DefaultValue::Float(number) if number.is_nan());
    if default == DefaultValue::Empty || is_nan {
        return true;
    }
    // Only the bytes show whether the type's own default is the field's, or merely passes for it.
    let is_same_on_the_wire = || {
        let built = encoded(0, false, |writer| T::from_default(default).encode(writer));
        built.is_none() || built == encoded(0, false, |writer| put(T::TYPE, default, writer))
    };
    // A custom encoding has other bytes, so trust an `is_default` that depends on its argument.
    let rejects_other_defaults = || !T::default().is_default(another(default));
    T::from_default(default).is_default(default)
        && (!T::default().is_default(default) || is_same_on_the_wire() || rejects_other_defaults())
}

/// A different default of the same kind, if there is one.
fn another(default: DefaultValue) -> DefaultValue {
    match default {
        DefaultValue::Bool(value) => DefaultValue::Bool(!value),
        DefaultValue::Int(number) => DefaultValue::Int(number ^ 1),
        DefaultValue::Float(number) => DefaultValue::Float(f64::from(u8::from(number == 0.0))),
        DefaultValue::Text(text) => DefaultValue::Text(if text.is_empty() { "0" } else { "" }),
        DefaultValue::Unset | DefaultValue::Null | DefaultValue::Empty => default,
    }
}
