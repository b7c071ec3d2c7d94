//! Flattens a struct into the fields that appear on the wire.
//!
//! In a version without tag sections, a struct is encoded as just its fields. A nested struct is
//! therefore equivalent to declaring its fields in the parent. Likewise, an array of scalars is
//! equivalent to an array of single-field structs.

use core::ops::Deref;

use crate::schema::{FieldSchema, FieldType, StructSchema};
use crate::version::VersionRange;

/// A field of a struct, or of a flattened nested struct.
pub(super) struct Member {
    /// The field, restricted to the versions of its enclosing struct.
    field: FieldSchema,
    /// The path relative to the struct, such as `leader.epoch`; empty for a scalar array element.
    pub(super) path: String,
    /// Whether this field's default is written on the wire to represent `None`. The `Option` can be
    /// the field itself or an enclosing struct.
    pub(super) encodes_none: bool,
}

impl Deref for Member {
    type Target = FieldSchema;

    fn deref(&self) -> &FieldSchema {
        &self.field
    }
}

/// Flattens a struct into its wire fields. `within` is the struct's version range, and `flexible`
/// is the message's flexible range.
pub(super) fn of_struct(
    schema: &StructSchema,
    within: VersionRange,
    flexible: VersionRange,
) -> Vec<Member> {
    let mut members = Vec::new();
    for field in schema.fields {
        let versions = field.versions.intersect(within);
        let encodes_none = field.optional || field.rust.has_sentinel;
        let Some(group) = as_group(field, versions, flexible) else {
            members.push(Member { field: *field, path: field.name.to_owned(), encodes_none });
            continue;
        };

        for mut member in of_struct(group, versions, flexible) {
            member.field.versions = member.versions.intersect(field.versions);
            member.field.tagged_versions = member.tagged_versions.intersect(field.versions);
            member.path = format!("{}.{}", field.name, member.path);
            member.encodes_none |= encodes_none;
            members.push(member);
        }
    }
    members
}

/// Flattens the struct or array element type of `field`. A scalar yields a single member.
pub(super) fn inside(
    field: &FieldSchema,
    within: VersionRange,
    flexible: VersionRange,
) -> Vec<Member> {
    match field.ty {
        FieldType::Struct(schema) | FieldType::Array(&FieldType::Struct(schema)) => {
            of_struct(schema, within, flexible)
        }
        FieldType::Array(&value) | value => {
            let field = FieldSchema::new(field.name, field.schema_name, value);
            vec![Member { field, path: String::new(), encodes_none: false }]
        }
    }
}

/// Returns the schema of a struct-typed field if the struct can be flattened into its parent. That
/// requires the struct to have neither a tag section nor a null marker in `versions`.
fn as_group(
    field: &FieldSchema,
    versions: VersionRange,
    flexible: VersionRange,
) -> Option<&'static StructSchema> {
    let FieldType::Struct(group) = field.ty else { return None };
    let adds_bytes = [flexible, field.nullable_versions, field.tagged_versions]
        .iter()
        .any(|range| !range.intersect(versions).is_empty());
    (!versions.is_empty() && !adds_bytes).then_some(group)
}
