//! Tests the server through its clients.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

mod accepting;
mod built_in;
mod handlers;
mod hook;
mod included;
mod limits;
mod schedules;
mod support;
