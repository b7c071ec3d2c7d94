//! Tests the server through its clients.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

mod accepting;
mod api_overrides;
mod async_sasl;
mod built_in;
mod closing;
mod custom_names;
mod delegation;
mod domain_types;
mod guide;
mod handlers;
mod hook;
mod hook_rejections;
mod hook_structs;
mod limits;
mod memory;
mod nested_enums;
mod omitted_errors;
mod read_ahead;
mod record_parts;
mod schedules;
#[path = "../../../support/seeded.rs"]
mod seeded;
mod support;
mod timers;
#[cfg(feature = "tls")]
mod tls;
