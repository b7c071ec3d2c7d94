//! Resource limits and timeouts.

use std::time::Duration;

use kafka_wire::records::{Decompressor, RecordsOptions};
use kafka_wire::server;

/// Resource limits and timeouts, set with [`Config::with_limits`](crate::Config::with_limits).
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Limits {
    /// Connection, request and response limits and timeouts. Two defaults differ from a plain
    /// server: `max_connections_per_ip` is 10,000, because clients behind a proxy share one
    /// address, and `max_in_flight_produce_bytes` is 16 MiB.
    pub server: server::Limits,
    /// The maximum decompressed size of a produced batch. Defaults to 64 MiB. The broker reads
    /// stored batches of up to three times this size, because re-encoding can enlarge records.
    pub max_batch_bytes: usize,
    /// The maximum total number of partitions, excluding internal topics. Defaults to 100,000.
    pub max_partitions: usize,
    /// The maximum number of idempotent producers tracked per partition. Above this limit, the
    /// least recently active producer is evicted. Defaults to 10,000.
    pub max_producers: usize,
    /// The maximum number of groups that have members or committed offsets. Defaults to 100,000.
    pub max_groups: usize,
    /// The memory limit for all groups, including share group members. Defaults to 256 MiB.
    pub max_group_bytes: usize,
    /// The memory for the batches queued for one log, including about 600 bytes of overhead each.
    /// When the queue is full, a request waits until there is space or it times out. Defaults to
    /// 16 MiB.
    pub max_waiting_bytes_per_log: usize,
    /// The memory for the batches queued across all logs. Defaults to 256 MiB.
    ///
    /// A separate budget of the same size limits the decompressed bytes waiting for a
    /// [`Validator`](crate::Validator). An additional 25% is available for topics on which the
    /// validator has timed out.
    ///
    /// A third budget of the same size limits the re-encoded batches that are not queued yet. A
    /// batch that does not fit is re-encoded again when it is queued.
    ///
    /// A fourth limits the `acks=0` batches that the broker keeps after a failed write. Each log
    /// keeps at most `max_waiting_bytes_per_log` of them.
    pub max_waiting_bytes: usize,
    /// The size of the block cache shared by all logs. Defaults to 64 MiB. If a store read finishes
    /// after its fetch request has ended, its blocks go into this cache for the next fetch. With a
    /// slow store, leave space for these blocks.
    ///
    /// A separate budget of the same size limits the combined read-ahead buffers of all
    /// [cursors](crate::Cursor).
    pub max_cached_bytes: usize,
    /// The maximum number of concurrent store reads, excluding metadata reads. The consumers of one
    /// log get at most half of them. Defaults to 64.
    pub max_store_reads: usize,
    /// The timeout for each store call. Defaults to 30 seconds.
    pub store_timeout: Duration,
    /// How long each startup step is retried while the store is failing. Defaults to 60 seconds.
    pub start_timeout: Duration,
    /// The timeout for each [`Validator`](crate::Validator) call. After a timeout, the topic's
    /// batches are rejected until the validator recovers. For an `acks=0` request or a disconnected
    /// client, a call that runs for at least a quarter of this time and then panics or returns a
    /// retriable error also counts as a timeout. Defaults to 10 seconds.
    pub validator_timeout: Duration,
    /// The maximum number of record bytes in a Fetch response: Kafka's `fetch.max.bytes` broker
    /// config.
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
    /// Creates a decompressor for produced batches.
    pub(crate) fn produce_decompressor(&self) -> Decompressor {
        Decompressor::new(RecordsOptions::new().with_batch_limit(self.max_batch_bytes))
    }

    /// Creates a decompressor for stored batches. Validation and compaction can re-encode a record
    /// to at most three times its size: its length and timestamp delta can take more bytes, and
    /// each invalid byte of a header key can become the three bytes of U+FFFD.
    pub(crate) fn decompressor(&self) -> Decompressor {
        let limit = self.max_batch_bytes.saturating_mul(3);
        Decompressor::new(RecordsOptions::new().with_batch_limit(limit))
    }
}

/// The maximum number of entries in each of the ACL, user, quota and config tables, and the maximum
/// name length in bytes.
const MAX_ENTRIES: usize = 10_000;
const MAX_NAME_BYTES: usize = 1000;

/// Checks the limits for adding an entry to the ACL, user, quota or config table. `entries` is the
/// table's current size, and `names` are the names in the new entry.
pub(crate) fn check_capacity<'a>(
    entries: usize,
    names: impl IntoIterator<Item = &'a str>,
) -> Result<(), server::Refused> {
    if entries < MAX_ENTRIES && names.into_iter().all(|name| name.len() <= MAX_NAME_BYTES) {
        return Ok(());
    }
    let text = format!(
        "too many entries (limit: {MAX_ENTRIES}), or a name is longer than {MAX_NAME_BYTES} \
         bytes"
    );
    Err(server::Refused::new(kafka_wire::ErrorCode::POLICY_VIOLATION, text))
}
