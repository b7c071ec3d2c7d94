//! Converts a named constant of an adapter's wire type to a schema default.
//!
//! The derive cannot see the wire type, so rustc selects one of these two types. They have the same
//! methods, but no common trait, because trait methods cannot be `const`.

use super::DefaultValue;

/// The conversion for `f64`.
#[derive(Debug)]
pub struct FloatConstant;

impl FloatConstant {
    /// The constant as a schema default.
    #[must_use]
    #[inline]
    pub const fn default_of(self, constant: f64) -> DefaultValue {
        DefaultValue::Float(constant)
    }

    /// Whether a wire value and the default are both NaN.
    #[must_use]
    #[inline]
    pub fn are_nan(self, value: &f64, default: DefaultValue) -> bool {
        value.is_nan() && matches!(default, DefaultValue::Float(constant) if constant.is_nan())
    }
}

/// The conversion for every other wire type.
#[derive(Debug)]
pub struct IntegerConstant;

impl IntegerConstant {
    /// The constant as a schema default.
    #[must_use]
    #[inline]
    pub const fn default_of(self, constant: i64) -> DefaultValue {
        DefaultValue::Int(constant)
    }

    /// Always false.
    #[must_use]
    #[inline]
    pub fn are_nan<T>(self, _: &T, _: DefaultValue) -> bool {
        false
    }
}
