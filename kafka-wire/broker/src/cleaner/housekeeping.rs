//! Periodic background maintenance.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};
use std::time::Duration;

use tokio::time::sleep;

use crate::log::PartitionLog;
use crate::metadata::Metadata;
use crate::metadata::partition::Partition;
use crate::metadata::producer_ids::ProducerIds;
use crate::runtime::clock::duration;

const HOUSEKEEPING_INTERVAL: Duration = Duration::from_secs(5);

pub(crate) struct Housekeeping {
    metadata: Arc<Metadata>,
    /// The time of the next check for expired producers.
    next_expiry: AtomicI64,
}

impl Housekeeping {
    pub(crate) fn new(metadata: &Arc<Metadata>) -> Self {
        Self { metadata: Arc::clone(metadata), next_expiry: AtomicI64::new(0) }
    }

    pub(crate) async fn run(self: Arc<Self>, producer_ids: Arc<ProducerIds>) {
        let storage = &self.metadata.storage;
        loop {
            self.delete_logs();
            self.fire_timers();

            let until_expiry = duration(self.next_expiry.load(Relaxed) - storage.clock.monotonic());
            sleep(HOUSEKEEPING_INTERVAL.min(until_expiry)).await;

            // A failed write may still have been stored. The log reports its own failures.
            let _ = self.metadata.catch_up().await;
            let _ = producer_ids.refill(&self.metadata).await;
        }
    }

    /// Expires idle producers if the check is due on the broker's clock.
    pub(crate) fn fire_timers(&self) {
        let clock = &self.metadata.storage.clock;
        if clock.monotonic() < self.next_expiry.load(Relaxed) {
            return;
        }
        let [interval, age]: [i64; 2] =
            ["producer.id.expiration.check.interval.ms", "producer.id.expiration.ms"]
                .map(|name| self.metadata.state().configs.number(name));
        self.next_expiry.store(clock.monotonic().saturating_add(interval), Relaxed);
        self.logs().iter().for_each(|log| log.expire_producers(clock.wall() - age));
    }

    /// Starts removing the logs of deleted topics. The next round retries after a failure.
    pub(crate) fn delete_logs(&self) {
        let deleted = Arc::clone(&self.metadata).delete_logs();
        let storage = Arc::clone(&self.metadata.storage);
        self.metadata.storage.start("log deletion", async move {
            if let Err(error) = deleted.await {
                storage.monitor.warn("cannot delete logs", "a deleted topic", error);
            }
        });
    }

    /// Returns the log of each partition that has been used since startup.
    pub(crate) fn logs(&self) -> Vec<Arc<PartitionLog>> {
        self.metadata
            .state()
            .topics
            .all_partitions()
            .filter_map(Partition::log_in_use)
            .cloned()
            .collect()
    }
}
