//! Converts a derived `'static` schema into an owned one.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;

use super::owned::{OwnedDefault, OwnedField, OwnedMessage, OwnedStruct, OwnedType};
use crate::schema::about::Markers;
use crate::schema::{DefaultValue, FieldSchema, MessageSchema, Stated, StructSchema};

impl From<&MessageSchema> for OwnedMessage {
    fn from(schema: &MessageSchema) -> Self {
        Self::with_struct_names(schema, &[])
    }
}

impl OwnedMessage {
    /// Converts `schema`, and renames the nested structs that `names` lists.
    pub(crate) fn with_struct_names(schema: &MessageSchema, names: &Names) -> Self {
        let mut structs = Structs { converted: BTreeMap::new(), names };
        Self {
            kind: schema.kind,
            api_key: schema.api_key,
            versions: schema.versions,
            flexible: schema.flexible,
            listeners: schema.listeners.into(),
            latest_version_unstable: schema.latest_version_unstable,
            header_versions: schema.header_versions.into(),
            root: Arc::new(structs.fields_of(&schema.root)),
        }
    }
}

type Names = [(&'static StructSchema, String)];

struct Structs<'n> {
    /// A cache keyed by the original's address, so that a struct shared by several fields is
    /// converted once.
    converted: BTreeMap<usize, Arc<OwnedStruct>>,
    names: &'n Names,
}

impl Structs<'_> {
    fn shared(&mut self, schema: &'static StructSchema) -> Arc<OwnedStruct> {
        let address = core::ptr::from_ref(schema).addr();
        if let Some(known) = self.converted.get(&address) {
            return Arc::clone(known);
        }
        let owned = Arc::new(self.fields_of(schema));
        self.converted.insert(address, Arc::clone(&owned));
        owned
    }

    fn fields_of(&mut self, schema: &StructSchema) -> OwnedStruct {
        let renamed = self.names.iter().find(|(known, _)| *known == schema);
        OwnedStruct {
            name: renamed.map_or(schema.name, |(_, name)| name).into(),
            versions: schema.versions,
            fields: schema.fields.iter().map(|field| self.field(field)).collect(),
            docs: schema.docs.into(),
        }
    }

    fn field(&mut self, field: &'static FieldSchema) -> OwnedField {
        let docs = field.about();
        OwnedField {
            name: field.name.into(),
            schema_name: field.schema_name.into(),
            ty: OwnedType::from_static(&field.ty, &mut |schema| self.shared(schema)),
            versions: field.versions,
            tag: field.tag,
            tagged_versions: field.tagged_versions,
            nullable_versions: field.nullable_versions,
            flexible_versions: field.flexible_versions,
            default: default(field),
            ignorable: field.ignorable,
            map_key: field.map_key,
            entity_type: field.entity_type,
            markers: Markers::split(&docs).1,
            docs,
        }
    }
}

/// The field's default, which may be its adapter's placeholder.
fn default(field: &FieldSchema) -> OwnedDefault {
    match (field.stated_placeholder(), field.default) {
        (Some(Stated::Bool(value)), _) | (None, DefaultValue::Bool(value)) => {
            OwnedDefault::Bool(value)
        }
        (Some(Stated::Int(value)), _) | (None, DefaultValue::Int(value)) => {
            OwnedDefault::Int(value)
        }
        (Some(Stated::Float(value)), _) | (None, DefaultValue::Float(value)) => {
            OwnedDefault::Float(value)
        }
        (Some(Stated::Text(value)), _) => OwnedDefault::Text(value),
        (None, DefaultValue::Text(value)) => OwnedDefault::Text(value.into()),
        (None, DefaultValue::Unset) => OwnedDefault::Unset,
        (None, DefaultValue::Null) => OwnedDefault::Null,
        (None, DefaultValue::Empty) => OwnedDefault::Empty,
    }
}
