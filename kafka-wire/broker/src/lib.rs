#![doc = include_str!("../README.md")]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod acls;
mod api;
mod authorizer;
mod batches;
mod broker;
mod cleaner;
mod clock;
mod config;
mod configs;
mod contract;
mod coordinators;
mod distinct;
mod draft;
mod error;
mod features;
mod host;
mod housekeeping;
mod journal;
mod limits;
mod log;
mod memory;
mod metadata;
mod nodes;
mod partition;
mod records;
mod rights;
mod serve;
mod share_sessions;
mod state;
mod storage;
mod store;
mod sync;
mod topics;
mod users;
mod work;

#[doc(hidden)]
#[path = "testing.rs"]
pub mod __testing;

pub use authorizer::{Authorizer, Operation, Target};
pub use broker::Broker;
pub use config::Config;
pub use contract::{BrokenRule, check_store};
pub use error::{Error, ErrorKind};
pub use host::Record;
/// The server, the messages and the `bytes` that this crate's API uses.
pub use kafka_wire;
pub use limits::Limits;
pub use memory::{MemoryLog, MemoryStore};
pub use store::{Block, Log, LogName, Store, StoreError};
