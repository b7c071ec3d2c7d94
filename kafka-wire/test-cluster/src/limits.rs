//! Resource limits.

use kafka_wire::server;

/// Resource limits shared by all clients of a cluster. See
/// [`Builder::limits`](crate::Builder::limits).
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Limits {
    /// Connection and request limits and timeouts, shared by all nodes. Defaults to the [broker's
    /// limits](kafka_broker::Limits::server).
    pub server: server::Limits,
    /// Maximum decompressed size of a batch. Default: 64 MiB.
    pub max_batch_bytes: usize,
    /// Maximum number of partitions, excluding internal topics. Default: 100,000.
    pub max_partitions: usize,
    /// Maximum memory for the records of all partitions. When it is exceeded, the largest partition
    /// drops its oldest records. Default: 1 GiB.
    pub max_log_bytes: usize,
    /// Maximum bytes per partition. When it is exceeded, the partition drops its oldest records
    /// regardless of the topic's retention. Default: unlimited.
    pub max_partition_bytes: usize,
    /// Maximum number of idempotent producers tracked per partition. The least recently active is
    /// evicted first. Default: 1,000.
    pub max_producers: usize,
    /// Maximum number of groups with members or committed offsets. Default: 10,000.
    pub max_groups: usize,
    /// Maximum memory for all groups. Default: 64 MiB.
    pub max_group_bytes: usize,
    /// Maximum memory for [recorded requests](crate::Cluster::requests). The oldest are dropped
    /// first. Default: 16 MiB.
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
