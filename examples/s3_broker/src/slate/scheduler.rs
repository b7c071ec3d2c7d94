//! Tells SlateDB's compactor which tables to merge, and which extents to drop.

use std::collections::HashSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use slatedb::compactor::{
    CompactionScheduler, CompactionSchedulerSupplier, CompactionSpec, CompactorStateView, SourceId,
};
use slatedb::config::CompactorOptions;
use slatedb::manifest::Segment;
use tokio::sync::{Notify, watch};

use super::failures::Failures;
use super::rows::extent_of;

/// The maximum number of concurrent merges.
pub const MERGES: usize = 2;

#[derive(Clone, Default)]
pub struct Scheduler {
    /// The extents that garbage collection has found to contain no live blocks. The scheduler drops
    /// only these extents.
    pub dead: Arc<watch::Sender<HashSet<u64>>>,
    failures: Arc<Mutex<Failures>>,
    merge_failed: Arc<Notify>,
}

impl Scheduler {
    /// Resolves when a merge has failed. The compactor must then restart, so that `validate` can
    /// reject the job.
    pub async fn merge_failed(&self) {
        self.merge_failed.notified().await;
    }

    pub fn has_failed_to_merge(&self, extent: u64) -> bool {
        self.failures().includes(extent)
    }

    fn failures(&self) -> MutexGuard<'_, Failures> {
        self.failures.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl CompactionSchedulerSupplier for Scheduler {
    fn compaction_scheduler(
        &self,
        _: &CompactorOptions,
    ) -> Box<dyn CompactionScheduler + Send + Sync> {
        self.failures().restart();
        Box::new(self.clone())
    }
}

impl CompactionScheduler for Scheduler {
    fn propose(&self, state: &CompactorStateView) -> Vec<CompactionSpec> {
        let jobs = state.compactions().into_iter().flat_map(|all| all.recent_compactions());
        let active: Vec<_> = jobs.filter(|job| job.active()).collect();
        let mut failures = self.failures();
        failures.forget_resolved(state.manifest());
        if failures.detect(&active, state.manifest()) {
            self.merge_failed.notify_one();
            return Vec::new();
        }

        let active: Vec<_> = active.iter().map(|job| job.spec()).collect();
        let segments = state.manifest().segments();
        let newest = segments.iter().filter_map(|segment| extent_of(segment.prefix())).max();

        let runs = segments.iter().flat_map(Segment::compacted).map(|run| run.id);
        let last_run = runs.chain(active.iter().filter_map(|job| job.destination())).max();
        let first_free = last_run.map_or(0, |last| last + 1);
        let mut free_runs = (first_free..).take(MERGES.saturating_sub(active.len()));

        // Handle the newest segments first, because writes stall if they have too many tables.
        let mut merges = Vec::new();
        let mut drops = Vec::new();
        let is_idle =
            |segment: &&Segment| active.iter().all(|job| job.segment() != segment.prefix());
        for segment in segments.iter().rev().filter(is_idle) {
            let extent = extent_of(segment.prefix());
            let due_at = match extent {
                None => 4,
                // An extent that fills quickly is merged once, when it is full.
                Some(_) if extent == newest => 32,
                Some(_) => 2,
            };
            let postponed = failures.postponed(segment.prefix());
            let may_merge = !matches!(postponed, Some(SourceId::SstView(_)));
            if extent.is_some_and(|extent| self.dead.borrow().contains(&extent)) {
                drops.extend(drop_all(segment));
            } else if segment.l0().len() >= due_at && may_merge {
                merges.extend(free_runs.next().map(|run| merge(segment, run, postponed)));
            }
        }
        merges.iter().for_each(|merge| failures.note_queued(merge));
        merges.into_iter().chain(drops).collect()
    }

    fn validate(&self, _: &CompactorStateView, job: &CompactionSpec) -> Result<(), slatedb::Error> {
        let postponed = self.failures().postponed(job.segment());
        if !job.is_drain() && postponed.is_some_and(|source| job.sources().contains(&source)) {
            return Err(slatedb::Error::invalid("the merge is postponed".into()));
        }
        Ok(())
    }
}

/// Returns the total size of a segment's tables in bytes.
pub fn size(segment: &Segment) -> u64 {
    let runs = segment.compacted().iter().map(|run| run.estimate_size());
    segment.l0().iter().map(|table| table.estimate_size()).chain(runs).sum()
}

/// Plans a compaction that merges a segment's new tables with its sorted runs, to keep the number
/// of runs low. The merge stops at the first run that is more than twice as large as the inputs
/// chosen so far, or that is `postponed`.
fn merge(segment: &Segment, mut destination: u32, postponed: Option<SourceId>) -> CompactionSpec {
    let mut sources = new_tables(segment);
    let mut bytes: u64 = segment.l0().iter().map(|table| table.estimate_size()).sum();
    for run in segment.compacted() {
        if run.estimate_size() > 2 * bytes || postponed == Some(SourceId::SortedRun(run.id)) {
            break;
        }
        bytes += run.estimate_size();
        sources.push(SourceId::SortedRun(run.id));
        destination = run.id;
    }
    CompactionSpec::for_segment(segment.prefix().clone(), sources, destination)
}

fn drop_all(segment: &Segment) -> Option<CompactionSpec> {
    let mut sources = new_tables(segment);
    sources.extend(segment.compacted().iter().map(|run| SourceId::SortedRun(run.id)));
    (!sources.is_empty()).then(|| CompactionSpec::drain_segment(segment.prefix().clone(), sources))
}

fn new_tables(segment: &Segment) -> Vec<SourceId> {
    segment.l0().iter().map(|table| SourceId::SstView(table.id)).collect()
}
