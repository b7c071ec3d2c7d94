//! Keeps the records within the cluster's bounds on memory.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use kafka_broker::__testing::{Controls, Dropped};
use tracing::warn;

use crate::limits::Limits;
use crate::transcript::Transcript;

#[derive(Debug)]
pub(crate) struct Bounds {
    total: usize,
    per_partition: usize,
    /// The least memory since the last look at all partitions.
    at_last_look: AtomicUsize,
}

impl Bounds {
    pub(crate) fn new(limits: &Limits) -> Self {
        Self {
            total: limits.max_log_bytes,
            per_partition: limits.max_partition_bytes,
            at_last_look: AtomicUsize::new(0),
        }
    }

    /// Drops the oldest records, if something has been appended beyond a bound.
    pub(crate) async fn enforce(&self, controls: &Controls, transcript: &Transcript) {
        let used = controls.memory();
        let grown = used.saturating_sub(self.at_last_look.fetch_min(used, Relaxed));
        // A partition may pass its bound by this much, so that not each request looks at all of them.
        let slack = (self.per_partition / 8).min(1 << 20);
        if used <= self.total && (used <= self.per_partition || grown < slack) {
            return;
        }

        // Boxed, so that a request has a small future.
        for Dropped { topic, partition, start } in
            Box::pin(controls.make_room(self.per_partition)).await
        {
            let text = format!(
                "{topic}-{partition} has dropped its records before offset {start}, to stay within the bounds on memory"
            );
            warn!("{text}");
            transcript.note(text);
        }
        self.at_last_look.store(controls.memory(), Relaxed);
    }
}
