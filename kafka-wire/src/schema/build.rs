//! Const builder methods that generated code uses to construct schemas. Each sets one attribute.
//!
//! They mutate `self` instead of using `..self`, which const evaluation would copy field by field.

use super::{
    DefaultValue, EntityType, FieldSchema, FieldType, HeaderVersion, Listener, Marks, MessageKind,
    MessageSchema, Origin, StructSchema,
};
use crate::version::VersionRange;

#[doc(hidden)]
impl MessageSchema {
    #[must_use]
    #[inline]
    pub const fn new(kind: MessageKind, versions: VersionRange, root: StructSchema) -> Self {
        Self {
            kind,
            api_key: None,
            versions,
            flexible: VersionRange::NONE,
            listeners: &[],
            latest_version_unstable: false,
            log: None,
            header_versions: &[],
            root,
            origin: Origin::Other,
        }
    }

    #[must_use]
    #[inline]
    pub const fn api_key(mut self, api_key: i16) -> Self {
        self.api_key = Some(api_key);
        self
    }

    #[must_use]
    #[inline]
    pub const fn flexible(mut self, flexible: VersionRange) -> Self {
        self.flexible = flexible;
        self
    }

    #[must_use]
    #[inline]
    pub const fn listeners(mut self, listeners: &'static [Listener]) -> Self {
        self.listeners = listeners;
        self
    }

    #[must_use]
    #[inline]
    pub const fn latest_version_unstable(mut self) -> Self {
        self.latest_version_unstable = true;
        self
    }

    #[must_use]
    #[inline]
    pub const fn header_versions(mut self, header_versions: &'static [HeaderVersion]) -> Self {
        self.header_versions = header_versions;
        self
    }

    #[must_use]
    #[inline]
    pub const fn log(mut self, log: &'static str) -> Self {
        self.log = Some(log);
        self
    }
}

#[doc(hidden)]
impl StructSchema {
    #[must_use]
    #[inline]
    pub const fn new(name: &'static str, fields: &'static [FieldSchema]) -> Self {
        Self {
            name,
            versions: VersionRange::ALL,
            fields,
            docs: "",
            marks: Marks::NONE,
            #[cfg(any(feature = "inspect", feature = "schemas"))]
            default_variant: "",
        }
    }

    #[must_use]
    #[inline]
    pub const fn skips(mut self) -> Self {
        self.marks = self.marks.with(Marks::SKIPS);
        self
    }

    #[must_use]
    #[inline]
    pub const fn config_entry(mut self) -> Self {
        self.marks = self.marks.with(Marks::CONFIG_ENTRY);
        self
    }

    #[must_use]
    #[inline]
    pub const fn versions(mut self, versions: VersionRange) -> Self {
        self.versions = versions;
        self
    }

    #[must_use]
    #[inline]
    pub const fn docs(mut self, docs: &'static str) -> Self {
        self.docs = if cfg!(feature = "inspect") { docs } else { "" };
        self
    }
}

#[doc(hidden)]
impl FieldSchema {
    #[must_use]
    #[inline]
    pub const fn new(name: &'static str, schema_name: &'static str, ty: FieldType) -> Self {
        Self {
            name,
            schema_name,
            ty,
            versions: VersionRange::ALL,
            tag: None,
            tagged_versions: VersionRange::NONE,
            marks: Marks::NONE,
            optional: false,
            null_as_empty: false,
            #[cfg(feature = "inspect")]
            rust: super::rust_field::RustField::PLAIN,
            #[cfg(any(feature = "gateway", feature = "inspect", feature = "schemas"))]
            placeholder: super::Placeholder(None),
            nullable_versions: VersionRange::NONE,
            flexible_versions: None,
            default: DefaultValue::Unset,
            ignorable: false,
            map_key: false,
            entity_type: None,
            docs: "",
        }
    }

    #[must_use]
    #[inline]
    pub const fn versions(mut self, versions: VersionRange) -> Self {
        self.versions = versions;
        self
    }

    #[must_use]
    #[inline]
    pub const fn tagged(mut self, tag: u32, tagged_versions: VersionRange) -> Self {
        self.tag = Some(tag);
        self.tagged_versions = tagged_versions;
        self
    }

    #[must_use]
    #[inline]
    pub const fn repeats_versions(mut self) -> Self {
        self.marks = self.marks.with(Marks::REPEATS_VERSIONS);
        self
    }

    #[must_use]
    #[inline]
    pub const fn optional(mut self) -> Self {
        self.optional = true;
        self
    }

    #[must_use]
    #[inline]
    pub const fn null_as_empty(mut self) -> Self {
        self.null_as_empty = true;
        self
    }

    #[must_use]
    #[inline]
    pub const fn nullable(mut self, nullable_versions: VersionRange) -> Self {
        self.nullable_versions = nullable_versions;
        self
    }

    #[must_use]
    #[inline]
    pub const fn flexible(mut self, flexible_versions: VersionRange) -> Self {
        self.flexible_versions = Some(flexible_versions);
        self
    }

    #[must_use]
    #[inline]
    pub const fn default(mut self, default: DefaultValue) -> Self {
        self.default = default;
        self
    }

    #[must_use]
    #[inline]
    pub const fn ignorable(mut self) -> Self {
        self.ignorable = true;
        self
    }

    #[must_use]
    #[inline]
    pub const fn map_key(mut self) -> Self {
        self.map_key = true;
        self
    }

    #[must_use]
    #[inline]
    pub const fn entity(mut self, entity_type: EntityType) -> Self {
        self.entity_type = Some(entity_type);
        self
    }

    #[must_use]
    #[inline]
    pub const fn docs(mut self, docs: &'static str) -> Self {
        self.docs = if cfg!(feature = "inspect") { docs } else { "" };
        self
    }
}
