//! Tests the cluster through its handle and its sockets, as one binary.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

mod acls;
mod cleaning;
mod config_effects;
mod configs;
#[cfg(feature = "control")]
mod control;
mod duplicate_entries;
mod error_placement;
mod explanations;
mod faults;
mod groups;
mod lifetime;
mod limits;
mod nodes;
mod quotas;
mod records;
mod security;
mod settings;
mod shares;
mod support;
mod topics;
mod transactions;
mod versions;
