#![doc = include_str!("../README.md")]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod acls;
mod api;
mod broker;
mod builder;
mod cluster;
mod configs;
mod coordinators;
mod distinct;
mod faults;
mod hook;
mod limits;
mod log;
mod memory;
mod nodes;
mod partition;
mod sockets;
mod tls;
mod topics;
mod transactions;
mod users;
mod wait;
mod work;

pub use builder::Builder;
pub use cluster::{Cluster, Record};
pub use faults::{AnyRequest, Fault, FaultBuilder};
pub use hook::Received;
pub use kafka_coordinator::groups::{GroupState, Summary};
/// The messages and error codes that faults and recorded requests use.
pub use kafka_wire;
pub use limits::Limits;
pub use wait::{TimedOut, Wait};
