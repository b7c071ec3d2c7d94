//! Finds the oldest segment of a log that retention keeps.

use std::sync::Arc;

use super::policy::Retention;
use crate::error::Error;
use crate::log::{LogOffset, LogState, PartitionLog, RollPolicy, Segment};

/// The oldest segment that retention keeps.
#[derive(Debug, Clone, Copy)]
pub(super) struct OldestRetained {
    segment: Segment,
    /// The segment roll settings and the log's truncation count at the time `segment` was found.
    /// The cached segment is valid only while both are unchanged.
    basis: (RollPolicy, u64),
}

impl OldestRetained {
    /// Finds the oldest segment that retention keeps. The search resumes from `last`, the previous
    /// round's result, if that is still valid.
    pub(super) async fn find(
        log: &Arc<PartitionLog>,
        settings: Retention,
        last: Option<Self>,
    ) -> Result<Self, Error> {
        log.load().await?;
        let (start, basis) = {
            let state = log.state();
            (state.start, (settings.roll, state.truncations))
        };
        let last = last.filter(|last| last.basis == basis && last.start() == start);
        let mut segment =
            last.map_or_else(|| Segment::new(start, settings.roll), |last| last.segment);

        // As in Kafka, the active segment is also deleted once all of it exceeds retention.
        let now = log.storage.clock.wall();
        loop {
            log.grow(&mut segment).await?;
            let rest = bytes_after(&log.state(), segment.end);
            let is_surplus = settings.bytes.is_some_and(|bytes| rest >= bytes);
            let is_old = settings.time.is_some_and(|time| now - segment.timestamp() > time);
            if segment.is_empty() || !(is_surplus || is_old) {
                return Ok(Self { segment, basis });
            }

            let was_active = !segment.is_rolled;
            segment = segment.successor();
            if was_active {
                return Ok(Self { segment, basis });
            }
        }
    }

    pub(super) fn start(&self) -> LogOffset {
        self.segment.start
    }
}

/// A lower bound on the log size after `offset`. A partially compacted range is excluded, because
/// its size is unknown.
fn bytes_after(log: &LogState, offset: LogOffset) -> i64 {
    let unfinished_end = log.unfinished_compaction_end().filter(|end| end.offset >= offset.offset);
    log.end.position - unfinished_end.unwrap_or(offset).position
}
