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
