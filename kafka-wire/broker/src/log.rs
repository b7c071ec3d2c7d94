//! A partition's log: the one owner of its records and of its index in the store.
//!
//! Writes wait in a queue. Whoever finds the log idle drives it, and gathers all that has arrived
//! into the next append (`write`). Readers see only what is durable (`read`), through the `cache`.
//! Consumers share their reads (`readers`), each of which finds all that an answer needs (`wanted`). After
//! about each MiB, the index gets an entry with all that a restart or a search needs (`span`). After any failure, the
//! log opens both again and looks at what has landed (`recover`). A damaged block of records is an error
//! until it is given up (`damage`), and a damaged entry is made again from the records (`rebuild`).
//! Compaction replaces old blocks (`rewrite`), and then joins their entries (`shrink`).

use std::collections::VecDeque;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Weak};

use kafka_coordinator::Timestamp;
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

pub(crate) mod batches;
mod cache;
mod damage;
mod epochs;
pub(crate) mod handle;
pub(crate) mod journal;
pub(crate) mod monitor;
mod read;
pub(crate) mod readers;
mod rebuild;
mod recover;
mod rewrite;
mod search;
mod segment;
mod shrink;
mod span;
pub(crate) mod storage;
mod trim;
mod unclean;
mod wanted;
mod write;

use damage::Damages;
use epochs::Epochs;
use readers::Readers;
pub(crate) use rewrite::{Original, Replacement};
pub(crate) use segment::{Roll, Segment};
pub(crate) use shrink::Sizes;
use span::Spans;
pub(crate) use wanted::{ReadBatches, Wanted, part_of};
pub(crate) use write::{Appended, Job, Receipt};

/// The number of a log's failures. State that was loaded in an earlier generation may be wrong.
pub(crate) type Generation = u64;

/// An offset of a log, with its position in bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct LogOffset {
    pub(crate) offset: i64,
    /// The bytes that were ever appended before the batch that has the offset. In the compacted part,
    /// it counts back from that part's end, so the difference of two positions is always a size.
    pub(crate) position: i64,
}

pub(crate) struct PartitionLog {
    pub(crate) storage: Arc<Storage>,
    pub(crate) name: LogName,
    /// A permit for each byte that may wait in the queue.
    room: Arc<Semaphore>,
    state: Lock<LogState>,
    /// Whoever compacts the log or checks its retention has this.
    pub(crate) cleaning: AsyncLock,
    this: Weak<Self>,
}

/// What a log knows. Its offsets and producers are those of durable records.
pub(crate) struct LogState {
    /// The oldest record that clients may read.
    pub(crate) start: LogOffset,
    /// The offset up to which the store was told to trim.
    trimmed: i64,
    /// The end of the part that has been compacted.
    clean: LogOffset,
    /// The end of the part that a compaction has begun to rewrite.
    rewritten: LogOffset,
    /// In a journal, the end of the part that its snapshot covers.
    pub(crate) covered: LogOffset,
    /// In a journal, about how many blocks follow that part.
    uncovered_blocks: usize,
    /// The next record. It is the high watermark too.
    pub(crate) end: LogOffset,
    pub(crate) producers: PartitionProducers,
    pub(crate) epochs: Epochs,
    readers: Readers,
    /// Counts failures. Whoever keeps state that follows from the log loads it again when this changes.
    pub(crate) generation: Generation,
    /// Counts the unclean elections. What was learned of the stored records holds while this stays.
    pub(crate) truncations: u64,
    damages: Damages,
    /// `None` until the log has been loaded. After a failure, these still serve readers.
    handles: Option<Handles>,
    health: Health,
    /// Failures in a row.
    failures: u32,
    queue: VecDeque<write::QueueEntry>,
    is_driven: bool,
    is_writing: bool,
    spans: Spans,
    /// This log's part of [`Storage::producers`].
    counted_producers: usize,
}

#[derive(Clone)]
struct Handles {
    records: Handle,
    index: Handle,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Health {
    /// It must be opened before the next write.
    Unopened,
    Writable,
    /// Its topic is deleted.
    Closed,
}

impl PartitionLog {
    /// A log that opens when it is first needed.
    pub(crate) fn new(
        storage: &Arc<Storage>,
        name: LogName,
        start: LogOffset,
        epoch: i32,
    ) -> Arc<Self> {
        let room = storage.limits.max_waiting_bytes_per_log.min(Semaphore::MAX_PERMITS);
        let state = LogState {
            start,
            trimmed: 0,
            clean: LogOffset::default(),
            rewritten: LogOffset::default(),
            covered: LogOffset::default(),
            uncovered_blocks: 0,
            end: LogOffset::default(),
            producers: PartitionProducers::new(storage.limits.max_producers),
            epochs: Epochs::new(epoch, storage.tuning.epochs),
            readers: Readers::default(),
            generation: 0,
            truncations: 0,
            damages: Damages::default(),
            handles: None,
            health: Health::Unopened,
            failures: 0,
            queue: VecDeque::new(),
            is_driven: false,
            is_writing: false,
            spans: Spans::default(),
            counted_producers: 0,
        };
        Arc::new_cyclic(|this| Self {
            storage: Arc::clone(storage),
            name,
            room: Arc::new(Semaphore::new(room)),
            state: Lock::new(Rank::Log, state),
            cleaning: AsyncLock::default(),
            this: Weak::clone(this),
        })
    }

    /// The names of the store's logs for the log `name`.
    pub(crate) fn parts(name: &LogName) -> [LogName; 2] {
        [name.clone(), LogName::own(&format!("{name}-index"))]
    }

    /// The state, whose offsets and producers are right only after [`load`](Self::load).
    #[track_caller]
    pub(crate) fn state(&self) -> Locked<'_, LogState> {
        self.state.lock()
    }

    /// Waits until the log has been read from the store once. Logs that a write needs open first.
    pub(crate) async fn load(self: &Arc<Self>) -> Result<(), Error> {
        let mut turn = None;
        loop {
            {
                let state = self.state();
                if state.handles.is_some() {
                    return Ok(());
                } else if state.is_driven {
                    // It is opening already. So a log that hangs takes one turn, however many wait.
                    turn = None;
                    break;
                } else if turn.is_some() {
                    break;
                }
            }
            turn = Arc::clone(&self.storage.loads).acquire_owned().await.ok();
        }

        // The queue keeps the turn, because the log goes on opening if the caller gives up.
        let end_turn = async move {
            drop(turn);
            Ok(())
        };
        self.work(Box::new(|_, _| Box::pin(end_turn))).await.map(drop)
    }

    /// Same as `load`, without waiting for the logs that readers open.
    pub(crate) async fn load_for_write(self: &Arc<Self>) -> Result<(), Error> {
        if self.loaded().is_err() {
            self.settle().await?;
        }
        Ok(())
    }

    /// The state, if the log has been read from the store.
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

    /// Refuses all writes from now on, because the topic is deleted.
    pub(crate) fn close(&self) {
        let mut state = self.state();
        state.health = Health::Closed;
        state.readers.wake();
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.state().is_closed()
    }

    /// Changes the producers, and counts them again.
    pub(crate) fn with_producers<R>(&self, change: impl FnOnce(&mut PartitionProducers) -> R) -> R {
        let mut state = self.state();
        let result = change(&mut state.producers);
        state.count_producers(&self.storage);
        result
    }

    /// Forgets the producers that have been silent since `timestamp`.
    pub(crate) fn expire_producers(&self, timestamp: Timestamp) {
        self.with_producers(|producers| producers.expire(timestamp));
    }
}

/// Opens logs at the same time, so that a request with many of them waits about as long as for one.
/// [`PartitionLog::loaded`] then tells which have opened.
pub(crate) async fn load_all(logs: impl IntoIterator<Item = Arc<PartitionLog>>) {
    load_with(logs, |log| async move { log.load().await }).await;
}

/// The same for logs that a write waits for.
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
        self.damages.stable_offset().max(self.start.offset).min(stable)
    }

    /// Where a consumer stops: at the last stable offset for `read_committed`, else at the end.
    pub(crate) fn visible_end(&self, only_committed: bool) -> i64 {
        if only_committed { self.last_stable_offset() } else { self.end.offset }
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.health == Health::Closed
    }

    /// Whether `offset` is in a span that has ended.
    fn is_indexed(&self, offset: i64) -> bool {
        offset < self.spans.open.start_offset
    }

    /// The first record that no compaction has seen.
    pub(crate) fn dirty_start(&self) -> LogOffset {
        if self.clean.offset > self.start.offset { self.clean } else { self.start }
    }

    /// The end of a compaction that has stopped halfway. Before it, the log is smaller than it knows.
    pub(crate) fn half_compacted(&self) -> Option<LogOffset> {
        Some(self.rewritten).filter(|end| end.offset > self.dirty_start().offset)
    }

    /// The leader epoch in which `offset` was or will be written; -1 if that is not known.
    pub(crate) fn epoch_at(&self, offset: i64) -> i32 {
        self.epochs.at(offset, self.end.offset)
    }

    /// The bytes from the start to the end.
    pub(crate) fn size(&self) -> usize {
        (self.end.position - self.start.position).try_into().unwrap_or(0)
    }

    /// Makes durable blocks visible, whose producers are known already.
    fn extend(&mut self, storage: &Storage, blocks: &[Block]) -> Result<(), Error> {
        let mut has_marker = false;
        let mut size = 0;
        for block in blocks {
            for batch in Batches::new(&block.bytes).flatten() {
                self.spans.open.note(&batch);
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

        // A marker can release records of any size to `read_committed`.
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
            // For fewer producers, this wraps around and so subtracts.
            storage.producers.fetch_add(self.counted_producers.wrapping_sub(counted), Relaxed);
        }
    }
}

impl Drop for PartitionLog {
    fn drop(&mut self) {
        self.storage.producers.fetch_sub(self.state.get_mut().counted_producers, Relaxed);
    }
}

/// A size as a difference of positions.
fn bytes(size: usize) -> i64 {
    size.try_into().unwrap_or(i64::MAX)
}
