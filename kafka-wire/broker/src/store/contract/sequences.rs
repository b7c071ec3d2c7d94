//! Conformance tests that use only sequential calls.

use super::case::{Case, Violation, blocks, equal, expect_blocks, is_fenced, read_all};
use crate::store::{Block, Log, LogName, Store, StoreError};

impl<S: Store> Case<'_, S> {
    pub(super) async fn empty(&self) -> Result<(), Violation> {
        let log = self.open().await?;
        equal("the offsets", 0..0, log.offsets().await?)?;
        equal("a read at 0", Vec::new(), log.read(0, 100).await?)
    }

    pub(super) async fn reading(&self) -> Result<(), Violation> {
        let log = self.filled().await?;
        equal("the offsets", 0..10, log.offsets().await?)?;
        expect_blocks(&log, 0, &[0, 3, 4, 10]).await?;
        expect_blocks(&log, 2, &[0, 3, 4, 10]).await?;
        expect_blocks(&log, 3, &[3, 4, 10]).await?;
        expect_blocks(&log, 9, &[4, 10]).await?;

        // As text, 10 sorts before 4.
        log.append(&blocks(&[10, 1 << 40])).await?;
        log.append(&blocks(&[1 << 40, (1 << 40) + 1])).await?;
        expect_blocks(&log, 5, &[4, 10, 1 << 40, (1 << 40) + 1]).await
    }

    pub(super) async fn limited(&self) -> Result<(), Violation> {
        let log = self.filled().await?;
        for max_bytes in [0, 1] {
            let read = log.read(0, max_bytes).await?;
            if read.is_empty() || !blocks(&[0, 3, 4]).starts_with(&read) {
                return Err(Violation(format!("`read(0, {max_bytes})` returned {read:?}")));
            }
        }
        Ok(())
    }

    pub(super) async fn reopened(&self) -> Result<(), Violation> {
        let _old = self.filled().await?;
        let log = self.take_over().await?;
        equal("the offsets", 0..10, log.offsets().await?)?;
        log.append(&blocks(&[10, 11])).await?;
        expect_blocks(&log, 0, &[0, 3, 4, 10, 11]).await
    }

    pub(super) async fn old_epoch(&self) -> Result<(), Violation> {
        // The epoch must be recorded even if its owner has appended nothing.
        let log = self.take_over().await?;
        for epoch in [4, self.epoch() - 1] {
            is_fenced(
                &format!("an open in epoch {epoch}"),
                self.other().open(&self.name, epoch).await,
            )?;
        }

        // The rejected open must not affect the owner.
        log.append(&blocks(&[0, 1])).await?;
        expect_blocks(&log, 0, &[0, 1]).await
    }

    pub(super) async fn high_epoch(&self) -> Result<(), Violation> {
        self.hand_over((1 << 62) - self.epoch());
        let log = self.open().await?;
        is_fenced("an open in epoch 4", self.other().open(&self.name, 4).await)?;
        Ok(log.append(&blocks(&[0, 1])).await?)
    }

    pub(super) async fn misplaced(&self) -> Result<(), Violation> {
        self.filled().await?;
        for bounds in [[11, 12], [4, 11]] {
            if self.open().await?.append(&blocks(&bounds)).await.is_ok() {
                return Err(Violation(format!(
                    "an append of {bounds:?} succeeded, although the log ends at offset 10"
                )));
            }
        }
        let log = self.open().await?;
        equal("the offsets", 0..10, log.offsets().await?)?;
        expect_blocks(&log, 0, &[0, 3, 4, 10]).await
    }

    pub(super) async fn fenced(&self) -> Result<(), Violation> {
        let old = self.filled().await?;
        let other = self.take_over().await?;
        is_fenced("`offsets` on the old handle", old.offsets().await)?;
        is_fenced("`append` on the old handle", old.append(&blocks(&[10, 12])).await)?;
        expect_blocks(&other, 0, &[0, 3, 4, 10]).await
    }

    pub(super) async fn superseded(&self) -> Result<(), Violation> {
        let old = self.filled().await?;
        let log = self.open().await?;
        if old.append(&blocks(&[10, 12])).await.is_ok() {
            return Err(Violation("`append` on the old handle succeeded".into()));
        }
        log.append(&blocks(&[10, 11])).await?;
        expect_blocks(&log, 0, &[0, 3, 4, 10, 11]).await
    }

    pub(super) async fn trimming(&self) -> Result<(), Violation> {
        let log = self.filled().await?;
        log.trim(2).await?;
        expect_blocks(&log, 2, &[0, 3, 4, 10]).await?;
        log.trim(9).await?;
        expect_blocks(&log, 9, &[4, 10]).await?;

        // The reported start offset must match the first block.
        let start = log.offsets().await?.start;
        let first = log.read(start, 1).await?.first().map(|block| block.offsets.start);
        equal("the start of the first block", Some(start), first)?;

        log.trim(10).await?;
        let log = self.take_over().await?;
        equal("the end", 10, log.offsets().await?.end)?;
        log.append(&blocks(&[10, 11])).await?;
        expect_blocks(&log, 10, &[10, 11]).await
    }

    pub(super) async fn fenced_after_trim(&self) -> Result<(), Violation> {
        let old = self.filled().await?;
        let log = self.take_over().await?;
        log.append(&blocks(&[10, 11])).await?;
        log.append(&blocks(&[11, 12])).await?;
        log.trim(12).await?;
        is_fenced("`append` on the old handle", old.append(&blocks(&[10, 20])).await)?;
        is_fenced(
            "`open` with the old epoch",
            self.other().open(&self.name, self.epoch() - 1).await,
        )?;

        let log = self.open().await?;
        equal("the end", 12, log.offsets().await?.end)?;
        log.append(&blocks(&[12, 13])).await?;
        expect_blocks(&log, 12, &[12, 13]).await
    }

    pub(super) async fn separate(&self) -> Result<(), Violation> {
        let longer = LogName::new_unchecked(&format!("{}-1", self.name));
        self.owner().open(&longer, self.epoch()).await?.append(&blocks(&[0, 7])).await?;
        expect_blocks(&self.filled().await?, 0, &[0, 3, 4, 10]).await?;
        self.delete().await?;

        self.hand_over(1);
        let other = self.owner().open(&longer, self.epoch()).await?;
        self.delete().await?;
        expect_blocks(&other, 0, &[0, 7]).await?;
        self.owner().delete(&longer).await?;
        self.empty().await
    }

    pub(super) async fn large(&self) -> Result<(), Violation> {
        let log = self.open().await?;
        let sized = |offsets, fill, size| Block { offsets, bytes: vec![fill; size].into() };
        let stored = [sized(0..1, 1, 7 << 20), sized(1..2, 2, 1 << 20)];
        log.append(&stored).await?;
        equal("the blocks from 0 on", stored.to_vec(), read_all(&log, 0).await?)
    }

    pub(super) async fn replacing(&self) -> Result<(), Violation> {
        let old = self.filled().await?;
        match old.replace(&[]).await {
            Err(StoreError::Unsupported) => return Ok(()),
            other => other?,
        }

        old.append(&blocks(&[10, 11])).await?;
        old.replace(&blocks(&[3, 7, 10])).await?;
        expect_blocks(&old, 0, &[0, 3, 7, 10, 11]).await?;
        old.replace(&blocks(&[7, 11])).await?;

        let log = self.take_over().await?;
        is_fenced("`replace` on the old handle", old.replace(&blocks(&[0, 7])).await)?;
        equal("the offsets", 0..11, log.offsets().await?)?;
        expect_blocks(&log, 0, &[0, 3, 7, 11]).await
    }
}
