//! The aging test's store, which tells an operation's calls from upkeep.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use bytes::BytesMut;
use kafka_broker::Block;

use crate::remote::Remote;

const CALL: Duration = Duration::from_millis(10);
/// More than the broker needs for the whole workload.
pub(super) const BUFFER: usize = 4 << 20;

pub(super) struct Metered {
    pub(super) remote: Remote,
    upkeep: Arc<AtomicUsize>,
}

impl Metered {
    pub(super) fn new() -> Self {
        let remote = Remote::with_reads(|blocks| share_buffer(blocks));
        let upkeep = Arc::new(AtomicUsize::new(0));
        let counter = Arc::clone(&upkeep);
        let mut journals = BTreeSet::new();
        remote.set_delay(move |method, name| {
            if method == "offsets" {
                return Duration::ZERO;
            }
            let owner = name.trim_end_matches("-index").trim_end_matches("-snapshot");
            let is_write = method == "append" && owner == name && owner != "metadata";
            let is_upkeep = journals.contains(owner) && !is_write || method == "delete";
            counter.fetch_add(is_upkeep.into(), Relaxed);
            if method == "open" && name.ends_with("-snapshot") {
                journals.insert(owner.to_owned());
            }
            CALL
        });
        Self { remote, upkeep }
    }

    /// The calls so far, without those of `offsets`, with which the lease is renewed at its own pace.
    pub(super) fn calls(&self) -> usize {
        let counts = self.remote.counts();
        counts.all() - counts.of("offsets")
    }

    /// The same without what may happen beside any operation: changes of the metadata, the deletion
    /// of logs, and the snapshots and the compaction of the journals.
    pub(super) fn calls_without_upkeep(&self) -> usize {
        self.calls() - self.upkeep.load(Relaxed)
    }
}

/// Makes the blocks slices of a large buffer, as those from a table of an object store are.
fn share_buffer(blocks: &mut [Block]) {
    let mut buffer = BytesMut::with_capacity(BUFFER);
    for block in blocks {
        buffer.extend_from_slice(&block.bytes);
        block.bytes = buffer.split().freeze();
    }
}
