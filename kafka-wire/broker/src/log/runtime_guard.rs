//! Stops a broker that outlives the tokio runtime of its background tasks.

use std::sync::Arc;
use std::thread;

use super::storage::Storage;
use crate::error::{Error, ErrorKind};

/// A guard for the lease renewal task. Without that task, the lease expires and every call would
/// wait forever for a renewal.
pub(crate) struct RuntimeGuard(pub(crate) Arc<Storage>);

impl Drop for RuntimeGuard {
    fn drop(&mut self) {
        self.0.home.stop_adopting();
        if self.0.lease.is_off() || self.0.check_running().is_err() {
            return;
        }

        // The broker still works on another runtime until its lease expires, so stop it only then.
        // This needs a thread, because no other runtime may be running yet.
        let text = "the tokio runtime that called `Broker::open` has shut down; keep that runtime \
                    running for as long as you use the broker";
        let error = move || Error::new(ErrorKind::Closed, text);
        let storage = Arc::downgrade(&self.0);
        let lease = self.0.lease.length;
        let timer = thread::Builder::new().spawn(move || {
            thread::sleep(lease);
            if let Some(storage) = storage.upgrade() {
                storage.stop(error());
            }
        });
        if timer.is_err() {
            self.0.stop(error());
        }
    }
}
