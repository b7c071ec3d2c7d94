//! Runs a transaction coordinator on tokio, and writes its markers to the partitions.

use std::collections::BTreeSet;
use std::future::poll_fn;
use std::ops::Range;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;
use std::{fmt, io};

use kafka_wire::server::{Answer, Context, Handle, Reply};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString, Request};
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

use super::add::Write as Opening;
use super::coordinator::{Markers, Output, Transactions};
use super::marker::Marker;
use super::requests::{TransactionRequest, TransactionResponse};
use crate::driver::{Driver, Job, Machine, Report, Write, monotonic_now, size};
use crate::{Mark, Record, Timestamp};

/// How long a write may take before it counts as failed. The value is Kafka's default
/// `request.timeout.ms`.
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a response waits for its transaction's markers to be written.
const MARKER_PATIENCE: Duration = Duration::from_secs(2);
/// The initial and maximum backoff between attempts to write a marker.
const BACK_OFF: (Duration, Duration) = (Duration::from_millis(20), Duration::from_secs(2));

/// The interface that your broker provides to a [`TransactionService`]. Its methods must not block.
///
/// The service holds its lock while it calls any of these methods except `write_marker`.
pub trait TransactionHost: Send + Sync + 'static {
    /// Starts appending a record to `__transaction_state`. Records must be appended in call order.
    ///
    /// The write fails if this panics, or if it is not durable within 30 seconds. If an append
    /// fails, fail all later appends until the reload, so that the log has no gap.
    fn store(&self, transactional_id: &str, record: Record) -> Write;

    /// Starts appending a marker to a partition. Also report success if the partition no longer
    /// exists or rejects the marker as stale. The service retries after a failure.
    ///
    /// Fail the write if the partition exists but is not loaded. A failed or dropped write must not
    /// reach the log after a later write, because it could end the producer's next transaction.
    ///
    /// For [`OFFSETS_TOPIC`](super::OFFSETS_TOPIC), also give the marker to the group coordinator,
    /// as [`Groups::apply_marker`](crate::groups::Groups::apply_marker) describes. Fail the write
    /// if that coordinator has resigned.
    fn write_marker(&self, topic: &str, partition: i32, marker: &Marker) -> Write;

    /// Whether a topic has this partition.
    fn has_partition(&self, topic: &str, partition: i32) -> bool;

    /// Allocates a range of producer ids that have never been used. If you return an empty range,
    /// clients that need a producer id get a retriable error.
    fn producer_ids(&self) -> Range<i64>;

    /// The current time. The default starts at the system time and then advances monotonically.
    fn now(&self) -> Timestamp {
        monotonic_now()
    }
}

/// Identifies the caller that is waiting for a response from a [`TransactionService`].
#[derive(Debug)]
pub struct Waiter(Sender);

#[derive(Debug)]
enum Sender {
    Response(oneshot::Sender<TransactionResponse>),
    Verdict(oneshot::Sender<Result<(), ErrorCode>>),
}

/// A transaction coordinator that handles every [`TransactionRequest`] for a server. Clones share
/// the same coordinator.
///
/// Spawn [`run`](Self::run), which fires timers, completes writes and retries markers until they
/// are written. The service performs no authorization. To add it, check each request in your own
/// handler and then [`call`](Self::call) the service.
///
/// When a request ends a transaction, its response waits up to two seconds for the markers, so the
/// producer's next transaction rarely gets `CONCURRENT_TRANSACTIONS`.
#[derive(Clone)]
pub struct TransactionService(Arc<Driver<Hosted>>);

struct Hosted {
    transactions: Transactions<Waiter>,
    host: Arc<dyn TransactionHost>,
    /// The transactional ids whose commit or abort markers are being written.
    ending: BTreeSet<KafkaString>,
}

impl TransactionService {
    /// Wraps a coordinator and [resumes](Transactions::resume) it. Replay the stored records first.
    pub fn new(mut transactions: Transactions<Waiter>, host: impl TransactionHost) -> Self {
        transactions.resume(host.now());
        let hosted = Hosted { transactions, host: Arc::new(host), ending: BTreeSet::new() };
        Self(Arc::new(Driver::new(hosted)))
    }

    /// Advances the coordinator to the host's time, calls `change` with the coordinator and that
    /// time, and processes the outputs. Call this after your clock jumps.
    pub fn with<R>(&self, change: impl FnOnce(&mut Transactions<Waiter>, Timestamp) -> R) -> R {
        self.0.with(|hosted, now| change(&mut hosted.transactions, now))
    }

    /// Polls the pending writes on the calling thread and completes those that are ready, without
    /// waiting for [`run`](Self::run).
    ///
    /// The calling thread needs no tokio runtime, unless your host's methods or writes do. If it
    /// has a runtime, marker retries use that runtime's timers, so they must be enabled and keep
    /// running.
    pub fn flush(&self) {
        self.0.flush();
    }

    /// Makes the current coordinator resign, and resumes `transactions` in its place. Once this
    /// returns, the old coordinator starts no more marker writes. Do not call this from within the
    /// future of a `Write`.
    pub fn replace(&self, mut transactions: Transactions<Waiter>) {
        self.0.replace(|hosted| {
            transactions.resume(hosted.host.now());
            hosted.transactions = transactions;
            hosted.ending.clear();
        });
    }

    /// Fires timers and completes writes until a write to the transaction log fails, and returns
    /// that error. The coordinator has then resigned. Load a new one, pass it to
    /// [`replace`](Self::replace), and call this again.
    ///
    /// A write that timed out may still reach the log. Make sure that it can no longer do so before
    /// you load the new coordinator.
    pub async fn run(&self) -> io::Error {
        self.0.run().await
    }

    /// Submits a request of the given API `version`, and returns a future for its response.
    pub fn call(
        &self,
        request: TransactionRequest,
        version: ApiVersion,
    ) -> impl Future<Output = Result<TransactionResponse, ErrorCode>> + Send + use<> {
        let ends = match &request {
            TransactionRequest::EndTxn(request) => Some(request.transactional_id.clone()),
            TransactionRequest::InitProducerId(request) => request.transactional_id.clone(),
            _ => None,
        };
        let (sender, receiver) = oneshot::channel();
        self.submit(|Hosted { transactions, host, .. }, now| {
            let exists = |topic: &str, partition| host.has_partition(topic, partition);
            transactions.handle(now, Waiter(Sender::Response(sender)), version, request, exists);
        });

        let driver = Arc::clone(&self.0);
        async move {
            let response = receiver.await.map_err(|_| ErrorCode::NOT_COORDINATOR)?;
            if let Some(id) = ends {
                let ended =
                    driver.wait_until(|hosted| (!hosted.ending.contains(&id)).then_some(()));
                let _ = timeout(MARKER_PATIENCE, ended).await;
            }
            Ok(response)
        }
    }

    /// Verifies that each write belongs to its producer's open transaction, like
    /// [`Transactions::verify`]. Pass all partitions of a request in one call.
    pub async fn verify(&self, writes: &[Opening<'_>]) -> Vec<Result<(), ErrorCode>> {
        let mut receivers = Vec::with_capacity(writes.len());
        let tickets = writes.iter().map(|write| {
            let (sender, receiver) = oneshot::channel();
            receivers.push(receiver);
            (Waiter(Sender::Verdict(sender)), *write)
        });
        self.submit(|hosted, now| hosted.transactions.verify_all(now, tickets));

        let mut results = Vec::with_capacity(writes.len());
        for receiver in receivers {
            results.push(receiver.await.unwrap_or(Err(ErrorCode::NOT_COORDINATOR)));
        }
        results
    }

    fn submit(&self, request: impl FnOnce(&mut Hosted, Timestamp)) {
        // Abort timed-out transactions first, to spare the request a `CONCURRENT_TRANSACTIONS`
        // error.
        self.with(|_, _| ());
        self.flush();

        self.0.with(request);
        self.flush();
    }
}

impl<M> Handle<M> for TransactionService
where
    M: Request + Into<TransactionRequest> + Send + 'static,
    M::Response: TryFrom<TransactionResponse> + Send + 'static,
{
    async fn handle(&self, request: M, context: &Context) -> Reply<M::Response> {
        let response = self.call(request.into(), context.version());
        Ok(Answer::later(async {
            response.await?.try_into().map_err(|_| ErrorCode::UNKNOWN_SERVER_ERROR.into())
        }))
    }
}

impl fmt::Debug for TransactionService {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TransactionService").finish_non_exhaustive()
    }
}

impl Machine for Hosted {
    fn now(&self) -> Timestamp {
        self.host.now()
    }

    fn advance(&mut self, now: Timestamp) {
        if !self.has_resigned() && self.transactions.producer_ids().is_empty() {
            *self.transactions.producer_ids() = self.host.producer_ids();
        }
        self.transactions.advance(now);
    }

    fn deadline(&self) -> Option<Timestamp> {
        self.transactions.deadline()
    }

    fn write_timeout(&self) -> Duration {
        WRITE_TIMEOUT
    }

    fn next_job(&mut self) -> Option<Job<Self>> {
        loop {
            match self.transactions.poll()? {
                // The next coordinator recovers from the log.
                Output::Store { .. } | Output::WriteMarkers(_) if self.has_resigned() => {}
                Output::Store { transactional_id, record, mark } => {
                    let size = size(&record);
                    let write = Write::start(|| self.host.store(&transactional_id, record));
                    return Some(Job::Store(mark, size, write));
                }
                Output::WriteMarkers(markers) => {
                    self.ending.insert(markers.transactional_id.clone());
                    let host = Arc::clone(&self.host);
                    return Some(Job::Task(Box::pin(write_markers(host, markers))));
                }
                // The connection may be gone.
                Output::Answer { ticket: Waiter(Sender::Response(sender)), response } => {
                    _ = sender.send(response);
                }
                Output::Verified { ticket: Waiter(Sender::Verdict(sender)), result } => {
                    _ = sender.send(result);
                }
                Output::Answer { .. } | Output::Verified { .. } => {}
            }
        }
    }

    fn stored(&mut self, mark: Mark) {
        self.transactions.stored(mark);
    }

    fn resign(&mut self) {
        self.transactions.resign();
    }

    fn has_resigned(&self) -> bool {
        self.transactions.has_resigned
    }
}

/// Writes a marker to each partition, and retries failed writes until all succeed.
async fn write_markers(host: Arc<dyn TransactionHost>, markers: Markers) -> Report<Hosted> {
    let mut missing: Vec<_> = markers.partitions.iter().collect();
    let mut pause = BACK_OFF.0;
    loop {
        let start = |(topic, partition): &(KafkaString, i32)| {
            Write::start(|| host.write_marker(topic, *partition, &markers.marker))
        };
        let writes: Vec<_> =
            missing.drain(..).map(|partition| (partition, start(partition))).collect();
        for (partition, mut write) in writes {
            if poll_fn(|task| write.poll(task)).await.is_err() {
                missing.push(partition);
            }
        }
        if missing.is_empty() {
            break;
        }

        until_in_runtime().await;
        sleep(pause).await;
        pause = BACK_OFF.1.min(pause * 2);
    }

    Box::new(move |hosted| {
        hosted.ending.remove(&markers.transactional_id);
        hosted.transactions.markers_written(hosted.host.now(), &markers);
    })
}

/// Stays pending while `flush` polls it outside a runtime, where creating a timer would panic. It
/// needs no waker, because `flush` wakes `run` whenever it leaves a job pending.
async fn until_in_runtime() {
    poll_fn(|_| match tokio::runtime::Handle::try_current() {
        Ok(_) => Poll::Ready(()),
        Err(_) => Poll::Pending,
    })
    .await;
}
