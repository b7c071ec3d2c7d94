//! `kafka-broker` stores for S3 and any other backend of the `object_store` crate.
//!
//! Use [`SlateStore`] for a new prefix: it batches the writes of all logs into shared PUT requests.
//! [`S3Store`] opens an existing prefix in the [older format](has_chains), which has one chain of
//! objects per log.

mod bucket;
mod chains;
mod http;
mod identity;
mod prefix;
mod private;
mod slate;
mod uploads;

pub use crate::bucket::Listing;
pub use crate::chains::{S3Log, S3Store};
pub use crate::prefix::has_chains;
pub use crate::slate::{Options, SlateLog, SlateStore};
