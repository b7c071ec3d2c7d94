//! Finds the extent of a corrupt range by probing, after a store read has returned a corruption
//! error.

use std::ops::Range;

use super::Handle;
use crate::error::Error;

impl Handle {
    /// Returns the corrupt range around `offset`, after a read at that offset has failed. If the
    /// store did not report where the corruption ends (`reported_end`), this finds the end by trial
    /// reads.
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

    /// Finds the edge of a corrupt range by trial reads, starting at the corrupt offset `corrupt`
    /// and moving towards `limit`. The step size is multiplied by `growth` after each read. Returns
    /// the readable offset that borders the corrupt range, or `limit` if no offset was readable.
    async fn first_readable(
        &self,
        mut corrupt: i64,
        limit: i64,
        growth: i64,
    ) -> Result<i64, Error> {
        let mut readable = limit;
        let mut step = 1;
        while (readable - corrupt).abs() > 1 {
            let half = (readable - corrupt) / 2;
            let next = corrupt + half.clamp(-step, step);
            match self.storage.retry(|| self.call_read(next, 1)).await? {
                Ok(_) => readable = next,
                Err(_) => corrupt = next,
            }
            step = step.saturating_mul(growth);
        }
        Ok(readable)
    }
}
