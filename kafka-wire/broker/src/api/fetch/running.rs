//! The partitions of a fetch that wait for the store.

use std::collections::BTreeMap;
use std::future::poll_fn;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use kafka_wire::ErrorCode;
use tokio::task::JoinSet;

use super::partition::{self, FetchedPartition, Wanted};
use crate::log::{AppendedBytes, PartitionLog};
use crate::runtime::sync::poll_once;

/// The numbers of a topic and of a partition in the response.
pub(super) type ResponseIndex = (usize, usize);

type Found = Result<FetchedPartition, ErrorCode>;

/// Dropping this ends the tasks, but not their calls of the store.
#[derive(Default)]
pub(super) struct Running {
    /// `None` until a partition waits, because an empty set allocates.
    tasks: Option<JoinSet<(ResponseIndex, Found)>>,
    partitions: BTreeMap<ResponseIndex, Partition>,
    /// How many of them no earlier fetch has given up.
    fresh: usize,
    /// Set when a call returns for one of the others.
    has_advanced: Option<Arc<AtomicBool>>,
}

struct Partition {
    log: Arc<PartitionLog>,
    wanted: Wanted,
    is_fresh: bool,
}

impl Running {
    /// Starts to read a partition, and returns the result if that needs no wait.
    pub(super) fn start(
        &mut self,
        place: ResponseIndex,
        (log, epoch): (Arc<PartitionLog>, i32),
        wanted: Wanted,
        fetch: &Arc<AppendedBytes>,
    ) -> Option<Found> {
        let mut read =
            Box::pin(partition::read((Arc::clone(&log), epoch), wanted, Arc::clone(fetch)));
        let found = poll_once(read.as_mut());
        if found.is_none() {
            let is_fresh = !log.is_overdue(wanted.offset);
            self.fresh += usize::from(is_fresh);

            // A log that opens loses nothing when it is given up.
            let is_watched = !is_fresh && log.loaded().is_ok();
            let watch = is_watched.then(|| Arc::clone(self.has_advanced.get_or_insert_default()));
            let mut is_first = true;
            self.tasks.get_or_insert_default().spawn(poll_fn(move |task| {
                if !std::mem::take(&mut is_first) {
                    watch.iter().for_each(|has_advanced| has_advanced.store(true, Relaxed));
                }
                read.as_mut().poll(task).map(|found| (place, found))
            }));
            self.partitions.insert(place, Partition { log, wanted, is_fresh });
        }
        found
    }

    pub(super) fn is_empty(&self) -> bool {
        self.partitions.is_empty()
    }

    /// Whether a partition waits that is not known to be slow.
    pub(super) fn has_fresh(&self) -> bool {
        self.fresh > 0
    }

    /// Whether a read that was given up before has come a step further since the last call. It may
    /// take more steps than the cache keeps, and then would never end if it were given up again.
    pub(super) fn has_advanced(&self) -> bool {
        self.has_advanced.as_ref().is_some_and(|it| it.swap(false, Relaxed))
    }

    /// The next partition that is done. Cancel safe.
    pub(super) async fn next(&mut self) -> Option<(ResponseIndex, Found)> {
        let (place, found) = match self.tasks.as_mut()?.join_next().await? {
            Ok(done) => done,
            // The panic fails the whole request, as it does if the read has not waited.
            Err(error) => std::panic::resume_unwind(error.try_into_panic().ok()?),
        };
        self.fresh -= usize::from(self.partitions.remove(&place)?.is_fresh);
        Some((place, found))
    }

    /// Answers for the rest without records. That is no error: the client just asks again.
    pub(super) fn give_up(self) -> impl Iterator<Item = (ResponseIndex, FetchedPartition)> {
        self.partitions.into_iter().map(|(place, Partition { log, wanted, .. })| {
            log.set_overdue(wanted.offset);
            (place, partition::without_records(&log, &wanted))
        })
    }
}
