//! The limits on what clients may take.

use kafka_wire::server;

/// What all clients of a cluster together may take, for [`Builder::limits`](crate::Builder::limits).
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Limits {
    /// Connections, requests and their timeouts, for all nodes together. The defaults are a
    /// [broker's](kafka_broker::Limits::server).
    pub server: server::Limits,
    /// The decompressed size of one batch: 64 MiB.
    pub max_batch_bytes: usize,
    /// The partitions of all topics but the internal ones: 100,000.
    pub max_partitions: usize,
    /// The memory for the records of all partitions: 1 GiB. Beyond it, the largest partition drops
    /// its oldest records.
    pub max_log_bytes: usize,
    /// The bytes that one partition keeps: no limit. Beyond it, the partition drops its oldest
    /// records, whatever its topic's retention is.
    pub max_partition_bytes: usize,
    /// The idempotent producers that a partition remembers: 1,000. Beyond it, the partition forgets
    /// the one that has been silent for longest.
    pub max_producers: usize,
    /// Groups, with members or with committed offsets: 10,000.
    pub max_groups: usize,
    /// The memory for all groups: 64 MiB.
    pub max_group_bytes: usize,
    /// The memory for [the requests that arrived](crate::Cluster::requests): 16 MiB. Beyond it, the
    /// oldest ones are dropped.
    pub max_recorded_bytes: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            server: kafka_broker::Limits::default().server,
            max_batch_bytes: 64 << 20,
            max_partitions: 100_000,
            max_log_bytes: 1 << 30,
            max_partition_bytes: usize::MAX,
            max_producers: 1000,
            max_groups: 10_000,
            max_group_bytes: 64 << 20,
            max_recorded_bytes: 16 << 20,
        }
    }
}

impl Limits {
    /// The limits that the broker enforces itself.
    pub(crate) fn of_broker(&self) -> kafka_broker::Limits {
        let mut limits = kafka_broker::Limits::default();
        limits.server = self.server.clone();
        limits.max_batch_bytes = self.max_batch_bytes;
        limits.max_partitions = self.max_partitions;
        limits.max_producers = self.max_producers;
        limits.max_groups = self.max_groups;
        limits.max_group_bytes = self.max_group_bytes;
        // The store is in memory, so a cache would only index each block a second time.
        limits.max_cached_bytes = 0;
        limits
    }
}
