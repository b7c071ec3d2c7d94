//! Probes for the extent of corruption reported by a store. The store does not return a corrupt
//! block, so its offset range is unknown.

use std::ops::Range;

use super::Handle;
use crate::error::Error;

impl Handle {
    /// Returns the corrupt range that contains `offset`, which the store just reported as corrupt.
    pub(super) async fn withheld_at(&self, offset: i64) -> Result<Range<i64>, Error> {
        let stored = self.storage.retry(|| self.offsets()).await?;
        let end = stored.end.max(offset + 1);

        // An index entry is rebuilt from its predecessor, so search backward too. Jumping over a
        // valid entry loses no data.
        if self.name.is_index() {
            let before = self.first_readable(offset, stored.start.min(offset) - 1, 2).await?;
            return Ok(before + 1..self.first_readable(offset, end, 2).await?);
        }

        // Skipping is permanent, so probe every offset individually before skipping it.
        let growth = if self.storage.skips_damage { 1 } else { 2 };
        Ok(offset..self.first_readable(offset, end, growth).await?)
    }

    /// Searches from `damaged` toward `limit`, multiplying the step by `growth` each time. Returns
    /// the readable offset adjacent to the corrupt range, or `limit` if there is none.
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
