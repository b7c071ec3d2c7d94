//! Computes the minimum number of tree rows for a value. This is used to check an array's element
//! count against the memory limit.

use crate::schema::FieldType;

/// The minimum number of tree rows that an array element of type `ty` produces.
pub(super) fn min_element_rows(ty: &FieldType, version: i16, flexible: bool) -> usize {
    match ty {
        FieldType::Struct(schema) => {
            let fields = schema.fields.iter().filter(|field| field.is_positional(version));
            let rows = fields.map(|field| match field.ty {
                FieldType::Struct(_) if field.is_nullable(version) => 2,
                ty => min_element_rows(&ty, version, flexible),
            });
            1 + rows.sum::<usize>() + usize::from(flexible)
        }
        // One row for the value and one for its length.
        FieldType::Array(_) => 2,
        _ => 1,
    }
}
