//! Finds the extent of a corrupt range by probing, after a store read has returned a corruption
//! error.

use std::ops::Range;

use super::Handle;
use crate::error::Error;

impl Handle {
    /// Returns the corrupt range around `offset`, whose read has just failed. Probes for the end of the
    /// range unless the store has reported it.
    pub(super) async fn corrupt_range_at(
        &self,
        offset: i64,
        reported_end: Option<i64>,
    ) -> Result<Range<i64>, Error> {
        let stored = self.storage.retry(|| self.offsets()).await?;
        let limit = stored.end.max(offset + 1);

        let (start, growth) = if self.name.is_index() {
            // An index entry is rebuilt from its predecessor, so jumping over a readable one loses nothing.
            (self.first_readable(offset, stored.start.min(offset) - 1, 2).await? + 1, 2)
        } else {
            // Skipping is permanent, so probe every offset to avoid discarding a readable block.
            (offset, if self.storage.skips_damage { 1 } else { 2 })
        };
        match reported_end {
            Some(end) => Ok(start..end.clamp(offset + 1, limit)),
            None => Ok(start..self.first_readable(offset, limit, growth).await?),
        }
    }

    /// Searches from `damaged` towards `limit`, in steps that grow by the factor `growth`. Returns the
    /// readable offset next to the last corrupt one, or `limit` if it finds none.
    async fn first_readable(
        &self,
        mut damaged: i64,
        limit: i64,
        growth: i64,
    ) -> Result<i64, Error> {
        let mut readable = limit;
        let mut step = 1;
        while (readable - damaged).abs() > 1 {
            let half = (readable - damaged) / 2;
            let next = damaged + half.clamp(-step, step);
            match self.storage.retry(|| self.call_read(next, 1)).await? {
                Ok(_) => readable = next,
                Err(_) => damaged = next,
            }
            step = step.saturating_mul(growth);
        }
        Ok(readable)
    }
}
