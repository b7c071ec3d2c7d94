//! Tables that guess what a mistake was meant to be. A guess goes into the error and nowhere else: if
//! the corrected input breaks a rule, the next compilation says so.

mod keys;
mod nearest;
mod types;
mod values;

pub(crate) use keys::{misplaced_key, missing_kind, unknown_key};
pub(crate) use types::unsupported_type;
pub(crate) use values::{
    default_word, entity, example, flag_with_value, listeners, missing_value, unquoted_default,
    version_range,
};
