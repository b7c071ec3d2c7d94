//! The tests of all coordinators, as one binary.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

mod groups;
#[path = "../../../../tests/support/seeded.rs"]
mod seeded;
mod shares;
mod transactions;
