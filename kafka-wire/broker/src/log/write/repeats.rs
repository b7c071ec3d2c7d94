//! Distinguishes a retry from new records under the same sequence numbers, by comparing the batch
//! with its original.
//!
//! The comparison runs outside the driver, so a slow read delays no other producer.

use std::net::Ipv4Addr;
use std::ops::ControlFlow;
use std::sync::Arc;

use bytes::Bytes;
use kafka_coordinator::internal::Original;
use kafka_wire::ErrorCode;
use kafka_wire::records::{Decompressor, RecordBatch, TimestampType, ValidatedBatch};

use super::job::{Appended, Job, Produced, QueueEntry, Sender};
use crate::error::Error;
use crate::log::PartitionLog;
use crate::runtime::work::is_light;

/// A batch that has the sequence numbers of recent batches, but not their checksum.
pub(super) struct Repeat {
    pub(super) produced: Produced,
    /// The batches with the same sequence numbers, oldest first.
    pub(super) originals: Vec<Original>,
}

impl PartitionLog {
    /// Acknowledges a retry with its original's offset, and queues any other batch again. The
    /// originals must be durable.
    pub(super) fn resolve(self: &Arc<Self>, repeat: Repeat, sender: Sender) {
        let Repeat { mut produced, originals } = repeat;
        let log = Arc::clone(self);
        self.storage.start("a batch comparison", async move {
            let found = log.find_original(&produced.batch, &originals).await;

            let mut state = log.state();
            match found {
                Ok(Some(Original { base_offset, max_timestamp })) => {
                    let appended = state.appended(base_offset, max_timestamp);
                    let _ = sender.send(Ok(Appended { is_duplicate: true, ..appended }));
                }
                Ok(None) => {
                    produced.differs_from = originals.last().map(|newest| newest.base_offset);
                    state.enqueue(QueueEntry::Append(Job::Produce(produced), sender));
                    drop(state);
                    log.drive();
                }
                Err(error) => {
                    state.producers.postpone(&produced.batch, log.storage.clock.wall());
                    let _ = sender.send(Err(error));
                }
            }
        });
    }

    /// Returns the original that `batch` retries. An original that is deleted or corrupt matches
    /// any batch.
    async fn find_original(
        &self,
        batch: &ValidatedBatch,
        originals: &[Original],
    ) -> Result<Option<Original>, Error> {
        for &original in originals.iter().rev() {
            let Some(stored) = self.batch_at(original.base_offset).await? else {
                return Ok(Some(original));
            };
            let mut sent = batch.clone();
            sent.set_base_offset(original.base_offset);
            let sent = sent.to_bytes();

            let light = is_light(&stored) && is_light(&sent);
            let decompressors = [(); 2].map(|()| self.storage.limits.decompressor());
            let compare = move || is_retry(&stored, &sent, decompressors).unwrap_or(true);
            if self.storage.read_work.run(Ipv4Addr::UNSPECIFIED.into(), light, compare).await? {
                return Ok(Some(original));
            }
        }
        Ok(None)
    }

    /// Reads the batch that contains `offset`, unless it has been deleted.
    async fn batch_at(&self, offset: i64) -> Result<Option<Bytes>, Error> {
        if offset < self.state().start.offset {
            return Ok(None);
        }
        match self.measure(offset..offset + 1, |batch| ControlFlow::Break(batch.to_bytes())).await {
            Err(error) if error.code() == ErrorCode::OFFSET_OUT_OF_RANGE => Ok(None),
            result => result,
        }
    }
}

/// Whether `sent` is a retry of `stored`, judging by the records that compaction has left. Returns
/// `None` if a batch cannot be decoded.
///
/// KafkaJS renews the timestamps of a retry, and an encrypting proxy changes its values and
/// headers. A retry may therefore differ in one of these ways, but not in both.
fn is_retry(stored: &Bytes, sent: &Bytes, decompressors: [Decompressor; 2]) -> Option<bool> {
    let [mut for_stored, mut for_sent] = decompressors;
    let stored = RecordBatch::from_bytes(stored).ok()?.without_crc_check();
    let sent = RecordBatch::from_bytes(sent).ok()?.without_crc_check();
    let sent_records = sent.records(&mut for_sent).ok()?;
    let mut sent_records = sent_records.iter().flatten();

    // With `LogAppendTime`, only the base timestamp is still the producer's.
    let has_append_time =
        [&stored, &sent].iter().any(|it| it.timestamp_type() == Some(TimestampType::LogAppendTime));
    let mut has_same_times = true;
    let mut has_same_contents = true;
    for old in &stored.records(&mut for_stored).ok()? {
        let old = old.ok()?;
        let Some(new) = sent_records.find(|new| new.offset == old.offset) else {
            return Some(false);
        };
        if new.key != old.key || new.value.map(<[u8]>::len) != old.value.map(<[u8]>::len) {
            return Some(false);
        }
        has_same_contents &= new.value == old.value && new.headers == old.headers;
        has_same_times &= match has_append_time {
            true => sent.base_timestamp() == stored.base_timestamp(),
            false => new.timestamp == old.timestamp,
        };
    }
    Some(has_same_contents || has_same_times)
}
