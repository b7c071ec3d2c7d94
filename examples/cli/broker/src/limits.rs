//! The limits on what clients may take: connections, memory and work.

use clap::Args;
use kafka_test_cluster::Builder;

/// What all clients together may take, or each of them alone.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Limits")]
pub(crate) struct Limits {
    /// Connections at a time. The broker closes any further one at once.
    #[arg(long, value_name = "COUNT", default_value_t = 1000)]
    max_connections: usize,
    /// Connections at a time from one address; for IPv6, from one /64 network.
    #[arg(long, value_name = "COUNT", default_value_t = 500)]
    max_connections_per_address: usize,
    /// The size of a request. The broker closes a connection that announces more.
    #[arg(long, value_name = "BYTES", default_value_t = 100 << 20)]
    max_request_bytes: usize,
    /// The memory for the unanswered requests of all connections; at least one request fits. A connection
    /// that needs more waits for room.
    #[arg(long, value_name = "BYTES", default_value_t = 512 << 20)]
    max_queued_bytes: usize,
    /// The memory that a decoded request takes besides its records, and so the number of its elements.
    #[arg(long, value_name = "BYTES", default_value_t = 8 << 20)]
    max_request_memory: usize,
    /// The decompressed size of one batch.
    #[arg(long, value_name = "BYTES", default_value_t = 100 << 20)]
    max_batch_bytes: usize,
    /// Partitions of all topics but the internal ones. A topic name has at most 249 bytes, the value of a topic
    /// config 32767.
    #[arg(long, value_name = "COUNT", default_value_t = 10_000)]
    max_partitions: usize,
    /// The memory for the records of all partitions. Beyond it, the largest partition drops its
    /// oldest records.
    #[arg(long, value_name = "BYTES", default_value_t = 1 << 30)]
    max_log_bytes: usize,
    /// Idempotent producers that a partition remembers. Beyond it, the partition forgets the one
    /// that has been silent for longest.
    #[arg(long, value_name = "COUNT", default_value_t = 1000)]
    max_producers: usize,
    /// Groups, with members or with committed offsets.
    #[arg(long, value_name = "COUNT", default_value_t = 10_000)]
    max_groups: usize,
    /// Members of a group.
    #[arg(long, value_name = "COUNT", default_value_t = 1000)]
    max_group_size: usize,
    /// The memory for all groups: ids, members, their metadata and assignments, committed offsets.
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
        // Only a test in Rust can list them.
        limits.max_recorded_bytes = 0;
        let members = i32::try_from(self.max_group_size).unwrap_or(i32::MAX).max(1);
        let builder = builder.config("group.max.size", members);
        builder.config("group.consumer.max.size", members).limits(limits)
    }
}
