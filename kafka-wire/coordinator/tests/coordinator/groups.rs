//! Tests the group coordinator. The interop check `groups` compares it with Kafka's and restarts it
//! after every step; these tests cover cases where Kafka cannot serve as the oracle.

mod assignors;
mod failed_lookups;
mod guard;
mod limits;
mod migration;
mod ownership;
#[cfg(feature = "regex")]
mod patterns;
mod restores;
#[cfg(feature = "server")]
mod service;
mod static_members;
mod storage;
mod support;
