//! Tracks the log reads of one Fetch or ShareFetch request, and decides how long to wait for them.
//!
//! A request runs in rounds. Each round starts or joins reads, waits, and collects the completed
//! ones. If there is not enough data, the request waits for an append or a pending read and starts
//! another round.

use std::collections::BTreeMap;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use tokio::select;
use tokio::time::{Instant, sleep_until, timeout_at};

use crate::error::Error;
use crate::log::single_flight::{AppendedBytes, Read, ReadId, SharedRead};
use crate::log::{PartitionLog, ReadBatches, ReadRequest};
use crate::runtime::clock::duration;

/// How long a fetch waits for one partition's read. After this time, the read counts as slow, and
/// the fetch can respond with the other partitions' records.
pub(super) const SLOW_READ_THRESHOLD: Duration = Duration::from_millis(500);
/// The upper limit on `max_wait_ms`.
const MAX_WAIT: Duration = Duration::from_secs(60);

pub(super) struct FetchReads {
    began: Instant,
    /// When the request's `max_wait_ms` expires.
    pub(super) deadline: Instant,
    round_began: Instant,
    /// Counts the bytes appended to the requested partitions since the round began. Counting starts
    /// before the reads, so that an append between reading and waiting still wakes the request.
    pub(super) appended: Arc<AppendedBytes>,
    /// The remaining response budget, in bytes.
    budget: usize,
    /// The total number of bytes requested by this round's pending store reads. Reads that have
    /// exceeded the slow-read threshold are not counted.
    expected: usize,
    /// Whether a read in this round has already returned records.
    has_records: bool,
    /// The remaining budget for reading oversized batches ahead into the cache, in bytes.
    read_ahead: usize,
    /// This round's reads whose results have not been taken.
    running: BTreeMap<ReadId, Arc<SharedRead>>,
    /// Reads from the previous round. They are kept so that this round can reuse their results,
    /// which may not be in the cache.
    earlier: BTreeMap<ReadId, Arc<SharedRead>>,
}

impl FetchReads {
    pub(super) fn new(max_wait_ms: i32) -> Self {
        let started_at = Instant::now();
        Self {
            began: started_at,
            deadline: started_at + duration(max_wait_ms).min(MAX_WAIT),
            round_began: started_at,
            appended: Arc::new(AppendedBytes::new(0)),
            budget: 0,
            expected: 0,
            has_records: false,
            read_ahead: 0,
            running: BTreeMap::new(),
            earlier: BTreeMap::new(),
        }
    }

    /// Starts a round with a response budget of `budget` record bytes.
    pub(super) fn begin_round(&mut self, budget: usize) {
        self.round_began = Instant::now();
        self.appended = Arc::new(AppendedBytes::new(0));
        self.budget = budget;
        self.expected = 0;
        self.has_records = false;
        // A small fraction, so that the cache can hold the read-ahead of several consumers.
        self.read_ahead = budget / 8;
        self.earlier = std::mem::take(&mut self.running);
    }

    /// Returns whether a Fetch should skip reading a partition for now, because the batch at
    /// `offset` is oversized: larger than the partition's size limit, `limit`.
    ///
    /// Only the first batch of a response may exceed its partition's limit (KIP-74), so any other
    /// oversized batch would be read and then discarded. A batch that follows a known oversized
    /// batch is probably oversized too. It is read ahead into the cache only while the read-ahead
    /// budget lasts.
    pub(super) fn defer_oversized(
        &mut self,
        log: &PartitionLog,
        offset: i64,
        limit: usize,
    ) -> bool {
        if !self.has_records && self.expected == 0 {
            return false;
        }
        let Some(batch) = log.oversized_batch(offset).filter(|batch| batch.size > limit) else {
            return false;
        };
        let is_wasted = batch.offsets.contains(&offset) || self.read_ahead == 0;
        self.read_ahead = self.read_ahead.saturating_sub(batch.size);
        is_wasted && !log.is_cached(offset)
    }

    /// Starts a read of `log`, or joins an identical read that is in progress. The read is limited
    /// to the remaining response budget. If no budget remains, this only opens the log.
    pub(super) fn start(&mut self, log: &Arc<PartitionLog>, mut read_request: ReadRequest) -> Read {
        // Request at most one response's worth of data from the store. Cache hits are exempt.
        let is_free = self.expected == 0 || log.is_cached(read_request.offset);
        let budget = if is_free { self.budget } else { self.budget.saturating_sub(self.expected) };
        read_request.max_bytes = read_request.max_bytes.min(budget);

        let read = match self.earlier.remove(&log.read_id(&read_request)) {
            Some(read) => Read::Shared(read),
            None if read_request.max_bytes > 0 => log.start_read(read_request),
            None if log.loaded().is_ok() => Read::Done(Ok(ReadBatches::none(read_request.offset))),
            None => log.start_read(ReadRequest::OPEN),
        };
        if let Some(Ok(batches)) = read.result()
            && batches.has_records
        {
            self.has_records = true;
            self.budget -= batches.size().min(read_request.max_bytes);
        }
        if let Read::Shared(shared) = &read {
            self.running.insert(shared.id.clone(), Arc::clone(shared));
            if shared.result().is_none() && shared.began + SLOW_READ_THRESHOLD > self.round_began {
                self.expected += read_request.max_bytes;
            }
        }
        read
    }

    /// Waits until every read has either completed or run for longer than [`SLOW_READ_THRESHOLD`].
    /// The total wait in one round is also limited to that threshold.
    pub(super) async fn wait(&self) {
        for read in self.running.values() {
            let slow_at = read.began.min(self.round_began) + SLOW_READ_THRESHOLD;
            if read.result().is_none() && Instant::now() < slow_at {
                // Boxed to keep the future small for cache hits.
                let _ = Box::pin(timeout_at(slow_at, read.wait())).await;
            }
        }
    }

    /// Takes the result of a read, or returns `None` if it is still pending.
    pub(super) fn take(&mut self, read: Read) -> Option<Result<ReadBatches, Error>> {
        match read {
            Read::Done(result) => Some(result),
            Read::Shared(read) => {
                let result = read.result()?.clone();
                self.running.remove(&read.id);
                Some(result)
            }
        }
    }

    /// Whether the response is empty (`bytes` is 0) but a pending read may still fill it.
    pub(super) fn may_fill(&self, bytes: usize) -> bool {
        bytes == 0 && !self.running.is_empty()
    }

    /// When the oldest pending read began.
    pub(super) fn pending_since(&self) -> Option<Instant> {
        self.running.values().map(|read| read.began).min()
    }

    /// Returns the deadline for a response that contains `bytes` of records so far.
    ///
    /// An empty response waits for pending reads even if `max_wait_ms` is 0. Otherwise, a client
    /// with that setting could fetch only cached records.
    pub(super) fn end(&self, bytes: usize) -> Instant {
        match self.may_fill(bytes) {
            true => self.deadline.max(self.began + SLOW_READ_THRESHOLD),
            false => self.deadline,
        }
    }

    /// Waits until `missing` bytes are appended, a read completes, or `end` is reached.
    pub(super) async fn wait_for_data(&mut self, missing: usize, end: Instant) {
        self.earlier.clear();
        let mut reads: Vec<_> = self.running.values().map(|read| Box::pin(read.wait())).collect();
        let any_read = poll_fn(|task| {
            let has_ended = reads.iter_mut().any(|read| read.as_mut().poll(task).is_ready());
            if has_ended { Poll::Ready(()) } else { Poll::Pending }
        });
        select! {
            biased;
            _ = self.appended.acquire_many(missing.try_into().unwrap_or(u32::MAX)) => {}
            () = any_read => {}
            () = sleep_until(end) => {}
        }
    }
}
