//! Serves a group coordinator through `kafka_wire::server`.

use std::collections::VecDeque;
use std::future::{pending, poll_fn};
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::Poll;
use std::time::{Duration, SystemTime};
use std::{fmt, io};

use kafka_wire::server::{Answer, Context, Handle, Reply};
use kafka_wire::{ErrorCode, Request};
use tokio::sync::{Notify, oneshot};
use tokio::time::{Instant, sleep_until};

use crate::{Mark, Producer, Record, Timestamp};

use super::{Client, GroupRequest, GroupResponse, Groups, Output, Resource};

/// The host's clock has whole milliseconds, so one deadline gives slightly different instants.
const CLOCK_ROUNDING: Duration = Duration::from_millis(2);

/// What a [`GroupService`] needs from your broker.
///
/// The service holds its lock while it calls these functions. They must not block or call it back.
pub trait GroupHost: Send + Sync + 'static {
    /// Starts to append records to `__consumer_offsets`, all or none, after all earlier ones.
    fn store(&self, records: Vec<Record>, producer: Option<Producer>) -> Write;

    /// Decides whether a request may reach a resource on this node. By default, all may.
    ///
    /// # Errors
    /// The code that the client gets for this resource.
    fn admit(&self, resource: Resource<'_>, context: &Context) -> Result<(), ErrorCode> {
        let _ = (resource, context);
        Ok(())
    }

    /// The time; by default, the system's. After your clock jumps, call [`GroupService::with`].
    fn now(&self) -> Timestamp {
        let since = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        since.as_millis().try_into().unwrap_or(Timestamp::MAX)
    }
}

type Pending = Pin<Box<dyn Future<Output = io::Result<()>> + Send>>;

/// The result of [`GroupHost::store`].
pub struct Write(Option<Pending>);

impl Write {
    /// The records are stored already.
    #[must_use]
    pub fn done() -> Self {
        Self(None)
    }

    /// The records are stored when `stored` succeeds. The service awaits writes one after another.
    pub fn later(stored: impl Future<Output = io::Result<()>> + Send + 'static) -> Self {
        Self(Some(Box::pin(stored)))
    }
}

impl fmt::Debug for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0.is_some() { "Write::later(..)" } else { "Write::done()" })
    }
}

/// The ticket of a request in a [`GroupService`].
#[derive(Debug)]
pub struct Waiter(oneshot::Sender<GroupResponse>);

/// A group coordinator that handles every [`GroupRequest`] for a server. Clones share it.
///
/// Spawn [`run`](Self::run), which fires the timers and completes the writes.
#[derive(Clone)]
pub struct GroupService(Arc<Shared>);

struct Shared {
    state: Mutex<State>,
    host: Box<dyn GroupHost>,
    /// Wakes `run`.
    work: Notify,
    /// Wakes `wait_until`.
    changed: Notify,
}

struct State {
    groups: Groups<Waiter>,
    writes: VecDeque<(Mark, Write)>,
    /// When `run` wakes by itself, on tokio's clock, because the host's may jump.
    alarm: Option<Instant>,
}

impl GroupService {
    /// Serves a coordinator, into which you have put the topics and replayed the stored records.
    pub fn new(groups: Groups<Waiter>, host: impl GroupHost) -> Self {
        let state = Mutex::new(State { groups, writes: VecDeque::new(), alarm: None });
        let (work, changed) = (Notify::new(), Notify::new());
        Self(Arc::new(Shared { state, host: Box::new(host), work, changed }))
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Advances the coordinator to the host's time, calls `change` with both, and carries out the
    /// outputs. Use it to report topics and transaction markers.
    pub fn with<R>(&self, change: impl FnOnce(&mut Groups<Waiter>, Timestamp) -> R) -> R {
        let mut state = self.lock();
        let now = self.0.host.now();
        state.groups.advance(now);
        let result = change(&mut state.groups, now);
        self.carry_out(&mut state);
        result
    }

    /// Makes the coordinator resign, and serves one that you have loaded instead.
    pub fn replace(&self, groups: Groups<Waiter>) {
        let mut state = self.lock();
        state.groups.resign();
        self.carry_out(&mut state);
        state.groups = groups;
        self.0.work.notify_one();
        self.0.changed.notify_waiters();
    }

    /// Waits until `check` returns a value. It runs now and after every change.
    pub async fn wait_until<R>(&self, mut check: impl FnMut(&Groups<Waiter>) -> Option<R>) -> R {
        loop {
            let changed = self.0.changed.notified();
            let found = check(&self.lock().groups);
            match found {
                Some(found) => return found,
                None => changed.await,
            }
        }
    }

    /// Fires timers and completes writes until a write fails, and returns its error. The coordinator
    /// has then resigned: load a new one, [`replace`](Self::replace) it, and call this again.
    pub async fn run(&self) -> io::Error {
        loop {
            let alarm = {
                let mut state = self.lock();
                state.groups.advance(self.0.host.now());
                state.alarm = self.next_alarm(&state);
                self.carry_out(&mut state);
                state.alarm
            };
            let alarm = async {
                match alarm {
                    Some(alarm) => sleep_until(alarm).await,
                    None => pending().await,
                }
            };
            tokio::select! {
                () = alarm => {}
                () = self.0.work.notified() => {}
                error = poll_fn(|task| self.poll_writes(task)) => return error,
            }
        }
    }

    /// Completes the writes that are ready, in order. Resolves only if one fails.
    fn poll_writes(&self, task: &mut std::task::Context<'_>) -> Poll<io::Error> {
        let mut state = self.lock();
        while let Some((mark, Write(write))) = state.writes.front_mut() {
            let (mark, polled) = (*mark, write.as_mut().map(|write| write.as_mut().poll(task)));
            let result = std::task::ready!(polled.unwrap_or(Poll::Ready(Ok(()))));
            state.writes.pop_front();
            match result {
                Ok(()) => state.groups.stored(mark),
                Err(_) => state.groups.resign(),
            }
            self.carry_out(&mut state);
            if let Err(error) = result {
                return Poll::Ready(error);
            }
        }
        Poll::Pending
    }

    fn next_alarm(&self, state: &State) -> Option<Instant> {
        let ms = state.groups.deadline()?.saturating_sub(self.0.host.now());
        Instant::now().checked_add(Duration::from_millis(ms.try_into().unwrap_or(0)))
    }

    fn carry_out(&self, state: &mut State) {
        while let Some(output) = state.groups.poll() {
            match output {
                Output::Store { records, producer, mark } => {
                    match self.0.host.store(records, producer) {
                        Write(None) if state.writes.is_empty() => state.groups.stored(mark),
                        write => {
                            state.writes.push_back((mark, write));
                            self.0.work.notify_one();
                        }
                    }
                }
                // The connection may be gone.
                Output::Answer { ticket, response } => _ = ticket.0.send(response),
            }
        }
        if state.groups.has_resigned() {
            state.writes.clear();
        }
        let is_late = |next| state.alarm.is_none_or(|alarm| next + CLOCK_ROUNDING < alarm);
        if self.next_alarm(state).is_some_and(is_late) {
            self.0.work.notify_one();
        }
        self.0.changed.notify_waiters();
    }
}

impl<M> Handle<M> for GroupService
where
    M: Request + Into<GroupRequest> + Send + 'static,
    M::Response: TryFrom<GroupResponse, Error = ErrorCode> + Send + 'static,
{
    async fn handle(&self, request: M, context: &Context) -> Reply<M::Response> {
        let request = request.into();
        let awaits_members =
            matches!(request, GroupRequest::JoinGroup(_) | GroupRequest::SyncGroup(_));
        let (sender, mut receiver) = oneshot::channel();
        self.with(|groups, now| {
            let host = format!("/{}", context.peer().ip().to_canonical());
            let admit = |resource: Resource<'_>| self.0.host.admit(resource, context);
            let client = Client::new(context.client_id().unwrap_or_default(), &host);
            groups.handle(
                now,
                Waiter(sender),
                &client.with_admit(&admit),
                context.version(),
                request,
            );
        });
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
}

impl fmt::Debug for GroupService {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("GroupService").finish_non_exhaustive()
    }
}
