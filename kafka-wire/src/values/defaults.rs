//! Checks that each field's type can represent its schema default.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use uuid::Uuid;

use crate::codec::bytes_of_default;
use crate::schema::{FieldSchema, FieldType, StructSchema};
use crate::version::{ApiVersion, VersionRange};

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

        if let Some(make) = field.rust.make_default
            && (make(field.default, versions.max()) != expected(field, versions.max())
                || !field.optional && !field.rust.can_hold(field.default))
        {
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

/// The expected encoding of the default, from the built-in codec for the field's wire type.
fn expected(field: &FieldSchema, version: ApiVersion) -> Option<Vec<u8>> {
    let default = field.default;
    match field.ty {
        FieldType::Bool => bytes_of_default::<bool>(default, version),
        FieldType::Float64 => bytes_of_default::<f64>(default, version),
        FieldType::Uuid => bytes_of_default::<Uuid>(default, version),
        FieldType::String => bytes_of_default::<&str>(default, version),
        // In big-endian, the low bytes come last.
        integer => bytes_of_default::<i64>(default, version)
            .map(|mut bytes| bytes.split_off(8 - integer.width())),
    }
}
