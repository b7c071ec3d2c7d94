//! The memory for frames that the connections of a gate share.
//!
//! A frame is charged as its bytes arrive, so frames that each hold a part could wait for each other
//! for ever. To rule that out, one frame of each [`Share`] may overdraw the budget. The frame that has
//! waited longest is next.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Waker};

use super::sync::lock;

/// How much of the budget the frames of one kind may fill together.
#[derive(Debug, Clone, Copy)]
pub(super) enum Share {
    /// All of it, for frames that never wait for a long poll.
    Whole,
    /// A half, for requests that may be long polls or wait for one.
    Half,
    /// A 64th, for connections that have not authenticated.
    Login,
}

#[derive(Debug)]
pub(super) struct Budget(Mutex<State>);

#[derive(Debug)]
struct State {
    room: Room,
    /// By ticket, which is the order of arrival.
    waiting: BTreeMap<u64, Waiter>,
    next_ticket: u64,
}

/// What is free.
#[derive(Debug, Clone, Copy)]
struct Room {
    all: usize,
    whole: Part,
    half: Part,
    login: Part,
}

/// What is free of one share.
#[derive(Debug, Clone, Copy)]
struct Part {
    size: usize,
    free: usize,
    may_overdraw: bool,
}

#[derive(Debug)]
struct Waiter {
    share: Share,
    bytes: usize,
    waker: Waker,
    /// Whether it is this waiter's turn to overdraw.
    may_overdraw: bool,
}

/// The memory of one frame, until this is dropped.
#[derive(Debug)]
pub(super) struct Charge {
    budget: Arc<Budget>,
    share: Share,
    /// What the frame has taken from the room; nothing once it overdraws.
    bytes: usize,
    overdraws: bool,
    /// The frame's place among the waiting ones.
    ticket: Option<u64>,
}

impl Budget {
    pub(super) fn new(bytes: usize) -> Self {
        let part = |size| Part { size, free: size, may_overdraw: true };
        let room =
            Room { all: bytes, whole: part(bytes), half: part(bytes / 2), login: part(bytes / 64) };
        Self(Mutex::new(State { room, waiting: BTreeMap::new(), next_ticket: 0 }))
    }

    /// The bytes that are charged, without the frames that overdraw.
    pub(super) fn used(&self) -> usize {
        let room = lock(&self.0).room;
        room.whole.size - room.all
    }
}

impl Charge {
    pub(super) fn new(budget: Arc<Budget>, share: Share) -> Self {
        Self { budget, share, bytes: 0, overdraws: false, ticket: None }
    }

    /// Raises the charge to `wanted` bytes while memory is plentiful, and otherwise waits for `needed`
    /// bytes. Returns which of the two it got.
    pub(super) fn poll_raise(
        &mut self,
        needed: usize,
        wanted: usize,
        cx: &Context<'_>,
    ) -> Poll<usize> {
        if self.overdraws || wanted <= self.bytes {
            return Poll::Ready(wanted);
        }

        let state = &mut *lock(&self.budget.0);
        let waiter = self.ticket.and_then(|ticket| state.waiting.remove(&ticket));
        if waiter.as_ref().is_some_and(|waiter| waiter.may_overdraw) {
            state.room.part(self.share).may_overdraw = true;
        }

        let is_plentiful = state.room.is_plentiful(self.share, wanted - self.bytes);
        let granted = if is_plentiful { wanted } else { needed };
        let more = granted.saturating_sub(self.bytes);
        if state.room.take(self.share, more) {
            self.bytes += more;
        } else if state.room.overdraw(self.share) {
            state.room.give(self.share, self.bytes);
            self.bytes = 0;
            self.overdraws = true;
        } else {
            let ticket = *self.ticket.get_or_insert(state.next_ticket);
            state.next_ticket += 1;
            let waker = cx.waker().clone();
            let waiter = Waiter { share: self.share, bytes: more, waker, may_overdraw: false };
            state.waiting.insert(ticket, waiter);
            return Poll::Pending;
        }

        if self.ticket.take().is_some() || self.overdraws {
            state.wake();
        }
        Poll::Ready(granted)
    }

    /// Raises the charge to `wanted` bytes if memory is plentiful, and returns whether it is.
    pub(super) fn raise_if_plentiful(&mut self, wanted: usize) -> bool {
        let room = &mut lock(&self.budget.0).room;
        let more = wanted.saturating_sub(self.bytes);
        let is_raised =
            !self.overdraws && room.is_plentiful(self.share, more) && room.take(self.share, more);
        if is_raised {
            self.bytes += more;
        }
        is_raised
    }

    pub(super) fn is_waiting(&self) -> bool {
        self.ticket.is_some()
    }

    /// Gives up the frame's place, so that no other frame waits for one that nobody polls.
    pub(super) fn stop_waiting(&mut self) {
        let Some(ticket) = self.ticket.take() else { return };

        let mut state = lock(&self.budget.0);
        if state.waiting.remove(&ticket).is_some_and(|waiter| waiter.may_overdraw) {
            state.room.part(self.share).may_overdraw = true;
        }
        state.wake();
    }
}

impl Drop for Charge {
    fn drop(&mut self) {
        self.stop_waiting();

        let mut state = lock(&self.budget.0);
        state.room.give(self.share, self.bytes);
        state.room.part(self.share).may_overdraw |= self.overdraws;
        state.wake();
    }
}

impl State {
    /// Wakes the frames that can go on, oldest first.
    fn wake(&mut self) {
        // The room is only counted here, and a new frame may take it first. The right to overdraw is
        // handed over, so that no frame starves.
        let mut left = self.room;
        for waiter in self.waiting.values_mut().filter(|waiter| !waiter.may_overdraw) {
            waiter.may_overdraw = self.room.overdraw(waiter.share);
            if waiter.may_overdraw || left.take(waiter.share, waiter.bytes) {
                waiter.waker.wake_by_ref();
            }
        }
    }
}

impl Room {
    fn part(&mut self, share: Share) -> &mut Part {
        match share {
            Share::Whole => &mut self.whole,
            Share::Half => &mut self.half,
            Share::Login => &mut self.login,
        }
    }

    /// Whether half of the share is still free without `bytes`.
    fn is_plentiful(&mut self, share: Share, bytes: usize) -> bool {
        let Part { size, free, .. } = *self.part(share);
        free.min(self.all).checked_sub(bytes).is_some_and(|left| left >= size / 2)
    }

    /// Takes `bytes` if they are free.
    fn take(&mut self, share: Share, bytes: usize) -> bool {
        let fits = bytes <= self.all && bytes <= self.part(share).free;
        if fits {
            self.all -= bytes;
            self.part(share).free -= bytes;
        }
        fits
    }

    fn give(&mut self, share: Share, bytes: usize) {
        self.all += bytes;
        self.part(share).free += bytes;
    }

    /// Takes the right to overdraw if it is free.
    fn overdraw(&mut self, share: Share) -> bool {
        std::mem::take(&mut self.part(share).may_overdraw)
    }
}
