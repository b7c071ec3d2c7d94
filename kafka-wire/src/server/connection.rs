//! Drives one connection: starts its requests in order, and writes their responses in order.

use std::future::poll_fn;
use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use ::tokio::io::{AsyncRead, AsyncWrite};
use bytes::{Buf, Bytes};

use super::authentication::Admitted;
use super::budget::{Charge, Share};
use super::config::Config;
use super::context::Session;
use super::dispatch::{InFlight, NotStarted, Progress};
use super::drain::Linger;
use super::frames::Frames;
use super::lease::{LeaseLost, LeaseWatch};
use super::limits::{Limit, Limits};
use super::output::{Output, Writing};
use super::peer::Peer;
use super::revocations::RevocationWatch;
use super::sync::wake_after_others;
use super::timer::after;
use crate::error_code::ErrorCode;
use crate::gateway::GatewayError;
use crate::sasl::SaslError;

mod deadlines;
mod pipeline;

use deadlines::{DeadlineKind, Deadlines};
use pipeline::Pipeline;

/// Responses to pipelined requests are coalesced into one write, up to this many bytes.
const BATCH: usize = 16 << 10;
/// Request bytes that a connection may process before yielding to other tasks.
const TURN: usize = 64 << 10;
/// Bytes added to each request's size when counting towards `TURN`, so that a run of tiny requests
/// also makes the task yield.
const REQUEST_COST: usize = TURN / 32;
/// The delay before closing, if a rejected request can get no error response. kafka-python would
/// otherwise reconnect ten times per second.
const REJECTION_DELAY: Duration = Duration::from_secs(1);

/// Serves a connection until it ends.
pub(super) async fn serve<S>(config: Arc<Config>, stream: S, peer: Peer) -> io::Result<()>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let node = Arc::clone(&config.node);
    let options = config.gate.limits().decode_options();
    let responses = Arc::clone(config.gate.responses());
    let session = Arc::new(Session::new(node, config.mechanisms.clone(), peer, options, responses));
    if let Some(lease) = &config.lease {
        session.lease.get_or_init(|| Arc::clone(lease));
    }
    let mut stream = Some(stream);
    let mut connection = Connection::new(&config, &session, &mut stream);

    let mut stopping = pin!(session.peer.stopping());
    let mut registered: Option<Waker> = None;
    poll_fn(|cx| {
        // Check the flag first, because polling takes a lock shared by all connections.
        if !session.peer.stop.is_set()
            && !registered.as_ref().is_some_and(|w| w.will_wake(cx.waker()))
        {
            registered = Some(cx.waker().clone());
            let _ = stopping.as_mut().poll(cx);
        }
        if connection.close_if_lease_lost(cx) {
            return Poll::Ready(());
        }
        connection.poll(cx)
    })
    .await;

    connection.deadlines.note_activity(connection.limits);
    if connection.output.state == Writing::Closed
        && connection.output.has_written
        && let Some(stream) = connection.stream
    {
        // Boxed to keep the connection's future small.
        Box::pin(connection.linger.drain(&config.gate, stream, connection.deadlines.active_at()))
            .await;
    }
    connection.error.take().map_or(Ok(()), Err)
}

struct Connection<'a, S> {
    config: &'a Config,
    session: &'a Arc<Session>,
    limits: &'a Limits,
    /// `None` if the stream was closed before the handlers finished.
    stream: &'a mut Option<S>,
    /// The frame reader; `None` once the connection has stopped reading requests.
    frames: Option<Frames>,
    /// Set when the current poll finds that the next frame has not arrived yet.
    awaits_frame: bool,
    pipeline: Pipeline<'a>,
    output: Output,
    linger: Linger,
    /// The first error, which is the connection's result.
    error: Option<io::Error>,
    /// Whether the peer's stream has ended or an error has occurred.
    is_ending: bool,
    lease: Option<Box<LeaseWatch<'a>>>,
    revocations: Option<Box<RevocationWatch>>,
    deadlines: Deadlines,
}

impl<'a, S: AsyncRead + AsyncWrite + Unpin> Connection<'a, S> {
    fn new(config: &'a Config, session: &'a Arc<Session>, stream: &'a mut Option<S>) -> Self {
        let limits = config.gate.limits();
        let needs_sasl = session.authentication.is_some();

        let mut frames = config.gate.frames();
        frames.set_authenticated(!needs_sasl);

        Self {
            config,
            session,
            limits,
            stream,
            frames: Some(frames),
            awaits_frame: false,
            pipeline: Pipeline::new(limits.max_in_flight),
            output: Output::default(),
            linger: Linger::default(),
            error: None,
            is_ending: false,
            lease: session.lease.get().map(LeaseWatch::new),
            revocations: config.revocations.as_ref().filter(|_| needs_sasl).map(|all| all.watch()),
            deadlines: Deadlines::new(limits, needs_sasl),
        }
    }

    fn poll(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        if self.session.peer.stop.is_set() {
            self.frames = None;
            self.session.closed.set();
        }
        if self.revocations.as_mut().is_some_and(|watch| watch.receive(cx)) {
            self.follow_authentication();
        }
        if !self.pipeline.is_empty() {
            self.pipeline.poll_again(cx);
            self.queue_responses();
        }

        self.awaits_frame = false;
        let mut spent = 0;
        loop {
            // Backpressure: start no requests while the peer is not reading responses.
            let is_blocked = self.poll_write(cx).is_pending();
            let spent_before = spent;
            while !is_blocked
                && spent < TURN
                && self.output.buffer.remaining() < BATCH
                && let Some(size) = self.start(cx)
            {
                spent += size + REQUEST_COST;
            }
            if spent > spent_before {
                continue;
            }

            if is_blocked || !self.may_start() {
                self.watch_for_disconnect(cx);
            } else if spent >= TURN {
                wake_after_others(cx);
            }

            if self.frames.is_none() && self.pipeline.is_empty() {
                match self.output.state {
                    Writing::Open => {
                        self.output.state = Writing::Closing;
                        continue;
                    }
                    Writing::Closing => {}
                    Writing::Closed | Writing::Abandoned => return Poll::Ready(()),
                }
            }

            let due = ready!(self.poll_deadlines(is_blocked, cx));
            if self.expire(due).is_ready() {
                return Poll::Ready(());
            }
        }
    }

    /// Closes the connection if its lease is lost, discarding even completed responses.
    #[inline]
    fn close_if_lease_lost(&mut self, cx: &mut Context<'_>) -> bool {
        let is_lost = self.lease.as_mut().is_some_and(|lease| lease.poll_lost(cx).is_ready());
        if is_lost {
            self.stop_writing(io::Error::other(LeaseLost));
        }
        is_lost
    }

    #[inline]
    fn lease(&mut self, cx: &Context<'_>) -> Option<&mut LeaseWatch<'a>> {
        let lease = self.session.lease.get()?;
        let watch = self.lease.get_or_insert_with(|| {
            // A handler just set the lease. Poll again to start watching for its loss.
            cx.waker().wake_by_ref();
            LeaseWatch::new(lease)
        });
        Some(watch)
    }

    fn may_start(&self) -> bool {
        !self.deadlines.is_paused() && self.pipeline.lets_next_start(self.session)
    }

    /// Starts the next request if it has arrived and is allowed to run. Returns its frame size.
    fn start(&mut self, cx: &mut Context<'_>) -> Option<usize> {
        let may_start = !self.awaits_frame && self.may_start();
        let frames = self.frames.as_mut().filter(|_| may_start)?;
        let stream = self.stream.as_mut()?;

        match frames.poll_next(stream, cx, |start| self.pipeline.share_of(start)) {
            Poll::Pending => self.awaits_frame = true,
            Poll::Ready(Ok(Some(frame))) => {
                let size = frame.len();
                let charge = frames.take_charge();
                self.deadlines.is_active = true;
                if let Err(error) = self.dispatch(frame, charge, cx) {
                    self.stop_reading(Some(error));
                }
                self.queue_responses();
                return Some(size);
            }
            Poll::Ready(end) => self.stop_reading(end.err()),
        }
        None
    }

    fn dispatch(
        &mut self,
        frame: Bytes,
        charge: Option<Box<Charge>>,
        cx: &mut Context<'_>,
    ) -> io::Result<()> {
        let mut principal = None;
        if let Some(authentication) = &self.session.authentication {
            match authentication.admit(&frame, &mut self.output.buffer) {
                Admitted::Request(admitted) => principal = admitted,
                Admitted::RawToken => {
                    let mut token = InFlight::start_raw_token(
                        self.config,
                        self.session,
                        authentication,
                        frame,
                    )?;
                    token.charge = charge;
                    token.poll(cx);
                    self.pipeline.push(token);
                    return Ok(());
                }
                Admitted::No => return Ok(()),
            }
        }

        let started =
            InFlight::start(self.config, self.session, frame, charge.as_deref(), principal);
        let mut request = match started {
            Ok(request) => request,
            Err(NotStarted::Failed(error)) => return Err(error),
            Err(NotStarted::Uncharged { frame, memory }) => {
                self.decode_later(frame, charge, memory);
                return Ok(());
            }
        };
        self.linger.record(request.asked.api.api_key, request.asked.expects_response);
        if let Some(mut charge) = charge {
            charge.lower(request.bytes());
            request.charge = Some(charge);
        }
        request.poll(cx);
        if self.pipeline.is_nearly_full() {
            self.pipeline.count_as_extra(&mut request, &self.config.gate, cx);
        }
        match self.pipeline.is_empty() && request.is_done() {
            true => self.respond(request),
            false => self.pipeline.push(request),
        }
        Ok(())
    }

    /// Returns `frame` to the frame reader, to be decoded again once `memory` is charged too.
    #[cold]
    fn decode_later(&mut self, frame: Bytes, charge: Option<Box<Charge>>, memory: usize) {
        let mut charge = charge.unwrap_or_else(|| {
            let share = match self.deadlines.authentication {
                Some(_) => Share::Login,
                None => self.pipeline.share_of(&frame),
            };
            Box::new(self.config.gate.charge(share))
        });
        charge.lower(frame.len());
        let bytes = frame.len().saturating_add(memory);
        if let Some(frames) = &mut self.frames {
            frames.put_back(frame, charge, bytes);
        }
    }

    /// Moves completed responses into the send buffer, in request order.
    fn queue_responses(&mut self) {
        while let Some(request) = self.pipeline.pop_done() {
            self.respond(request);
        }
        self.follow_authentication();
    }

    /// Moves the response of the oldest request, which must be done, into the send buffer.
    fn respond(&mut self, request: InFlight<'a>) {
        self.pipeline.release_extra(&request);
        let InFlight { asked, progress: Progress::Done(mut outcome), .. } = request else { return };

        self.deadlines.is_active = true;
        outcome.restore_omitted_error(&asked);
        // If later requests have started, closing would only make the producer send them twice.
        if let Some(code) = outcome.produce_retry(&asked)
            && self.pipeline.is_empty()
        {
            self.end_for_retry(code);
        }

        let metered = self.config.meter.as_deref().map(|meter| {
            meter.count(&asked, &mut outcome);
            (meter, self.output.buffer.remaining())
        });
        if let Ok(time @ 1..) = outcome.throttle_time_ms.try_into() {
            self.deadlines.throttle(Duration::from_millis(time));
        }
        if self.output.state != Writing::Open {
            // A throttled client that has disconnected will resend its remaining requests.
            let will_resend = outcome.throttle_time_ms > 0 && asked.expects_response;
            if outcome.closes() || will_resend {
                self.stop_reading(None);
            }
            return;
        }

        if let Err(error) = outcome.write(&asked, &mut self.output.buffer) {
            if error.get_ref().is_some_and(|cause| cause.is::<GatewayError>()) {
                self.deadlines.mute(REJECTION_DELAY);
            }
            self.output.state = Writing::Closing;
            self.stop_reading(Some(error));
        }
        if let Some((meter, before)) = metered {
            meter.count_response(self.output.buffer.remaining().saturating_sub(before));
        }
    }

    /// Stops reading, so that the producer's later batches cannot overtake a rejected one. A broker
    /// accepts any first sequence number, and would then take the retry for a duplicate or a gap.
    #[cold]
    fn end_for_retry(&mut self, code: ErrorCode) {
        let text = format!("Produce was rejected with {code}; the producer must resend in order");
        self.stop_reading(Some(io::Error::other(text)));
    }

    fn follow_authentication(&mut self) {
        let Some(authentication) = &self.session.authentication else { return };

        if let Some(error) = authentication.take_failure() {
            // The delay slows down a client that guesses passwords or retries a wrong one.
            if !matches!(error, SaslError::SessionExpired) {
                self.deadlines.mute(self.limits.connection_failed_authentication_delay);
            }
            self.stop_reading(Some(error.into()));
        }

        if let Some(error) = self.revocations.as_mut().and_then(|it| it.check(authentication)) {
            self.stop_reading(Some(error));
        }

        if self.deadlines.authentication.is_some() && authentication.is_authenticated() {
            self.deadlines.authentication = None;
            if let Some(frames) = &mut self.frames {
                frames.set_authenticated(true);
            }
        }
    }

    /// Reads ahead while no request can start, so that handlers learn of a disconnect.
    fn watch_for_disconnect(&mut self, cx: &mut Context<'_>) {
        if let (Some(frames), Some(stream)) = (&mut self.frames, &mut self.stream)
            && frames.poll_closed(stream, cx).is_ready()
        {
            self.begin_to_end();
        }
    }

    fn stop_reading(&mut self, error: Option<io::Error>) {
        self.error = self.error.take().or(error);
        self.frames = None;
        self.begin_to_end();
    }

    /// Discards all responses. Requests already received still run, because the client may have
    /// sent them with `acks = 0` and then disconnected.
    fn stop_writing(&mut self, error: io::Error) {
        self.error.get_or_insert(error);
        self.output.abandon();
        self.begin_to_end();
    }

    fn begin_to_end(&mut self) {
        self.session.closed.set();
        self.deadlines.is_active |= !self.is_ending;
        self.is_ending = true;
    }

    fn poll_write(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        if !self.output.has_work() {
            return Poll::Ready(());
        }
        if self.deadlines.is_muted() {
            return Poll::Pending;
        }
        // Check the lease after building responses, because the process may have been paused
        // meanwhile.
        if let Some(lease) = self.lease(cx) {
            ready!(lease.poll_valid(cx));
        }

        let is_active = &mut self.deadlines.is_active;
        if let Some(stream) = self.stream
            && let Err(error) = ready!(self.output.poll_write(stream, cx, is_active))
        {
            self.stop_writing(error);
        }
        Poll::Ready(())
    }

    /// Waits for the nearest deadline.
    fn poll_deadlines(&mut self, is_blocked: bool, cx: &mut Context<'_>) -> Poll<DeadlineKind> {
        self.deadlines.note_activity(self.limits);

        let mut nearest = self.deadlines.nearest();
        if is_blocked && self.is_ending && !self.deadlines.is_muted() {
            let end = after(self.deadlines.active_at(), self.limits.half_close_timeout);
            nearest.consider(end, DeadlineKind::HalfClose);
        }
        if self.linger.has_acks_0 && self.is_stream_unused() {
            nearest.consider(self.deadlines.start_linger(), DeadlineKind::Linger);
        }
        if is_blocked && let Some(end) = self.output.count_backlog(self.config.gate.responses()) {
            nearest.consider(end, DeadlineKind::Backlog);
        }

        self.deadlines.poll(nearest, cx)
    }

    /// Whether the stream is still open, although nothing more will be read or written. The peer's
    /// writes then succeed until the socket buffers are full.
    fn is_stream_unused(&self) -> bool {
        let owes_response = || self.output.state == Writing::Open && self.pipeline.owes_response();
        self.frames.is_none()
            && self.stream.is_some()
            && !self.output.has_work()
            && !owes_response()
    }

    /// Handles an expired deadline. Returns `Ready` if the connection must close immediately.
    #[cold]
    fn expire(&mut self, due: DeadlineKind) -> Poll<()> {
        match due {
            // These three timeouts do not cancel running handlers.
            DeadlineKind::Authentication => {
                self.deadlines.authentication = None;
                self.stop_reading(Some(Limit::AuthenticationTimeout.into()));
            }
            DeadlineKind::HalfClose => self.stop_writing(Limit::HalfCloseTimeout.into()),
            DeadlineKind::Linger => {
                *self.stream = None;
                self.output.abandon();
            }
            DeadlineKind::Pause => self.deadlines.resume(),
            DeadlineKind::Backlog => {
                let is_slow = self.output.is_slower_than(self.limits.min_frame_rate);
                if is_slow && self.config.gate.responses().is_full() {
                    self.stop_writing(Limit::QueuedMaxResponseBytes.into());
                    self.stop_reading(None);
                }
            }
            DeadlineKind::Idle => return self.expire_idle(),
        }
        Poll::Pending
    }

    /// Ends the connection and drops its handlers, unless a frame is still arriving.
    fn expire_idle(&mut self) -> Poll<()> {
        let frames = self.frames.as_ref();
        if let Some(time) = frames.and_then(Frames::last_arrival)
            && time > self.deadlines.active_at()
        {
            self.deadlines.set_active_at(time, self.limits);
            return Poll::Pending;
        }

        let limit = match frames.is_some_and(Frames::is_waiting_for_budget) {
            true => Limit::QueuedMaxRequestBytes,
            false => Limit::ConnectionsMaxIdle,
        };
        self.stop_writing(limit.into());
        Poll::Ready(())
    }
}

/// Marks the connection as closed, so that tasks holding a cloned request context are notified.
impl<S> Drop for Connection<'_, S> {
    fn drop(&mut self) {
        self.session.closed.set();
    }
}
