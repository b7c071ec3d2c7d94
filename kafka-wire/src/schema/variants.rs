//! The schema of an enum with data: a struct that has a tagged field for each variant but the default.

use super::{DefaultValue, FieldSchema, FieldType, Marks, StructSchema};

#[doc(hidden)]
impl StructSchema {
    /// Stands for the name of the default variant, if the default is the fallback without tags.
    pub const NO_VARIANT: &'static str = "none";

    /// Marks the struct as an enum, given the name of its default variant.
    #[must_use]
    #[inline]
    #[cfg_attr(not(any(feature = "inspect", feature = "schemas")), allow(unused_variables))]
    pub const fn of_variants(mut self, default: &'static str, has_fallback: bool) -> Self {
        self.marks = self.marks.with(Marks::ENUM);
        if has_fallback {
            self.marks = self.marks.with(Marks::FALLBACK);
        }
        #[cfg(any(feature = "inspect", feature = "schemas"))]
        {
            self.default_variant = default;
        }
        self
    }

    /// The fields of variant `index`; none for a unit variant.
    #[must_use]
    #[inline]
    pub const fn payload(&self, index: usize) -> &'static Self {
        match self.fields.split_at_checked(index) {
            Some((_, [FieldSchema { ty: FieldType::Struct(payload), .. }, ..])) => payload,
            _ => &Self::EMPTY,
        }
    }

    /// Whether at most one of the struct's fields is present.
    pub(crate) const fn is_enum(&self) -> bool {
        self.marks.has(Marks::ENUM)
    }
}

#[doc(hidden)]
impl FieldSchema {
    /// Turns the bool of a unit variant into a nullable struct of the variant's fields.
    #[must_use]
    #[inline]
    pub const fn with_payload(mut self, payload: &'static StructSchema) -> Self {
        self.ty = FieldType::Struct(payload);
        self.nullable_versions = self.versions;
        self.default = DefaultValue::Null;
        self
    }
}
