//! A connection's in-flight requests, and the limit on their number.

use std::collections::VecDeque;
use std::task::Context;

use crate::api_key::ApiKey;
use crate::server::budget::Share;
use crate::server::context::Session;
use crate::server::dispatch::{InFlight, RequestWaker};
use crate::server::frames::api_key_of;
use crate::server::gate::Gate;

/// The memory overhead of an in-flight request in bytes, for the futures of its hook and handler.
const REQUEST_MEMORY: usize = 2 << 10;

pub(super) struct Pipeline<'a> {
    /// In-flight requests in arrival order. Every request except the newest has either finished or
    /// deferred its response.
    requests: VecDeque<InFlight<'a>>,
    /// The current in-flight limit: `max_in_flight` plus the number of *extra* requests, which are
    /// the Produce requests admitted under `max_in_flight_produce_bytes`.
    limit: usize,
    /// The memory that the extra requests use.
    extra_bytes: usize,
}

impl<'a> Pipeline<'a> {
    #[inline]
    pub(super) fn new(max_in_flight: usize) -> Self {
        Self { requests: VecDeque::new(), limit: max_in_flight, extra_bytes: 0 }
    }

    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.requests.is_empty()
    }

    /// Whether the in-flight limit and the newest request allow another request to start.
    #[inline]
    pub(super) fn lets_next_start(&self, session: &Session) -> bool {
        self.requests.back().is_none_or(|newest| {
            self.requests.len() < self.limit && (newest.lets_next_start() || session.is_deferred())
        })
    }

    /// Whether one more request would reach the in-flight limit.
    #[inline]
    pub(super) fn is_nearly_full(&self) -> bool {
        self.requests.len() + 1 >= self.limit
    }

    #[inline]
    pub(super) fn owes_response(&self) -> bool {
        self.requests.iter().any(|request| request.asked.expects_response)
    }

    #[inline]
    pub(super) fn push(&mut self, request: InFlight<'a>) {
        self.requests.push_back(request);
    }

    #[inline]
    pub(super) fn poll_again(&mut self, cx: &mut Context<'_>) {
        self.requests.iter_mut().for_each(|request| request.poll_again(cx));
    }

    /// Removes the oldest request if it is done.
    #[inline]
    pub(super) fn pop_done(&mut self) -> Option<InFlight<'a>> {
        self.requests.pop_front_if(|request| request.is_done())
    }

    /// Exempts a Produce request from `max_in_flight`, so that the connection can start another
    /// request. This happens only if the request fits in `max_in_flight_produce_bytes`, and at
    /// least half of its share of the request memory budget stays free.
    #[cold]
    pub(super) fn count_as_extra(
        &mut self,
        request: &mut InFlight<'a>,
        gate: &Gate,
        cx: &Context<'_>,
    ) {
        let bytes = memory_of(request);
        if request.asked.api.api_key != ApiKey::PRODUCE
            || self.extra_bytes + bytes > gate.limits().max_in_flight_produce_bytes
        {
            return;
        }

        let new = || Box::new(gate.charge(Share::Half));
        if request.charge.get_or_insert_with(new).raise_if_plentiful(bytes) {
            request.extra = Some(RequestWaker::woken(cx));
            self.limit += 1;
            self.extra_bytes += bytes;
        }
    }

    /// Reverses [`count_as_extra`](Self::count_as_extra) for a finished request, if it was extra.
    #[inline]
    pub(super) fn release_extra(&mut self, request: &InFlight<'a>) {
        if request.extra.is_some() {
            self.limit -= 1;
            self.extra_bytes -= memory_of(request);
        }
    }

    /// Chooses how much of the memory budget the next frame may use, given its first bytes in
    /// `start`.
    ///
    /// A frame may use the whole budget only if it is a Produce request, and all in-flight requests
    /// are Produce requests too. A request of any other type could be a long poll, which would keep
    /// the frame in memory for a long time.
    pub(super) fn share_of(&self, start: &[u8]) -> Share {
        let only_produces = api_key_of(start) == Some(ApiKey::PRODUCE)
            && self.requests.iter().all(|request| request.asked.api.api_key == ApiKey::PRODUCE);
        if only_produces { Share::Whole } else { Share::Half }
    }
}

#[inline]
fn memory_of(request: &InFlight<'_>) -> usize {
    request.bytes() + REQUEST_MEMORY
}
