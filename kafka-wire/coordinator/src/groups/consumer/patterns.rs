//! Subscriptions by regular expression, and the topics that they match.

use kafka_wire::KafkaString;

use crate::Timestamp;
use crate::groups::client::{Client, Resource};
use crate::groups::context::Context;
use crate::groups::memory::Lease;
use crate::pattern::Pattern;

use super::Consumer;

/// The least time between two passes of a group's patterns over all topics.
const PAUSE_MS: i64 = 10_000;

/// A pattern that members subscribe to.
#[derive(Debug, Default)]
pub(super) struct Subscribed {
    pub(super) members: usize,
    pub(super) resolved: Option<Resolved>,
}

#[derive(Debug)]
pub(super) struct Resolved {
    /// Sorted.
    pub(super) topics: Vec<KafkaString>,
    /// The version of the table of topics.
    pub(super) version: i64,
    pub(super) time: Timestamp,
    _lease: Lease,
}

impl Resolved {
    pub(super) fn new(
        cx: &Context,
        mut topics: Vec<KafkaString>,
        version: i64,
        time: Timestamp,
    ) -> Self {
        topics.sort_unstable();
        Self { _lease: cx.memory.take(size_of_val(&topics[..])), topics, version, time }
    }
}

impl Consumer {
    pub(super) fn matches(&self, pattern: &str) -> &[KafkaString] {
        let resolved = self.patterns.get(pattern).and_then(|pattern| pattern.resolved.as_ref());
        resolved.map_or(&[], |resolved| &resolved.topics)
    }

    pub(super) fn is_resolved(&self, pattern: &str) -> bool {
        self.patterns.get(pattern).is_some_and(|pattern| pattern.resolved.is_some())
    }

    pub(super) fn drop_unused_pattern(&mut self, cx: &mut Context, pattern: &KafkaString) {
        if self.patterns.get(pattern).is_some_and(|pattern| pattern.members == 0) {
            self.patterns.remove(pattern);
            self.store_pattern(cx, pattern, None);
        }
    }

    /// Marks the loaded results that are out of date. Versions from before a restart need not be
    /// comparable with today's.
    pub(super) fn check_loaded_patterns(&mut self, cx: &Context) {
        for (text, pattern) in &mut self.patterns {
            if let Some(resolved) = &mut pattern.resolved
                && (resolved.version != cx.topics.version() || resolved.topics != find(cx, text))
            {
                resolved.version = i64::MIN;
            }
        }
    }

    /// Whether to match all patterns again after a heartbeat in which a member goes from the pattern
    /// `old` to `new`: if they change, a topic is new, or the results are old.
    pub(super) fn are_patterns_due(&self, cx: &Context, old: &str, new: &str) -> bool {
        let results = self.patterns.values().filter_map(|pattern| pattern.resolved.as_ref());
        let last = results.clone().map(|resolved| resolved.time).max();
        let age = last.map_or(i64::MAX, |last| cx.now.saturating_sub(last));
        let adds = !new.is_empty() && !self.patterns.contains_key(new);
        let drops = old != new && self.patterns.get(old).is_some_and(|old| old.members == 1);
        let is_stale = adds
            || self.patterns.len() - usize::from(drops) != results.clone().count()
            || age > cx.config.group_consumer_regex_refresh_interval_ms.into()
            || results.clone().any(|resolved| resolved.version < cx.topics.newest);
        is_stale && age > PAUSE_MS
    }

    /// Matches all patterns against the topics that `client` may see, as Kafka does.
    pub(super) fn resolve_patterns(&mut self, cx: &mut Context, client: &Client<'_>) {
        let mut changed = false;
        for text in Vec::from_iter(self.patterns.keys().cloned()) {
            let mut topics = find(cx, &text);
            topics.retain(|name| client.admit(Resource::Topic(name)).is_ok());
            let resolved = Resolved::new(cx, topics, cx.topics.version(), cx.now);
            changed |= resolved.topics != self.matches(&text);
            self.store_pattern(cx, &text, Some(&resolved));
            self.patterns.entry(text).or_default().resolved = Some(resolved);
        }
        self.refresh(cx, changed);
    }
}

fn find(cx: &Context, text: &str) -> Vec<KafkaString> {
    let Ok(pattern) = Pattern::new(text) else { return Vec::new() };
    cx.topics.names().filter(|name| pattern.matches(name)).cloned().collect()
}
