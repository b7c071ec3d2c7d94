//! Tests how the transaction service writes markers.

use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use kafka_coordinator::transactions::{
    Marker, Protocol, TransactionConfig, TransactionHost, TransactionService, Transactions, Waiter,
};
use kafka_coordinator::{Record, Timestamp, Write};
use tokio::time::timeout;

use super::support::{Coordinator, ID, START};

/// Counts marker writes, and fails the first one.
struct Host(Arc<AtomicUsize>);

impl TransactionHost for Host {
    fn store(&self, _: &str, _: Record) -> Write {
        Write::done()
    }

    fn write_marker(&self, _: &str, _: i32, _: &Marker) -> Write {
        match self.0.fetch_add(1, Relaxed) {
            0 => Write::later(async { Err(io::Error::other("disk full")) }),
            _ => Write::done(),
        }
    }

    fn has_partition(&self, _: &str, _: i32) -> bool {
        true
    }

    fn producer_ids(&self) -> Range<i64> {
        0..0
    }

    fn now(&self) -> Timestamp {
        START
    }
}

/// Loads a coordinator whose only transaction still needs its commit marker.
fn committing() -> Transactions<Waiter> {
    let (mut old, producer) = Coordinator::ongoing();
    old.end(ID, producer, true, Protocol::V1).unwrap();
    let mut loaded = Transactions::new(TransactionConfig::default(), 1, 0..0);
    old.log.iter().for_each(|record| loaded.replay(record).unwrap());
    loaded
}

#[tokio::test(start_paused = true)]
async fn resuming_before_the_service_does_not_duplicate_a_marker() {
    let mut loaded = committing();
    loaded.resume(START);
    let attempts = Arc::default();
    let service = TransactionService::new(loaded, Host(Arc::clone(&attempts)));

    timeout(Duration::from_secs(60), service.run()).await.unwrap_err();
    assert_eq!(attempts.load(Relaxed), 2);
}

#[tokio::test(start_paused = true)]
async fn marker_that_fails_outside_the_runtime_is_retried() {
    let attempts = Arc::default();
    let service = TransactionService::new(committing(), Host(Arc::clone(&attempts)));
    service.with(|_, _| ());
    std::thread::scope(|scope| scope.spawn(|| service.flush()).join()).unwrap();
    assert_eq!(attempts.load(Relaxed), 1);

    timeout(Duration::from_secs(60), service.run()).await.unwrap_err();
    assert_eq!(attempts.load(Relaxed), 2);
}
