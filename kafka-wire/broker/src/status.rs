//! What a broker tells its host about itself, from memory.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use kafka_wire::server::{__Lease, __lock};
use kafka_wire::{ApiKey, ErrorCode, KafkaString};

use crate::broker::Broker;
use crate::error::Error;
use crate::log::monitor::CallStatus;
use crate::metadata::partition::Partition;
use crate::runtime::clock::duration;
use crate::store::LogName;

/// A broker's health and counts. All counts begin at 0 when the broker opens.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Status {
    /// Whether the broker answers clients: it runs, and its [lease](crate::Config::with_lease) is valid.
    pub has_lease: bool,
    /// The logs that have failed in the last minute, each with its last error. A log leaves this map
    /// earlier when the failed method of the store succeeds on it.
    pub failing_logs: BTreeMap<LogName, Error>,
    /// How late the next round of each task of housekeeping is: `retention`, `compaction`, and
    /// `internal_compaction` for the internal topics. It is zero until the round is late by three
    /// intervals, because the last one has not ended. The store may grow meanwhile.
    pub overdue: BTreeMap<&'static str, Duration>,
    /// The topics whose batches are refused, because a call of the validator has exceeded
    /// [`validator_timeout`](crate::Limits::validator_timeout). A topic leaves this set when the
    /// validator answers again, or a minute after the last such call.
    pub validator_hangs: BTreeSet<KafkaString>,
    /// The open connections of the servers from [`Broker::server`].
    pub connections: usize,
    /// The requests that these servers have ended, for each API that was used.
    pub apis: BTreeMap<ApiKey, ApiStatus>,
    /// The bytes of those requests.
    pub bytes_in: u64,
    /// The bytes of their responses.
    pub bytes_out: u64,
    /// The calls of the store, by method: `open`, `delete`, `offsets`, `append`, `read`, `trim` and
    /// `replace`.
    pub store: BTreeMap<&'static str, CallStatus>,
    /// The produced bytes that wait to be stored; see [`max_waiting_bytes`](crate::Limits::max_waiting_bytes).
    pub waiting_bytes: usize,
    /// The bytes of records in memory; see [`max_cached_bytes`](crate::Limits::max_cached_bytes).
    pub cached_bytes: usize,
    /// The memory of large requests until they are answered; see
    /// [`queued_max_request_bytes`](kafka_wire::server::Limits::queued_max_request_bytes).
    pub request_bytes: usize,
    /// The memory of large responses until they are written; see
    /// [`queued_max_response_bytes`](kafka_wire::server::Limits::queued_max_response_bytes).
    pub response_bytes: usize,
    /// The partitions of all topics, also of the internal ones, sorted by topic and index.
    pub partitions: Vec<PartitionStatus>,
    /// The committed offsets, sorted by group, topic and partition. Share groups have none. A group is
    /// missing while its coordinator loads after a failure.
    pub group_offsets: Vec<GroupOffset>,
    /// The age of the oldest open transaction, at which `read_committed` consumers of its partitions wait.
    pub oldest_transaction: Option<Duration>,
}

/// The requests of one API.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ApiStatus {
    /// All requests, with or without an error.
    pub requests: u64,
    /// The requests that got an error, also for only one topic or partition, by the first error in the
    /// response. One that closed its connection instead counts as `UNKNOWN_SERVER_ERROR`.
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
    /// Same as [`Broker::offsets`]; `None` if nothing has opened the partition since the start.
    pub offsets: Option<Range<i64>>,
}

/// How far a group has come in a partition.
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
    /// The offsets from there to the partition's end, at least 0; `None` if the partition is not open.
    pub lag: Option<i64>,
}

impl Broker {
    /// The broker's health and counts, for metrics and probes.
    ///
    /// This never calls the store, so it answers while the store hangs. Its time grows with the number
    /// of partitions, committed offsets and transactional ids.
    #[must_use]
    pub fn status(&self) -> Status {
        let storage = self.storage();
        let meter = &self.0.meter;
        let cached_bytes = storage.cache.lock().bytes();
        Status {
            has_lease: self.has_lease(),
            failing_logs: storage.monitor.failing_logs(),
            overdue: self.0.cleaner.overdue(),
            validator_hangs: self.0.validator.iter().flat_map(|it| it.hung_topics()).collect(),
            connections: self.0.metadata.gate.connections(),
            apis: self.apis(),
            bytes_in: meter.bytes_in.load(Relaxed),
            bytes_out: meter.bytes_out.load(Relaxed),
            store: storage.monitor.calls(),
            waiting_bytes: storage.waiting_bytes(),
            cached_bytes,
            request_bytes: self.0.metadata.gate.queued_request_bytes(),
            response_bytes: self.0.metadata.gate.queued_response_bytes(),
            partitions: self.partitions(),
            group_offsets: self.group_offsets(),
            oldest_transaction: self.oldest_transaction(),
        }
    }

    /// Same as [`Status::has_lease`], in constant time, for a probe that is asked often.
    #[must_use]
    pub fn has_lease(&self) -> bool {
        self.storage().check_running().is_ok() && self.storage().lease.is_valid()
    }

    /// The cluster's id, as clients see it.
    #[must_use]
    pub fn cluster_id(&self) -> String {
        self.state().start.cluster_id.to_string()
    }

    /// The epoch in which this broker has [opened](crate::Store::open) its logs. A broker that takes the
    /// store over has a higher one, so a sink can refuse the writes of a broker that has been replaced.
    ///
    /// An epoch is at least the clock's time in milliseconds. After a restore from a backup, only the
    /// clock keeps it above the epochs that the store has forgotten.
    #[must_use]
    pub fn epoch(&self) -> u64 {
        self.storage().epoch
    }

    fn apis(&self) -> BTreeMap<ApiKey, ApiStatus> {
        let mut apis = BTreeMap::<_, ApiStatus>::new();
        for (&(api_key, code), &count) in __lock(&self.0.meter.requests).iter() {
            let api = apis.entry(api_key).or_default();
            api.requests += count;
            api.errors.extend(code.is_error().then_some((code, count)));
        }
        apis
    }

    fn partitions(&self) -> Vec<PartitionStatus> {
        let mut all = Vec::new();
        for topic in self.state().topics.by_name.values() {
            all.extend(topic.partitions.iter().map(|partition| PartitionStatus {
                topic: topic.name.clone(),
                partition: partition.index,
                offsets: offsets_if_open(partition),
            }));
        }
        all
    }

    fn group_offsets(&self) -> Vec<GroupOffset> {
        let mut all = Vec::new();
        for service in self.0.groups.services() {
            service.with(|groups, _| {
                all.extend(groups.all_committed().map(|(group, topic, partition, offset)| {
                    let group = group.clone();
                    let topic = topic.clone();
                    GroupOffset { group, topic, partition, offset, lag: None }
                }));
            });
        }
        all.sort_unstable();

        let state = self.state();
        for it in &mut all {
            let partition = state.topics.partition(&it.topic, it.partition).ok();
            let offsets = partition.and_then(offsets_if_open);
            it.lag = offsets.map(|offsets| offsets.end.saturating_sub(it.offset).max(0));
        }
        all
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
