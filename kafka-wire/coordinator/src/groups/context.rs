//! State shared by all groups: the clock, config, topics and the outputs of the current event.

use kafka_wire::{ApiVersion, Codec, EncodeError, KafkaMessage, KafkaString};

use crate::timers::Timers;
use crate::{Producer, Record, Timestamp, Usage};

use super::api::GroupResponse;
use super::choices::Choices;
use super::config::GroupConfig;
use super::memory::Memory;
use super::topics::Topics;

/// An internal id for a request that awaits its response. It stands in for the application's ticket
/// type `T`, so that the group types do not have to be generic.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Ticket(pub(super) u64);

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) enum Timer {
    /// The periodic deletion of expired offsets and groups.
    Retention,
    Group(KafkaString, GroupTimer),
}

/// The event that a group timer is waiting for.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) enum GroupTimer {
    /// Waiting for all members to send JoinGroup.
    Join,
    /// Waiting for all members to send SyncGroup.
    Sync,
    /// Waiting for this member's next heartbeat.
    Session(KafkaString),
    /// Waiting for this member to confirm that it has revoked partitions.
    Revocation(KafkaString),
    /// Waiting for this classic-protocol member of a consumer group to send JoinGroup.
    JoinOf(KafkaString),
    /// Waiting for this classic-protocol member of a consumer group to send SyncGroup.
    SyncOf(KafkaString),
}

#[derive(Debug)]
pub(super) struct Context {
    pub(super) now: Timestamp,
    pub(super) config: GroupConfig,
    pub(super) choices: Box<dyn Choices>,
    pub(super) topics: Topics,
    pub(super) memory: Memory,
    pub(super) timers: Timers<Timer>,
    /// The earliest time at which each group needs a retention check.
    pub(super) retention_checks: Timers<KafkaString>,
    pub(super) records: Vec<Record>,
    /// The producer whose transaction `records` belong to.
    pub(super) producer: Option<Producer>,
    /// Set if a record could not be encoded. The in-memory state then has a change that the log
    /// will never contain, so the coordinator must resign.
    pub(super) unwritable: bool,
    pub(super) answers: Vec<(Ticket, GroupResponse)>,
}

impl Context {
    pub(super) fn new(config: GroupConfig, choices: Box<dyn Choices>, usage: &Usage) -> Self {
        Self {
            now: 0,
            memory: Memory::new(usage, config.max_bytes),
            config,
            choices,
            topics: Topics::default(),
            timers: Timers::default(),
            retention_checks: Timers::default(),
            records: Vec::new(),
            producer: None,
            unwritable: false,
            answers: Vec::new(),
        }
    }

    pub(super) fn respond(&mut self, ticket: Ticket, response: impl Into<GroupResponse>) {
        self.answers.push((ticket, response.into()));
    }

    pub(super) fn write<'de, K, V>(&mut self, key: &K, value: &V, version: ApiVersion)
    where
        K: KafkaMessage + Codec<'de>,
        V: KafkaMessage + Codec<'de>,
    {
        self.push(Record::new(key, value, version));
    }

    pub(super) fn erase<'de, K: KafkaMessage + Codec<'de>>(&mut self, key: &K) {
        self.push(Record::tombstone(key));
    }

    fn push(&mut self, record: Result<Record, EncodeError>) {
        match record {
            Ok(record) => self.records.push(record),
            Err(_) => self.unwritable = true,
        }
    }

    /// Starts or restarts a group's timer.
    pub(super) fn wait(&mut self, group: &KafkaString, wait: GroupTimer, ms: i32) {
        let deadline = self.now.saturating_add(ms.max(0).into());
        self.timers.set(Timer::Group(group.clone(), wait), deadline);
    }

    pub(super) fn is_waiting(&self, group: &KafkaString, wait: GroupTimer) -> bool {
        self.timers.is_set(&Timer::Group(group.clone(), wait))
    }

    pub(super) fn cancel(&mut self, group: &KafkaString, wait: GroupTimer) {
        self.timers.cancel(&Timer::Group(group.clone(), wait));
    }

    /// Marks a group as changed, so that the next offset retention check examines it.
    pub(super) fn review(&mut self, group: &KafkaString) {
        self.retention_checks.set(group.clone(), self.now);
    }

    /// Returns the name with the most votes.
    pub(super) fn elect<'a>(
        &self,
        votes: impl IntoIterator<Item = (&'a KafkaString, &'a usize)>,
    ) -> Option<&'a KafkaString> {
        let order = |(name, count): &(&'a KafkaString, &usize)| {
            (std::cmp::Reverse(**count), self.choices.rank(name), *name)
        };
        votes.into_iter().min_by_key(order).map(|(name, _)| name)
    }
}

/// Whether a group with `count` members has reached the size limit `max`.
pub(super) fn is_full(count: usize, max: i32) -> bool {
    count >= usize::try_from(max).unwrap_or(0)
}
