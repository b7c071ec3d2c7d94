//! The memory for the records of an answer, which Fetch and ShareFetch reserve before they read.

use kafka_wire::server::{__Reservation, Answer, Context};
use tokio::select;
use tokio::time::{Instant, sleep_until};

/// A part of `queued_max_response_bytes`, or nothing. A fetch holds none while it waits for appends.
#[derive(Default)]
pub(super) struct AnswerRoom {
    reservation: Option<__Reservation>,
    /// The most bytes of records, if that is less than the fetch wants.
    limit: Option<usize>,
}

impl AnswerRoom {
    /// Reserves up to `wanted` bytes. While all memory is taken, it waits until `end`.
    pub(super) async fn reserve(context: &Context, wanted: usize, end: Instant) -> Self {
        // Lazy and boxed, because there is nearly always room.
        let given_up = async {
            Box::pin(async {
                select! {
                    () = sleep_until(end) => {}
                    () = context.closed() => {}
                }
            })
            .await;
        };
        select! {
            biased;
            (granted, reservation) = context.__reserve(wanted) => {
                Self { reservation: Some(reservation), limit: (granted < wanted).then_some(granted) }
            }
            () = given_up => Self { reservation: None, limit: Some(0) },
        }
    }

    /// Whether the answer may have a batch, whatever its size.
    pub(super) fn has_any(&self) -> bool {
        self.reservation.is_some()
    }

    /// What this leaves of a request's `max_bytes`.
    pub(super) fn limit(&self, max_bytes: i32) -> i32 {
        self.limit.and_then(|limit| limit.try_into().ok()).unwrap_or(i32::MAX).min(max_bytes)
    }

    /// Keeps the `bytes` of an answer's records reserved until they are written.
    pub(super) fn keep_for<R>(self, answer: Answer<R>, bytes: usize) -> Answer<R> {
        match self.reservation {
            Some(reservation) => answer.__holding(reservation, bytes),
            None => answer,
        }
    }
}
