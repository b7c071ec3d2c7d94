//! Tests the transaction coordinator and per-partition producer state.

mod coordinator;
mod partition;
mod read_committed;
mod renewal;
mod retries;
mod reuse;
#[cfg(feature = "server")]
mod service;
mod storage;
mod support;
