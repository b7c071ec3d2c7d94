//! The transaction coordinator and the partition's side.

mod coordinator;
mod partition;
mod read_committed;
mod storage;
mod support;
