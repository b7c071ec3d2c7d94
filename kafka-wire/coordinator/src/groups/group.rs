//! A group of either protocol, with its offsets.

use kafka_wire::KafkaString;

use crate::usage::Seat;

use super::classic::Classic;
use super::consumer::Consumer;
use super::context::Context;
use super::memory::{Charge, ENTRY};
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
    _seat: Seat,
}

impl Group {
    /// Creates a classic group without a protocol, which only holds offsets.
    pub(super) fn new(cx: &mut Context, id: &KafkaString) -> Self {
        cx.review(id);
        Self {
            kind: Kind::Classic(Classic::new(id, cx.now)),
            offsets: Offsets::default(),
            _charge: cx.memory.take(ENTRY + id.len()),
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
