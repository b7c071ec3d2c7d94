//! Tables that guess what a mistake was meant to be. A guess goes into the error and nowhere else: if
//! the corrected input breaks a rule, the next compilation says so.

mod code;
mod json;
mod keys;
mod nearest;
mod types;
mod values;

pub(crate) use code::literal_for_code;
pub(crate) use json::pasted_json;
pub(crate) use keys::{
    is_conversion, is_first_version, is_last_version, misplaced_key, missing_kind, since_and_until,
    unknown_key,
};
pub(crate) use types::unsupported_type;
pub(crate) use values::{
    default_word, entity, flag_with_value, form, listeners, missing_value, null_as_empty, octal,
    switched, unquoted_default, version_range,
};
