//! Tests the cluster through its handle and its sockets, as one binary.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

mod configs;
mod deletions;
mod faults;
mod groups;
mod lifetime;
mod limits;
mod logs;
mod nodes;
mod offsets;
mod records;
mod security;
mod support;
mod threads;
mod topics;
mod transactions;
mod versions;

// These modules are private. Their tests are here too, which saves linking another binary.
#[allow(dead_code)]
#[path = "../../src/log.rs"]
mod log;
#[allow(dead_code)]
#[path = "../../src/memory.rs"]
mod memory;
#[allow(dead_code)]
#[path = "../../src/work.rs"]
mod work;
