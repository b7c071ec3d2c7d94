//! Checks at startup that a thread is available for reloading certificates.

use std::thread;
use std::time::Duration;

use tokio::task::spawn_blocking;
use tokio::time::timeout;

/// How long to wait for a busy thread of the blocking pool.
const POOL_TIMEOUT: Duration = Duration::from_secs(5);

/// Fails if tokio's blocking pool has no free thread and the process cannot start another.
///
/// At the thread limit, older tokio versions queue a blocking call even if no thread will ever run
/// it. A listener would then hang in its first reload, before it accepts clients.
pub(crate) async fn check_reload_thread() -> Result<(), String> {
    check(thread::Builder::new()).await
}

async fn check(spare: thread::Builder) -> Result<(), String> {
    // Try the pool first, because a working pool needs no spare thread.
    if timeout(POOL_TIMEOUT, spawn_blocking(|| ())).await.is_ok() {
        return Ok(());
    }
    spare.spawn(|| ()).map(drop).map_err(|error| {
        format!(
            "cannot start a thread to reload the TLS certificates: {error}; raise the process's \
             thread or memory limit, or lower TOKIO_WORKER_THREADS"
        )
    })
}

#[cfg(test)]
#[cfg(all(target_os = "linux", target_pointer_width = "64"))]
mod tests {
    use std::sync::mpsc;

    use tokio::runtime::Builder;
    use tokio::time::advance;

    use super::*;

    #[test]
    fn fails_only_if_the_pool_is_stuck_and_no_thread_can_start() {
        let unavailable = || thread::Builder::new().stack_size(1 << 60);
        let mut runtime = Builder::new_current_thread();
        runtime.enable_time().start_paused(true).max_blocking_threads(1);
        runtime.build().expect("a runtime").block_on(async {
            assert_eq!(check(unavailable()).await, Ok(()));

            let (_release, released) = mpsc::channel::<()>();
            spawn_blocking(move || released.recv());
            let (at_limit, below_limit, ()) = tokio::join!(
                check(unavailable()),
                check_reload_thread(),
                advance(POOL_TIMEOUT * 2)
            );
            assert!(at_limit.is_err_and(|error| error.contains("TOKIO_WORKER_THREADS")));
            assert_eq!(below_limit, Ok(()));
        });
    }
}
