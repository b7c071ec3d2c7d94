//! Runs SlateDB's compactor, and restarts it to cancel a merge that has failed.
//!
//! SlateDB retries a failed merge forever. Meanwhile the merge occupies a worker, its segment
//! cannot be dropped, and the garbage collector spares every newer table. A job can be rejected
//! only when a compactor starts. The compactor therefore runs separately from the database, so that
//! a restart does not interrupt writes.

use std::time::Duration;

use kafka_broker::StoreError;
use tokio::sync::watch;

use super::claim::Claim;
use super::error::store_error;
use super::scheduler::Scheduler;

const PAUSE_AFTER_ERROR: Duration = Duration::from_secs(10);

/// A handle to the compactor's task. Dropping it stops the task.
pub struct Compactor(watch::Sender<()>);

impl Compactor {
    /// Runs compactors from `build` for as long as `claim` owns the database.
    pub fn start(
        claim: Claim,
        scheduler: Scheduler,
        build: impl Fn() -> slatedb::compactor::Compactor + Send + 'static,
    ) -> Self {
        let (stop, mut stopped) = watch::channel(());
        tokio::spawn(async move {
            let mut next = Some(Duration::ZERO);
            while let Some(pause) = next {
                let compactor = build();
                next = tokio::select! {
                    biased;
                    _ = stopped.changed() => None,
                    () = scheduler.merge_failed() => Some(Duration::ZERO),
                    next = run(&compactor, &claim, pause) => next,
                };
                // This fails only if the compactor has already stopped with an error.
                let _ = compactor.stop().await;
            }
        });
        Self(stop)
    }

    /// Tells the compactor to stop, without waiting for it.
    pub fn stop(&self) {
        self.0.send_replace(());
    }

    /// Stops the compactor, and waits until it has released its jobs for the next owner.
    pub async fn close(&self) {
        self.stop();
        self.0.closed().await;
    }
}

/// Runs `compactor` after `pause`, until it fails. Returns the pause before the next run, or `None`
/// if `claim` no longer owns the database.
async fn run(
    compactor: &slatedb::compactor::Compactor,
    claim: &Claim,
    pause: Duration,
) -> Option<Duration> {
    tokio::time::sleep(pause).await;

    // A compactor fences the previous one, so only the owner may start one. If a failover follows
    // this check, the new owner restarts its compactor, and the next check here fails.
    let result = match claim.loss().await {
        Ok(None) => compactor.run().await.map_err(store_error),
        Ok(Some(_)) => return None,
        Err(error) => Err(error),
    };
    if let Err(StoreError::Failed(error)) = result {
        tracing::warn!("SlateDB's compactor failed and will be restarted: {error}");
    }
    Some(PAUSE_AFTER_ERROR)
}
