//! A connection's deadlines, which share one timer.

use std::task::{Context, Poll};
use std::time::Duration;

use ::tokio::time::Instant;

use crate::server::drain::SHORT_LINGER;
use crate::server::limits::Limits;
use crate::server::timer::{Timer, after};

pub(super) struct Deadlines {
    /// Whether there has been activity since `active_at`: a request started or ended, or bytes were
    /// written.
    pub(super) is_active: bool,
    active_at: Instant,
    idle: Instant,
    /// `None` if the connection needs no authentication, has authenticated, or has timed out.
    pub(super) authentication: Option<Instant>,
    /// When to close the stream of a producer with `acks = 0`, even if handlers are still running.
    linger: Option<Instant>,
    pause: Pause,
    timer: Timer,
}

#[derive(Clone, Copy)]
pub(super) struct Deadline {
    at: Instant,
    kind: DeadlineKind,
}

#[derive(Clone, Copy)]
pub(super) enum DeadlineKind {
    Idle,
    Authentication,
    HalfClose,
    Linger,
    Pause,
    Backlog,
}

#[derive(Clone, Copy)]
enum Pause {
    None,
    /// No request starts before this time.
    Throttled(Instant),
    /// No request starts, and no response is written, before this time.
    Muted(Instant),
}

impl Deadlines {
    pub(super) fn new(limits: &Limits, needs_sasl: bool) -> Self {
        let now = Instant::now();
        Self {
            is_active: false,
            active_at: now,
            idle: after(now, limits.connections_max_idle),
            authentication: needs_sasl.then(|| after(now, limits.authentication_timeout)),
            linger: None,
            pause: Pause::None,
            timer: Timer::default(),
        }
    }

    #[inline]
    pub(super) fn active_at(&self) -> Instant {
        self.active_at
    }

    /// Records activity, reading the clock only once per poll.
    #[inline]
    pub(super) fn note_activity(&mut self, limits: &Limits) {
        if self.is_active {
            self.is_active = false;
            self.set_active_at(Instant::now(), limits);
        }
    }

    /// Restarts the idle timeout at `time`.
    #[inline]
    pub(super) fn set_active_at(&mut self, time: Instant, limits: &Limits) {
        self.active_at = time;
        self.idle = after(time, limits.connections_max_idle);
    }

    #[inline]
    pub(super) fn is_paused(&self) -> bool {
        !matches!(self.pause, Pause::None)
    }

    #[inline]
    pub(super) fn is_muted(&self) -> bool {
        matches!(self.pause, Pause::Muted(_))
    }

    /// Holds back requests for at least `time`.
    pub(super) fn throttle(&mut self, time: Duration) {
        let end = self.pause_end(time);
        self.pause = if self.is_muted() { Pause::Muted(end) } else { Pause::Throttled(end) };
    }

    /// Holds back requests and responses for at least `time`.
    pub(super) fn mute(&mut self, time: Duration) {
        self.pause = Pause::Muted(self.pause_end(time));
    }

    pub(super) fn resume(&mut self) {
        self.pause = Pause::None;
    }

    /// The end of a new pause of `time`, which never shortens the current pause.
    fn pause_end(&self, time: Duration) -> Instant {
        let end = after(Instant::now(), time);
        match self.pause {
            Pause::None => end,
            Pause::Throttled(current) | Pause::Muted(current) => current.max(end),
        }
    }

    /// Returns the linger deadline, which starts at the first call.
    pub(super) fn start_linger(&mut self) -> Instant {
        *self.linger.get_or_insert_with(|| Instant::now() + SHORT_LINGER)
    }

    /// The nearest of the deadlines that apply whatever the state of the stream.
    #[inline]
    pub(super) fn nearest(&self) -> Deadline {
        let mut nearest = Deadline { at: self.idle, kind: DeadlineKind::Idle };
        if let Some(at) = self.authentication {
            nearest.consider(at, DeadlineKind::Authentication);
        }
        if let Pause::Throttled(at) | Pause::Muted(at) = self.pause {
            nearest.consider(at, DeadlineKind::Pause);
        }
        nearest
    }

    /// Waits for `deadline`.
    #[inline]
    pub(super) fn poll(&mut self, deadline: Deadline, cx: &mut Context<'_>) -> Poll<DeadlineKind> {
        self.timer.poll(deadline.at, cx).map(|()| deadline.kind)
    }
}

impl Deadline {
    /// Replaces this deadline if `at` is earlier.
    #[inline]
    pub(super) fn consider(&mut self, at: Instant, kind: DeadlineKind) {
        if at < self.at {
            *self = Self { at, kind };
        }
    }
}
