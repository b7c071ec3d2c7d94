//! The leader epoch cache: the start offset of each epoch (KIP-320). It is derived from the batches
//! and persisted in the index.

use kafka_wire::KafkaMessage;
use kafka_wire::records::RecordBatch;

#[derive(Debug)]
pub(crate) struct Epochs {
    present: i32,
    /// The maximum length of `starts`.
    limit: usize,
    /// The newest epochs that have records, in order.
    pub(super) starts: Vec<EpochStart>,
}

/// The first offset of a leader epoch. Part of the storage format.
#[derive(Debug, Clone, Copy, PartialEq, KafkaMessage)]
pub(crate) struct EpochStart {
    epoch: i32,
    offset: i64,
}

impl Epochs {
    pub(super) fn new(present: i32, limit: usize) -> Self {
        Self { present, limit, starts: Vec::new() }
    }

    pub(crate) fn present(&self) -> i32 {
        self.present
    }

    /// Advances to `epoch`. Returns whether it is newer than the current epoch.
    pub(super) fn begin(&mut self, epoch: i32) -> bool {
        let is_new = epoch > self.present;
        self.present = self.present.max(epoch);
        is_new
    }

    /// Records the epoch of the next batch. The checksum does not cover the epoch, so values above
    /// the current epoch are ignored.
    pub(super) fn note(&mut self, batch: &RecordBatch<'_>) {
        let epoch = batch.partition_leader_epoch();
        let last = self.starts.last();
        if epoch > last.map_or(-1, |last| last.epoch) && epoch <= self.present {
            self.starts.push(EpochStart { epoch, offset: batch.base_offset() });
            self.starts.drain(..self.starts.len().saturating_sub(self.limit));
        }
    }

    /// Restores the epochs from an index entry. Entries in the original format have none, which
    /// means that every record is in epoch 0.
    pub(super) fn restore(&mut self, starts: &[EpochStart]) {
        self.starts = if starts.is_empty() { vec![EpochStart::default()] } else { starts.into() };
    }

    /// Removes the epochs whose records were truncated.
    pub(super) fn truncate(&mut self, end_of_log: i64) {
        self.starts.retain(|start| start.offset < end_of_log);
    }

    /// Returns the log's latest epoch at or below `epoch`, and that epoch's end offset (KIP-279).
    pub(crate) fn end_of(&self, epoch: i32, end_of_log: i64) -> Option<(i32, i64)> {
        if epoch == self.present {
            return Some((epoch, end_of_log));
        }
        let found = self.starts.iter().rfind(|earlier| earlier.epoch <= epoch);
        let later = self.starts.iter().find(|later| later.epoch > epoch);
        let end = later.map_or(end_of_log, |later| later.offset);
        (0..self.present).contains(&epoch).then(|| (found.map_or(epoch, |it| it.epoch), end))
    }

    pub(super) fn at(&self, offset: i64, end_of_log: i64) -> i32 {
        if offset >= end_of_log {
            return self.present;
        }
        self.starts.iter().rfind(|start| start.offset <= offset).map_or(-1, |start| start.epoch)
    }
}
