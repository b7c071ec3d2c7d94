//! Shared fixtures: a schema directory, a crate, and a schema.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "what is missing fails the test")]

pub(crate) mod project;
#[path = "../../../../../../tests/support/rustc.rs"]
pub(crate) mod rustc;
pub(crate) mod schema;
pub(crate) mod test_dir;
