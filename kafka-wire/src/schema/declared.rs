//! What a type adds to the schema of each field that holds it.
#![cfg_attr(
    not(all(feature = "gateway", feature = "inspect")),
    allow(dead_code, unused_mut, unused_variables, reason = "each feature reads a part")
)]

use super::{DefaultValue, EntityType, FieldSchema, Marks, Placeholder};

/// The name and number of each variant of an integer enum.
pub(crate) type Variants = &'static [(&'static str, i64)];

/// The attributes of a type.
#[derive(Debug, Clone, Copy)]
pub struct Declared {
    pub(crate) default: DefaultValue,
    pub(crate) entity: Option<EntityType>,
    pub(crate) variants: Variants,
    pub(crate) marks: Marks,
    pub(crate) placeholder: Placeholder,
}

impl Declared {
    pub(crate) const NOTHING: Self = Self {
        default: DefaultValue::Unset,
        entity: None,
        variants: &[],
        marks: Marks::NONE,
        placeholder: Placeholder(None),
    };

    /// The part that also applies to an array of the type.
    pub(crate) const fn for_array(self) -> Self {
        Self { entity: self.entity, variants: self.variants, marks: self.marks, ..Self::NOTHING }
    }
}

#[doc(hidden)]
impl FieldSchema {
    /// Fills in what the field's own attributes, which are already set, leave open.
    #[must_use]
    #[inline]
    pub const fn inherits(mut self, declared: Declared) -> Self {
        if matches!(self.default, DefaultValue::Unset) && self.nullable_versions.is_empty() {
            self.default = declared.default;
            // An absent `optional` field is `None`.
            if let (Some(encode), false) = (declared.placeholder.0, self.optional) {
                self = self.placeholder(encode);
            }
        }
        if self.entity_type.is_none() {
            self.entity_type = declared.entity;
        }
        self.marks = self.marks.with(declared.marks);
        #[cfg(feature = "inspect")]
        {
            self.rust.variants = declared.variants;
        }
        self
    }

    /// Checks a generic field with `default = empty`, whose default is built with `Default`.
    #[must_use]
    #[track_caller]
    #[inline]
    pub const fn built_by_default(self, declared: Declared) -> Self {
        assert!(
            matches!(declared.default, DefaultValue::Unset | DefaultValue::Empty),
            "`default = empty` on a generic field cannot override the default of its type argument; remove the `default` from the field or from that type"
        );
        self
    }

    /// Marks a field whose adapter `is_collection`.
    #[must_use]
    #[inline]
    pub const fn collection(mut self, is_collection: bool) -> Self {
        if is_collection {
            self.marks = self.marks.with(Marks::COLLECTION);
        }
        self
    }
}
