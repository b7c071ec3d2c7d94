//! Serves a group coordinator through `kafka_wire::server`.

use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use kafka_wire::messages::{TxnOffsetCommitRequest, TxnOffsetCommitResponse};
use kafka_wire::server::{Answer, Context, Handle, Reply};
use kafka_wire::{ErrorCode, Request};
use tokio::sync::oneshot;

use crate::driver::{Driver, Job, Machine, Write, size, steady_now};
use crate::{Mark, Producer, Record, Timestamp};

use super::{Client, GroupRequest, GroupResponse, Groups, Guard, Output, Resource};

/// What a [`GroupService`] needs from your broker.
///
/// The service holds its lock while it calls these functions. They must not block or call it back.
pub trait GroupHost: Send + Sync + 'static {
    /// Starts to append records to `__consumer_offsets`, all or none, after all earlier ones.
    ///
    /// The write fails if this panics, or if it is not durable within `offsets.commit.timeout.ms`.
    fn store(&self, records: Vec<Record>, producer: Option<Producer>) -> Write;

    /// Decides whether a request may reach a resource on this node. By default, all may.
    ///
    /// # Errors
    /// The code that the client gets for this resource.
    fn admit(&self, resource: Resource<'_>, context: &Context) -> Result<(), ErrorCode> {
        let _ = (resource, context);
        Ok(())
    }

    /// The time. By default, it starts at the system's time, and then ignores steps of that clock.
    /// After your clock jumps, call [`GroupService::with`].
    fn now(&self) -> Timestamp {
        steady_now()
    }
}

/// The ticket of a request in a [`GroupService`].
#[derive(Debug)]
pub struct Waiter(oneshot::Sender<GroupResponse>);

/// A group coordinator that handles every [`GroupRequest`] for a server. Clones share it.
///
/// Spawn [`run`](Self::run), which fires the timers and completes the writes. A broker with
/// transactions sends TxnOffsetCommit through [`commit_offsets`](Self::commit_offsets).
#[derive(Clone)]
pub struct GroupService(Arc<Driver<Hosted>>);

struct Hosted {
    groups: Groups<Waiter>,
    host: Box<dyn GroupHost>,
}

/// What the transaction coordinator has said about offsets, and the guard from before it was asked.
type Verified = (Guard, Result<(), ErrorCode>);

impl GroupService {
    /// Serves a coordinator, into which you have put the topics and replayed the stored records.
    pub fn new(groups: Groups<Waiter>, host: impl GroupHost) -> Self {
        Self(Arc::new(Driver::new(Hosted { groups, host: Box::new(host) })))
    }

    /// Advances the coordinator to the host's time, calls `change` with both, and carries out the
    /// outputs. Use it to report topics and transaction markers.
    ///
    /// Start a marker's write inside `change`. It then has the same place among the coordinator's
    /// records in the log as in memory.
    pub fn with<R>(&self, change: impl FnOnce(&mut Groups<Waiter>, Timestamp) -> R) -> R {
        self.0.with(|hosted, now| change(&mut hosted.groups, now))
    }

    /// Completes the writes that are ready, on this thread, without waiting for [`run`](Self::run).
    pub fn flush(&self) {
        self.0.flush();
    }

    /// Makes the coordinator resign, and serves one that you have loaded instead. Do not call this
    /// from the future of a write.
    pub fn replace(&self, groups: Groups<Waiter>) {
        self.0.replace(|hosted| hosted.groups = groups);
    }

    /// Waits until `check` returns a value. It runs now and after every change.
    pub async fn wait_until<R>(&self, mut check: impl FnMut(&Groups<Waiter>) -> Option<R>) -> R {
        self.0.wait_until(|hosted| check(&hosted.groups)).await
    }

    /// Fires timers and completes writes until a write fails, and returns its error. The coordinator
    /// has then resigned: load a new one, [`replace`](Self::replace) it, and call this again.
    ///
    /// A write that has timed out may still land. Make sure that it cannot before you load. It is a
    /// failure too if more than 256 MiB of records wait.
    pub async fn run(&self) -> io::Error {
        self.0.run().await
    }

    /// Handles a TxnOffsetCommit if `verify` succeeds, which asks the transaction coordinator.
    ///
    /// If the transaction's marker arrives in between, the offsets are refused. Otherwise they would
    /// stay pending, and the producer's next transaction would commit them (KIP-890).
    ///
    /// # Errors
    /// Same as the handler. The error of `verify` is in the response.
    pub async fn commit_offsets(
        &self,
        request: TxnOffsetCommitRequest,
        context: &Context,
        verify: impl Future<Output = Result<(), ErrorCode>>,
    ) -> Reply<TxnOffsetCommitResponse> {
        let guard = self.with(|groups, _| groups.guard());
        let verified = (guard, verify.await);
        self.ask(request.into(), context, Some(verified))
    }

    fn ask<R>(
        &self,
        request: GroupRequest,
        context: &Context,
        verified: Option<Verified>,
    ) -> Reply<R>
    where
        R: TryFrom<GroupResponse, Error = ErrorCode> + Send + 'static,
    {
        let awaits_members =
            matches!(request, GroupRequest::JoinGroup(_) | GroupRequest::SyncGroup(_));
        let mut receiver = self.submit(request, context, verified);
        if let Ok(response) = receiver.try_recv() {
            return Ok(Answer::now(response.try_into()?));
        }

        let context = context.clone();
        Ok(Answer::later(async move {
            // A rebalance can take minutes, which must not hold up a shutdown.
            let response = tokio::select! {
                biased;
                response = receiver => response.ok(),
                () = context.closed(), if awaits_members => None,
            };
            Ok(response.ok_or(ErrorCode::NOT_COORDINATOR)?.try_into()?)
        }))
    }

    /// Hands a request to the coordinator. Unlike the handler, this lets you change the response.
    pub fn call(
        &self,
        request: GroupRequest,
        context: &Context,
    ) -> impl Future<Output = Result<GroupResponse, ErrorCode>> + Send + use<> {
        let receiver = self.submit(request, context, None);
        async { receiver.await.map_err(|_| ErrorCode::NOT_COORDINATOR) }
    }

    /// Hands the coordinator a request that came over no connection, and so is not authorized. It is
    /// for the test cluster, and outside the promise of compatibility.
    #[doc(hidden)]
    pub fn ask_as_host(
        &self,
        version: kafka_wire::ApiVersion,
        request: GroupRequest,
    ) -> impl Future<Output = Option<GroupResponse>> + Send + use<> {
        let (sender, receiver) = oneshot::channel();
        let client = Client::new("", "");
        self.with(|groups, now| groups.handle(now, Waiter(sender), &client, version, request));
        self.flush();
        async { receiver.await.ok() }
    }

    fn submit(
        &self,
        request: GroupRequest,
        context: &Context,
        verified: Option<Verified>,
    ) -> oneshot::Receiver<GroupResponse> {
        let (sender, receiver) = oneshot::channel();
        let address = format!("/{}", context.peer().ip().to_canonical());
        self.0.with(|Hosted { groups, host }, now| {
            let admit = |resource: Resource<'_>| match (resource, verified) {
                (Resource::Transaction { .. }, Some((_, Err(code)))) => Err(code),
                _ => host.admit(resource, context),
            };
            let client = Client::new(context.client_id().unwrap_or_default(), &address);
            let client = verified.map_or(client, |(guard, _)| client.with_guard(guard));
            groups.handle(
                now,
                Waiter(sender),
                &client.with_admit(&admit),
                context.version(),
                request,
            );
        });
        self.flush();
        receiver
    }
}

impl<M> Handle<M> for GroupService
where
    M: Request + Into<GroupRequest> + Send + 'static,
    M::Response: TryFrom<GroupResponse, Error = ErrorCode> + Send + 'static,
{
    async fn handle(&self, request: M, context: &Context) -> Reply<M::Response> {
        self.ask(request.into(), context, None)
    }
}

impl fmt::Debug for GroupService {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("GroupService").finish_non_exhaustive()
    }
}

impl Machine for Hosted {
    fn now(&self) -> Timestamp {
        self.host.now()
    }

    fn advance(&mut self, now: Timestamp) {
        self.groups.advance(now);
    }

    fn deadline(&self) -> Option<Timestamp> {
        self.groups.deadline()
    }

    fn write_timeout(&self) -> Duration {
        let ms = self.groups.coordinator.cx.config.offsets_commit_timeout_ms;
        Duration::from_millis(ms.unsigned_abs().into())
    }

    fn next_job(&mut self) -> Option<Job<Self>> {
        loop {
            match self.groups.poll()? {
                Output::Store { records, producer, mark } => {
                    let size = records.iter().map(size).sum();
                    let write = Write::start(|| self.host.store(records, producer));
                    return Some(Job::Store(mark, size, write));
                }
                // The connection may be gone.
                Output::Answer { ticket, response } => _ = ticket.0.send(response),
            }
        }
    }

    fn stored(&mut self, mark: Mark) {
        self.groups.stored(mark);
    }

    fn resign(&mut self) {
        self.groups.resign();
    }

    fn has_resigned(&self) -> bool {
        self.groups.has_resigned()
    }
}
