//! Conformance tests for concurrent and cancelled calls. Each uses large blocks and many timings.

use std::ops::Range;
use std::pin::pin;
use std::time::{Duration, Instant};

use super::case::{Case, Violation, equal, is_fenced, read_all};
use super::pause_points::{pause_points, sleep};
use crate::store::{Block, Log, Store, StoreError};

/// The number of blocks per write.
const BLOCKS: i64 = 6;
/// The size of each block, in bytes.
const SIZE: usize = 256 << 10;

impl<S: Store> Case<'_, S> {
    pub(super) async fn dropped(&self) -> Result<(), Violation> {
        let (mut log, time) = self.timed().await?;
        for (round, pause_point) in pause_points(self.rounds, time).enumerate() {
            let start = log.offsets().await?.end;
            let new_blocks = large(start..start + BLOCKS, 1);
            let appended = pause_point.run(pin!(log.append(&new_blocks))).await;

            // Either the same broker or a new owner reopens the log.
            log = if round % 4 < 2 { self.open().await? } else { self.take_over().await? };
            let end = log.offsets().await?.end;
            let _ = sleep(time * 2).await;
            self.check_append(
                &log,
                &new_blocks,
                end,
                appended.is_some_and(|result| result.is_ok()),
            )
            .await?;
        }
        Ok(())
    }

    pub(super) async fn racing(&self) -> Result<(), Violation> {
        let (mut log, time) = self.timed().await?;
        for pause_point in pause_points(self.rounds, time) {
            let start = log.offsets().await?.end;
            let new_blocks = large(start..start + BLOCKS, 1);
            let opening = async {
                let log = self.take_over().await?;
                Ok::<_, StoreError>((log.offsets().await?.end, log))
            };
            let (appended, opened) = pause_point.race(log.append(&new_blocks), opening).await;

            let end;
            (end, log) = opened?;
            self.check_append(&log, &new_blocks, end, appended.is_ok()).await?;
        }
        Ok(())
    }

    pub(super) async fn racing_opens(&self) -> Result<(), Violation> {
        let started_at = Instant::now();
        self.open().await?;
        for (round, pause_point) in pause_points(self.rounds, started_at.elapsed()).enumerate() {
            let loser = self.other();
            let epoch = self.epoch() + 1;
            self.hand_over(1);
            let lower = loser.open(&self.name, epoch);
            let (higher, lower) = match round % 4 < 2 {
                true => pause_point.race(self.take_over(), lower).await,
                false => {
                    let (lower, higher) = pause_point.race(lower, self.take_over()).await;
                    (higher, lower)
                }
            };

            // A racing open may fail; the broker would retry it.
            let higher = match higher {
                Err(StoreError::Failed(_)) => self.open().await?,
                higher => higher?,
            };
            if let Ok(lower) = lower {
                lower.offsets().await.ok();
                is_fenced("`offsets` on the handle with the lower epoch", lower.offsets().await)?;
            }
            is_fenced("another open in the lower epoch", loser.open(&self.name, epoch).await)?;
            higher.offsets().await?;
        }
        Ok(())
    }

    pub(super) async fn read_during_replacement(&self) -> Result<(), Violation> {
        let Some((log, time)) = self.timed_if_it_replaces().await? else { return Ok(()) };
        let mut old = large(0..BLOCKS, 0);
        for (fill, pause_point) in (1..=u8::MAX).cycle().zip(pause_points(self.rounds, time)) {
            let new = large(0..BLOCKS, fill);
            let reads = async {
                for _ in 0..3 {
                    let read = log.read(0, 2 * SIZE).await?;
                    if read.is_empty() || !(old.starts_with(&read) || new.starts_with(&read)) {
                        return Err(Violation(format!(
                            "a read at 0 returned a gap or a mix of old and new blocks: {read:?}"
                        )));
                    }
                }
                Ok(())
            };
            let (replaced, read) = pause_point.race(log.replace(&new), reads).await;
            replaced?;
            read?;
            old = new;
        }
        Ok(())
    }

    pub(super) async fn racing_replacement(&self) -> Result<(), Violation> {
        let Some((mut log, time)) = self.timed_if_it_replaces().await? else { return Ok(()) };
        let mut old = large(0..BLOCKS, 0);
        for (fill, pause_point) in (1..=u8::MAX).cycle().zip(pause_points(self.rounds, time)) {
            let new = large(0..BLOCKS, fill);
            let opening = async {
                let log = self.take_over().await?;
                Ok::<_, Violation>((read_all(&log, 0).await?, log))
            };
            let (replaced, opened) = pause_point.race(log.replace(&new), opening).await;

            let seen;
            (seen, log) = opened?;
            if replaced.is_ok() || seen != old {
                equal("the blocks at the next open", &new, &seen)?;
            }
            equal(
                "the blocks after the `replace` call finished",
                &seen,
                &read_all(&log, 0).await?,
            )?;
            old = seen;
        }
        Ok(())
    }

    /// Opens the log and appends large blocks. Also returns how long the append took.
    async fn timed(&self) -> Result<(S::Log, Duration), Violation> {
        let log = self.open().await?;
        let blocks = large(0..BLOCKS, 0);
        let started_at = Instant::now();
        log.append(&blocks).await?;
        Ok((log, started_at.elapsed()))
    }

    async fn timed_if_it_replaces(&self) -> Result<Option<(S::Log, Duration)>, Violation> {
        match self.open().await?.replace(&[]).await {
            Err(StoreError::Unsupported) => Ok(None),
            other => other.map_err(Violation::from).and(self.timed().await.map(Some)),
        }
    }

    /// Checks that an append was atomic: the log must contain either all of `blocks` or none of
    /// them. If the append succeeded, it must contain all of them. `end` is the log's end offset
    /// after reopening.
    async fn check_append(
        &self,
        log: &S::Log,
        blocks: &[Block],
        end: i64,
        has_succeeded: bool,
    ) -> Result<(), Violation> {
        let start = blocks.first().map_or(end, |first| first.offsets.start);
        if has_succeeded || end != start {
            equal("the end offset after reopening", start + BLOCKS, end)?;
        }
        equal("the end offset, checked again after reopening", end, log.offsets().await?.end)?;

        // The new handle must be able to append at that offset.
        let mut expected = if end == start { Vec::new() } else { blocks.to_vec() };
        let next = Block { offsets: end..end + 1, bytes: vec![0xff].into() };
        log.append(std::slice::from_ref(&next)).await?;
        expected.push(next);
        equal(&format!("the blocks from {start} on"), expected, read_all(log, start).await?)?;
        Ok(log.trim(end).await?)
    }
}

/// Creates one large block per offset, filled with the byte `fill`.
fn large(offsets: Range<i64>, fill: u8) -> Vec<Block> {
    let bytes = bytes::Bytes::from(vec![fill; SIZE]);
    offsets.map(|offset| Block { offsets: offset..offset + 1, bytes: bytes.clone() }).collect()
}
