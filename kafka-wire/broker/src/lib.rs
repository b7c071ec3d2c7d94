#![doc = include_str!("../README.md")]
#![cfg_attr(docsrs, feature(doc_cfg))]
#![forbid(unsafe_code)]

mod access;
mod api;
mod broker;
mod call;
mod cleaner;
mod configs;
mod coordinators;
mod cursor;
mod error;
mod host;
mod limits;
mod log;
mod metadata;
mod offsets;
mod position;
mod record;
mod runtime;
mod serve;
mod settings;
mod start;
mod status;
mod store;
mod validator;

#[doc(hidden)]
#[path = "testing.rs"]
pub mod __testing;

/// Items for `host`, which requires exactly this version. They are not public API.
#[doc(hidden)]
pub mod internal {
    pub use crate::configs::safeguards::is_harmless;
    pub use crate::log::counters::Counters;

    /// Makes each broker that is opened with `config` continue `counters`.
    pub fn with_counters(
        mut config: crate::Config,
        counters: &std::sync::Arc<Counters>,
    ) -> crate::Config {
        config.counters = Some(counters.clone());
        config
    }
}

pub use access::authorizer::{Authorizer, Operation, Target};
pub use broker::Broker;
pub use call::Caller;
pub use cursor::{Chunk, Cursor};
pub use error::{Error, ErrorKind};
/// Re-export of `kafka_wire`, which provides the server, message and `bytes` types used in this
/// API.
pub use kafka_wire;
pub use limits::Limits;
pub use log::counters::CallStatus;
pub use metadata::info::TopicInfo;
pub use position::{Gap, Position};
pub use record::Record;
pub use settings::Config;
pub use status::{ApiStatus, GroupOffset, PartitionStatus, Status};
pub use store::contract::{BrokenRule, CheckOptions, check_store, check_store_with};
pub use store::memory::{MemoryLog, MemoryStore};
pub use store::{Block, Log, LogKind, LogName, Store, StoreError};
pub use validator::{BatchError, ProducedBatch, Validator};
