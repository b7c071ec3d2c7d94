//! The syntax tree of a schema file, with line numbers and errors, for tools that translate it to
//! another syntax. This is not part of the stable API.

mod check;
pub mod default;
pub mod error;
pub mod json;
mod literal;
pub mod names;
pub mod pairs;
pub mod read;
mod types;
pub mod written;

pub(super) use check::{all, each};
