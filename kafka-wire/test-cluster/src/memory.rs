//! Enforces the memory limits on stored records.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use kafka_broker::__testing::{Controls, Dropped};
use tracing::warn;

use crate::limits::Limits;
use crate::transcript::Transcript;

#[derive(Debug)]
pub(crate) struct Bounds {
    total: usize,
    per_partition: usize,
    /// The lowest memory usage since the last scan of all partitions.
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

    /// Drops the oldest records if appends have exceeded a limit.
    pub(crate) async fn enforce(&self, controls: &Controls, transcript: &Transcript) {
        let used = controls.memory();
        let grown = used.saturating_sub(self.at_last_look.fetch_min(used, Relaxed));
        // Let a partition exceed its limit by this much, to avoid a full scan on every request.
        let slack = (self.per_partition / 8).min(1 << 20);
        if used <= self.total && (used <= self.per_partition || grown < slack) {
            return;
        }

        // Boxed to keep the request's future small.
        for Dropped { topic, partition, start } in
            Box::pin(controls.make_room(self.per_partition)).await
        {
            let text = format!(
                "{topic}-{partition} has dropped its records before offset {start} to stay within the memory limit"
            );
            warn!("{text}");
            transcript.note(text);
        }
        self.at_last_look.store(controls.memory(), Relaxed);
    }
}
