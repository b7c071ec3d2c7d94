//! A group of either protocol, with its offsets.

use std::fmt;

use kafka_wire::KafkaString;

use crate::usage::Seat;

use super::classic::Classic;
use super::consumer::Consumer;
use super::context::Context;
use super::memory::{ENTRY, Lease};
use super::offsets::Offsets;

/// The state of a group. `Display` writes Kafka's name for it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum GroupState {
    /// The group has no members.
    #[default]
    Empty,
    /// A classic group waits for its members to join.
    PreparingRebalance,
    /// A classic group waits for the leader's assignment.
    CompletingRebalance,
    /// A consumer group has changed, and its assignor has not run since.
    Assigning,
    /// Members of a consumer group are moving to their target assignments.
    Reconciling,
    /// Every member has its assignment.
    Stable,
}

impl fmt::Display for GroupState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

/// A group at a glance.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Summary {
    /// The state.
    pub state: GroupState,
    /// The number of members.
    pub members: usize,
    /// The generation of a classic group, or the epoch of a consumer group.
    pub epoch: i32,
}

#[derive(Debug)]
pub(super) enum Kind {
    Classic(Classic),
    Consumer(Consumer),
}

/// The offsets stay when an empty group changes its protocol.
#[derive(Debug)]
pub(super) struct Group {
    pub(super) kind: Kind,
    pub(super) offsets: Offsets,
    _lease: Lease,
    _seat: Seat,
}

impl Group {
    /// Creates a classic group without a protocol, which only holds offsets.
    pub(super) fn new(cx: &mut Context, id: &KafkaString) -> Self {
        cx.review(id);
        Self {
            kind: Kind::Classic(Classic::new(id, cx.now)),
            offsets: Offsets::default(),
            _lease: cx.memory.take(ENTRY + id.len()),
            _seat: cx.memory.account.take_seat(),
        }
    }

    pub(super) fn summary(&self) -> Summary {
        match &self.kind {
            Kind::Classic(group) => group.summary(),
            Kind::Consumer(group) => group.summary(),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        match &self.kind {
            Kind::Classic(group) => group.summary().state == GroupState::Empty,
            Kind::Consumer(group) => group.is_empty(),
        }
    }

    pub(super) fn is_subscribed(&self, topic: &KafkaString) -> bool {
        match &self.kind {
            Kind::Classic(group) => group.is_subscribed(topic),
            Kind::Consumer(group) => group.is_subscribed(topic),
        }
    }

    /// Deletes the records and timers of an empty group, but not its offsets.
    pub(super) fn erase(&self, cx: &mut Context) {
        match &self.kind {
            Kind::Classic(group) => group.erase(cx),
            Kind::Consumer(group) => group.erase(cx),
        }
    }
}
