//! The tests of both coordinators, as one binary.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

mod groups;
#[path = "../../../../tests/support/seeded.rs"]
mod seeded;
mod transactions;
