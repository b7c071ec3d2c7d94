//! Broker health and metrics, read from memory.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use kafka_wire::internal::Lease;
use kafka_wire::{ApiKey, ErrorCode, KafkaString};

use crate::broker::Broker;
use crate::error::Error;
use crate::log::counters::CallStatus;
use crate::metadata::partition::Partition;
use crate::runtime::clock::duration;
use crate::runtime::locks::lock;
use crate::store::LogName;

/// A snapshot of a broker's health and metrics. Counters start at 0 when the broker opens. The `host`
/// library continues them when it reopens the store.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Status {
    /// Whether the broker is serving clients: it is running and its
    /// [lease](crate::Config::with_lease) is valid.
    pub has_lease: bool,
    /// The logs that failed in the last minute, each with its latest error. A log leaves this map
    /// earlier if the store method that failed on it succeeds again.
    pub failing_logs: BTreeMap<LogName, Error>,
    /// How overdue each housekeeping task is: `retention`, `compaction` and `internal_compaction`
    /// (for internal topics).
    ///
    /// The value is zero until a round of the task runs so long that the next round is three
    /// intervals late. The store may grow while a task is overdue.
    pub overdue: BTreeMap<&'static str, Duration>,
    /// The number of partitions whose compaction is stuck at a corrupt or malformed batch, so that
    /// deleted values stay readable. Ordinary store failures do not count.
    ///
    /// The broker logs `compaction failed` and retries every hour. A partition counts until a retry
    /// succeeds, or until its topic is deleted or no longer compacted. After a restart, it counts
    /// again from the first compaction round.
    ///
    /// If [`Log::replace`](crate::Log::replace) returns `Unsupported`, every partition of a compacted
    /// topic counts. Internal topics do not, because the broker deletes their old records instead.
    pub uncleanable_partitions: usize,
    /// The topics whose batches are being rejected because the validator is not responding. A topic
    /// is added when a validator call exceeds
    /// [`validator_timeout`](crate::Limits::validator_timeout), or fails slowly for an `acks=0`
    /// request or a disconnected client. It is removed when the validator recovers, or one minute
    /// after the last such call.
    pub validator_hangs: BTreeSet<KafkaString>,
    /// The number of open connections across all servers created by [`Broker::server`].
    pub connections: usize,
    /// Completed request counts for each API that has been used.
    pub apis: BTreeMap<ApiKey, ApiStatus>,
    /// The total size of all requests, in bytes.
    pub bytes_in: u64,
    /// The total size of all responses, in bytes.
    pub bytes_out: u64,
    /// Store call statistics by method: `open`, `delete`, `offsets`, `append`, `read`, `trim` and
    /// `replace`.
    pub store: BTreeMap<&'static str, CallStatus>,
    /// The memory held by the batches that wait to be written; see
    /// [`max_waiting_bytes`](crate::Limits::max_waiting_bytes).
    pub waiting_bytes: usize,
    /// The number of batches with `acks=0` that the broker has rejected or discarded. Their
    /// producers see no error. A batch whose write failed counts only once the broker stops retrying
    /// it, and may still have been stored.
    pub dropped_batches: u64,
    /// The number of bytes in the block cache; see
    /// [`max_cached_bytes`](crate::Limits::max_cached_bytes).
    pub cached_bytes: usize,
    /// The memory held by large in-flight requests; see
    /// [`queued_max_request_bytes`](kafka_wire::server::Limits::queued_max_request_bytes).
    pub request_bytes: usize,
    /// The memory held by large unsent responses; see
    /// [`queued_max_response_bytes`](kafka_wire::server::Limits::queued_max_response_bytes).
    pub response_bytes: usize,
    /// All partitions, including those of internal topics, sorted by topic and index.
    pub partitions: Vec<PartitionStatus>,
    /// The committed offsets, sorted by group, topic and partition. Excludes share groups, and
    /// groups whose coordinator is reloading after a failure.
    pub group_offsets: Vec<GroupOffset>,
    /// The age of the oldest open transaction. An open transaction holds back `read_committed`
    /// consumers of its partitions.
    pub oldest_transaction: Option<Duration>,
}

/// Request counts for one API.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ApiStatus {
    /// The total number of requests, including failed ones.
    pub requests: u64,
    /// The number of failed requests, by the first error code in the response. An error for a
    /// single topic or partition counts as a failure. A request that closed the connection counts
    /// as `UNKNOWN_SERVER_ERROR`.
    pub errors: BTreeMap<ErrorCode, u64>,
}

/// The offsets of a partition.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct PartitionStatus {
    /// The topic's name.
    pub topic: KafkaString,
    /// The partition's index.
    pub partition: i32,
    /// The offset range, as returned by [`Broker::offsets`]. `None` if the partition has not been
    /// opened since startup.
    pub offsets: Option<Range<i64>>,
}

/// A group's committed offset and lag in one partition.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct GroupOffset {
    /// The group's id.
    pub group: KafkaString,
    /// The topic's name.
    pub topic: KafkaString,
    /// The partition's index.
    pub partition: i32,
    /// The committed offset. Its write may still be in flight.
    pub offset: i64,
    /// The log end offset minus the committed offset, never negative. `None` if the partition is
    /// not open.
    pub lag: Option<i64>,
}

impl Broker {
    /// Returns the broker's health and metrics.
    ///
    /// This never calls the store, so it works even if the store hangs. Its cost grows with the
    /// number of partitions, committed offsets and transactional ids.
    #[must_use]
    pub fn status(&self) -> Status {
        let storage = self.storage();
        let counters = &storage.monitor.counters;
        let meter = &counters.meter;
        let cached_bytes = storage.cache.lock().bytes();
        Status {
            has_lease: self.has_lease(),
            failing_logs: storage.monitor.failing_logs(),
            overdue: self.0.cleaner.overdue(),
            uncleanable_partitions: self.0.cleaner.uncleanable_partitions(),
            validator_hangs: self
                .0
                .validator
                .iter()
                .flat_map(|calls| calls.hung_topics())
                .collect(),
            connections: self.0.metadata.gate.connections(),
            apis: self.apis(),
            bytes_in: meter.bytes_in.load(Relaxed),
            bytes_out: meter.bytes_out.load(Relaxed),
            store: counters.calls(),
            waiting_bytes: storage.waiting_bytes(),
            dropped_batches: counters.dropped_batches(),
            cached_bytes,
            request_bytes: self.0.metadata.gate.queued_request_bytes(),
            response_bytes: self.0.metadata.gate.queued_response_bytes(),
            partitions: self.partitions(),
            group_offsets: self.group_offsets(),
            oldest_transaction: self.oldest_transaction(),
        }
    }

    /// Returns [`Status::has_lease`] in constant time, which suits frequent health checks.
    #[must_use]
    pub fn has_lease(&self) -> bool {
        self.storage().check_running().is_ok() && self.storage().lease.is_valid()
    }

    /// The cluster's id, as clients see it.
    #[must_use]
    pub fn cluster_id(&self) -> String {
        self.state().start.cluster_id.to_string()
    }

    /// Returns the epoch in which this broker [opens](crate::Store::open) its logs. A new owner
    /// always has a higher epoch, so an external sink can use it as a fencing token.
    ///
    /// The epoch is at least the startup time in Unix milliseconds. A restored backup has no record
    /// of the epochs that were used after it was taken. After a restore, only the system clock
    /// keeps the new epoch above those lost epochs.
    #[must_use]
    pub fn epoch(&self) -> u64 {
        self.storage().epoch
    }

    fn apis(&self) -> BTreeMap<ApiKey, ApiStatus> {
        let mut apis = BTreeMap::<_, ApiStatus>::new();
        for (&(api_key, code), &count) in
            lock(&self.storage().monitor.counters.meter.requests).iter()
        {
            let api = apis.entry(api_key).or_default();
            api.requests += count;
            api.errors.extend(code.is_error().then_some((code, count)));
        }
        apis
    }

    fn partitions(&self) -> Vec<PartitionStatus> {
        let mut partitions = Vec::new();
        for topic in self.state().topics.by_name.values() {
            partitions.extend(topic.partitions.iter().map(|partition| PartitionStatus {
                topic: topic.name.clone(),
                partition: partition.index,
                offsets: offsets_if_open(partition),
            }));
        }
        partitions
    }

    fn group_offsets(&self) -> Vec<GroupOffset> {
        let mut group_offsets = Vec::new();
        for service in self.0.groups.services() {
            service.with(|groups, _| {
                group_offsets.extend(groups.all_committed().map(
                    |(group, topic, partition, offset)| {
                        let group = group.clone();
                        let topic = topic.clone();
                        GroupOffset { group, topic, partition, offset, lag: None }
                    },
                ));
            });
        }
        group_offsets.sort_unstable();

        let state = self.state();
        for entry in &mut group_offsets {
            let partition = state.topics.partition(&entry.topic, entry.partition).ok();
            let offsets = partition.and_then(offsets_if_open);
            entry.lag = offsets.map(|offsets| offsets.end.saturating_sub(entry.offset).max(0));
        }
        group_offsets
    }

    fn oldest_transaction(&self) -> Option<Duration> {
        let ages = self.0.transactions.services().into_iter().filter_map(|service| {
            service.with(|transactions, now| Some(now.saturating_sub(transactions.oldest_start()?)))
        });
        ages.max().map(duration)
    }
}

fn offsets_if_open(partition: &Partition) -> Option<Range<i64>> {
    let log = partition.log_in_use()?.loaded().ok()?;
    Some(log.start.offset..log.end.offset)
}
