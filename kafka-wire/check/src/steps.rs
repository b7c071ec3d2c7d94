//! Shared fixtures: builders for valid requests, and helpers that set up broker state for checks.

pub(crate) mod groups;
pub(crate) mod logs;
mod settings;
pub(crate) mod shares;
pub(crate) mod topics;
pub(crate) mod transactions;
