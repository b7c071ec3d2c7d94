#![doc = include_str!("../README.md")]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod builder;
mod cluster;
mod cluster_state;
#[cfg(feature = "control")]
mod control;
mod faults;
#[cfg(feature = "control")]
mod frames;
mod hook;
#[doc(hidden)]
pub mod internal;
mod limits;
mod listeners;
mod memory;
mod panic_guard;
mod sockets;
mod summary;
mod sync;
mod tls;
mod transcript;
mod wait;

pub use builder::Builder;
pub use cluster::{Cluster, Member, Record};
#[cfg(feature = "control")]
pub use control::Control;
pub use faults::{AnyRequest, Fault, FaultBuilder};
pub use hook::Received;
pub use kafka_coordinator::groups::{GroupState, Summary};
pub use kafka_coordinator::shares::Progress as ShareProgress;
/// The messages and error codes that faults and recorded requests use.
pub use kafka_wire;
pub use limits::Limits;
pub use wait::{TimedOut, Wait};
