#![doc = include_str!("../README.md")]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod config;
#[cfg(feature = "server")]
mod driver;
mod events;
pub mod groups;
mod outbox;
mod pattern;
mod record;
pub mod shares;
mod timers;
pub mod transactions;
mod usage;

pub use config::ConfigError;
#[cfg(feature = "server")]
pub use driver::Write;
pub use outbox::Mark;
pub use record::{Producer, Record};
pub use timers::Timestamp;
pub use usage::Usage;

/// Items for this project's other crates, which require exactly this version. They are not public
/// API.
#[doc(hidden)]
pub mod internal {
    pub use crate::groups::internal::*;
    pub use crate::pattern::select;
    pub use crate::transactions::partition::internal::*;
}
