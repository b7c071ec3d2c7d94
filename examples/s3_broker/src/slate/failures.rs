//! Detects failed merges, and decides when to retry them.
//!
//! SlateDB does not tell us why a merge failed. Corruption and outages are therefore treated alike:
//! nothing is discarded, and the merge is retried with exponential backoff.

use std::collections::HashMap;
use std::time::Duration;

use bytes::Bytes;
use slatedb::VersionedManifest;
use slatedb::compactor::{Compaction, CompactionSpec, CompactionStatus, SourceId};
use tokio::time::Instant;

use super::rows::extent_of;

/// SlateDB puts a failed job back into the queue. A worker is free for every job and claims it
/// within eight seconds, so a job that is in the queue after this time has failed.
const CLAIM_TIMEOUT: Duration = Duration::from_secs(20);
const MIN_BACKOFF: Duration = Duration::from_secs(15);
const MAX_BACKOFF: Duration = Duration::from_hours(4);
/// A retry can read and upload a whole extent, so the backoff grows quickly.
const BACKOFF_FACTOR: u32 = 4;

/// Both maps are keyed by segment, because a segment has at most one job.
#[derive(Default)]
pub struct Failures {
    queued_at: HashMap<Bytes, Instant>,
    latest: HashMap<Bytes, Failure>,
}

struct Failure {
    /// The oldest input of the merge. Only newer inputs may be merged during the backoff.
    oldest: SourceId,
    /// The tables of `oldest`. A successful merge replaces them, but reuses a sorted run's id.
    tables: Vec<SourceId>,
    at: Instant,
    backoff: Duration,
}

impl Failures {
    /// Forgets when jobs were queued, because a new compactor queues them again.
    pub fn restart(&mut self) {
        self.queued_at.clear();
    }

    pub fn note_queued(&mut self, job: &CompactionSpec) {
        self.queued_at.insert(job.segment().clone(), Instant::now());
    }

    /// Records which of the `active` jobs have failed, and returns whether any has.
    pub fn detect(&mut self, active: &[&Compaction], manifest: &VersionedManifest) -> bool {
        self.queued_at
            .retain(|segment, _| active.iter().any(|job| job.spec().segment() == segment));

        let mut has_failed = false;
        for job in active.iter().filter(|job| job.status() == CompactionStatus::Scheduled) {
            // The job may have been left by a previous compactor.
            let queued_at = self.queued_at.entry(job.spec().segment().clone());
            if queued_at.or_insert_with(Instant::now).elapsed() >= CLAIM_TIMEOUT {
                self.record(job.spec(), manifest);
                has_failed = true;
            }
        }
        has_failed
    }

    /// Forgets the failures whose oldest input has been merged or dropped.
    pub fn forget_resolved(&mut self, manifest: &VersionedManifest) {
        self.latest.retain(|segment, failure| {
            tables(manifest, segment, failure.oldest).is_some_and(|tables| tables == failure.tables)
        });
    }

    /// Returns the input of `segment` that must not be merged yet.
    pub fn postponed(&self, segment: &[u8]) -> Option<SourceId> {
        let failure = self.latest.get(segment)?;
        (failure.at.elapsed() < failure.backoff).then_some(failure.oldest)
    }

    pub fn includes(&self, extent: u64) -> bool {
        self.latest.keys().any(|segment| extent_of(segment) == Some(extent))
    }

    fn record(&mut self, job: &CompactionSpec, manifest: &VersionedManifest) {
        let Some(&oldest) = job.sources().last() else { return };
        let extent = extent_of(job.segment());

        // Every flush adds a metadata table, and writes stall if too many are unmerged.
        let is_urgent = extent.is_none() && matches!(oldest, SourceId::SstView(_));
        let backoff = match self.latest.get(job.segment()) {
            Some(last) if !is_urgent => MAX_BACKOFF.min(last.backoff * BACKOFF_FACTOR),
            _ => MIN_BACKOFF,
        };
        match extent {
            Some(extent) => {
                tracing::warn!(extent, retry_in = ?backoff, "merging an extent's tables failed");
            }
            None => tracing::error!(
                retry_in = ?backoff,
                "merging the metadata tables failed; if this continues, writes may stop"
            ),
        }
        let tables = tables(manifest, job.segment(), oldest).unwrap_or_default();
        let failure = Failure { oldest, tables, at: Instant::now(), backoff };
        self.latest.insert(job.segment().clone(), failure);
    }
}

/// Returns the tables of `source`, or `None` if `segment` no longer has it.
fn tables(manifest: &VersionedManifest, segment: &[u8], source: SourceId) -> Option<Vec<SourceId>> {
    let segment = manifest.segment(segment)?;
    match source {
        SourceId::SstView(id) => {
            segment.l0().iter().any(|table| table.id == id).then(|| vec![source])
        }
        SourceId::SortedRun(id) => {
            let run = segment.compacted().iter().find(|run| run.id == id)?;
            Some(run.sst_views().iter().map(|table| SourceId::SstView(table.id)).collect())
        }
    }
}
