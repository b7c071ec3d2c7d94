//! Serves a group coordinator through `kafka_wire::server`.

use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use kafka_wire::messages::{TxnOffsetCommitRequest, TxnOffsetCommitResponse};
use kafka_wire::server::{Answer, Context, Handle, Reply};
use kafka_wire::{ApiKey, ApiVersion, ErrorCode, Request};
use tokio::sync::oneshot;

use crate::driver::{Driver, Job, Machine, Write, monotonic_now, size};
use crate::{Mark, Producer, Record, Timestamp};

use super::{Client, GroupRequest, GroupResponse, Groups, Guard, Output, Resource};

/// The storage, authorization and clock that your broker provides to a [`GroupService`].
///
/// These methods are called under the service's lock. They must not block or call back into the
/// service.
pub trait GroupHost: Send + Sync + 'static {
    /// Starts an atomic append to `__consumer_offsets`, ordered after all earlier appends.
    ///
    /// The write fails if this panics, or if it is not durable within `offsets.commit.timeout.ms`.
    /// If an append fails, fail all later appends until the reload, so that the log has no gap.
    fn store(&self, records: Vec<Record>, producer: Option<Producer>) -> Write;

    /// Decides whether a request may access a resource on this node. The default allows everything.
    ///
    /// `api` is the group request's API, which determines the permission that the client needs.
    /// `context` describes the client and its connection.
    ///
    /// # Errors
    /// The error code to return to the client for this resource.
    fn admit(
        &self,
        api: ApiKey,
        resource: Resource<'_>,
        context: &Context,
    ) -> Result<(), ErrorCode> {
        let _ = (api, resource, context);
        Ok(())
    }

    /// Returns the current time. The default starts from the system time and then advances
    /// monotonically. If your clock jumps, call [`GroupService::with`] to fire the timers that are
    /// now due.
    fn now(&self) -> Timestamp {
        monotonic_now()
    }
}

/// The ticket type of a [`GroupService`]: a channel that delivers a response to the waiting
/// request.
#[derive(Debug)]
pub struct Waiter(oneshot::Sender<GroupResponse>);

/// A group coordinator that handles every [`GroupRequest`] for a server. Clones share the same
/// coordinator.
///
/// Spawn [`run`](Self::run), which fires the timers and completes the writes. A broker with
/// transactions sends TxnOffsetCommit through [`commit_offsets`](Self::commit_offsets).
#[derive(Clone)]
pub struct GroupService(Arc<Driver<Hosted>>);

struct Hosted {
    groups: Groups<Waiter>,
    host: Box<dyn GroupHost>,
}

/// The result of verifying a TxnOffsetCommit with the transaction coordinator, paired with the
/// guard that was taken before the verification began.
type Verified = (Guard, Result<(), ErrorCode>);

impl GroupService {
    /// Creates a service for `groups`. Add the topics and replay the stored records first.
    pub fn new(groups: Groups<Waiter>, host: impl GroupHost) -> Self {
        Self(Arc::new(Driver::new(Hosted { groups, host: Box::new(host) })))
    }

    /// Advances the coordinator to the host's time, calls `change` with the coordinator and that
    /// time, and processes the outputs. Use this to report topic changes and transaction markers.
    ///
    /// When you apply a transaction marker, also start its log write inside `change`. The marker
    /// then has the same order relative to offset commits in the log as it has in memory. `change`
    /// also runs on a resigned coordinator, whose state a reload discards, so check
    /// [`Groups::has_resigned`] first.
    pub fn with<R>(&self, change: impl FnOnce(&mut Groups<Waiter>, Timestamp) -> R) -> R {
        self.0.with(|hosted, now| change(&mut hosted.groups, now))
    }

    /// Polls the pending writes on the calling thread and completes those that are ready, without
    /// waiting for [`run`](Self::run).
    pub fn flush(&self) {
        self.0.flush();
    }

    /// Resigns the current coordinator and replaces it with `groups`, a newly loaded coordinator.
    /// Do not call this from within the future of a `Write`.
    pub fn replace(&self, groups: Groups<Waiter>) {
        self.0.replace(|hosted| hosted.groups = groups);
    }

    /// Waits until `check` returns `Some`, and returns that value. `check` runs immediately, and
    /// again after every change to the coordinator.
    pub async fn wait_until<R>(&self, mut check: impl FnMut(&Groups<Waiter>) -> Option<R>) -> R {
        self.0.wait_until(|hosted| check(&hosted.groups)).await
    }

    /// Fires timers and completes writes until a write fails, and returns its error. The coordinator
    /// has then resigned: load a new one, [`replace`](Self::replace) it, and call this again.
    ///
    /// A write that timed out may still reach the log, so fence that write before you load the new
    /// coordinator. This method also returns an error if more than 256 MiB of records are waiting
    /// to be written, or if a record has a string that is too long to encode. It does not return
    /// when you call [`Groups::resign`]; use [`wait_until`](Self::wait_until) to detect that.
    pub async fn run(&self) -> io::Error {
        self.0.run().await
    }

    /// Handles a TxnOffsetCommit once `verify` has confirmed it with the transaction coordinator.
    ///
    /// If the transaction's marker arrives during verification, the offsets are rejected. Accepting
    /// them would leave them pending, and the producer's next transaction would commit them
    /// (KIP-890).
    ///
    /// # Errors
    /// Same as the request handler. An error from `verify` is reported in the response.
    pub async fn commit_offsets(
        &self,
        request: TxnOffsetCommitRequest,
        context: &Context,
        verify: impl Future<Output = Result<(), ErrorCode>>,
    ) -> Reply<TxnOffsetCommitResponse> {
        let guard = self.with(|groups, _| groups.guard());
        let verified = (guard, verify.await);
        self.submit_request(request.into(), context, Some(verified))
    }

    fn submit_request<R>(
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

    /// Submits a request to the coordinator and returns its response. Call this from your own
    /// handler to inspect or modify the response before sending it.
    pub fn call(
        &self,
        request: GroupRequest,
        context: &Context,
    ) -> impl Future<Output = Result<GroupResponse, ErrorCode>> + Send + use<> {
        let receiver = self.submit(request, context, None);
        async { receiver.await.map_err(|_| ErrorCode::NOT_COORDINATOR) }
    }

    /// Submits a request of the given `version` for the broker itself, which needs no connection.
    /// The response arrives once the request's writes are durable, so [`run`](Self::run) must be
    /// running. Dropping the future does not cancel the request.
    ///
    /// **This skips authorization.** [`GroupHost::admit`] is not called, so check yourself that this
    /// node coordinates the group. For a client's request, use [`call`](Self::call).
    ///
    /// # Errors
    /// `NOT_COORDINATOR` if the coordinator drops the request. Other errors are in the response.
    pub fn ask_as_host(
        &self,
        version: ApiVersion,
        request: GroupRequest,
    ) -> impl Future<Output = Result<GroupResponse, ErrorCode>> + Send + use<> {
        let (sender, receiver) = oneshot::channel();
        let client = Client::new("", "");
        self.with(|groups, now| groups.handle(now, Waiter(sender), &client, version, request));
        self.flush();
        async { receiver.await.map_err(|_| ErrorCode::NOT_COORDINATOR) }
    }

    fn submit(
        &self,
        request: GroupRequest,
        context: &Context,
        verified: Option<Verified>,
    ) -> oneshot::Receiver<GroupResponse> {
        let (sender, receiver) = oneshot::channel();
        let address = format!("/{}", context.peer().ip().to_canonical());
        let api = request.api_key();
        self.0.with(|Hosted { groups, host }, now| {
            let admit = |resource: Resource<'_>| match (resource, verified) {
                (Resource::Transaction { .. }, Some((_, Err(code)))) => Err(code),
                _ => host.admit(api, resource, context),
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
        self.submit_request(request.into(), context, None)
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

    fn take_failure(&mut self) -> Option<io::Error> {
        let text = "cannot encode a record for the coordinator log; \
                    keep ids and names within 32,767 bytes";
        std::mem::take(&mut self.groups.has_unreported_failure).then(|| io::Error::other(text))
    }
}
