//! Group commit: a log's write queue, and the driver that keeps one write in flight at a time.

use std::sync::Arc;

use kafka_coordinator::Timestamp;
use kafka_coordinator::transactions::{Checked, Marker, Verification};
use kafka_wire::ErrorCode;
use kafka_wire::records::{RecordBatch, RecordBatchMut, ValidatedBatch};
use tokio::sync::oneshot::error::TryRecvError;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};
use tokio::time::sleep;

use super::{Generation, Handles, Health, LogState, PartitionLog};
use crate::error::{Error, ErrorKind};
use crate::log::batches::{encode_error, into_exact_bytes};
use crate::runtime::sync::{BoxFuture, back_off, catch_panic_async, start};
use crate::store::Block;

/// The maximum size of one store append in bytes, unless a single batch is larger.
const MAX_APPEND: usize = 8 << 20;
/// The maximum size of a block in bytes, unless a single batch is larger.
const MAX_BLOCK: usize = 256 << 10;
/// The size of a transaction marker batch, in bytes.
const MARKER_BYTES: usize = 78;
/// The error for a batch that looks like a retry, although the original's transaction has ended.
/// librdkafka and KafkaJS send new records like this after an abort, so acknowledging the batch
/// would lose them. This code makes librdkafka abort and bump its epoch, whereas
/// `OUT_OF_ORDER_SEQUENCE_NUMBER` is fatal to it.
const REUSED_SEQUENCE: ErrorKind = ErrorKind::Refused(ErrorCode::UNKNOWN_PRODUCER_ID);

/// A queued write.
pub(crate) enum Job {
    /// A batch from a producer. The job holds its reserved queue capacity until the batch is
    /// durable.
    Produce { batch: ValidatedBatch, verification: Option<Verification>, capacity: QueuePermits },
    /// A transaction marker.
    Marker(Marker),
    /// A batch built by the broker. Its offset is assigned when it is dequeued.
    Append { batch: Vec<u8>, unless_failed_since: Option<Generation> },
    /// Writes nothing, and completes once all earlier jobs are durable.
    Barrier { unless_failed_since: Option<Generation> },
}

/// Reserved write queue capacity: a per-log permit and a broker-wide permit.
pub(crate) type QueuePermits = [OwnedSemaphorePermit; 2];

/// A maintenance operation that is serialized with writes through the queue.
pub(super) type Maintenance =
    Box<dyn FnOnce(Arc<PartitionLog>, Handles) -> BoxFuture<'static, Result<(), Error>> + Send>;

pub(super) enum QueueEntry {
    Append(Job, Sender),
    Maintenance(Maintenance, Sender),
}

type Sender = oneshot::Sender<Result<Appended, Error>>;

/// The result of an append. If the batch was a duplicate, the offset and timestamp are those of the
/// original batch.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Appended {
    pub(crate) offset: i64,
    pub(crate) max_timestamp: Timestamp,
    pub(crate) is_duplicate: bool,
    pub(crate) log_start: i64,
    pub(crate) generation: Generation,
}

/// A handle for awaiting the result of a queued operation.
pub(crate) struct Receipt {
    pub(crate) log: Arc<PartitionLog>,
    result: oneshot::Receiver<Result<Appended, Error>>,
}

/// Fails the log, as a store timeout does, if a runtime shuts down and drops the log's driver.
struct DriverGuard<'a> {
    log: &'a Arc<PartitionLog>,
    has_finished: bool,
}

enum Step {
    Recover,
    Write(Handles, GroupCommit),
    Maintenance(Handles, Maintenance, Sender),
}

/// The queued jobs combined into one append.
#[derive(Default)]
struct GroupCommit {
    blocks: Vec<Block>,
    /// The index entries for earlier appends, which are written concurrently with `blocks`.
    entries: Vec<Block>,
    /// The transactional offset commit batches in this append. The broker builds these batches
    /// itself, so they skip the check that updates the producer state. They are applied to the
    /// producer state after the write instead.
    unchecked: Vec<Vec<u8>>,
    answers: Vec<(Sender, Result<Appended, Error>, Option<QueuePermits>)>,
}

impl PartitionLog {
    /// Reserves queue capacity for `size` bytes if it is available immediately.
    pub(crate) fn try_reserve_queue(&self, size: usize) -> Option<QueuePermits> {
        let [(per_log, log_permits), (global, global_permits)] = self.permits(size);
        Some([
            per_log.try_acquire_many_owned(log_permits).ok()?,
            global.try_acquire_many_owned(global_permits).ok()?,
        ])
    }

    /// Reserves queue capacity for `size` bytes, waiting if necessary.
    pub(crate) async fn reserve_queue(&self, size: usize) -> Option<QueuePermits> {
        let [(per_log, log_permits), (global, global_permits)] = self.permits(size);
        Some([
            per_log.acquire_many_owned(log_permits).await.ok()?,
            global.acquire_many_owned(global_permits).await.ok()?,
        ])
    }

    fn permits(&self, size: usize) -> [(Arc<Semaphore>, u32); 2] {
        let limits = &self.storage.limits;
        let bounds = [
            (&self.queue_capacity, limits.max_waiting_bytes_per_log),
            (&self.storage.queue_capacity, limits.max_waiting_bytes),
        ];
        // A batch that exceeds a limit takes all permits, so it waits for an empty queue.
        bounds.map(|(capacity, limit)| {
            (Arc::clone(capacity), size.min(limit).try_into().unwrap_or(u32::MAX))
        })
    }

    /// Enqueues a job, which fixes its order in the log. This does not call the store, so the
    /// caller may hold a lock. Call [`drive`](Self::drive) or [`Receipt::wait`] to start the write.
    pub(crate) fn push(self: &Arc<Self>, job: Job) -> Receipt {
        self.enqueue(|sender| QueueEntry::Append(job, sender))
    }

    /// Waits until the log is open and earlier writes have completed. Returns the log end offset
    /// and generation.
    pub(crate) async fn settle(self: &Arc<Self>) -> Result<Appended, Error> {
        self.run_maintenance(Box::new(|_, _| Box::pin(async { Ok(()) }))).await
    }

    pub(super) async fn run_maintenance(
        self: &Arc<Self>,
        work: Maintenance,
    ) -> Result<Appended, Error> {
        self.enqueue(|sender| QueueEntry::Maintenance(work, sender)).wait().await
    }

    /// Runs a maintenance operation ahead of all queued writes, so that it is not rejected if one
    /// of them fails.
    pub(super) async fn run_maintenance_first(
        self: &Arc<Self>,
        work: Maintenance,
    ) -> Result<Appended, Error> {
        let (sender, result) = oneshot::channel();
        self.state().queue.push_front(QueueEntry::Maintenance(work, sender));
        Receipt { log: Arc::clone(self), result }.wait().await
    }

    fn enqueue(self: &Arc<Self>, entry: impl FnOnce(Sender) -> QueueEntry) -> Receipt {
        let (sender, result) = oneshot::channel();
        self.state().queue.push_back(entry(sender));
        Receipt { log: Arc::clone(self), result }
    }

    /// Starts the driver, the task that processes this log's write queue, unless it is already
    /// running. The driver runs on the current thread until it first has to wait for the store.
    pub(crate) fn drive(self: &Arc<Self>) {
        let mut state = self.state();
        if !state.is_driven && (!state.queue.is_empty() || state.must_reopen()) {
            state.is_driven = true;
            drop(state);
            start(Arc::clone(self).run());
        }
    }

    async fn run(self: Arc<Self>) {
        let mut guard = DriverGuard { log: &self, has_finished: false };
        let result = catch_panic_async(self.take_steps()).await;
        guard.has_finished = true;

        if let Err(message) = result {
            let task = format!("the driver of the log {}", self.name);
            let error = self.storage.stop_after_panic(task, &message);
            let mut state = self.state();
            state.fail_queued(&error, 0);
            state.is_driven = false;
        }
    }

    async fn take_steps(self: &Arc<Self>) {
        while let Some(step) = self.next_step() {
            let result = match step {
                // Boxed to keep the future small for appends.
                Step::Recover => Box::pin(self.recover()).await,
                Step::Write(handles, gathered) => self.write(&handles, gathered).await,
                Step::Maintenance(handles, work, sender) => {
                    let result = work(Arc::clone(self), handles).await;
                    let mut state = self.state();
                    if result.is_ok() {
                        state.failures = 0;
                    }
                    let _ =
                        sender.send(result.clone().map(|()| state.appended(state.end.offset, -1)));
                    result
                }
            };
            if let Err(error) = result {
                let pause = self.fail(&error);
                if !pause.is_zero() {
                    Box::pin(sleep(pause)).await;
                }
            }
        }
    }

    fn next_step(&self) -> Option<Step> {
        let mut state = self.state();
        let ended = match state.health {
            Health::Closed => Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION.into()),
            _ => self.storage.check_running(),
        };
        let has_work = !state.queue.is_empty() || !state.unwritten_entries().is_empty();

        let step = match (ended, state.health, &state.handles) {
            (Err(error), ..) => {
                state.fail_queued(&error, 0);
                None
            }
            (_, Health::Writable, Some(handles)) if has_work => {
                let handles = handles.clone();
                Some(match state.queue.pop_front() {
                    Some(QueueEntry::Maintenance(work, sender)) => {
                        Step::Maintenance(handles, work, sender)
                    }
                    first => Step::Write(handles, self.gather(&mut state, first)),
                })
            }
            (_, Health::Unopened, _) if !state.queue.is_empty() || state.must_reopen() => {
                Some(Step::Recover)
            }
            _ => None,
        };
        state.is_driven = step.is_some();
        step
    }

    /// Combines queued jobs, starting with `first`, into one append. Each job is validated and
    /// assigned its offsets.
    fn gather(&self, state: &mut LogState, mut first: Option<QueueEntry>) -> GroupCommit {
        let mut gathered =
            GroupCommit { entries: state.unwritten_entries().into(), ..GroupCommit::default() };
        let mut block =
            OpenBlock { offsets: state.end.offset..state.end.offset, bytes: Vec::new() };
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
            let (result, capacity) =
                self.stage(state, job, &sender, &mut block, &mut gathered.unchecked);
            gathered.answers.push((sender, result, capacity));
        }
        gathered.blocks.extend(block.finish());

        let was_writing = std::mem::replace(&mut state.is_writing, true);
        assert!(!was_writing, "a log must have at most one write in flight");
        gathered
    }

    /// Adds a job's batch to `block`, unless it is rejected or is a duplicate.
    fn stage(
        &self,
        state: &mut LogState,
        job: Job,
        sender: &Sender,
        block: &mut OpenBlock,
        unchecked: &mut Vec<Vec<u8>>,
    ) -> (Result<Appended, Error>, Option<QueuePermits>) {
        if let Err(error) = state.corruption.check_writable() {
            state.postpone(&job, self.storage.clock.wall());
            return (Err(error), None);
        }

        let offset = block.offsets.end;
        let epoch = state.epochs.current();
        match job {
            Job::Produce { mut batch, verification, capacity } => {
                let checked = state.producers.check(&batch, offset, verification);
                // `check` holds a batch back only once. If the request has timed out, the producer
                // never sees that error, so its retry must be held back too.
                if checked == Err(ErrorCode::NOT_LEADER_OR_FOLLOWER) && sender.is_closed() {
                    state.producers.postpone(&batch, self.storage.clock.wall());
                }
                if let Ok(Checked::Repeated { base_offset, .. }) = checked
                    && batch.is_transactional()
                    && self.storage.tuning.rejects_reused_sequences
                    && !state.producers.is_in_open_transaction(batch.producer_id(), base_offset)
                {
                    return (Err(reused_sequence(&batch)), Some(capacity));
                }
                let result = checked.map_err(Error::from).map(|checked| match checked {
                    Checked::Next => {
                        block.offsets.end = batch.set_base_offset(offset);
                        batch.set_partition_leader_epoch(epoch);
                        batch.put(&mut block.bytes);
                        state.appended(offset, batch.max_timestamp())
                    }
                    // Respond only after this append, because it may contain the original batch.
                    Checked::Repeated { base_offset, max_timestamp, .. } => Appended {
                        is_duplicate: true,
                        ..state.appended(base_offset, max_timestamp)
                    },
                });
                (result, Some(capacity))
            }
            Job::Marker(marker) => {
                let now = self.storage.clock.wall();
                let result =
                    marker.to_batch(offset, epoch, now).map_err(encode_error).and_then(|batch| {
                        state.producers.check_marker(&marker, offset, now)?;
                        block.offsets.end += 1;
                        block.bytes.extend_from_slice(&batch);
                        Ok(state.appended(offset, now))
                    });
                (result, None)
            }
            Job::Append { unless_failed_since: Some(generation), .. }
            | Job::Barrier { unless_failed_since: Some(generation) }
                if generation != state.generation =>
            {
                (Err(Error::new(ErrorKind::Store, "an earlier write to this log failed")), None)
            }
            Job::Append { batch: mut bytes, .. } => {
                let Ok(mut batch) = RecordBatchMut::from_slice(&mut bytes) else {
                    return (Err(ErrorCode::CORRUPT_MESSAGE.into()), None);
                };
                batch.set_base_offset(offset);
                batch.set_partition_leader_epoch(epoch);
                let batch = batch.as_batch();
                block.offsets.end = batch.last_offset() + 1;
                block.bytes.extend_from_slice(batch.as_bytes());

                if batch.is_transactional() {
                    unchecked.push(bytes);
                }
                (Ok(state.appended(offset, -1)), None)
            }
            Job::Barrier { .. } => (Ok(state.appended(offset, -1)), None),
        }
    }

    /// Appends a group commit to the store, and makes its records visible to clients once they are
    /// durable.
    async fn write(&self, handles: &Handles, gathered: GroupCommit) -> Result<(), Error> {
        let GroupCommit { blocks, entries, unchecked, answers } = gathered;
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

        for (sender, result, _capacity) in answers {
            if let Err(error) = &result {
                self.report_rejection(error);
            }
            let result = match result {
                // The retry of a durable batch succeeds even if this append has failed. It was not
                // staged, so a failure would not hold back the producer's later batches.
                Ok(batch) if batch.is_duplicate && batch.offset < durable_end => Ok(batch),
                result => stored.clone().and(result),
            };
            // The receiver may have been dropped.
            let _ = sender.send(result);
        }
        stored.and(indexed)
    }

    fn report_rejection(&self, error: &Error) {
        let monitor = &self.storage.monitor;
        monitor.failed(&self.name, error);
        if error.kind() == REUSED_SEQUENCE
            && let Some((topic, partition)) = monitor.owner(&self.name)
        {
            let message = "rejected a batch that reuses the sequence numbers of an ended transaction; \
                           with librdkafka or KafkaJS, create a new producer after aborting \
                           unacknowledged records";
            monitor.warn(message, &format!("{topic}-{partition}"), error);
        }
    }

    /// Handles a failed step. Returns the backoff before the next attempt.
    fn fail(&self, error: &Error) -> std::time::Duration {
        self.storage.monitor.failed(&self.name, error);
        let now = self.storage.clock.wall();
        let mut state = self.state();
        state.fail(error, now);
        state.failures += 1;
        back_off(state.failures)
    }
}

impl Drop for DriverGuard<'_> {
    fn drop(&mut self) {
        if self.has_finished {
            return;
        }
        let storage = &self.log.storage;
        let error = Error::task_dropped();
        let now = storage.clock.wall();

        let mut state = self.log.state();
        if state.health != Health::Writable && !self.log.name.is_metadata() {
            storage.mark_open_in_doubt();
        }
        state.fail(&error, now);
        // The driver may have been replacing blocks.
        state.readers.forget_reads();
        state.is_writing = false;
        state.is_driven = false;
        drop(state);

        let log = Arc::clone(self.log);
        storage.restart_task(move || {
            log.storage.monitor.warn("log operation interrupted", log.name.as_str(), error);
            log.drive();
        });
    }
}

fn reused_sequence(batch: &ValidatedBatch) -> Error {
    let (id, sequence) = (batch.producer_id(), batch.base_sequence());
    Error::new(REUSED_SEQUENCE, format!("producer {id} reused sequence number {sequence}"))
}

async fn both<A, B>(first: impl Future<Output = A>, second: impl Future<Output = B>) -> (A, B) {
    tokio::join!(first, second)
}

/// A block being built.
struct OpenBlock {
    offsets: std::ops::Range<i64>,
    bytes: Vec<u8>,
}

impl OpenBlock {
    /// Takes the block, unless it is empty, and starts the next.
    fn finish(&mut self) -> Option<Block> {
        let bytes = std::mem::take(&mut self.bytes);
        let offsets = self.offsets.clone();
        self.offsets.start = offsets.end;
        (!bytes.is_empty()).then(|| Block { offsets, bytes: into_exact_bytes(bytes) })
    }
}

impl LogState {
    /// Whether the log has failed and must be reopened, even if no write is queued. Reopening
    /// immediately reveals whether a failed write was stored, and whether the log has been fenced.
    fn must_reopen(&self) -> bool {
        self.health == Health::Unopened && self.handles.is_some()
    }

    /// Returns the index entries to store with the next write. While corruption makes the producer
    /// state unreliable, no entries are returned.
    fn unwritten_entries(&self) -> &[Block] {
        if self.corruption.check_writable().is_ok() { &self.spans.unwritten } else { &[] }
    }

    /// Prevents a producer's later batches from overtaking a rejected batch.
    fn postpone(&mut self, job: &Job, now: Timestamp) {
        if let Job::Produce { batch, .. } = job {
            self.producers.postpone(batch, now);
        }
    }

    fn appended(&self, offset: i64, max_timestamp: Timestamp) -> Appended {
        Appended {
            offset,
            max_timestamp,
            is_duplicate: false,
            log_start: self.start.offset,
            generation: self.generation,
        }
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

    /// Marks the log for reopening and fails all queued jobs.
    fn fail(&mut self, error: &Error, now: Timestamp) {
        self.producers.roll_back(now);
        self.fail_queued(error, now);

        if self.health == Health::Writable {
            self.health = Health::Unopened;
        }
        self.generation += 1;
    }

    fn fail_queued(&mut self, error: &Error, now: Timestamp) {
        for entry in std::mem::take(&mut self.queue) {
            if let QueueEntry::Append(job, _) = &entry {
                self.postpone(job, now);
            }
            let (QueueEntry::Append(_, sender) | QueueEntry::Maintenance(_, sender)) = entry;
            let _ = sender.send(Err(error.clone()));
        }
    }
}

impl Job {
    /// Creates a job from a batch builder's output. Empty output becomes a barrier.
    pub(crate) fn of_built(batch: Vec<u8>, unless_failed_since: Option<Generation>) -> Self {
        match batch.is_empty() {
            true => Self::Barrier { unless_failed_since },
            false => Self::Append { batch, unless_failed_since },
        }
    }

    fn size(&self) -> usize {
        match self {
            Self::Produce { batch, .. } => batch.size(),
            Self::Marker(_) => MARKER_BYTES,
            Self::Append { batch, .. } => batch.len(),
            Self::Barrier { .. } => 0,
        }
    }
}

impl Receipt {
    /// Takes the result if it is ready.
    pub(crate) fn take(&mut self) -> Option<Result<Appended, Error>> {
        match self.result.try_recv() {
            Ok(result) => Some(result),
            Err(TryRecvError::Empty) => None,
            Err(TryRecvError::Closed) => Some(Err(self.driver_error())),
        }
    }

    pub(crate) async fn wait(mut self) -> Result<Appended, Error> {
        self.log.drive();
        (&mut self.result).await.unwrap_or_else(|_| Err(self.driver_error()))
    }

    /// The error for an operation whose driver panicked or was dropped.
    fn driver_error(&self) -> Error {
        self.log.storage.check_running().err().unwrap_or_else(Error::task_dropped)
    }
}
