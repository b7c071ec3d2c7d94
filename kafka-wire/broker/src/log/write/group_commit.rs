//! Group commit: combines queued jobs into one store append, and reports each job's result.

use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::records::{Batches, RecordBatch};

use super::job::{Acks, Appended, QueueEntry, Sender};
use super::repeats::REUSED_SEQUENCE;
use super::staging::{Held, OpenBlock};
use crate::error::Error;
use crate::log::{Handles, LogState, PartitionLog};
use crate::store::Block;

/// The maximum size of one store append in bytes, unless a single batch is larger.
const MAX_APPEND: usize = 8 << 20;
/// The maximum size of a block in bytes, unless a single batch is larger.
const MAX_BLOCK: usize = 256 << 10;
/// The maximum size of one append from the backlog. On a slow link, a full-size append could time
/// out in every attempt.
const MAX_BACKLOG_APPEND: usize = 1 << 20;

/// The queued jobs combined into one append.
#[derive(Default)]
pub(super) struct GroupCommit {
    blocks: Vec<Block>,
    /// The index entries for earlier appends, which are written concurrently with `blocks`.
    entries: Vec<Block>,
    /// The transactional offset commit batches in this append. The broker builds these batches
    /// itself, so they skip the check that updates the producer state. They are applied to the
    /// producer state after the write instead.
    unchecked: Vec<Vec<u8>>,
    answers: Vec<Answer>,
}

/// A job's result, which is sent when the append completes.
struct Answer {
    sender: Sender,
    result: Result<Appended, Error>,
    held: Held,
    is_unacknowledged: bool,
    backlog_acks: Acks,
}

impl PartitionLog {
    /// Combines queued jobs, starting with `first`, into one append. Each job is validated and
    /// assigned its offsets.
    pub(super) fn gather(
        &self,
        state: &mut LogState,
        mut first: Option<QueueEntry>,
    ) -> GroupCommit {
        let mut gathered =
            GroupCommit { entries: state.unwritten_entries().into(), ..GroupCommit::default() };
        let mut block = OpenBlock::at(state.end.offset);
        let [max_append, max_block] =
            [MAX_APPEND, MAX_BLOCK].map(|bytes| self.storage.tuning.scale(bytes));
        let mut total = 0;

        while let Some(entry) = first.take().or_else(|| state.queue.pop_front()) {
            let (job, sender) = match entry {
                QueueEntry::Append(job, sender)
                    if total == 0 || total + job.size() <= max_append =>
                {
                    (job, sender)
                }
                deferred => {
                    state.queue.push_front(deferred);
                    break;
                }
            };
            total += job.size();

            if block.bytes.len() + job.size() > max_block {
                gathered.blocks.extend(block.finish());
            }
            if block.bytes.capacity() == 0 {
                block.bytes.reserve_exact(state.next_block_size(job.size(), max_block));
            }
            let is_unacknowledged = job.is_unacknowledged();
            let backlog_acks = job.backlog_acks();
            let (result, held) =
                self.stage(state, job, &sender, &mut block, &mut gathered.unchecked);
            gathered.answers.push(Answer { sender, result, held, is_unacknowledged, backlog_acks });
        }
        gathered.blocks.extend(block.finish());

        state.begin_write();
        gathered
    }

    /// Appends the oldest batches of the backlog.
    pub(super) async fn write_backlog(self: &Arc<Self>, handles: &Handles) -> Result<(), Error> {
        // These batches may be minutes old, and the store may have a new owner by now.
        self.storage.confirm_lease().await?;
        let blocks = {
            let state = &mut *self.state();
            let deleted = state.is_closed().then(|| ErrorCode::UNKNOWN_TOPIC_OR_PARTITION.into());
            if let Some(cause) = deleted.or_else(|| state.corruption.check_writable().err()) {
                state.backlog.drop_all(self, &cause);
                return Ok(());
            }
            state.begin_write();
            self.gather_backlog(state)
        };
        self.write(handles, GroupCommit { blocks, ..GroupCommit::default() }).await
    }

    fn gather_backlog(&self, state: &mut LogState) -> Vec<Block> {
        let [max_append, max_block] =
            [MAX_BACKLOG_APPEND, MAX_BLOCK].map(|bytes| self.storage.tuning.scale(bytes));
        let mut blocks = Vec::new();
        let mut block = OpenBlock::at(state.end.offset);
        for batch in state.backlog.assign(state.end.offset, state.epochs.current(), max_append) {
            if block.bytes.len() + batch.size() > max_block {
                blocks.extend(block.finish());
            }
            block.offsets.end = batch.last_offset() + 1;
            block.bytes.extend_from_slice(batch.as_bytes());
        }
        blocks.extend(block.finish());
        blocks
    }

    /// Appends a group commit to the store, and makes its records visible to clients once they are
    /// durable.
    pub(super) async fn write(
        self: &Arc<Self>,
        handles: &Handles,
        gathered: GroupCommit,
    ) -> Result<(), Error> {
        let GroupCommit { blocks, entries, unchecked, mut answers } = gathered;
        let (stored, indexed) = match entries.is_empty() {
            true => (handles.records.append(&blocks).await, Ok(())),
            false => {
                Box::pin(both(handles.records.append(&blocks), handles.index.append(&entries)))
                    .await
            }
        };

        let mut state = self.state();
        state.is_writing = false;
        let stored = stored.and_then(|()| {
            let start = blocks.first().map_or(state.end.offset, |first| first.offsets.start);
            assert_eq!(start, state.end.offset, "an append does not start at the log's end");

            for batch in unchecked.iter().flat_map(|bytes| RecordBatch::from_slice(bytes)) {
                state.producers.commit(batch.base_offset());
                // This fails only for a marker.
                let _ = state.producers.replay(&batch);
            }
            state.producers.commit(i64::MAX);
            state.extend(&self.storage, &blocks)
        });
        if let (Ok(()), Some(last)) = (&indexed, entries.last()) {
            state.spans.stored(last.offsets.end);
        }
        if stored.is_ok() && indexed.is_ok() {
            state.failures = 0;
        }
        let offsets = [state.start.offset, state.last_stable_offset(), state.end.offset];
        assert!(
            offsets.is_sorted(),
            "log start, last stable and end offsets are out of order: {offsets:?}"
        );
        let durable_end = state.end.offset;
        drop(state);

        if stored.is_err() {
            self.keep_unacknowledged(&blocks, &mut answers);
        }
        for Answer { sender, result, held, is_unacknowledged, .. } in answers {
            if let Err(error) = &result {
                self.report_rejection(error);
            }
            let result = match result {
                // The retry of a durable batch succeeds even if this append has failed. It was not
                // staged, so a failure would not hold back the producer's later batches.
                Ok(batch) if batch.is_duplicate && batch.offset < durable_end => Ok(batch),
                result => stored.clone().and(result),
            };
            if is_unacknowledged && let Err(error) = &result {
                self.report_dropped(1, error);
            }
            match (held, result) {
                (Held::Repeat(produced), Ok(original)) => self.resolve(*produced, original, sender),
                // The receiver may have been dropped.
                (_, result) => drop(sender.send(result)),
            }
        }
        stored.and(indexed)
    }

    /// Moves the `acks=0` batches of a failed append to the backlog. Their requests succeed, because
    /// an error would close the connection, which loses its later requests.
    #[cold]
    fn keep_unacknowledged(&self, blocks: &[Block], answers: &mut Vec<Answer>) {
        let mut state = self.state();
        let mut batches = blocks.iter().flat_map(|block| Batches::new(&block.bytes).flatten());
        let is_kept =
            |it: &mut Answer| it.result.is_ok() && it.backlog_acks.needs_backlog(&it.sender);
        for Answer { sender, result, .. } in answers.extract_if(.., is_kept) {
            if let Ok(Appended { offset, .. }) = result
                && let Some(batch) = batches.find(|batch| batch.base_offset() == offset)
            {
                state.backlog.keep(self, batch.as_bytes().to_vec(), Some(offset));
            }
            let _ = sender.send(Ok(state.appended(-1, -1)));
        }
    }

    fn report_rejection(&self, error: &Error) {
        let monitor = &self.storage.monitor;
        monitor.failed(&self.name, error);
        if error.code() == REUSED_SEQUENCE
            && let Some((topic, partition)) = monitor.owner(&self.name)
        {
            let message = "rejected a batch that reuses sequence numbers; create a new producer \
                           after a failed send, or after aborting unacknowledged records";
            monitor.warn(message, &format!("{topic}-{partition}"), error);
        }
    }
}

async fn both<A, B>(first: impl Future<Output = A>, second: impl Future<Output = B>) -> (A, B) {
    tokio::join!(first, second)
}

impl LogState {
    /// Returns the index entries to store with the next write. While corruption makes the producer
    /// state unreliable, no entries are returned.
    pub(super) fn unwritten_entries(&self) -> &[Block] {
        if self.corruption.check_writable().is_ok() { &self.spans.unwritten } else { &[] }
    }

    fn begin_write(&mut self) {
        let was_writing = std::mem::replace(&mut self.is_writing, true);
        assert!(!was_writing, "a log must have at most one write in flight");
    }

    /// Predicts the size of a block that starts with `size` bytes and is filled from the queue.
    fn next_block_size(&self, mut size: usize, max_block: usize) -> usize {
        for entry in &self.queue {
            match entry {
                QueueEntry::Append(job, _) if size + job.size() <= max_block => size += job.size(),
                _ => break,
            }
        }
        size
    }
}
