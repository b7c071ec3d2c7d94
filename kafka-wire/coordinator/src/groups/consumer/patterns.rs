//! Matches the regular expressions of a consumer group against the topics.

use kafka_wire::{ErrorCode, KafkaString};

use crate::groups::client::{Client, Resource};
use crate::groups::context::Context;
use crate::pattern::select;

use super::Consumer;
use super::resolved::ResolvedPattern;

/// The minimum time between two evaluations of a group's regex subscriptions against all topics.
const MIN_REFRESH_INTERVAL_MS: i64 = 10_000;
/// The amount of regex matching that one heartbeat may do, in steps (the regex engine's unit of
/// work). Once this budget is spent, the remaining patterns are evaluated during later heartbeats.
const STEPS_PER_HEARTBEAT: usize = 1 << 20;
/// The fixed cost of compiling and storing a pattern, which counts toward `STEPS_PER_HEARTBEAT`.
const PATTERN_STEPS: usize = 4096;

impl Consumer {
    /// Checks that a new subscription pattern is well formed and not too expensive to evaluate, and
    /// that the list of matching topics fits within the memory limit.
    pub(super) fn admit_pattern(&self, cx: &Context, text: &str) -> Result<(), ErrorCode> {
        if text.is_empty() || self.patterns.by_text.contains_key(text) {
            return Ok(());
        }
        cx.memory.check(ResolvedPattern::size(&select(text, cx.topics.names(), &mut 0)?), None)
    }

    pub(super) fn drop_unused_pattern(&mut self, cx: &mut Context, text: &KafkaString) {
        if self.patterns.by_text.get(text).is_none_or(|pattern| pattern.members > 0) {
            return;
        }
        if let Some(resolved) = self.patterns.by_text.remove(text).and_then(|old| old.resolved) {
            self.patterns.resolved -= 1;
            self.subscribed.remove(&resolved.topics);
        }
        self.store_pattern(cx, text, None);
    }

    /// Indexes the regex matches loaded from the log. It also evaluates the patterns again to
    /// detect stale matches. Comparing metadata versions is not enough, because they may not be
    /// comparable across restarts.
    pub(super) fn index_loaded_patterns(&mut self, cx: &Context) {
        let patterns = &mut self.patterns;
        let mut is_current = true;
        let mut work = 0;
        for (text, pattern) in &patterns.by_text {
            let Some(resolved) = &pattern.resolved else { continue };
            self.subscribed.add(&resolved.topics);
            patterns.resolved += 1;
            patterns.time = patterns.time.max(resolved.time);

            is_current = is_current
                && work < STEPS_PER_HEARTBEAT
                && resolved.version == cx.topics.version()
                && select(text, cx.topics.names(), &mut work).as_ref() == Ok(&resolved.topics);
        }
        patterns.version = if is_current { cx.topics.version() } else { i64::MIN };
    }

    /// Whether the group's subscription patterns must be matched against the topics again. This is
    /// needed if the patterns have changed, a topic was created, or the matches have expired. `old`
    /// and `new` are the member's pattern before and after its heartbeat.
    pub(super) fn are_patterns_due(&self, cx: &Context, old: &str, new: &str) -> bool {
        let patterns = &self.patterns;
        let has_results = patterns.resolved > 0;
        let age = if has_results { cx.now.saturating_sub(patterns.time) } else { i64::MAX };

        let adds = !new.is_empty() && !patterns.by_text.contains_key(new);
        let drops = old != new && patterns.by_text.get(old).is_some_and(|old| old.members == 1);
        let is_stale = adds
            || patterns.by_text.len() - usize::from(drops) != patterns.resolved
            || age > cx.config.group_consumer_regex_refresh_interval_ms.into()
            || has_results && patterns.version < cx.topics.newest;
        is_stale && age > MIN_REFRESH_INTERVAL_MS && patterns.due.is_empty()
    }

    /// Evaluates the next batch of pending patterns. As in Kafka, only topics that `client` is
    /// authorized to see can match.
    pub(super) fn match_patterns(
        &mut self,
        cx: &mut Context,
        client: &Client<'_>,
        starts_pass: bool,
    ) {
        if starts_pass {
            self.patterns.due = self.patterns.by_text.keys().rev().cloned().collect();
            self.patterns.version = cx.topics.version();
        }

        let mut changed = false;
        let mut work = 0;
        while work < STEPS_PER_HEARTBEAT
            && let Some(text) = self.patterns.due.pop()
        {
            if !self.patterns.by_text.contains_key(&text) {
                continue;
            }
            work += PATTERN_STEPS + self.id.len() + text.len();
            let topics = self.find(cx, client, &text, &mut work);
            changed |= topics != self.patterns.matches(&text);
            self.set_result(cx, text, topics);
        }

        if work > 0 {
            self.refresh(
                cx,
                changed.then_some("the topics matching a subscription pattern have changed"),
            );
        }
    }

    /// Returns the topics that match the pattern `text` and that `client` may access. If matching
    /// exceeds the step budget or the memory limit, the pattern's previous matches are used
    /// instead.
    fn find(
        &self,
        cx: &Context,
        client: &Client<'_>,
        text: &str,
        work: &mut usize,
    ) -> Vec<KafkaString> {
        let old = self.patterns.result(text).map(|old| &old.charge);
        let fits = |topics: &Vec<_>| cx.memory.check(ResolvedPattern::size(topics), old).is_ok();
        let found = select(text, cx.topics.names(), work).ok().filter(fits);

        let mut topics = found.unwrap_or_else(|| self.patterns.matches(text).to_vec());
        *work += ResolvedPattern::size(&topics);
        topics.retain(|name| client.admit(Resource::Topic(name)).is_ok());
        topics
    }

    fn set_result(&mut self, cx: &mut Context, text: KafkaString, topics: Vec<KafkaString>) {
        let resolved = ResolvedPattern::new(cx, topics, cx.topics.version(), cx.now);
        self.store_pattern(cx, &text, Some(&resolved));
        self.subscribed.add(&resolved.topics);
        self.patterns.time = cx.now;

        match self.patterns.by_text.entry(text).or_default().resolved.replace(resolved) {
            Some(old) => self.subscribed.remove(&old.topics),
            None => self.patterns.resolved += 1,
        }
    }
}
