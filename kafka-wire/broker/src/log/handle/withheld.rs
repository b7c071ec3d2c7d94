//! Finds how far the damage reaches that a store reports. Without the block, its offsets are not known.

use std::ops::Range;

use super::Handle;
use crate::error::Error;

impl Handle {
    /// The offsets that the store calls damaged, as it has just done for `offset`.
    pub(super) async fn withheld_at(&self, offset: i64) -> Result<Range<i64>, Error> {
        let stored = self.storage.retry(|| self.offsets()).await?;
        let end = stored.end.max(offset + 1);

        // An entry is made again from the one before it, and nothing is lost if the search jumps over one.
        if self.name.is_index() {
            let before = self.first_readable(offset, stored.start.min(offset) - 1, 2).await?;
            return Ok(before + 1..self.first_readable(offset, end, 2).await?);
        }

        // A skip is for good, so each offset that it gives up must have failed by itself.
        let growth = if self.storage.skips_damage { 1 } else { 2 };
        Ok(offset..self.first_readable(offset, end, growth).await?)
    }

    /// Goes from `damaged` towards `limit`, in steps that grow by the factor `growth`. Returns the
    /// readable offset next to the last damaged one, or else `limit`.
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
