//! Work on many logs that a request starts, but does not wait for.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

use super::PartitionLog;
use crate::runtime::sync::{run_concurrently, start};

/// Selects the flag that shows whether a log has a pending job of one kind.
type Flag = fn(&PartitionLog) -> &AtomicBool;

/// A log's pending job. Dropping it clears the log's flag.
struct Claim {
    log: Arc<PartitionLog>,
    flag: Flag,
}

/// Starts opening the logs that are not open yet.
pub(crate) fn load_in_background(mut logs: Vec<Arc<PartitionLog>>) {
    logs.retain(|log| log.loaded().is_err());
    in_background(logs, |log| &log.has_pending_load, |log| async move { drop(log.load().await) });
}

/// Starts trimming each log up to its start offset. Retention repeats any trim that fails or that a
/// shutdown interrupts.
pub(crate) fn trim_in_background(logs: Vec<Arc<PartitionLog>>) {
    // A pending trim also covers the new start offset. A hung log therefore holds one permit.
    let trim = |log: Arc<PartitionLog>| async move { drop(log.trim_with_permit().await) };
    in_background(logs, |log| &log.has_pending_trim, trim);
}

/// Runs `job` for each log that has no such job pending, so that repeated requests add no work
/// while the store hangs.
///
/// Only a few jobs run at a time, because other clients queue for the same permits.
fn in_background<F: Future<Output = ()> + Send + 'static>(
    logs: Vec<Arc<PartitionLog>>,
    flag: Flag,
    job: impl Fn(Arc<PartitionLog>) -> F + Send + Sync + 'static,
) {
    let unclaimed = logs.into_iter().filter(|log| !flag(log).swap(true, SeqCst));
    let claims = unclaimed.map(|log| Claim { log, flag }).collect();
    start(run_concurrently(claims, move |claim: Claim| {
        let job = job(Arc::clone(&claim.log));
        async move {
            job.await;
            claim.log.storage.check_running()
        }
    }));
}

impl Drop for Claim {
    fn drop(&mut self) {
        (self.flag)(&self.log).store(false, SeqCst);
    }
}
