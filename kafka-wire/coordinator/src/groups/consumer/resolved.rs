//! The regex subscriptions of a consumer group, and the topics that they matched.

use std::collections::BTreeMap;

use kafka_wire::KafkaString;

use crate::Timestamp;
use crate::groups::context::Context;
use crate::groups::memory::Charge;

#[derive(Debug, Default)]
pub(super) struct Patterns {
    pub(super) by_text: BTreeMap<KafkaString, Pattern>,
    /// The number of patterns that have been matched against the topics.
    pub(super) resolved: usize,
    /// The most recent time at which any pattern was matched against the topics.
    pub(super) time: Timestamp,
    /// The version of the topic metadata for which the matches of all patterns are up to date.
    pub(super) version: i64,
    /// A stack of the patterns waiting to be re-evaluated against the topics.
    pub(super) due: Vec<KafkaString>,
}

impl Patterns {
    pub(super) fn result(&self, text: &str) -> Option<&ResolvedPattern> {
        self.by_text.get(text)?.resolved.as_ref()
    }

    pub(super) fn matches(&self, text: &str) -> &[KafkaString] {
        self.result(text).map_or(&[], |resolved| &resolved.topics)
    }
}

#[derive(Debug, Default)]
pub(super) struct Pattern {
    pub(super) members: usize,
    pub(super) resolved: Option<ResolvedPattern>,
}

#[derive(Debug)]
pub(super) struct ResolvedPattern {
    /// The matching topics, sorted.
    pub(super) topics: Vec<KafkaString>,
    /// The topic metadata version at the time of matching.
    pub(super) version: i64,
    pub(super) time: Timestamp,
    pub(super) charge: Charge,
}

impl ResolvedPattern {
    pub(super) fn new(
        cx: &Context,
        mut topics: Vec<KafkaString>,
        version: i64,
        time: Timestamp,
    ) -> Self {
        topics.sort_unstable();
        topics.shrink_to_fit();
        Self { charge: cx.memory.take(Self::size(&topics)), topics, version, time }
    }

    /// Estimates the memory used by matched topic names, including their entries in the group's
    /// topic index and log record.
    pub(super) fn size(topics: &[KafkaString]) -> usize {
        topics.iter().map(|name| 4 * size_of_val(name) + name.len()).sum()
    }
}
