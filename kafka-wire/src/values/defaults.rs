//! Checks that each field's type can represent its schema default.

use alloc::format;
use alloc::string::String;

use crate::schema::{DefaultValue, StructSchema};
use crate::version::VersionRange;

/// Recursively checks the default of every field that exists in `versions`. `place` is the struct's
/// path, for error messages.
pub(super) fn check(
    schema: &StructSchema,
    versions: VersionRange,
    place: &str,
) -> Result<(), String> {
    for field in schema.fields {
        let place = format!("{place}.{}", field.name);
        let versions = versions.intersect(field.versions);
        if versions.is_empty() {
            continue;
        }

        let has_value = !matches!(
            field.default,
            DefaultValue::Unset | DefaultValue::Null | DefaultValue::Empty
        );
        if has_value && !field.optional && !field.rust.can_hold(field.default) {
            return Err(format!(
                "the type of {place} cannot build its default, {:?}; implement `Codec::from_default`, \
                 or, if an adapter rejects that value, write an `Option` with `none` in place of `default`",
                field.default
            ));
        }
        if let Some(nested) = field.ty.nested() {
            check(nested, versions, &place)?;
        }
    }
    Ok(())
}
