//! Tests the cluster through its handle and its sockets, as one binary.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

mod cleaning;
mod configs;
mod deletions;
mod faults;
mod groups;
mod lifetime;
mod limits;
mod nodes;
mod offsets;
mod records;
mod rights;
mod security;
mod support;
mod topics;
mod transactions;
mod versions;
