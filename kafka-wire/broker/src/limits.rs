//! The limits on what clients may take, and on how long the store may take.

use std::time::Duration;

use kafka_wire::records::{Decompressor, RecordsOptions};
use kafka_wire::server;

/// The limits of a broker, for [`Config::with_limits`](crate::Config::with_limits).
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Limits {
    /// Connections, requests, responses and their timeouts. Two defaults differ from a server's:
    /// `max_connections_per_ip` is 10,000, because a proxy gives all clients one address, and
    /// `max_in_flight_produce_bytes` is 16 MiB.
    pub server: server::Limits,
    /// The decompressed size of one batch: 64 MiB.
    pub max_batch_bytes: usize,
    /// The partitions of all topics but the internal ones: 100,000.
    pub max_partitions: usize,
    /// The idempotent producers that a partition remembers: 10,000. Beyond it, the partition forgets
    /// the one that has been silent for longest.
    pub max_producers: usize,
    /// Groups, with members or with committed offsets: 100,000.
    pub max_groups: usize,
    /// The memory for all groups and the members of share groups: 256 MiB.
    pub max_group_bytes: usize,
    /// The produced bytes that wait to be stored in one log: 16 MiB. Beyond it, a request waits for
    /// room until its own timeout.
    pub max_waiting_bytes_per_log: usize,
    /// The same for all logs together: 256 MiB. As many decompressed bytes may wait for a
    /// [`Validator`](crate::Validator), and a quarter more for the topics on which it hangs.
    pub max_waiting_bytes: usize,
    /// The memory for the blocks that were last written or read, of all logs together: 64 MiB. A read
    /// that a fetch has given up ends there, so a slow store needs room for some.
    ///
    /// All [cursors](crate::Cursor) together may keep as much again of what they have read ahead.
    pub max_cached_bytes: usize,
    /// The reads of the store in flight, apart from those of the metadata: 64.
    pub max_store_reads: usize,
    /// How long a call of the store may take: 30 seconds.
    pub store_timeout: Duration,
    /// How long a start repeats a step in which the store fails: 60 seconds.
    pub start_timeout: Duration,
    /// How long a call of the [`Validator`](crate::Validator) may take: 10 seconds. After a longer one,
    /// the topic's batches are refused until the validator answers again.
    pub validator_timeout: Duration,
    /// `fetch.max.bytes`.
    pub(crate) max_fetch_bytes: i32,
}

impl Default for Limits {
    fn default() -> Self {
        let mut server = server::Limits::default();
        server.max_connections_per_ip = server.max_connections;
        server.max_in_flight_produce_bytes = 16 << 20;
        Self {
            server,
            max_batch_bytes: 64 << 20,
            max_partitions: 100_000,
            max_producers: 10_000,
            max_groups: 100_000,
            max_group_bytes: 256 << 20,
            max_waiting_bytes_per_log: 16 << 20,
            max_waiting_bytes: 256 << 20,
            max_cached_bytes: 64 << 20,
            max_store_reads: 64,
            store_timeout: Duration::from_secs(30),
            start_timeout: Duration::from_secs(60),
            validator_timeout: Duration::from_secs(10),
            max_fetch_bytes: i32::MAX,
        }
    }
}

impl Limits {
    pub(crate) fn decompressor(&self) -> Decompressor {
        Decompressor::new(RecordsOptions::new().with_batch_limit(self.max_batch_bytes))
    }
}

/// The most entries in each of the tables of ACLs, users, quotas and configs, and the most bytes of
/// a name in them.
const ENTRIES: usize = 10_000;
const NAME: usize = 1000;

/// Checks that a table with `entries` may take one more with these names.
pub(crate) fn check_room<'a>(
    entries: usize,
    names: impl IntoIterator<Item = &'a str>,
) -> Result<(), server::Refused> {
    if entries < ENTRIES && names.into_iter().all(|name| name.len() <= NAME) {
        return Ok(());
    }
    let text = format!("the limits are {ENTRIES} entries, and {NAME} bytes for a name");
    Err(server::Refused::new(kafka_wire::ErrorCode::POLICY_VIOLATION, text))
}
