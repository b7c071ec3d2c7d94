//! The transaction coordinator and the partition's side.

mod coordinator;
mod partition;
mod read_committed;
mod renewal;
mod storage;
mod support;
