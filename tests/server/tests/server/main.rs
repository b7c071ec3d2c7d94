//! Tests the server through its clients.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

mod accepting;
mod built_in;
mod guide;
mod handlers;
mod hook;
mod included;
mod limits;
mod memory;
mod passing_on;
mod replaced;
mod schedules;
#[path = "../../../support/seeded.rs"]
mod seeded;
mod support;
mod timers;
#[cfg(feature = "tls")]
mod tls;
mod waiting_login;
