//! The entries of a log's write queue, and their results.

use std::sync::Arc;

use kafka_coordinator::Timestamp;
use kafka_coordinator::transactions::{Arrival, Marker, Verification};
use kafka_wire::internal::ConnectionHandle;
use kafka_wire::records::ValidatedBatch;
use tokio::sync::{OwnedSemaphorePermit, oneshot};

use crate::error::Error;
use crate::log::{Generation, Handles, LogState, PartitionLog};
use crate::runtime::sync::BoxFuture;

/// The size of a transaction marker batch, in bytes.
const MARKER_BYTES: usize = 78;

/// A queued write.
pub(crate) enum Job {
    Produce(Produced),
    /// A transaction marker.
    Marker(Marker),
    /// A batch built by the broker. Its offset is assigned when it is dequeued.
    Append {
        batch: Vec<u8>,
        unless_failed_since: Option<Generation>,
        /// The queue capacity of the application's records. Journals have their own limits.
        capacity: Option<QueuePermits>,
    },
    /// Writes nothing, and completes once all earlier jobs are durable.
    Barrier {
        unless_failed_since: Option<Generation>,
    },
}

/// A batch from a producer.
pub(crate) struct Produced {
    pub(crate) batch: ValidatedBatch,
    pub(crate) verification: Option<Verification>,
    /// The queue capacity that the batch holds until it is durable.
    pub(crate) capacity: QueuePermits,
    pub(crate) origin: Origin,
    pub(crate) arrival: Arrival,
    /// Whether the response has timed out or was cancelled, and the producer's retry would duplicate
    /// the batch. A dropped receipt does not imply that: a handler may ignore the result.
    pub(crate) is_abandoned: bool,
}

/// What the write path needs to know about a batch's request.
#[derive(Clone)]
pub(crate) struct Origin {
    pub(crate) acks: Acks,
    /// The request's timeout. A `Duration` would enlarge every queue entry.
    pub(crate) timeout_ms: i32,
    pub(crate) connection: ConnectionHandle,
}

/// Who learns a batch's result.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Acks {
    /// The producer, which retries after a failure.
    Required,
    /// Nobody, because the client has set `acks=0`.
    None,
    /// The application, unless it drops the response. It has set `acks=0`, which is the default of
    /// `ProduceRequest`, in a request that does get a response.
    IfAwaited,
}

/// Reserved write queue capacity: a per-log permit and a broker-wide permit.
pub(super) type QueuePermits = [OwnedSemaphorePermit; 2];

/// A maintenance operation that is serialized with writes through the queue.
pub(super) type Maintenance =
    Box<dyn FnOnce(Arc<PartitionLog>, Handles) -> BoxFuture<'static, Result<(), Error>> + Send>;

pub(in crate::log) enum QueueEntry {
    Append(Job, Sender),
    Maintenance(Maintenance, Sender),
}

pub(super) type Sender = oneshot::Sender<Result<Appended, Error>>;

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

impl Job {
    /// Creates a journal's job from a batch builder's output. Empty output becomes a barrier.
    pub(crate) fn of_built(batch: Vec<u8>, generation: Generation) -> Self {
        let unless_failed_since = Some(generation);
        match batch.is_empty() {
            true => Self::Barrier { unless_failed_since },
            false => Self::Append { batch, unless_failed_since, capacity: None },
        }
    }

    /// Whether this is a batch with `acks=0`.
    pub(super) fn is_unacknowledged(&self) -> bool {
        matches!(self, Self::Produce(produced) if produced.origin.acks != Acks::Required)
    }

    /// The job's `acks`, or `Required` if the backlog cannot keep it. Clients do not combine
    /// idempotence with `acks=0`, so the backlog does not check sequence numbers.
    pub(super) fn backlog_acks(&self) -> Acks {
        match self {
            Self::Produce(produced)
                if produced.batch.producer_id() < 0 && !produced.is_abandoned =>
            {
                produced.origin.acks
            }
            _ => Acks::Required,
        }
    }

    pub(super) fn size(&self) -> usize {
        match self {
            Self::Produce(produced) => produced.batch.size(),
            Self::Marker(_) => MARKER_BYTES,
            Self::Append { batch, .. } => batch.len(),
            Self::Barrier { .. } => 0,
        }
    }
}

impl QueueEntry {
    pub(super) fn complete(self, result: Result<Appended, Error>) {
        let (Self::Append(_, sender) | Self::Maintenance(_, sender)) = self;
        let _ = sender.send(result);
    }
}

impl Acks {
    /// Whether nobody would see a failure, so that the log must keep the batch and retry it.
    pub(super) fn needs_backlog(self, sender: &Sender) -> bool {
        self == Self::None || (self == Self::IfAwaited && sender.is_closed())
    }
}

impl LogState {
    /// Adds an entry to the back of the queue, and returns its number.
    pub(super) fn enqueue(&mut self, entry: QueueEntry) -> u64 {
        self.queue.push_back(entry);
        self.enqueued += 1;
        self.enqueued
    }

    /// Prevents a producer's later batches from overtaking a rejected batch.
    pub(super) fn postpone(&mut self, job: &Job, now: Timestamp) {
        if let Job::Produce(produced) = job {
            self.producers.postpone(&produced.batch, now);
        }
    }

    pub(super) fn appended(&self, offset: i64, max_timestamp: Timestamp) -> Appended {
        Appended {
            offset,
            max_timestamp,
            is_duplicate: false,
            log_start: self.start.offset,
            generation: self.generation,
        }
    }
}
