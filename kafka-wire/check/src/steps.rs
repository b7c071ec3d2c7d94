//! Shared fixtures: valid requests that checks modify, and the states that they start from.

pub(crate) mod groups;
pub(crate) mod logs;
mod settings;
pub(crate) mod shares;
pub(crate) mod topics;
pub(crate) mod transactions;
