//! Tests the schema comparison and the binary.

#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "a test fails by its panic")]

mod dependencies;
mod layouts;
mod limits;
mod program;
mod releases;
mod run_time;
mod sets;
mod support;
mod verdicts;
