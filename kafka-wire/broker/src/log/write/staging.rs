//! Checks each job of a group commit, assigns its offsets, and adds its batch to a block.

use std::ops::Range;

use kafka_coordinator::transactions::Checked;
use kafka_wire::ErrorCode;
use kafka_wire::records::{RecordBatchMut, ValidatedBatch};

use super::job::{Appended, Job, Produced, QueuePermits, Sender};
use super::repeats::REUSED_SEQUENCE;
use crate::error::{Error, ErrorKind};
use crate::log::batches::{encode_error, into_exact_bytes};
use crate::log::{LogState, PartitionLog};
use crate::store::Block;

/// A block being built.
pub(super) struct OpenBlock {
    pub(super) offsets: Range<i64>,
    pub(super) bytes: Vec<u8>,
}

/// What a job holds until the append completes.
pub(super) enum Held {
    Nothing,
    Capacity {
        _permits: QueuePermits,
    },
    /// A batch that must be compared with its original.
    Repeat(Box<Produced>),
}

impl PartitionLog {
    /// Adds a job's batch to `block`, unless it is rejected or is a duplicate.
    pub(super) fn stage(
        &self,
        state: &mut LogState,
        job: Job,
        sender: &Sender,
        block: &mut OpenBlock,
        unchecked: &mut Vec<Vec<u8>>,
    ) -> (Result<Appended, Error>, Held) {
        if let Err(error) = state.corruption.check_writable() {
            state.postpone(&job, self.storage.clock.wall());
            return (Err(error), Held::Nothing);
        }

        let offset = block.offsets.end;
        let epoch = state.epochs.current();
        match job {
            Job::Produce(produced) => self.stage_produced(state, produced, sender, block),
            Job::Marker(marker) => {
                let now = self.storage.clock.wall();
                let result =
                    marker.to_batch(offset, epoch, now).map_err(encode_error).and_then(|batch| {
                        state.producers.check_marker(&marker, offset, now)?;
                        block.offsets.end += 1;
                        block.bytes.extend_from_slice(&batch);
                        Ok(state.appended(offset, now))
                    });
                (result, Held::Nothing)
            }
            Job::Append { unless_failed_since: Some(generation), .. }
            | Job::Barrier { unless_failed_since: Some(generation) }
                if generation != state.generation =>
            {
                let error = Error::new(ErrorKind::Store, "an earlier write to this log failed");
                (Err(error), Held::Nothing)
            }
            Job::Append { batch: mut bytes, capacity, .. } => {
                let Ok(mut batch) = RecordBatchMut::from_slice(&mut bytes) else {
                    return (Err(ErrorCode::CORRUPT_MESSAGE.into()), Held::Nothing);
                };
                batch.set_base_offset(offset);
                batch.set_partition_leader_epoch(epoch);
                let batch = batch.as_batch();
                block.offsets.end = batch.last_offset() + 1;
                block.bytes.extend_from_slice(batch.as_bytes());

                if batch.is_transactional() {
                    unchecked.push(bytes);
                }
                let held = capacity.map_or(Held::Nothing, |_permits| Held::Capacity { _permits });
                (Ok(state.appended(offset, -1)), held)
            }
            Job::Barrier { .. } => (Ok(state.appended(offset, -1)), Held::Nothing),
        }
    }

    fn stage_produced(
        &self,
        state: &mut LogState,
        mut produced: Produced,
        sender: &Sender,
        block: &mut OpenBlock,
    ) -> (Result<Appended, Error>, Held) {
        let Produced { ref mut batch, verification, ref arrival, is_abandoned, .. } = produced;
        if is_abandoned {
            return (Err(ErrorCode::REQUEST_TIMED_OUT.into()), Held::Nothing);
        }

        let offset = block.offsets.end;
        let producers = &mut state.producers;
        let result = match producers.check(batch, offset, verification, arrival) {
            Ok(Checked::Next) => {
                block.offsets.end = batch.set_base_offset(offset);
                batch.set_partition_leader_epoch(state.epochs.current());
                batch.put(&mut block.bytes);
                Ok(state.appended(offset, batch.max_timestamp()))
            }
            // Respond only after this append, because it may contain the original batch.
            Ok(Checked::Repeated { base_offset, max_timestamp, needs_comparison, .. }) => {
                let appended =
                    Appended { is_duplicate: true, ..state.appended(base_offset, max_timestamp) };
                if needs_comparison {
                    return (Ok(appended), Held::Repeat(Box::new(produced)));
                }
                Ok(appended)
            }
            Err(REUSED_SEQUENCE) => Err(reused_sequence(batch)),
            Err(code) => {
                // `check` holds a batch back only once per connection. If the request has timed
                // out, the producer never sees that error, so its retry must be held back too.
                if code == ErrorCode::NOT_LEADER_OR_FOLLOWER && sender.is_closed() {
                    producers.postpone(batch, self.storage.clock.wall());
                }
                Err(code.into())
            }
        };
        (result, Held::Capacity { _permits: produced.capacity })
    }
}

impl OpenBlock {
    pub(super) fn at(offset: i64) -> Self {
        Self { offsets: offset..offset, bytes: Vec::new() }
    }

    /// Takes the block, unless it is empty, and starts the next.
    pub(super) fn finish(&mut self) -> Option<Block> {
        let bytes = std::mem::take(&mut self.bytes);
        let offsets = self.offsets.clone();
        self.offsets.start = offsets.end;
        (!bytes.is_empty()).then(|| Block { offsets, bytes: into_exact_bytes(bytes) })
    }
}

fn reused_sequence(batch: &ValidatedBatch) -> Error {
    let id = batch.producer_id();
    let sequence = batch.base_sequence();
    let text = format!("producer {id} reused sequence number {sequence}");
    Error::new(ErrorKind::Refused(REUSED_SEQUENCE), text)
}
