//! Resource limits for clients: connections, memory and work.

use clap::Args;
use kafka_test_cluster::Builder;

/// Global and per-client resource limits.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Limits")]
pub(crate) struct Limits {
    /// Maximum number of open connections. Further connections are closed immediately.
    #[arg(long, value_name = "COUNT", default_value_t = 1000)]
    max_connections: usize,
    /// Maximum number of open connections per IP address (per /64 network for IPv6).
    #[arg(long, value_name = "COUNT", default_value_t = 500)]
    max_connections_per_address: usize,
    /// Maximum request size. The broker closes a connection that announces a larger request.
    #[arg(long, value_name = "BYTES", default_value_t = 100 << 20)]
    max_request_bytes: usize,
    /// Memory budget for in-flight requests across all connections. It is raised if necessary to
    /// fit one request of the maximum size. Connections wait while the budget is exhausted.
    #[arg(long, value_name = "BYTES", default_value_t = 512 << 20)]
    max_queued_bytes: usize,
    /// Maximum memory for a decoded request, excluding records. This also bounds its element count.
    #[arg(long, value_name = "BYTES", default_value_t = 8 << 20)]
    max_request_memory: usize,
    /// Maximum decompressed size of a batch.
    #[arg(long, value_name = "BYTES", default_value_t = 100 << 20)]
    max_batch_bytes: usize,
    /// Maximum total number of partitions, excluding internal topics. Topic names are limited to
    /// 249 bytes, and topic config values to 32767.
    #[arg(long, value_name = "COUNT", default_value_t = 10_000)]
    max_partitions: usize,
    /// Memory budget for the records of all partitions. When it is exceeded, the largest partition
    /// drops its oldest records.
    #[arg(long, value_name = "BYTES", default_value_t = 1 << 30)]
    max_log_bytes: usize,
    /// Maximum number of idempotent producers tracked per partition. The least recently active
    /// producer is evicted first.
    #[arg(long, value_name = "COUNT", default_value_t = 1000)]
    max_producers: usize,
    /// Maximum number of groups that have members or committed offsets.
    #[arg(long, value_name = "COUNT", default_value_t = 10_000)]
    max_groups: usize,
    /// Maximum number of members per group.
    #[arg(long, value_name = "COUNT", default_value_t = 1000)]
    max_group_size: usize,
    /// Memory budget for all groups: ids, members, metadata, assignments and committed offsets.
    #[arg(long, value_name = "BYTES", default_value_t = 64 << 20)]
    max_group_bytes: usize,
}

impl Limits {
    pub(crate) fn apply(&self, builder: Builder, partition_bytes: Option<usize>) -> Builder {
        let mut limits = kafka_test_cluster::Limits::default();
        limits.server.max_connections = self.max_connections;
        limits.server.max_connections_per_ip = self.max_connections_per_address;
        limits.server.socket_request_max_bytes = self.max_request_bytes;
        limits.server.queued_max_request_bytes =
            self.max_queued_bytes.max(self.max_request_bytes.saturating_add(4));
        limits.server.request_memory = Some(self.max_request_memory);
        limits.max_batch_bytes = self.max_batch_bytes;
        limits.max_partitions = self.max_partitions;
        limits.max_log_bytes = self.max_log_bytes;
        limits.max_partition_bytes = partition_bytes.unwrap_or(usize::MAX);
        limits.max_producers = self.max_producers;
        limits.max_groups = self.max_groups;
        limits.max_group_bytes = self.max_group_bytes;
        // Recorded requests are only accessible through the Rust API.
        limits.max_recorded_bytes = 0;
        let members = i32::try_from(self.max_group_size).unwrap_or(i32::MAX).max(1);
        let builder = builder.config("group.max.size", members);
        builder.config("group.consumer.max.size", members).limits(limits)
    }
}
