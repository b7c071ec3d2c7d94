//! The reads that one Fetch or ShareFetch has started or joined, and how long it waits for them.
//!
//! A request works in rounds. It starts reads, waits for them, and takes what has arrived. If that is
//! too little, it waits for news, and begins the next round.

use std::collections::BTreeMap;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use tokio::select;
use tokio::time::{Instant, sleep_until, timeout_at};

use crate::error::Error;
use crate::log::readers::{AppendedBytes, Read, ReadId, SharedRead};
use crate::log::{PartitionLog, ReadBatches, Wanted};
use crate::runtime::clock::duration;

/// A read that is older than this is late. It holds up no other partition.
const PATIENCE: Duration = Duration::from_millis(500);
/// The longest wait, whatever a client requests.
const LONGEST: Duration = Duration::from_secs(60);

pub(super) struct Reads {
    began: Instant,
    /// When the request's `max_wait_ms` ends.
    pub(super) deadline: Instant,
    round_began: Instant,
    /// Counts from the start of the round, so that nothing is missed between reading and waiting.
    pub(super) appended: Arc<AppendedBytes>,
    /// The bytes of the answer that no records have taken yet.
    room: usize,
    /// The bytes that this round expects from the store. Late reads do not count.
    expected: usize,
    /// This round's reads whose results have not been taken.
    running: BTreeMap<ReadId, Arc<SharedRead>>,
    /// The same of the last round. The cache may not have their blocks.
    earlier: BTreeMap<ReadId, Arc<SharedRead>>,
}

impl Reads {
    pub(super) fn new(max_wait_ms: i32) -> Self {
        let began = Instant::now();
        Self {
            began,
            deadline: began + duration(max_wait_ms).min(LONGEST),
            round_began: began,
            appended: Arc::new(AppendedBytes::new(0)),
            room: 0,
            expected: 0,
            running: BTreeMap::new(),
            earlier: BTreeMap::new(),
        }
    }

    /// Begins a round for an answer with up to `room` bytes of records.
    pub(super) fn begin_round(&mut self, room: usize) {
        self.round_began = Instant::now();
        self.appended = Arc::new(AppendedBytes::new(0));
        self.room = room;
        self.expected = 0;
        self.earlier = std::mem::take(&mut self.running);
    }

    /// Starts or joins a read, of as many bytes as the answer has room for. Without room, it only opens
    /// the log.
    pub(super) fn start(&mut self, log: &Arc<PartitionLog>, mut wanted: Wanted) -> Read {
        // The store is not asked for more than one answer holds, but cached records cost it nothing.
        let is_free = self.expected == 0 || log.is_cached(wanted.offset);
        let room = if is_free { self.room } else { self.room.saturating_sub(self.expected) };
        wanted.max_bytes = wanted.max_bytes.min(room);

        let read = match self.earlier.remove(&log.read_id(&wanted)) {
            Some(read) => Read::Shared(read),
            None if wanted.max_bytes > 0 => log.start_read(wanted),
            None if log.loaded().is_ok() => Read::Done(Ok(ReadBatches::none(wanted.offset))),
            None => log.start_read(Wanted::OPEN),
        };
        if let Some(Ok(batches)) = read.result() {
            self.room -= batches.size().min(wanted.max_bytes);
        }
        if let Read::Shared(shared) = &read {
            self.running.insert(shared.id.clone(), Arc::clone(shared));
            if shared.result().is_none() && shared.began + PATIENCE > self.round_began {
                self.expected += wanted.max_bytes;
            }
        }
        read
    }

    /// Waits until each read has ended or is late, and at most [`PATIENCE`] in each round.
    pub(super) async fn wait(&self) {
        for read in self.running.values() {
            let late = read.began.min(self.round_began) + PATIENCE;
            if read.result().is_none() && Instant::now() < late {
                // Boxed, so that a fetch from the cache has a small future.
                let _ = Box::pin(timeout_at(late, read.wait())).await;
            }
        }
    }

    /// The result of a read; `None` if it has not ended.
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

    /// Whether an answer with `bytes` of records is empty although a read may still bring some.
    pub(super) fn may_fill(&self, bytes: usize) -> bool {
        bytes == 0 && !self.running.is_empty()
    }

    /// How long an answer with `bytes` of records waits for more. Even a client that does not want to
    /// wait must be there when a late read ends, or it would depend on the cache.
    pub(super) fn end(&self, bytes: usize) -> Instant {
        match self.may_fill(bytes) {
            true => self.deadline.max(self.began + PATIENCE),
            false => self.deadline,
        }
    }

    /// Waits until `missing` bytes are appended, until a read ends, or until `end`.
    pub(super) async fn wait_for_news(&mut self, missing: usize, end: Instant) {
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
