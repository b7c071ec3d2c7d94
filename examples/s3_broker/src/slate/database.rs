//! Configures and opens SlateDB.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::try_join;
use kafka_broker::StoreError;
use slatedb::admin::Admin;
use slatedb::config::{CompactionWorkerOptions, CompactorOptions, GarbageCollectorOptions};
use slatedb::db_cache::moka::{MokaCache, MokaCacheOptions};
use slatedb::{
    BlockCachePolicy, CacheTarget, CloseReason, CompactorBuilder, Db, ErrorKind, Settings,
    SstBlockSize, VersionedCompactions, VersionedManifest,
};

use super::claim::{Claim, numbers};
use super::clock::Clock;
use super::rows::Segments;
use super::scheduler::{MERGES, Scheduler};
use crate::bucket::Bucket;
use crate::prefix::lost;

const FOLDER: &str = "slatedb";
const WAL_FOLDER: &str = "slatedb/wal";
/// How many times SlateDB retries a failed request before it closes the database and the broker
/// loses its lease. Within each attempt, `object_store` also retries for several seconds, unless
/// the server rejects the request.
const RETRIES: Option<u32> = Some(2);

/// Settings for a [`SlateStore`](crate::SlateStore). They can change between restarts.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub struct Options {
    /// How long to batch writes into one PUT request. Default: 50 ms.
    pub flush_interval: Duration,
    /// The size of an extent, the unit in which data from all logs is merged and dropped. Default:
    /// 512 MiB.
    pub generation_bytes: u64,
}

impl Default for Options {
    fn default() -> Self {
        Self { flush_interval: Duration::from_millis(50), generation_bytes: 512 << 20 }
    }
}

#[derive(Clone)]
pub struct Database {
    pub bucket: Bucket,
    pub options: Options,
    pub has_if_match: bool,
}

impl Database {
    /// Takes ownership of the database, unless the current owner has a higher epoch.
    pub async fn open(
        &self,
        epoch: u64,
        clock: &Arc<Clock>,
        scheduler: &Scheduler,
    ) -> Result<(Db, Claim), StoreError> {
        let admin = Admin::builder(self.bucket.key(FOLDER), Arc::clone(&self.bucket.objects));
        let admin = admin.build();
        loop {
            let read = try_join(admin.read_manifest(None), admin.read_compactions(None));
            let (manifest, compactions) = read.await.map_err(store_error)?;
            self.check_wal(manifest.as_ref()).await?;
            clock.pass(newest_time(manifest.as_ref(), compactions.as_ref()));

            // SlateDB's epoch is read before claiming. If a later claimant opens first, our open
            // therefore fails instead of fencing it.
            let seen = manifest.map_or(0, |manifest| manifest.writer_epoch());
            let claim = Claim::make(&self.bucket, epoch).await?;
            match self.build(seen, clock, scheduler).await.map_err(store_error) {
                Err(StoreError::Fenced) => {}
                built => return Ok((built?, claim)),
            }
        }
    }

    /// Fails if the manifest or part of the write-ahead log is missing. SlateDB does not detect
    /// this: without a manifest it starts with an empty database, and it mistakes a gap in the
    /// write-ahead log for the end.
    async fn check_wal(&self, manifest: Option<&VersionedManifest>) -> Result<(), StoreError> {
        let flushed = manifest.map_or(0, VersionedManifest::replay_after_wal_id);
        let twin = self.bucket.twin();
        let listed = numbers(&twin, WAL_FOLDER, flushed).await?;

        // Double-check each missing object, because another owner may be writing.
        let manifests = "slatedb/manifest";
        if manifest.is_none()
            && !listed.is_empty()
            && numbers(&self.bucket, manifests, 0).await?.is_empty()
        {
            return Err(lost(&self.bucket, manifests));
        }
        if let Some((gap, _)) = (flushed + 1..).zip(listed).find(|(next, found)| next != found) {
            let name = format!("{WAL_FOLDER}/{gap:020}.sst");
            twin.get(&name).await?.ok_or_else(|| lost(&twin, &name))?;
        }
        Ok(())
    }

    async fn build(
        &self,
        writer_epoch: u64,
        clock: &Arc<Clock>,
        scheduler: &Scheduler,
    ) -> Result<Db, slatedb::Error> {
        let path = self.bucket.key(FOLDER);
        let objects = &self.bucket.objects;
        let compactor = CompactorBuilder::new(path.clone(), Arc::clone(objects))
            .with_options(compactor_options())
            .with_scheduler_supplier(Arc::new(scheduler.clone()));
        let cache = MokaCacheOptions { max_capacity: 64 << 20, ..MokaCacheOptions::default() };

        Db::builder(path, Arc::clone(objects))
            .with_settings(self.settings())
            .with_expected_epoch(writer_epoch)
            .with_system_clock(Arc::clone(clock) as _)
            .with_segment_extractor(Arc::new(Segments))
            .with_compactor_builder(compactor)
            .with_sst_block_size(SstBlockSize::Block32Kib)
            // All reads are scans, which a Bloom filter does not help.
            .with_filter_policies(Vec::new())
            .with_db_cache(Arc::new(MokaCache::new_with_opts(cache)), 0)
            // The broker already caches the newest blocks.
            .with_block_cache_policy(
                BlockCachePolicy::default().with_flush_targets(&[CacheTarget::Index]),
            )
            .build()
            .await
    }

    fn settings(&self) -> Settings {
        let collector = GarbageCollectorOptions {
            // Keep the write-ahead log's fences, because a previous owner may resume.
            wal_fence_options: None,
            detach_options: None,
            boundary_files_enabled: self.has_if_match,
            object_store_max_retries: RETRIES,
            ..GarbageCollectorOptions::default()
        };
        Settings {
            flush_interval: Some(self.options.flush_interval.max(Duration::from_millis(1))),
            manifest_poll_interval: Duration::from_secs(5),
            l0_sst_size_bytes: 32 << 20,
            max_unflushed_bytes: 128 << 20,
            l0_flush_parallelism: 2,
            // Writes stall at this limit, so keep it well above the merge threshold.
            l0_max_ssts: 96,
            l0_max_ssts_per_key: 96,
            garbage_collector_options: Some(collector),
            object_store_max_retries: RETRIES,
            ..Settings::default()
        }
    }
}

pub fn store_error(error: slatedb::Error) -> StoreError {
    match error.kind() {
        ErrorKind::Closed(CloseReason::Fenced) => StoreError::Fenced,
        _ => error.into(),
    }
}

fn compactor_options() -> CompactorOptions {
    let worker = CompactionWorkerOptions {
        max_concurrent_compactions: MERGES,
        max_subcompactions: 1,
        // A merge buffers this much per input table.
        max_fetch_tasks: 2,
        bytes_to_fetch: 1 << 20,
        ..CompactionWorkerOptions::default()
    };
    // This limit also counts jobs that drop extents, which cost almost nothing.
    let max_concurrent_compactions = 256;
    CompactorOptions { max_concurrent_compactions, worker: Some(worker), ..Default::default() }
}

/// Returns the latest timestamp that SlateDB has stored outside its write-ahead log, in Unix
/// milliseconds.
fn newest_time(
    manifest: Option<&VersionedManifest>,
    compactions: Option<&VersionedCompactions>,
) -> i64 {
    let tables = manifest.into_iter().flat_map(VersionedManifest::all_sst_views);
    let jobs = compactions.into_iter().flat_map(VersionedCompactions::recent_compactions);
    let ids = tables.map(|table| table.id).chain(jobs.map(|job| job.id()));

    let times = ids.map(|id| id.timestamp_ms().cast_signed());
    times.chain(manifest.map(VersionedManifest::last_l0_clock_tick)).max().unwrap_or(0)
}
