//! Lists the fields of a struct as its bytes have them.
//!
//! In a version without tag sections, a struct is only its fields, one after another. So a nested struct equals
//! its fields in its place, and an array of values equals an array of structs with one field.

use core::ops::Deref;

use crate::schema::{FieldSchema, FieldType, StructSchema};
use crate::version::VersionRange;

/// A field of a struct, or of a group in it.
pub(super) struct Member {
    /// The field, with only the versions that its group has too.
    field: FieldSchema,
    /// The path from the struct: `leader.epoch`. It is empty for the element of an array of values.
    pub(super) path: String,
    /// Whether a `None`, in this field or in an enclosing struct field, is encoded as this field's default.
    pub(super) encodes_none: bool,
}

impl Deref for Member {
    type Target = FieldSchema;

    fn deref(&self) -> &FieldSchema {
        &self.field
    }
}

/// The members of a struct that exists `within` these versions of a message with these `flexible` versions.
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

/// The members of the struct or of the array's element in `field`. A single value is its own only member.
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

/// The field's struct, if that adds no byte to its fields in `versions`: no tag section and no byte for null.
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
