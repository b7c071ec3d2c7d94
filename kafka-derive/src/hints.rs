//! Suggestions for common mistakes. A suggestion appears only in the error message and never
//! affects validation. If the corrected input breaks another rule, the user sees that error in the
//! next compilation.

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
pub(crate) use types::{string_adapter, unsupported_element, unsupported_type};
pub(crate) use values::{
    default_word, entity, flag_with_value, form, listeners, missing_value, none_form,
    null_as_empty, octal, range_as_tag, switched, unquoted_default, version_range,
};
