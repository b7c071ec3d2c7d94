//! Configures and opens SlateDB.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::try_join;
use kafka_broker::StoreError;
use slatedb::admin::Admin;
use slatedb::config::{
    CompactionWorkerOptions, CompactorOptions, EpochClaim, GarbageCollectorOptions,
};
use slatedb::db_cache::moka::{MokaCache, MokaCacheOptions};
use slatedb::{
    BlockCachePolicy, CacheTarget, CompactorBuilder, Db, Settings, SstBlockSize,
    VersionedCompactions, VersionedManifest,
};

use super::claim::{Claim, numbers};
use super::clock::Clock;
use super::compactor::Compactor;
use super::error::store_error;
use super::rows::Segments;
use super::scheduler::{MERGES, Scheduler};
use super::split::joined;
use crate::bucket::Bucket;
use crate::prefix::lost;

pub const FOLDER: &str = "slatedb";
const WAL_FOLDER: &str = "slatedb/wal";
/// How many times SlateDB retries a failed request before it closes the database and the broker
/// loses its lease. Within each attempt, `object_store` also retries for several seconds, unless
/// the server rejects the request.
const RETRIES: Option<u32> = Some(2);
const BLOCK_SIZE: SstBlockSize = SstBlockSize::Block32Kib;
/// Writes stall if a segment has this many unmerged tables, so keep it well above the merge
/// threshold. A store from 0.1.15 can have 96 in an extent that cannot be merged, and replaying
/// its write-ahead log adds a few more.
const MAX_UNMERGED_TABLES: usize = 128;
/// How long opening the database may take before the compactor starts anyway.
const COMPACTOR_DELAY: Duration = Duration::from_secs(10);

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
    ) -> Result<(Db, Claim, Compactor), StoreError> {
        let admin = Admin::builder(self.bucket.key(FOLDER), joined(&self.bucket)).build();
        loop {
            let read = try_join(admin.read_manifest(None), admin.read_compactions(None));
            let (manifest, compactions) = read.await.map_err(store_error)?;
            self.check_wal(manifest.as_ref()).await?;
            clock.pass(newest_time(manifest.as_ref(), compactions.as_ref()));

            // SlateDB's epoch is read before claiming. If a later claimant opens first, our open
            // therefore fails instead of fencing it.
            let seen = manifest.map_or(0, |manifest| manifest.writer_epoch());
            let claim = Claim::make(&self.bucket, epoch).await?;

            // The compactor needs the manifest that the first open creates. But it cannot always
            // wait for the open, because replaying the write-ahead log may need a merge.
            let mut build = pin!(self.build(seen, clock));
            let early = tokio::time::timeout(COMPACTOR_DELAY, &mut build).await;
            let compactor = self.start_compactor(&claim, clock, scheduler);
            let built = match early {
                Ok(built) => built,
                Err(_) => build.await,
            };
            match built.map_err(store_error) {
                Err(StoreError::Fenced) => {}
                built => return Ok((built?, claim, compactor)),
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

    async fn build(&self, writer_epoch: u64, clock: &Arc<Clock>) -> Result<Db, slatedb::Error> {
        let cache = MokaCacheOptions { max_capacity: 64 << 20, ..MokaCacheOptions::default() };

        Db::builder(self.bucket.key(FOLDER), joined(&self.bucket))
            .with_settings(self.settings())
            .with_epoch_claim(EpochClaim::ExpectCurrent(writer_epoch))
            .with_system_clock(Arc::clone(clock) as _)
            .with_segment_extractor(Arc::new(Segments))
            .with_sst_block_size(BLOCK_SIZE)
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

    fn start_compactor(
        &self,
        claim: &Claim,
        clock: &Arc<Clock>,
        scheduler: &Scheduler,
    ) -> Compactor {
        let bucket = self.bucket.clone();
        let clock = Arc::clone(clock);
        let supplier = Arc::new(scheduler.clone());
        Compactor::start(claim.clone(), scheduler.clone(), move || {
            CompactorBuilder::new(bucket.key(FOLDER), joined(&bucket))
                .with_options(compactor_options())
                .with_scheduler_supplier(Arc::clone(&supplier) as _)
                .with_system_clock(Arc::clone(&clock) as _)
                .with_sst_block_size(BLOCK_SIZE)
                .with_filter_policies(Vec::new())
                .build()
        })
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
            l0_max_ssts: MAX_UNMERGED_TABLES,
            l0_max_ssts_per_key: MAX_UNMERGED_TABLES,
            compactor_options: None,
            garbage_collector_options: Some(collector),
            object_store_max_retries: RETRIES,
            ..Settings::default()
        }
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
    CompactorOptions {
        // This limit also counts jobs that drop extents, which cost almost nothing.
        max_concurrent_compactions: 256,
        worker: Some(worker),
        object_store_max_retries: RETRIES,
        ..CompactorOptions::default()
    }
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
