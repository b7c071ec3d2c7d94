//! Serves a transaction coordinator on tokio, and carries its markers to the partitions.

use std::collections::BTreeSet;
use std::future::poll_fn;
use std::ops::Range;
use std::sync::Arc;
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
use crate::driver::{Driver, Job, Machine, Report, Write, size, steady_now};
use crate::{Mark, Record, Timestamp};

/// How long a write may take: Kafka's `request.timeout.ms`.
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long an answer waits for the markers of its transaction.
const MARKER_PATIENCE: Duration = Duration::from_secs(2);
/// The first and the longest pause before a marker is written again.
const BACK_OFF: (Duration, Duration) = (Duration::from_millis(20), Duration::from_secs(2));

/// What a [`TransactionService`] needs from your broker. The functions must not block.
///
/// The service holds its lock while it calls them, except for `write_marker`.
pub trait TransactionHost: Send + Sync + 'static {
    /// Starts to append the record of an id to `__transaction_state`, after all earlier ones.
    ///
    /// The write fails if this panics, or if it is not durable within 30 seconds.
    fn store(&self, transactional_id: &str, record: Record) -> Write;

    /// Starts to append a marker to a partition. Report success too if the partition is gone, or if
    /// it refuses the marker as outdated. After a failure, the service calls this again.
    ///
    /// For [`OFFSETS_TOPIC`](super::OFFSETS_TOPIC), also give the marker to the group coordinator.
    fn write_marker(&self, topic: &str, partition: i32, marker: &Marker) -> Write;

    /// Whether a topic has this partition.
    fn has_partition(&self, topic: &str, partition: i32) -> bool;

    /// More producer ids, which nobody has or had. While the range is empty, clients try again.
    fn producer_ids(&self) -> Range<i64>;

    /// The time. By default, it starts at the system's time, and then ignores steps of that clock.
    fn now(&self) -> Timestamp {
        steady_now()
    }
}

/// The ticket of a request in a [`TransactionService`].
#[derive(Debug)]
pub struct Waiter(Sender);

#[derive(Debug)]
enum Sender {
    Response(oneshot::Sender<TransactionResponse>),
    Verdict(oneshot::Sender<Result<(), ErrorCode>>),
}

/// A transaction coordinator that handles every [`TransactionRequest`] for a server. Clones share it.
///
/// Spawn [`run`](Self::run), which fires the timers, completes the writes and repeats markers until
/// they are written. The service answers everybody: to authorize a request, check it in a handler of
/// your own and then [`call`](Self::call) the service.
///
/// An answer that ends a transaction waits up to two seconds for its markers. So the producer's next
/// transaction rarely meets `CONCURRENT_TRANSACTIONS`.
#[derive(Clone)]
pub struct TransactionService(Arc<Driver<Hosted>>);

struct Hosted {
    transactions: Transactions<Waiter>,
    host: Arc<dyn TransactionHost>,
    /// The ids whose markers are being written.
    ending: BTreeSet<KafkaString>,
}

impl TransactionService {
    /// Serves a coordinator into which you have replayed the stored records, and
    /// [resumes](Transactions::resume) it.
    pub fn new(mut transactions: Transactions<Waiter>, host: impl TransactionHost) -> Self {
        transactions.resume(host.now());
        let hosted = Hosted { transactions, host: Arc::new(host), ending: BTreeSet::new() };
        Self(Arc::new(Driver::new(hosted)))
    }

    /// Advances the coordinator to the host's time, calls `change` with both, and carries out the
    /// outputs. Call it after your clock has jumped.
    pub fn with<R>(&self, change: impl FnOnce(&mut Transactions<Waiter>, Timestamp) -> R) -> R {
        self.0.with(|hosted, now| change(&mut hosted.transactions, now))
    }

    /// Completes the writes that are ready, on this thread, without waiting for [`run`](Self::run).
    pub fn flush(&self) {
        self.0.flush();
    }

    /// Makes the coordinator resign, and resumes one that you have loaded instead. Once this
    /// returns, the old one starts no further marker. Do not call this from the future of a write.
    pub fn replace(&self, mut transactions: Transactions<Waiter>) {
        self.0.replace(|hosted| {
            transactions.resume(hosted.host.now());
            hosted.transactions = transactions;
            hosted.ending.clear();
        });
    }

    /// Fires timers and completes writes until a write of its own log fails, and returns that error.
    /// The coordinator has then resigned: load a new one, [`replace`](Self::replace) it, and call
    /// this again.
    ///
    /// A write that has timed out may still land. Make sure that it cannot before you load.
    pub async fn run(&self) -> io::Error {
        self.0.run().await
    }

    /// Hands a request of this `version` to the coordinator, and returns the future of its response.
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

    /// Asks whether each write belongs to its producer's open transaction, as
    /// [`Transactions::verify`] does. Pass all partitions of a request at once.
    pub async fn verify(&self, writes: &[Opening<'_>]) -> Vec<Result<(), ErrorCode>> {
        let mut receivers = Vec::with_capacity(writes.len());
        let tickets = writes.iter().map(|write| {
            let (sender, receiver) = oneshot::channel();
            receivers.push(receiver);
            (Waiter(Sender::Verdict(sender)), *write)
        });
        self.submit(|hosted, now| hosted.transactions.verify_all(now, tickets));

        let mut verdicts = Vec::with_capacity(writes.len());
        for receiver in receivers {
            verdicts.push(receiver.await.unwrap_or(Err(ErrorCode::NOT_COORDINATOR)));
        }
        verdicts
    }

    fn submit(&self, request: impl FnOnce(&mut Hosted, Timestamp)) {
        // A transaction that has timed out ends first, so that the request need not meet it ending.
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
                // The next coordinator goes on from what the log has.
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

/// Writes a marker to each partition, and again to those that fail, until all have it.
async fn write_markers(host: Arc<dyn TransactionHost>, markers: Markers) -> Report<Hosted> {
    let mut missing: Vec<_> = markers.partitions.iter().collect();
    let mut pause = BACK_OFF.0;
    loop {
        let start = |(topic, partition): &(KafkaString, i32)| {
            Write::start(|| host.write_marker(topic, *partition, &markers.marker))
        };
        let writes: Vec<_> = missing.drain(..).map(|place| (place, start(place))).collect();
        for (place, mut write) in writes {
            if poll_fn(|task| write.poll(task)).await.is_err() {
                missing.push(place);
            }
        }
        if missing.is_empty() {
            break;
        }

        sleep(pause).await;
        pause = BACK_OFF.1.min(pause * 2);
    }

    Box::new(move |hosted| {
        hosted.ending.remove(&markers.transactional_id);
        hosted.transactions.markers_written(hosted.host.now(), &markers);
    })
}
