//! The leader epoch cache: the start offset of each epoch (KIP-320). It is derived from the batches
//! and persisted in the index.

use kafka_wire::KafkaMessage;
use kafka_wire::records::RecordBatch;

#[derive(Debug)]
pub(crate) struct LeaderEpochCache {
    present: i32,
    /// The maximum length of `starts`.
    limit: usize,
    /// The start offsets of the most recent leader epochs in which records were written, oldest
    /// first.
    pub(super) starts: Vec<EpochStart>,
}

/// The first offset of a leader epoch. Part of the storage format.
#[derive(Debug, Clone, Copy, PartialEq, KafkaMessage)]
pub(crate) struct EpochStart {
    epoch: i32,
    offset: i64,
    /// The first offset whose epoch is uncertain, or -1 if there is none. The offsets from here to
    /// the next epoch's start may belong to a later epoch, because their batches were compacted
    /// away or corrupt when the log was replayed.
    ///
    /// Releases up to 0.1.4 do not write this tag, so the default of 0 makes all their offsets
    /// uncertain.
    #[kafka(tagged = 0)]
    uncertain_from: i64,
}

impl LeaderEpochCache {
    pub(super) fn new(present: i32, limit: usize) -> Self {
        Self { present, limit, starts: Vec::new() }
    }

    pub(crate) fn current(&self) -> i32 {
        self.present
    }

    /// Advances to `epoch`. Returns whether it is newer than the current epoch.
    pub(super) fn begin(&mut self, epoch: i32) -> bool {
        let is_new = epoch > self.present;
        self.present = self.present.max(epoch);
        is_new
    }

    /// Records the leader epoch of `batch`. `previous_end` is the end offset of the preceding
    /// batch.
    ///
    /// If the batch's epoch is higher than the current epoch, it is assumed to be corrupt and is
    /// ignored. Such corruption can go undetected, because the batch checksum does not cover the
    /// epoch field.
    pub(super) fn note(&mut self, previous_end: i64, batch: &RecordBatch<'_>) {
        let epoch = batch.partition_leader_epoch();
        let is_new =
            epoch > self.starts.last().map_or(-1, |last| last.epoch) && epoch <= self.present;

        if let Some(last) = self.starts.last_mut() {
            let is_exact_start = is_new && batch.base_offset() <= previous_end;
            if epoch == last.epoch {
                last.uncertain_from = -1;
            } else if !is_exact_start && last.uncertain_from < 0 {
                last.uncertain_from = previous_end;
            }
        }
        if is_new {
            self.starts.push(EpochStart { epoch, offset: batch.base_offset(), uncertain_from: -1 });
            self.starts.drain(..self.starts.len().saturating_sub(self.limit));
        }
    }

    /// Loads the leader epochs from an index entry. If the entry lists no epochs, epoch 0 is
    /// assumed. This is correct for an entry in the original storage format, which used only epoch
    /// 0. It is only a guess for an entry that was rebuilt without any readable batch.
    pub(super) fn restore(&mut self, starts: &[EpochStart]) {
        let assumed = EpochStart { epoch: 0, offset: 0, uncertain_from: 0 };
        self.starts = if starts.is_empty() { vec![assumed] } else { starts.into() };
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
        (0..self.present).contains(&epoch).then(|| (found.map_or(epoch, |entry| entry.epoch), end))
    }

    /// Whether the record at `offset` is known to have been written in a leader epoch older than
    /// `epoch`. `offset` must be before the log end.
    pub(crate) fn is_older_at(&self, offset: i64, epoch: i32) -> bool {
        let start = self.starts.iter().rfind(|start| start.offset <= offset);
        start.is_some_and(|start| {
            start.epoch < epoch && !(0..=offset).contains(&start.uncertain_from)
        })
    }

    pub(super) fn at(&self, offset: i64, end_of_log: i64) -> i32 {
        if offset >= end_of_log {
            return self.present;
        }
        self.starts.iter().rfind(|start| start.offset <= offset).map_or(-1, |start| start.epoch)
    }
}
