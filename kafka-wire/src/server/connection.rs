//! Drives one connection: starts its requests in order, and writes their responses in order.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::io;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};
use std::time::Duration;

use ::tokio::io::{AsyncRead, AsyncWrite};
use ::tokio::time::Instant;
use bytes::{Buf, Bytes};
use tokio_util::io::poll_write_buf;

use super::authentication::Admitted;
use super::config::Config;
use super::context::Session;
use super::dispatch::{InFlight, Progress};
use super::timer::{Timer, after};
use super::{Frames, Limit, Limits, Peer};
use crate::frame::SendBuffer;

/// The responses to requests that arrived together share a write, up to this many bytes.
const BATCH: usize = 16 << 10;
/// A send buffer that has held more than this is freed when it is empty.
const KEPT: usize = 512;
/// The requests that a connection starts before other tasks get a turn.
const TURN: usize = 32;

/// Serves a connection until it ends.
pub(super) async fn serve<S>(config: Arc<Config>, mut stream: S, peer: Peer) -> io::Result<()>
where
    S: AsyncRead + AsyncWrite + Unpin,
{
    let (node, mechanisms) = (Arc::clone(&config.node), config.mechanisms.clone());
    let session = Arc::new(Session::new(node, mechanisms, peer));
    let mut connection = Connection::new(&config, &session, &mut stream);
    let mut stopping = pin!(session.peer.stopping());
    let mut registered: Option<Waker> = None;
    poll_fn(|cx| {
        // Polling takes a lock that all connections share, and reading the flag does not.
        if !session.peer.stop.is_set()
            && !registered.as_ref().is_some_and(|w| w.will_wake(cx.waker()))
        {
            registered = Some(cx.waker().clone());
            let _ = stopping.as_mut().poll(cx);
        }
        connection.poll(cx)
    })
    .await
}

struct Connection<'a, S> {
    config: &'a Config,
    session: &'a Arc<Session>,
    limits: &'a Limits,
    stream: &'a mut S,
    /// `None` once no further request starts.
    frames: Option<Frames>,
    /// Whether this poll has found that the next frame has not arrived.
    awaits_frame: bool,
    /// In the order of arrival. All but the last one are deferred or done.
    in_flight: VecDeque<InFlight<'a>>,
    out: SendBuffer,
    /// The most bytes that `out` has held since it was created.
    out_peak: usize,
    /// Whether the stream must be written to or flushed.
    has_unsent: bool,
    writing: Writing,
    /// The first error, which is the connection's result.
    error: Option<io::Error>,
    /// Whether a request has started or bytes were written since `idle_deadline` was set.
    is_active: bool,
    idle_deadline: Instant,
    authentication_deadline: Option<Instant>,
    close_deadline: Option<Instant>,
    throttled_until: Option<Instant>,
    timer: Timer,
}

#[derive(Clone, Copy, PartialEq)]
enum Writing {
    Open,
    /// What is in the buffer is sent, and later responses are discarded.
    Closing,
    Closed,
}

impl<'a, S: AsyncRead + AsyncWrite + Unpin> Connection<'a, S> {
    fn new(config: &'a Config, session: &'a Arc<Session>, stream: &'a mut S) -> Self {
        let (gate, now) = (&config.gate, Instant::now());
        let (limits, needs_sasl) = (gate.limits(), session.authentication.is_some());
        let mut frames = gate.frames();
        frames.set_authenticated(!needs_sasl);
        Self {
            config,
            session,
            limits,
            stream,
            frames: Some(frames),
            awaits_frame: false,
            in_flight: VecDeque::new(),
            out: SendBuffer::new(),
            out_peak: 0,
            has_unsent: false,
            writing: Writing::Open,
            error: None,
            is_active: false,
            idle_deadline: after(now, limits.connections_max_idle),
            authentication_deadline: needs_sasl.then(|| after(now, limits.authentication_timeout)),
            close_deadline: None,
            throttled_until: None,
            timer: Timer::default(),
        }
    }

    fn poll(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        if self.session.peer.stop.is_set() {
            self.frames = None;
            self.session.closed.set();
        }
        if !self.in_flight.is_empty() {
            self.in_flight.iter_mut().for_each(|request| request.poll(cx));
            self.answer();
        }
        self.awaits_frame = false;
        let mut started = 0;
        loop {
            // A peer that does not read is not read from.
            let is_blocked = self.poll_write(cx).is_pending();
            let started_before = started;
            while !is_blocked && started < TURN && self.out.remaining() < BATCH && self.start(cx) {
                started += 1;
            }
            if started == TURN && started == started_before {
                cx.waker().wake_by_ref();
            }
            if started > started_before {
                continue;
            }
            if is_blocked || !self.may_start() {
                self.watch_for_the_end(cx);
            }
            if self.frames.is_none() && self.in_flight.is_empty() {
                match self.writing {
                    Writing::Open => {
                        self.writing = Writing::Closing;
                        continue;
                    }
                    Writing::Closing => {}
                    Writing::Closed => return Poll::Ready(self.error.take().map_or(Ok(()), Err)),
                }
            }
            if let Some(limit) = ready!(self.poll_deadlines(cx)) {
                return Poll::Ready(Err(self.error.take().unwrap_or_else(|| limit.into())));
            }
        }
    }

    fn may_start(&self) -> bool {
        self.throttled_until.is_none()
            && self.in_flight.back().is_none_or(|newest| {
                self.in_flight.len() < self.limits.max_in_flight
                    && (newest.is_done() || self.session.is_deferred())
            })
    }

    /// Starts the next request if it may start and has arrived. Returns whether a frame was taken.
    fn start(&mut self, cx: &mut Context<'_>) -> bool {
        let may_start = !self.awaits_frame && self.may_start();
        let Some(frames) = self.frames.as_mut().filter(|_| may_start) else { return false };
        match frames.poll_next(self.stream, cx) {
            Poll::Pending => self.awaits_frame = true,
            Poll::Ready(Ok(Some(frame))) => {
                self.is_active = true;
                if let Err(error) = self.dispatch(frame, cx) {
                    self.stop_reading(Some(error));
                }
                self.answer();
                return true;
            }
            Poll::Ready(end) => self.stop_reading(end.err()),
        }
        false
    }

    fn dispatch(&mut self, frame: Bytes, cx: &mut Context<'_>) -> io::Result<()> {
        let mut principal = None;
        if let Some(authentication) = &self.session.authentication {
            match authentication.admit(&frame, &mut self.out)? {
                Admitted::Request(admitted) => principal = admitted,
                Admitted::Token => return Ok(()),
            }
        }
        let options = self.limits.decode_options();
        let mut request = InFlight::start(self.config, self.session, frame, principal, &options)?;
        request.poll(cx);
        self.in_flight.push_back(request);
        Ok(())
    }

    /// Puts the responses that are next in order into the buffer.
    fn answer(&mut self) {
        while self.in_flight.front().is_some_and(InFlight::is_done)
            && let Some(InFlight { asked, progress: Progress::Done(outcome) }) =
                self.in_flight.pop_front()
        {
            if self.writing != Writing::Open {
                continue;
            }
            if let Ok(time @ 1..) = outcome.throttle_time_ms.try_into() {
                let until = Instant::now() + Duration::from_millis(time);
                self.throttled_until = self.throttled_until.max(Some(until));
            }
            if let Err(error) = outcome.write(&asked, &mut self.out) {
                self.writing = Writing::Closing;
                self.stop_reading(Some(error));
            }
        }
        self.follow_authentication();
    }

    fn follow_authentication(&mut self) {
        let Some(authentication) = &self.session.authentication else { return };
        if let Some(error) = authentication.take_failure() {
            self.stop_reading(Some(error.into()));
        }
        if self.authentication_deadline.is_some() && authentication.is_authenticated() {
            self.authentication_deadline = None;
            if let Some(frames) = &mut self.frames {
                frames.set_authenticated(true);
            }
        }
    }

    /// Reads ahead while no request can start, to tell the handlers when the peer has gone.
    fn watch_for_the_end(&mut self, cx: &mut Context<'_>) {
        if self.frames.as_mut().is_some_and(|it| it.poll_closed(self.stream, cx).is_ready()) {
            self.begin_to_close();
        }
    }

    fn stop_reading(&mut self, error: Option<io::Error>) {
        self.error = self.error.take().or(error);
        self.frames = None;
        self.begin_to_close();
    }

    fn begin_to_close(&mut self) {
        self.session.closed.set();
        let time = self.limits.half_close_timeout;
        self.close_deadline.get_or_insert_with(|| after(Instant::now(), time));
    }

    /// Writes the buffer. After a failure, the requests that have arrived still run: their client may
    /// have sent them with `acks = 0` and left.
    fn poll_write(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        if !self.out.has_remaining() && !self.has_unsent && self.writing != Writing::Closing {
            return Poll::Ready(());
        }
        if let Err(error) = ready!(self.try_write(cx)) {
            (self.writing, self.out, self.has_unsent) = (Writing::Closed, SendBuffer::new(), false);
            self.error.get_or_insert(error);
            self.begin_to_close();
        }
        Poll::Ready(())
    }

    fn try_write(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let mut stream = Pin::new(&mut *self.stream);
        self.out_peak = self.out_peak.max(self.out.remaining());
        while self.out.has_remaining() {
            // A plain write costs the kernel less than a vectored one.
            let written = match self.out.chunk() {
                all if all.len() == self.out.remaining() => {
                    ready!(stream.as_mut().poll_write(cx, all)).inspect(|n| self.out.advance(*n))
                }
                _ => ready!(poll_write_buf(stream.as_mut(), cx, &mut self.out)),
            };
            if written? == 0 {
                return Poll::Ready(Err(io::ErrorKind::WriteZero.into()));
            }
            (self.is_active, self.has_unsent) = (true, true);
        }
        if self.out_peak > KEPT {
            (self.out, self.out_peak) = (SendBuffer::new(), 0);
        }
        if self.has_unsent {
            ready!(stream.as_mut().poll_flush(cx))?;
            self.has_unsent = false;
        }
        if self.writing == Writing::Closing {
            // This fails if the peer has gone, which has then missed nothing.
            let _ = ready!(stream.poll_shutdown(cx));
            self.writing = Writing::Closed;
        }
        Poll::Ready(Ok(()))
    }

    /// Waits for the nearest deadline. Returns its limit, or `None` for the end of a throttle time.
    fn poll_deadlines(&mut self, cx: &mut Context<'_>) -> Poll<Option<Limit>> {
        if self.is_active {
            self.is_active = false;
            self.idle_deadline = after(Instant::now(), self.limits.connections_max_idle);
        }
        let mut nearest = (self.idle_deadline, Some(Limit::ConnectionsMaxIdle));
        for (deadline, limit) in [
            (self.authentication_deadline, Some(Limit::AuthenticationTimeout)),
            (self.close_deadline, Some(Limit::HalfCloseTimeout)),
            (self.throttled_until, None),
        ] {
            if let Some(deadline) = deadline.filter(|deadline| *deadline < nearest.0) {
                nearest = (deadline, limit);
            }
        }
        ready!(self.timer.poll(nearest.0, cx));
        self.throttled_until = None;
        Poll::Ready(nearest.1)
    }
}

/// Tells the clones of contexts that outlive the connection.
impl<S> Drop for Connection<'_, S> {
    fn drop(&mut self) {
        self.session.closed.set();
    }
}
