//! The response memory budget, which Fetch and ShareFetch reserve before reading records.

use kafka_wire::internal::{Reservation, hold_reservation, reserve_response};
use kafka_wire::server::{Answer, Context};
use tokio::select;
use tokio::time::{Instant, sleep_until};

/// The memory reserved for one fetch response, taken from the server's `queued_max_response_bytes`
/// limit. It is empty if no memory was available. A fetch releases its reservation while it waits
/// for appends.
#[derive(Default)]
pub(super) struct ResponseBudget {
    reservation: Option<Reservation>,
    /// The number of bytes granted, or `None` if the full requested amount was granted.
    limit: Option<usize>,
}

impl ResponseBudget {
    /// Reserves up to `wanted` bytes. If no memory is available, waits until `end` at the latest.
    pub(super) async fn reserve(context: &Context, wanted: usize, end: Instant) -> Self {
        // Lazy and boxed, because memory is almost always available.
        let cancelled = async {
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
            (granted, reservation) = reserve_response(context, wanted) => {
                Self { reservation: Some(reservation), limit: (granted < wanted).then_some(granted) }
            }
            () = cancelled => Self { reservation: None, limit: Some(0) },
        }
    }

    /// Whether any memory was reserved. If so, the response may include its first batch even if
    /// that batch exceeds the reservation.
    pub(super) fn has_any(&self) -> bool {
        self.reservation.is_some()
    }

    /// Caps `max_bytes` at the granted size.
    pub(super) fn limit(&self, max_bytes: i32) -> i32 {
        self.limit.and_then(|limit| limit.try_into().ok()).unwrap_or(i32::MAX).min(max_bytes)
    }

    /// Keeps `bytes` reserved until the response is written.
    pub(super) fn keep_for<R>(self, answer: Answer<R>, bytes: usize) -> Answer<R> {
        match self.reservation {
            Some(reservation) => hold_reservation(answer, reservation, bytes),
            None => answer,
        }
    }
}
