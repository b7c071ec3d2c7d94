//! Nodes that have crashed, and are still in the metadata.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use kafka_broker::__testing::Controls;
use tokio::runtime::Handle;
use tokio::time::sleep_until;

use crate::sync::{call, lock};
use crate::transcript::Transcript;

/// The longest time that a crashed node stays in the metadata. It is longer than any test, but can
/// be added to an `Instant` without overflow.
const FOREVER: Duration = Duration::from_secs(1 << 28);

#[derive(Clone)]
pub(super) struct Crashes {
    /// When each node leaves the metadata.
    deadlines: Arc<Mutex<BTreeMap<i32, Instant>>>,
    controls: Controls,
    transcript: Transcript,
    runtime: Handle,
}

impl Crashes {
    pub(super) fn new(controls: &Controls, transcript: &Transcript, runtime: &Handle) -> Self {
        Self {
            deadlines: Arc::default(),
            controls: controls.clone(),
            transcript: transcript.clone(),
            runtime: runtime.clone(),
        }
    }

    pub(super) fn add(&self, node: i32, listed_for: Duration) {
        let deadline = Instant::now() + listed_for.min(FOREVER);
        lock(&self.deadlines).entry(node).or_insert(deadline);
        self.advance(Duration::ZERO);
    }

    pub(super) fn forget(&self, node: i32) {
        lock(&self.deadlines).remove(&node);
    }

    /// Moves all deadlines earlier by `time`. Timers for the old deadlines become no-ops.
    pub(super) fn advance(&self, time: Duration) {
        let now = Instant::now();
        for deadline in lock(&self.deadlines).values_mut() {
            *deadline = now + deadline.saturating_duration_since(now).saturating_sub(time);

            let crashes = self.clone();
            let deadline = *deadline;
            self.runtime.spawn(async move {
                sleep_until(deadline.into()).await;
                crashes.fence();
            });
        }
        self.fence();
    }

    /// Removes the crashed nodes whose deadline has passed from the metadata. The `deadlines` lock
    /// is held throughout, so that a node cannot be restarted at the same time.
    fn fence(&self) {
        let now = Instant::now();
        lock(&self.deadlines).retain(|node, deadline| {
            if *deadline <= now
                && call(&self.runtime, self.controls.set_running(*node, false)).is_ok()
            {
                self.transcript.note(format_args!("node {node} removed from the cluster metadata"));
            }
            *deadline > now
        });
    }
}
