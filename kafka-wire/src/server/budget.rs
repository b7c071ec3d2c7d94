//! The request memory budget shared by all connections of a gate.
//!
//! A frame is charged as its bytes arrive, so partially received frames could exhaust the budget
//! and deadlock. To prevent this, one frame per [`Share`] may overdraw, that is, exceed the budget.
//! When that frame is released, the frame that has waited longest may overdraw next.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Waker};

use super::sync::lock;

/// The fraction of the budget available to one class of frames.
#[derive(Debug, Clone, Copy)]
pub(super) enum Share {
    /// The whole budget. Used for frames that cannot be held up by a long poll.
    Whole,
    /// Half of the budget, for requests that may be long polls or queued behind a long poll.
    Half,
    /// 1/64 of the budget, for unauthenticated connections.
    Login,
}

#[derive(Debug)]
pub(super) struct Budget(Mutex<State>);

#[derive(Debug)]
struct State {
    capacity: Capacity,
    /// Frames waiting for memory. Tickets increase, so iteration is in arrival order.
    waiting: BTreeMap<u64, Waiter>,
    next_ticket: u64,
}

/// The free bytes of the request memory budget, in total and for each `Share`.
#[derive(Debug, Clone, Copy)]
struct Capacity {
    all: usize,
    whole: ShareCapacity,
    half: ShareCapacity,
    login: ShareCapacity,
}

/// The capacity of one share.
#[derive(Debug, Clone, Copy)]
struct ShareCapacity {
    size: usize,
    free: usize,
    may_overdraw: bool,
}

#[derive(Debug)]
struct Waiter {
    share: Share,
    bytes: usize,
    waker: Waker,
    /// Whether this frame has been chosen as the one that may exceed its share of the budget.
    may_overdraw: bool,
}

/// One frame's memory reservation, released on drop.
#[derive(Debug)]
pub(super) struct Charge {
    budget: Arc<Budget>,
    share: Share,
    /// Bytes reserved from the budget. Reset to zero when the frame is allowed to exceed the
    /// budget.
    bytes: usize,
    overdraws: bool,
    /// The frame's position in the wait queue.
    ticket: Option<u64>,
}

impl Budget {
    pub(super) fn new(bytes: usize) -> Self {
        let part = |size| ShareCapacity { size, free: size, may_overdraw: true };
        let capacity = Capacity {
            all: bytes,
            whole: part(bytes),
            half: part(bytes / 2),
            login: part(bytes / 64),
        };
        Self(Mutex::new(State { capacity, waiting: BTreeMap::new(), next_ticket: 0 }))
    }

    /// Bytes currently charged, excluding frames that overdraw.
    pub(super) fn used(&self) -> usize {
        let capacity = lock(&self.0).capacity;
        capacity.whole.size - capacity.all
    }
}

impl Charge {
    pub(super) fn new(budget: Arc<Budget>, share: Share) -> Self {
        Self { budget, share, bytes: 0, overdraws: false, ticket: None }
    }

    /// Grows the reservation, and returns the granted size in bytes. If memory is plentiful, this
    /// grants the preferred size, `wanted`. Otherwise, it waits until it can grant the minimum
    /// size, `needed`.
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
            state.capacity.part(self.share).may_overdraw = true;
        }

        let is_plentiful = state.capacity.is_plentiful(self.share, wanted - self.bytes);
        let granted = if is_plentiful { wanted } else { needed };
        let more = granted.saturating_sub(self.bytes);
        if state.capacity.take(self.share, more) {
            self.bytes += more;
        } else if state.capacity.overdraw(self.share) {
            state.capacity.give(self.share, self.bytes);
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

    /// Grows the reservation to `wanted` bytes if that leaves half of its budget share free.
    /// Returns `true` on success.
    pub(super) fn raise_if_plentiful(&mut self, wanted: usize) -> bool {
        let capacity = &mut lock(&self.budget.0).capacity;
        let more = wanted.saturating_sub(self.bytes);
        let is_raised = !self.overdraws
            && capacity.is_plentiful(self.share, more)
            && capacity.take(self.share, more);
        if is_raised {
            self.bytes += more;
        }
        is_raised
    }

    /// Shrinks the reservation to at most `bytes`. A frame stops overdrawing if they fit.
    pub(super) fn lower(&mut self, bytes: usize) {
        if bytes >= self.granted() {
            return;
        }

        let mut state = lock(&self.budget.0);
        if !self.overdraws {
            state.capacity.give(self.share, self.bytes - bytes);
        } else if state.capacity.take(self.share, bytes) {
            state.capacity.part(self.share).may_overdraw = true;
            self.overdraws = false;
        } else {
            return;
        }
        self.bytes = bytes;
        state.wake();
    }

    /// The bytes that the frame and its decoded request may use.
    pub(super) fn granted(&self) -> usize {
        if self.overdraws { usize::MAX } else { self.bytes }
    }

    pub(super) fn is_waiting(&self) -> bool {
        self.ticket.is_some()
    }

    /// Leaves the wait queue, so that a frame that is no longer polled cannot block others.
    pub(super) fn stop_waiting(&mut self) {
        let Some(ticket) = self.ticket.take() else { return };

        let mut state = lock(&self.budget.0);
        if state.waiting.remove(&ticket).is_some_and(|waiter| waiter.may_overdraw) {
            state.capacity.part(self.share).may_overdraw = true;
        }
        state.wake();
    }
}

impl Drop for Charge {
    fn drop(&mut self) {
        self.stop_waiting();

        let mut state = lock(&self.budget.0);
        state.capacity.give(self.share, self.bytes);
        state.capacity.part(self.share).may_overdraw |= self.overdraws;
        state.wake();
    }
}

impl State {
    /// Wakes the frames that can proceed, oldest first.
    fn wake(&mut self) {
        // Capacity is not reserved for a woken frame, so a new frame may take that capacity first.
        // Waiting frames still cannot starve, because the right to overdraw is handed directly to
        // them.
        let mut left = self.capacity;
        for waiter in self.waiting.values_mut().filter(|waiter| !waiter.may_overdraw) {
            waiter.may_overdraw = self.capacity.overdraw(waiter.share);
            if waiter.may_overdraw || left.take(waiter.share, waiter.bytes) {
                waiter.waker.wake_by_ref();
            }
        }
    }
}

impl Capacity {
    fn part(&mut self, share: Share) -> &mut ShareCapacity {
        match share {
            Share::Whole => &mut self.whole,
            Share::Half => &mut self.half,
            Share::Login => &mut self.login,
        }
    }

    /// Whether half of the share would still be free after taking `bytes`.
    fn is_plentiful(&mut self, share: Share, bytes: usize) -> bool {
        let ShareCapacity { size, free, .. } = *self.part(share);
        free.min(self.all).checked_sub(bytes).is_some_and(|left| left >= size / 2)
    }

    /// Reserves `bytes` if that much capacity is free. Returns whether it did.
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

    /// Claims the right to overdraw `share`. Returns `false` if another frame holds it.
    fn overdraw(&mut self, share: Share) -> bool {
        std::mem::take(&mut self.part(share).may_overdraw)
    }
}
