#![doc = include_str!("../README.md")]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod contract;
mod memory;
mod store;
mod sync;

pub use contract::{BrokenRule, check_store};
pub use memory::{MemoryLog, MemoryStore};
pub use store::{Block, Log, LogName, Store, StoreError};
