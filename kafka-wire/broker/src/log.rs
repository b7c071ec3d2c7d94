//! A partition's log. It is the only code that accesses the partition's records and index in the
//! store.
//!
//! - `write`: group commit. Writes are queued, and the task that finds the log idle becomes its
//!   driver and combines the queued writes into one append.
//! - `block_reads`, `cache`: block reads, which see only durable data.
//! - `read_request`: consumer reads, which collect everything that a response needs.
//! - `single_flight`: single-flight sharing of reads between consumers.
//! - `span`: the index, with about one entry per MiB, used for restarts and searches.
//! - `recover`: reopens the records and index after any failure, to see what was stored.
//! - `corruption`: corrupt record blocks, which cause errors until they are skipped.
//! - `rebuild`: reconstructs a corrupt index entry from the records.
//! - `rewrite`, `shrink`: compaction replaces old blocks, then merges their index entries.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Weak};

use kafka_coordinator::Timestamp;
use kafka_coordinator::internal::trust_sequences;
use kafka_coordinator::transactions::PartitionProducers;
use kafka_wire::ErrorCode;
use kafka_wire::records::Batches;
use tokio::sync::Semaphore;

use self::handle::Handle;
use self::storage::Storage;
use crate::error::Error;
use crate::runtime::locks::{Lock, Locked, Rank};
use crate::runtime::sync::{AsyncLock, start};
use crate::store::{Block, LogName};

mod background;
pub(crate) mod batches;
mod block_reads;
mod cache;
mod corruption;
pub(crate) mod counters;
mod epochs;
pub(crate) mod handle;
pub(crate) mod journal;
pub(crate) mod monitor;
mod read_limit;
mod read_request;
mod rebuild;
mod recover;
mod rewrite;
pub(crate) mod runtime_guard;
mod search;
mod search_limit;
mod segment;
mod shrink;
pub(crate) mod single_flight;
mod span;
pub(crate) mod storage;
mod timestamp_search;
mod trim;
mod unclean;
mod write;

pub(crate) use background::{load_in_background, trim_in_background};
use corruption::CorruptionState;
use epochs::LeaderEpochCache;
pub(crate) use read_request::{ReadBatches, ReadRequest, detached_slice};
pub(crate) use rewrite::{Replacement, RewriteBase};
pub(crate) use search_limit::SearchLimit;
pub(crate) use segment::{RollPolicy, Segment};
pub(crate) use shrink::BlockSizes;
use single_flight::Readers;
use span::Spans;
pub(crate) use timestamp_search::TimestampSearch;
pub(crate) use write::{Acks, Appended, Job, Origin, Produced, Receipt};

/// A counter that increases each time a log fails. State that was loaded from the log in an earlier
/// generation may be stale.
pub(crate) type Generation = u64;

/// A log offset and its byte position.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct LogOffset {
    pub(crate) offset: i64,
    /// The byte position of the batch that contains `offset`, counted from the first byte ever
    /// appended.
    ///
    /// Compaction removes bytes, so positions in the compacted range are instead counted backward
    /// from the end of that range. Subtracting two positions therefore always gives the size of the
    /// data between them.
    pub(crate) position: i64,
}

pub(crate) struct PartitionLog {
    pub(crate) storage: Arc<Storage>,
    pub(crate) name: LogName,
    /// Write queue capacity, with one permit per byte.
    queue_capacity: Arc<Semaphore>,
    /// Limits the concurrent comparisons of repeated batches.
    comparisons: Semaphore,
    state: Lock<LogState>,
    /// A lock that is held while the log is being compacted or checked for retention.
    pub(crate) cleaning: AsyncLock,
    /// Whether a request has started to open or to trim the log in the background.
    has_pending_load: AtomicBool,
    has_pending_trim: AtomicBool,
    this: Weak<Self>,
}

/// The in-memory state of a log. Offsets and producer state reflect only durable records.
pub(crate) struct LogState {
    /// The oldest record that clients may read.
    pub(crate) start: LogOffset,
    /// The offset up to which the store was told to trim.
    trimmed: i64,
    /// The end of the compacted range.
    clean: LogOffset,
    /// The end of the range that compaction has started to rewrite.
    rewritten: LogOffset,
    /// For a journal, the end of the range covered by its snapshot.
    pub(crate) covered: LogOffset,
    /// For a journal, the approximate number of blocks after `covered`.
    uncovered_blocks: usize,
    /// The log end offset, which is also the high watermark.
    pub(crate) end: LogOffset,
    pub(crate) producers: PartitionProducers,
    pub(crate) epochs: LeaderEpochCache,
    readers: Readers,
    /// Incremented each time the log fails. Any state derived from the log must then be reloaded.
    pub(crate) generation: Generation,
    /// The number of times an unclean election has truncated the log. When it changes, cached
    /// information about the stored records is no longer valid.
    pub(crate) truncations: u64,
    corruption: CorruptionState,
    /// The store handles for the records and the index, or `None` until the log is loaded. After a
    /// failure, readers keep using these handles until the log is reopened.
    handles: Option<Handles>,
    health: Health,
    /// The number of consecutive failures.
    failures: u32,
    queue: VecDeque<write::QueueEntry>,
    /// The number of entries that have been added to the back of the queue.
    enqueued: u64,
    backlog: write::Backlog,
    is_driven: bool,
    is_writing: bool,
    spans: Spans,
    /// The number of this log's producers that are included in the broker-wide count,
    /// [`Storage::producers`].
    counted_producers: usize,
}

#[derive(Clone)]
struct Handles {
    records: Handle,
    index: Handle,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Health {
    /// The log must be opened before the next write.
    Unopened,
    Writable,
    /// The topic was deleted.
    Closed,
}

impl PartitionLog {
    /// Creates a log that is opened lazily.
    pub(crate) fn new(
        storage: &Arc<Storage>,
        name: LogName,
        start: LogOffset,
        epoch: i32,
    ) -> Arc<Self> {
        let queue_capacity = storage.limits.max_waiting_bytes_per_log.min(Semaphore::MAX_PERMITS);
        let state = LogState {
            start,
            trimmed: 0,
            clean: LogOffset::default(),
            rewritten: LogOffset::default(),
            covered: LogOffset::default(),
            uncovered_blocks: 0,
            end: LogOffset::default(),
            producers: new_producers(storage),
            epochs: LeaderEpochCache::new(epoch, storage.tuning.epochs),
            readers: Readers::default(),
            generation: 0,
            truncations: 0,
            corruption: CorruptionState::default(),
            handles: None,
            health: Health::Unopened,
            failures: 0,
            queue: VecDeque::new(),
            enqueued: 0,
            backlog: write::Backlog::default(),
            is_driven: false,
            is_writing: false,
            spans: Spans::default(),
            counted_producers: 0,
        };
        Arc::new_cyclic(|this| Self {
            storage: Arc::clone(storage),
            name,
            queue_capacity: Arc::new(Semaphore::new(queue_capacity)),
            comparisons: Semaphore::new(write::MAX_COMPARISONS_PER_LOG),
            state: Lock::new(Rank::Log, state),
            cleaning: AsyncLock::default(),
            has_pending_load: AtomicBool::new(false),
            has_pending_trim: AtomicBool::new(false),
            this: Weak::clone(this),
        })
    }

    /// Returns the names of the record log and the index log for `name`.
    pub(crate) fn parts(name: &LogName) -> [LogName; 2] {
        [name.clone(), LogName::new_unchecked(&format!("{name}-index"))]
    }

    /// Locks the log's in-memory state. Its offsets and producer state are valid only after
    /// [`load`](Self::load) has succeeded.
    #[track_caller]
    pub(crate) fn state(&self) -> Locked<'_, LogState> {
        self.state.lock()
    }

    /// Loads the log from the store, unless it is already loaded. Only a limited number of these
    /// loads run concurrently, so that logs needed for a write have priority.
    pub(crate) async fn load(self: &Arc<Self>) -> Result<(), Error> {
        let mut permit = None;
        loop {
            {
                let state = self.state();
                if state.handles.is_some() {
                    return Ok(());
                } else if state.is_driven {
                    // Already opening. Release the permit, so that a hung log holds only one
                    // regardless of the number of waiters.
                    permit = None;
                    break;
                } else if permit.is_some() {
                    break;
                }
            }
            permit = Arc::clone(&self.storage.loads).acquire_owned().await.ok();
        }

        // Move the permit into the queue, because opening continues if the caller is cancelled.
        let release_permit = async move {
            drop(permit);
            Ok(())
        };
        self.run_maintenance(Box::new(|_, _| Box::pin(release_permit))).await.map(drop)
    }

    /// Loads the log for a write. Unlike `load`, this does not queue behind logs that are being
    /// opened for readers.
    pub(crate) async fn load_for_write(self: &Arc<Self>) -> Result<(), Error> {
        if self.loaded().is_err() {
            self.settle().await?;
        }
        Ok(())
    }

    /// Locks the state, or fails if the log is not loaded yet.
    pub(crate) fn loaded(&self) -> Result<Locked<'_, LogState>, ErrorCode> {
        let state = self.state();
        if state.handles.is_some() { Ok(state) } else { Err(ErrorCode::KAFKA_STORAGE_ERROR) }
    }

    /// Starts a leader epoch at the end of the log.
    pub(crate) fn begin_epoch(&self, epoch: i32) {
        let state = &mut *self.state();
        if state.epochs.begin(epoch) {
            state.readers.wake();
        }
    }

    /// Rejects all further writes. Called when the topic is deleted.
    pub(crate) fn close(&self) {
        let mut state = self.state();
        state.health = Health::Closed;
        state.readers.wake();
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.state().is_closed()
    }

    /// Modifies the producer state and updates the broker-wide producer count.
    pub(crate) fn with_producers<R>(&self, change: impl FnOnce(&mut PartitionProducers) -> R) -> R {
        let mut state = self.state();
        let result = change(&mut state.producers);
        state.count_producers(&self.storage);
        result
    }

    /// Expires the producers that have been idle since `timestamp`.
    pub(crate) fn expire_producers(&self, timestamp: Timestamp) {
        self.with_producers(|producers| producers.expire(timestamp));
    }
}

/// Opens logs concurrently, so that opening many takes about as long as opening one. Use
/// [`PartitionLog::loaded`] afterwards to see which succeeded.
pub(crate) async fn load_all(logs: impl IntoIterator<Item = Arc<PartitionLog>>) {
    load_with(logs, |log| async move { log.load().await }).await;
}

/// Opens logs concurrently for a write. Unlike `load_all`, this does not queue behind logs that are
/// being opened for readers.
pub(crate) async fn load_all_for_write(logs: impl IntoIterator<Item = Arc<PartitionLog>>) {
    load_with(logs, |log| async move { log.load_for_write().await }).await;
}

async fn load_with<F: Future<Output = Result<(), Error>> + Send + 'static>(
    logs: impl IntoIterator<Item = Arc<PartitionLog>>,
    load: impl Fn(Arc<PartitionLog>) -> F,
) {
    let unloaded = logs.into_iter().filter(|log| log.loaded().is_err());
    let loads: Vec<_> = unloaded.map(|log| start(load(log))).collect();
    for load in loads {
        load.finish().await;
    }
}

impl LogState {
    pub(crate) fn last_stable_offset(&self) -> i64 {
        let stable = self.producers.last_stable_offset(self.end.offset);
        self.corruption.stable_offset().max(self.start.offset).min(stable)
    }

    /// Returns the last stable offset for `read_committed` consumers, or else the log end offset.
    pub(crate) fn visible_end(&self, only_committed: bool) -> i64 {
        if only_committed { self.last_stable_offset() } else { self.end.offset }
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.health == Health::Closed
    }

    /// Whether an index entry, stored or pending, covers `offset`.
    fn is_indexed(&self, offset: i64) -> bool {
        offset < self.spans.open.start_offset
    }

    /// The first offset that has never been compacted.
    pub(crate) fn dirty_start(&self) -> LogOffset {
        if self.clean.offset > self.start.offset { self.clean } else { self.start }
    }

    /// Returns the end offset of an unfinished compaction pass, if any. Sizes computed for earlier
    /// offsets may be too large, because they still count records that the pass removed.
    pub(crate) fn unfinished_compaction_end(&self) -> Option<LogOffset> {
        Some(self.rewritten).filter(|end| end.offset > self.dirty_start().offset)
    }

    /// The leader epoch in which `offset` was or will be written; -1 if that is not known.
    pub(crate) fn epoch_at(&self, offset: i64) -> i32 {
        self.epochs.at(offset, self.end.offset)
    }

    /// The log size in bytes.
    pub(crate) fn size(&self) -> usize {
        (self.end.position - self.start.position).try_into().unwrap_or(0)
    }

    /// Advances the log end past `blocks`, which must be durable, so that readers can see them. The
    /// caller must already have applied the blocks to the producer state.
    fn extend(&mut self, storage: &Storage, blocks: &[Block]) -> Result<(), Error> {
        let mut has_marker = false;
        let mut size = 0;
        for block in blocks {
            for batch in Batches::new(&block.bytes).flatten() {
                self.spans.note(&batch, &storage.clock);
                self.epochs.note(self.end.offset, &batch);
                self.end.offset = batch.last_offset() + 1;
                has_marker |= batch.is_control();
            }
            size += block.bytes.len();
            self.end.offset = block.offsets.end;
        }
        self.end.position += bytes(size);
        self.spans.open_blocks += blocks.len();
        self.uncovered_blocks = self.uncovered_blocks.saturating_add(blocks.len());
        self.count_producers(storage);

        // A marker can make any amount of data visible to `read_committed` consumers.
        if has_marker {
            self.readers.wake()
        } else {
            self.readers.count_appended(size)
        }

        if self.spans.is_due(self.end, &storage.tuning, self.producers.len()) {
            self.close_span()?;
        }
        Ok(())
    }

    fn count_producers(&mut self, storage: &Storage) {
        let counted = std::mem::replace(&mut self.counted_producers, self.producers.len());
        if counted != self.counted_producers {
            // If the count fell, the wrapping addition subtracts.
            storage.producers.fetch_add(self.counted_producers.wrapping_sub(counted), Relaxed);
        }
    }
}

impl Drop for PartitionLog {
    fn drop(&mut self) {
        self.storage.producers.fetch_sub(self.state.get_mut().counted_producers, Relaxed);
    }
}

fn new_producers(storage: &Storage) -> PartitionProducers {
    let mut producers = PartitionProducers::new(storage.limits.max_producers);
    if storage.tuning.emulates_kafka {
        trust_sequences(&mut producers);
    }
    producers
}

/// Converts a size to a byte position delta.
fn bytes(size: usize) -> i64 {
    size.try_into().unwrap_or(i64::MAX)
}
