//! Finds the cleanable range of a log and decides whether compaction is due.

use std::sync::Arc;

use kafka_coordinator::Timestamp;

use super::policy::Compaction;
use crate::error::Error;
use crate::log::{LogOffset, PartitionLog, Segment};

/// The uncompacted segments that are eligible for compaction.
#[derive(Debug, Clone, Copy)]
pub(super) struct DirtyRange {
    start: LogOffset,
    /// The first segment that is not yet eligible for compaction. The dirty range ends where this
    /// segment starts.
    next: Segment,
    /// When the oldest eligible segment began, based on each segment's first timestamp. Used to
    /// enforce `max.compaction.lag.ms`.
    since: Option<Timestamp>,
    /// The compaction settings that were used to compute this range. The range must be recomputed
    /// if the settings change or the log is truncated.
    settings: Compaction,
    truncations: u64,
}

/// A compaction pass that includes the active segment.
#[derive(Debug, Clone, Copy)]
pub(super) struct ForcedPass {
    began: Timestamp,
    pub(super) end: LogOffset,
}

impl DirtyRange {
    /// Finds the dirty range, resuming from the previous round's result if it is still valid.
    pub(super) async fn find(
        log: &Arc<PartitionLog>,
        settings: &Compaction,
        last: Option<Self>,
    ) -> Result<Self, Error> {
        log.load().await?;
        let (start, truncations, stable) = {
            let state = log.state();
            (state.dirty_start(), state.truncations, state.last_stable_offset())
        };
        let is_current = |range: &Self| {
            (range.start, range.settings, range.truncations) == (start, *settings, truncations)
        };
        let next = Segment::new(start, settings.roll);
        let new = Self { start, next, since: None, settings: *settings, truncations };
        let mut dirty = last.filter(is_current).unwrap_or(new);

        loop {
            log.grow(&mut dirty.next).await?;
            let segment = dirty.next;
            if !segment.is_rolled || segment.end.offset > stable || dirty.is_within_min_lag(log) {
                return Ok(dirty);
            }
            dirty.since = dirty.since.into_iter().chain(segment.first_timestamp).min();
            dirty.next = segment.successor();
        }
    }

    #[allow(clippy::misnamed_getters, reason = "it ends where the next segment starts")]
    pub(super) fn end(&self) -> LogOffset {
        self.next.start
    }

    /// Whether the log exceeds the minimum dirty ratio or the maximum compaction lag.
    #[allow(clippy::cast_precision_loss, reason = "a ratio")]
    pub(super) fn is_due(&self, log: &PartitionLog) -> bool {
        let dirty = self.end().position - self.start.position;
        let total = self.end().position - log.state().start.position;

        dirty as f64 > total as f64 * self.settings.min_dirty_ratio && dirty > 0
            || self.since.is_some_and(|since| self.exceeds_max_lag(log, since))
    }

    /// Returns a pass that includes the active segment, if that segment has exceeded
    /// `max.compaction.lag.ms`. Kafka waits for the next append to roll it, however long that takes.
    pub(super) async fn overdue_pass(
        &self,
        log: &PartitionLog,
        last: Option<ForcedPass>,
    ) -> Result<Option<ForcedPass>, Error> {
        let is_overdue = |since| self.exceeds_max_lag(log, since);
        // Records with old timestamps are overdue on arrival. Complete only one forced pass per lag,
        // or they would cause a pass over the whole log in every round.
        let is_recent =
            |last: ForcedPass| last.end.offset <= self.start.offset && !is_overdue(last.began);
        if log.storage.tuning.emulates_kafka
            || !self.next.first_timestamp.is_some_and(is_overdue)
            || last.is_some_and(is_recent)
        {
            return Ok(None);
        }

        let end = self.forced_end(log).await?;
        Ok((end != self.end()).then(|| ForcedPass { began: log.storage.clock.wall(), end }))
    }

    /// Returns the offset at which a forced compaction stops. The active segment is included, as if it
    /// had rolled at the last stable offset.
    pub(super) async fn forced_end(&self, log: &PartitionLog) -> Result<LogOffset, Error> {
        let stable = log.state().last_stable_offset().min(self.next.end.offset);
        if self.is_within_min_lag(log) || stable <= self.end().offset {
            return Ok(self.end());
        }
        log.locate_offset(stable).await
    }

    fn exceeds_max_lag(&self, log: &PartitionLog, since: Timestamp) -> bool {
        since < log.storage.clock.wall().saturating_sub(self.settings.max_lag)
    }

    /// Whether the next segment has records newer than `min.compaction.lag.ms`.
    fn is_within_min_lag(&self, log: &PartitionLog) -> bool {
        let lag = self.settings.min_lag;
        lag > 0 && self.next.timestamp() > log.storage.clock.wall().saturating_sub(lag)
    }
}

/// Returns the offset to compact a journal (a coordinator's log) up to, or `None` if compaction is
/// not due.
pub(super) async fn end_of_journal(log: &PartitionLog) -> Result<Option<LogOffset>, Error> {
    let (start, dirty, covered, stable) = {
        let state = log.state();
        if let Some(unfinished_end) = state.unfinished_compaction_end() {
            return Ok(Some(unfinished_end));
        }
        (state.start, state.dirty_start(), state.covered, state.last_stable_offset())
    };
    if covered.offset.min(stable) <= dirty.offset {
        return Ok(None);
    }
    let end = if stable < covered.offset { log.locate_offset(stable).await? } else { covered };

    // A pass also rewrites the clean range, so wait until the dirty range is half as large as the
    // clean range. Do not raise this threshold. Transaction markers survive two passes, so each
    // wait would leave a larger clean range and make the next wait longer.
    let is_due = 2 * (end.position - dirty.position) >= dirty.position - start.position;
    Ok(is_due.then_some(end))
}
