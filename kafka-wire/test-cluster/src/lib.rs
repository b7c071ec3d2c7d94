#![doc = include_str!("../README.md")]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod builder;
mod cluster;
mod faults;
mod hook;
mod limits;
mod memory;
mod sockets;
mod sync;
mod tls;
mod wait;

pub use builder::Builder;
pub use cluster::{Cluster, Record};
pub use faults::{AnyRequest, Fault, FaultBuilder};
pub use hook::Received;
pub use kafka_coordinator::groups::{GroupState, Summary};
/// The messages and error codes that faults and recorded requests use.
pub use kafka_wire;
pub use limits::Limits;
pub use wait::{TimedOut, Wait};
