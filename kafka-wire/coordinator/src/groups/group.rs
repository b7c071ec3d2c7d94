//! A group of either protocol, with its offsets.

use kafka_wire::KafkaString;

use crate::usage::GroupSlot;

use super::classic::Classic;
use super::consumer::Consumer;
use super::context::Context;
use super::memory::{Charge, ENTRY_BYTES};
use super::offsets::Offsets;
use super::summary::{GroupState, Summary};

#[derive(Debug)]
pub(super) enum Kind {
    Classic(Classic),
    Consumer(Consumer),
}

/// A group and its offsets. The offsets survive protocol migration.
#[derive(Debug)]
pub(super) struct Group {
    pub(super) kind: Kind,
    pub(super) offsets: Offsets,
    _charge: Charge,
    _slot: GroupSlot,
}

impl Group {
    /// Creates an empty classic group without a protocol type. Such a group serves only to hold
    /// offsets.
    pub(super) fn new(cx: &mut Context, id: &KafkaString) -> Self {
        cx.review(id);
        Self {
            kind: Kind::Classic(Classic::new(id, cx.now)),
            offsets: Offsets::default(),
            _charge: cx.memory.take(ENTRY_BYTES + id.len()),
            _slot: cx.memory.account.take_slot(),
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

    pub(super) fn subscribed_topics<'a>(&'a self, cx: &'a Context) -> Vec<&'a KafkaString> {
        match &self.kind {
            Kind::Classic(group) => group.subscribed_topics(cx),
            Kind::Consumer(group) => group.subscribed_topics().collect(),
        }
    }

    /// Removes all members after a restore.
    pub(super) fn fence_members(&mut self, cx: &mut Context) {
        match &mut self.kind {
            Kind::Classic(group) => group.fence_members(cx),
            Kind::Consumer(group) => group.fence_members(cx),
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
