//! Work that may take long, such as decompression. It runs off the runtime's threads, a few pieces
//! at a time.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex};
use std::thread::available_parallelism;

use kafka_wire::server::network_of;
use tokio::sync::Semaphore;
use tokio::task::coop::consume_budget;
use tokio::task::spawn_blocking;

use crate::topics::lock;

/// The threads for such work. The clients of one address get half of them, so that other clients do
/// not wait for everything that one address requests.
#[derive(Debug)]
pub(crate) struct Work {
    pub(crate) threads: Arc<Semaphore>,
    /// How many pieces of work one address may run at a time.
    pub(crate) for_one: usize,
    turns: Mutex<HashMap<IpAddr, Arc<Semaphore>>>,
}

impl Work {
    pub(crate) fn new() -> Self {
        let count = available_parallelism().map_or(2, usize::from).max(2);
        Self {
            threads: Arc::new(Semaphore::new(count)),
            for_one: count / 2,
            turns: Mutex::default(),
        }
    }

    /// Runs `work` in its turn. `light` work runs on this thread. Returns `None` if it panicked.
    ///
    /// Work that has started keeps its thread, even if nobody waits for it anymore.
    pub(crate) async fn run<T, F>(&self, peer: IpAddr, light: bool, work: F) -> Option<T>
    where
        T: Send + 'static,
        F: FnOnce() -> T + Send + 'static,
    {
        if light {
            // Yields only after many pieces, because each yield costs system calls.
            consume_budget().await;
            return Some(work());
        }
        let turn = self.turns(peer).acquire_owned().await.ok()?;
        let thread = Arc::clone(&self.threads).acquire_owned().await.ok()?;
        let work = move || {
            let _held = (turn, thread);
            work()
        };
        spawn_blocking(work).await.ok()
    }

    /// One permit for each piece of work that `peer` may run at a time.
    pub(crate) fn turns(&self, peer: IpAddr) -> Arc<Semaphore> {
        let mut turns = lock(&self.turns);
        turns.retain(|_, turns| Arc::strong_count(turns) > 1);
        let new = || Arc::new(Semaphore::new(self.for_one));
        Arc::clone(turns.entry(network_of(peer)).or_insert_with(new))
    }
}
