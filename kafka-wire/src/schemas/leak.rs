//! Leaks an owned schema to get a `'static` one.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::owned::{OwnedDefault, OwnedField, OwnedMessage, OwnedStruct, OwnedType};
use crate::schema::about::Markers;
use crate::schema::{DefaultValue, FieldSchema, Marks, MessageSchema, StructSchema};

impl OwnedMessage {
    /// Leaks the schema to get the `'static` form that byte trees, samples, values and JSON need.
    /// The memory is never freed, so call this once per schema and keep the result.
    ///
    /// The schema must be `'static` because errors hold references to its fields.
    #[must_use]
    pub fn leak(&self) -> &'static MessageSchema {
        let mut structs = Structs::default();
        let schema = MessageSchema {
            api_key: self.api_key,
            listeners: Vec::leak(self.listeners.clone()),
            latest_version_unstable: self.latest_version_unstable,
            header_versions: Vec::leak(self.header_versions.clone()),
            ..MessageSchema::new(self.kind, self.versions, structs.of(&self.root))
        };
        Box::leak(Box::new(schema.flexible(self.flexible)))
    }
}

/// A cache of leaked structs, keyed by the original's address, so that a struct shared by several
/// fields is leaked once.
#[derive(Default)]
struct Structs(BTreeMap<usize, &'static StructSchema>);

impl Structs {
    /// Leaks a nested struct. `markers` belong to a field that holds it, and may mark an enum.
    fn shared(&mut self, schema: &Arc<OwnedStruct>, markers: &Markers) -> &'static StructSchema {
        let address = Arc::as_ptr(schema).addr();
        if let Some(known) = self.0.get(&address) {
            return known;
        }
        let mut leaked = self.of(schema);
        if let Some(default) = &markers.default_variant {
            leaked = leaked.of_variants(text(default), markers.has_fallback);
        }
        let leaked = Box::leak(Box::new(leaked));
        self.0.insert(address, leaked);
        leaked
    }

    fn of(&mut self, schema: &OwnedStruct) -> StructSchema {
        let fields: Vec<FieldSchema> =
            schema.fields.iter().map(|field| self.field(field)).collect();
        StructSchema::new(text(&schema.name), Vec::leak(fields))
            .versions(schema.versions)
            .docs(text(&schema.docs))
    }

    fn field(&mut self, field: &OwnedField) -> FieldSchema {
        let ty = field.ty.leak(&mut |schema| self.shared(schema, &field.markers));
        FieldSchema {
            versions: field.versions,
            tag: field.tag,
            tagged_versions: field.tagged_versions,
            nullable_versions: field.nullable_versions,
            flexible_versions: field.flexible_versions,
            default: match &field.default {
                OwnedDefault::Unset => DefaultValue::Unset,
                OwnedDefault::Bool(value) => DefaultValue::Bool(*value),
                OwnedDefault::Int(value) => DefaultValue::Int(*value),
                OwnedDefault::Float(value) => DefaultValue::Float(*value),
                OwnedDefault::Text(value) => DefaultValue::Text(text(value)),
                OwnedDefault::Null => DefaultValue::Null,
                OwnedDefault::Empty => DefaultValue::Empty,
            },
            marks: marks(field),
            optional: field.tag.is_some() && field.markers.is_optional,
            ignorable: field.ignorable,
            map_key: field.map_key,
            entity_type: field.entity_type,
            ..FieldSchema::new(text(&field.name), text(&field.schema_name), ty)
        }
        .docs(text(&field.docs))
    }
}

fn marks(field: &OwnedField) -> Marks {
    let mark = |is_set, mark| if is_set { mark } else { Marks::NONE };
    // Features read an error code as two bytes, so the marker counts only on an int16.
    let is_int16 = match &field.ty {
        OwnedType::Array(element) => **element == OwnedType::Int16,
        ty => *ty == OwnedType::Int16,
    };
    mark(field.markers.is_secret, Marks::SECRET)
        .with(mark(field.markers.is_error_code && is_int16, Marks::ERROR_CODE))
        .with(mark(field.markers.has_placeholder(), Marks::PLACEHOLDER))
}

fn text(text: &str) -> &'static str {
    String::leak(text.into())
}
