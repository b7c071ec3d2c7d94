//! Finds a field by its JSON key.

use alloc::collections::BTreeMap;
use alloc::string::String;
use core::ptr;

use super::scalar::{is_key, key};
use crate::schema::StructSchema;

/// The largest number of fields that is scanned. Up to here, an index costs more than it saves.
const SCANNED: usize = 32;

/// Indexes the keys of each wide struct on first use, so that no lookup scans all of its fields.
#[derive(Default)]
pub(super) struct KeyIndex {
    /// The field index of each key, by the address of the struct's schema.
    structs: BTreeMap<usize, BTreeMap<String, usize>>,
}

impl KeyIndex {
    /// The index of the first field whose key is `name`.
    pub(super) fn find(&mut self, schema: &'static StructSchema, name: &str) -> Option<usize> {
        if schema.fields.len() <= SCANNED {
            return schema.fields.iter().position(|field| is_key(field, name));
        }
        let keys = self.structs.entry(ptr::from_ref(schema).addr()).or_insert_with(|| {
            let fields = schema.fields.iter().enumerate().rev();
            fields.map(|(index, field)| (key(field), index)).collect()
        });
        keys.get(name).copied()
    }
}
