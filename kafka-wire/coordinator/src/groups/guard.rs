//! Rejects offset commits whose transaction ended during verification (KIP-890).

use std::collections::VecDeque;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use kafka_wire::ErrorCode;

use crate::Producer;
use crate::transactions::Protocol;

/// The number of recent transaction markers that the coordinator remembers. A `Guard` expires once
/// more markers than this have arrived since it was taken.
const MAX_RECENT_MARKERS: usize = 4096;

/// A counter that gives each coordinator in this process a unique id. The values of these ids never
/// affect a coordinator's output.
static COORDINATORS: AtomicU64 = AtomicU64::new(0);

/// Detects a transaction that ends while its TxnOffsetCommit is being verified (KIP-890).
///
/// If the transaction's marker arrived before the verification result, the offsets would stay
/// pending and the producer's next transaction would commit them. To prevent this, take a
/// [`guard`](super::Groups::guard), call [`verify`](crate::transactions::Transactions::verify), and
/// then handle the request [`with_guard`](super::Client::with_guard). The request's partitions then
/// fail with:
///
/// - `INVALID_PRODUCER_EPOCH` if a marker has given the producer a higher epoch since;
/// - `INVALID_TXN_STATE` if another marker has ended the transaction;
/// - `COORDINATOR_LOAD_IN_PROGRESS`, which clients retry, after more than 4,096 markers;
/// - `NOT_COORDINATOR` if the guard is from another coordinator.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Guard {
    coordinator: u64,
    markers: usize,
}

#[derive(Debug)]
pub(super) struct RecentMarkers {
    now: Guard,
    /// The producer id and, if known, the epoch of each recent marker, newest first.
    recent: VecDeque<(i64, Option<i16>)>,
}

impl RecentMarkers {
    pub(super) fn new() -> Self {
        let now = Guard { coordinator: COORDINATORS.fetch_add(1, Relaxed), markers: 0 };
        Self { now, recent: VecDeque::new() }
    }

    pub(super) fn guard(&self) -> Guard {
        self.now
    }

    pub(super) fn push(&mut self, producer_id: i64, epoch: Option<i16>) {
        self.now.markers = self.now.markers.wrapping_add(1);
        self.recent.truncate(MAX_RECENT_MARKERS - 1);
        self.recent.push_front((producer_id, epoch));
    }

    /// Checks that no marker has ended the transaction of `producer` since `guard` was taken.
    pub(super) fn check(
        &self,
        guard: Guard,
        producer: Producer,
        protocol: Protocol,
    ) -> Result<(), ErrorCode> {
        if guard.coordinator != self.now.coordinator {
            return Err(ErrorCode::NOT_COORDINATOR);
        }
        let count = self.now.markers.wrapping_sub(guard.markers);
        if count > self.recent.len() {
            return Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS);
        }

        let mut producer_markers =
            self.recent.iter().take(count).filter(|(id, _)| *id == producer.id);
        producer_markers.try_for_each(|(_, epoch)| match *epoch {
            // The producer is fenced, or its transaction ended under transaction protocol V2.
            Some(epoch) if epoch > producer.epoch => Err(ErrorCode::INVALID_PRODUCER_EPOCH),
            // The marker ended an earlier transaction. In V2, a marker has the next transaction's
            // epoch.
            Some(epoch) if epoch < producer.epoch || protocol == Protocol::V2 => Ok(()),
            _ => Err(ErrorCode::INVALID_TXN_STATE),
        })
    }
}
