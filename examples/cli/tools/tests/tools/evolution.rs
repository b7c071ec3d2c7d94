//! Tests the schema comparison and the binary.

#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "a test fails by its panic")]

mod classification;
mod dependencies;
mod layouts;
mod limits;
mod message_sets;
mod program;
mod releases;
mod runtime_schemas;
mod support;
