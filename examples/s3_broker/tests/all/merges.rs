//! Tests that a merge that keeps failing affects only its own data.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use kafka_broker::{Broker, Config, Log, Record, Store, StoreError};
use s3_broker::SlateStore;
use slatedb::admin::Admin;
use slatedb::compactor::{CompactionSpec, CompactionStatus, SourceId};
use slatedb::config::{CloseOptions, FlushOptions, FlushType};
use slatedb::manifest::Segment;
use slatedb::{Db, PrefixExtractor, PrefixTarget, Settings, WriteBatch};
use tokio::time::sleep;

use crate::network::{Network, Rule, scaled_down};
use crate::tracked::{COLLECTED, Tracked, busy_and_quiet, stored};

const MINUTE: Duration = Duration::from_secs(60);
const METADATA: &[u8] = b"m";

fn admin(network: &Network) -> Admin {
    Admin::builder("slatedb", network.memory.clone()).build()
}

/// The extents that have tables, oldest first, followed by the metadata.
async fn segments(network: &Network) -> Vec<Segment> {
    let manifest = admin(network).read_manifest(None).await.unwrap().unwrap();
    let has_tables = |segment: &&Segment| segment.l0().len() + segment.compacted().len() > 0;
    manifest.segments().iter().filter(has_tables).cloned().collect()
}

async fn most_unmerged_tables(network: &Network) -> usize {
    segments(network).await.iter().map(|segment| segment.l0().len()).max().unwrap()
}

/// Appends a block, and waits for the sweep that flushes it to a new table.
async fn add_table(log: &mut Tracked) {
    log.append(1, 10).await;
    log.replace(log.blocks.len() - 1..log.blocks.len()).await;
    sleep(MINUTE).await;
}

/// Leaves an extent of two unmerged tables, which hold two blocks each.
async fn fill_extent(network: &Arc<Network>, name: &str) -> Tracked {
    let store = network.slate(scaled_down()).await;
    let mut log = Tracked::open(&store, name, 1).await;
    for pause in [MINUTE, Duration::ZERO] {
        log.append(1, 100_000).await;
        log.append(1, 100_000).await;
        sleep(pause).await;
    }
    store.close().await;
    log
}

/// Writes and deletes a log of 5 MB, and checks that its space is freed.
async fn assert_frees_space(network: &Network, store: &SlateStore) {
    let mut healthy = Tracked::open(store, "healthy", 1).await;
    for _ in 0..10 {
        healthy.append(1, 500_000).await;
    }
    sleep(2 * MINUTE).await;
    healthy.assert_intact().await;

    store.delete(&healthy.name).await.unwrap();
    sleep(COLLECTED).await;
    let kept = stored(network).await;
    assert!(kept < 2_000_000, "{kept} bytes are left");
}

#[tokio::test(start_paused = true)]
async fn two_corrupt_extents_affect_no_other_log_and_lose_no_readable_block() {
    let network = Arc::<Network>::default();
    let mut one = fill_extent(&network, "one").await;
    let originals = network.corrupt("one 0..1").await;
    let two = fill_extent(&network, "two").await;
    network.corrupt("two 0..1").await;

    let store = network.slate(scaled_down()).await;
    assert_frees_space(&network, &store).await;
    for tracked in [&one, &two] {
        let log = store.open(&tracked.name, 1).await.unwrap();
        assert_matches!(log.read(0, 1).await, Err(StoreError::Damaged(_)));
        // A scan for the second block starts in the first one.
        for block in &tracked.blocks[2..] {
            assert_eq!(log.read(block.offsets.start, 1).await.unwrap()[0], *block);
        }
    }

    let extent = segments(&network).await[1].prefix().clone();
    store.delete(&two.name).await.unwrap();
    sleep(2 * MINUTE).await;
    assert!(segments(&network).await.iter().all(|segment| *segment.prefix() != extent));

    network.restore(originals).await;
    one.reopen(&store, 1).await;
}

#[tokio::test(start_paused = true)]
async fn deleting_a_corrupt_log_frees_its_extent_in_a_store_with_little_garbage() {
    let network = Arc::<Network>::default();
    let store = network.slate(scaled_down()).await;
    let mut corrupt = Tracked::open(&store, "corrupt", 1).await;
    let mut healthy = Tracked::open(&store, "healthy", 1).await;
    corrupt.append(1, 900_000).await;
    sleep(2 * MINUTE).await;
    network.corrupt("corrupt 0..1").await;
    // The first block shares the corrupt extent.
    for _ in 0..20 {
        healthy.append(1, 200_000).await;
    }
    store.close().await;

    let store = network.slate(scaled_down()).await;
    healthy.reopen(&store, 1).await;
    let extent = segments(&network).await[0].prefix().clone();
    store.delete(&corrupt.name).await.unwrap();
    sleep(4 * MINUTE).await;
    assert_ne!(*segments(&network).await[0].prefix(), extent);
    healthy.assert_intact().await;
}

#[tokio::test(start_paused = true)]
async fn merge_that_failed_during_an_outage_is_retried() {
    let network = Arc::<Network>::default();
    let mut log = fill_extent(&network, "log").await;
    let store = network.slate(scaled_down()).await;
    log.reopen(&store, 1).await;
    log.append(1, 10).await;

    network.set_rule(Some(Rule::FailTableReads));
    sleep(4 * MINUTE).await;
    let jobs = admin(&network).read_compactions(None).await.unwrap().unwrap();
    assert!(jobs.recent_compactions().any(|job| job.status() == CompactionStatus::Failed));
    assert_eq!(segments(&network).await[0].l0().len(), 2);

    network.set_rule(None);
    sleep(5 * MINUTE).await;
    let extent = &segments(&network).await[0];
    assert_eq!((extent.l0().len(), extent.compacted().len()), (0, 1));
    log.assert_intact().await;
}

#[tokio::test(start_paused = true)]
async fn extent_that_cannot_be_merged_receives_no_more_tables() {
    let network = Arc::<Network>::default();
    let store = network.slate(scaled_down()).await;
    let mut log = Tracked::open(&store, "log", 1).await;
    add_table(&mut log).await;
    network.corrupt("log 0..1").await;

    // The newest extent is merged when it has 32 tables.
    for _ in 0..36 {
        add_table(&mut log).await;
    }
    assert!((32..35).contains(&most_unmerged_tables(&network).await));
}

#[tokio::test(start_paused = true)]
async fn new_metadata_tables_are_merged_although_an_older_one_is_corrupt() {
    let network = Arc::<Network>::default();
    let store = network.slate(scaled_down()).await;
    let mut log = Tracked::open(&store, "log", 1).await;
    for _ in 0..4 {
        add_table(&mut log).await;
    }
    sleep(MINUTE).await;
    let metadata = segments(&network).await.pop().unwrap();
    assert_eq!((metadata.l0().len(), metadata.compacted().len()), (0, 1));

    // The broker has the table in its cache, but a merge reads it from the bucket.
    log.assert_intact().await;
    network.corrupt("log\0").await;
    for _ in 0..6 {
        add_table(&mut log).await;
    }
    let metadata = segments(&network).await.pop().unwrap();
    assert!(metadata.l0().len() < 4 && metadata.compacted().len() == 2, "{metadata:?}");
}

#[tokio::test(start_paused = true)]
async fn successful_merge_resets_the_backoff() {
    let network = Arc::<Network>::default();
    let store = network.slate(scaled_down()).await;
    let mut log = Tracked::open(&store, "log", 1).await;
    let mut runs_after_merge = async || {
        for _ in 0..4 {
            add_table(&mut log).await;
        }
        sleep(2 * MINUTE).await;
        log.assert_intact().await;
        segments(&network).await.pop().unwrap().compacted().len()
    };
    assert_eq!(runs_after_merge().await, 1);

    // A fourth failure in a row would postpone the oldest run by 16 minutes.
    for failures in [3, 1] {
        let originals = network.corrupt("log\0").await;
        for _ in 0..failures {
            assert_eq!(runs_after_merge().await, 2);
        }
        network.restore(originals).await;
        assert_eq!(runs_after_merge().await, 1, "after {failures} failures");
    }
}

#[tokio::test(start_paused = true)]
async fn unreadable_block_keeps_only_its_own_extent() {
    let network = Arc::<Network>::default();
    let store = network.slate(scaled_down()).await;
    let (busy, mut quiet) = busy_and_quiet(&store).await;
    store.close().await;
    let originals = network.corrupt("quiet 5..6").await;

    let store = network.slate(scaled_down()).await;
    store.open(&busy.name, 1).await.unwrap();
    store.delete(&busy.name).await.unwrap();
    sleep(4 * MINUTE).await;
    // The corrupt extent, the one that received the other blocks, and the metadata.
    assert_eq!(segments(&network).await.len(), 3);

    network.restore(originals).await;
    quiet.reopen(&store, 1).await;
}

/// The store's mapping of keys to segments.
struct Segments;

impl PrefixExtractor for Segments {
    fn name(&self) -> &str {
        "generations"
    }

    fn prefix_len(&self, target: &PrefixTarget) -> Option<usize> {
        let (PrefixTarget::Point(key) | PrefixTarget::Prefix(key)) = target;
        Some(if key.starts_with(METADATA) { 1 } else { 9 })
    }
}

/// Adds tables to the segments `prefixes` until all have `limit` unmerged ones, and leaves one more
/// write in the write-ahead log. The rows belong to no log, and have the value "filler".
async fn fill_to_limit(network: &Network, prefixes: &[&[u8]], limit: usize) {
    let settings = Settings {
        l0_max_ssts: limit,
        l0_max_ssts_per_key: limit,
        compactor_options: None,
        garbage_collector_options: None,
        ..Settings::default()
    };
    // The store's simulated clock was ahead of the one that this database starts with.
    let clock = Arc::new(slatedb_common::clock::DefaultSystemClock::new());
    sleep(10 * MINUTE).await;
    let db = Db::builder("slatedb", network.memory.clone()).with_settings(settings);
    let db = db.with_system_clock(clock).with_segment_extractor(Arc::new(Segments));
    let db = db.build().await.unwrap();

    let write = async |prefixes: &[&[u8]]| {
        let mut batch = WriteBatch::new();
        prefixes.iter().for_each(|prefix| batch.put([prefix, &b"\xff"[..]].concat(), "filler"));
        db.write(batch).await.unwrap().await_durable().await.unwrap();
    };
    let tables = |prefix| db.manifest().segment(prefix).map_or(0, |segment| segment.l0().len());
    loop {
        let below =
            Vec::from_iter(prefixes.iter().copied().filter(|prefix| tables(prefix) < limit));
        if below.is_empty() {
            break;
        }
        write(&below).await;
        db.flush_with_options(FlushOptions { flush_type: FlushType::MemTable }).await.unwrap();
    }
    write(prefixes).await;
    db.close_with_options(CloseOptions::default().with_flush_type(None)).await.unwrap();
}

/// In 0.1.15, two failing merges occupied both workers until a segment had 96 unmerged tables.
#[tokio::test(start_paused = true)]
async fn store_that_stopped_writing_in_0_1_15_recovers() {
    let network = Arc::<Network>::default();
    let mut one = fill_extent(&network, "one").await;
    let mut originals = network.corrupt("one 0..1").await;
    let mut two = fill_extent(&network, "two").await;
    originals.extend(network.corrupt("two 0..1").await);

    let extents = &segments(&network).await[..2];
    for (extent, run) in extents.iter().zip(100..) {
        let tables = extent.l0().iter().map(|table| SourceId::SstView(table.id)).collect();
        let merge = CompactionSpec::for_segment(extent.prefix().clone(), tables, run);
        admin(&network).submit_compaction(merge).await.unwrap();
    }
    fill_to_limit(&network, &[extents[1].prefix(), METADATA], 96).await;

    let store = network.slate(scaled_down()).await;
    assert_frees_space(&network, &store).await;
    assert!(segments(&network).await.pop().unwrap().l0().len() < 4);

    network.restore(originals).await;
    one.reopen(&store, 1).await;
    two.reopen(&store, 1).await;
}

/// `kafka_broker_failing_logs` is the number of `failing_logs`.
#[tokio::test(start_paused = true)]
async fn broker_reports_failing_logs_while_corrupt_metadata_stops_its_writes() {
    let network = Arc::<Network>::default();
    network.slate(scaled_down()).await;
    fill_to_limit(&network, &[METADATA], 128).await;
    let originals = network.corrupt("filler").await;

    let store = network.slate(scaled_down()).await;
    let broker = Broker::open(store, Config::new("127.0.0.1:1")).await.unwrap();
    broker.create_topic("t", 1, &[]).await.unwrap();
    let record = [Record::new(None, Some(vec![7; 1_000_000].into()))];
    let mut megabytes = 0;
    while broker.append("t", 0, &record).await.is_ok() {
        megabytes += 1;
        assert!(megabytes < 200, "the writes did not stop");
    }
    for _ in 0..3 {
        assert!(!broker.status().failing_logs.is_empty());
        broker.append("t", 0, &record).await.unwrap_err();
    }

    network.restore(originals).await;
    sleep(2 * MINUTE).await;
    broker.append("t", 0, &record).await.unwrap();
    assert!(broker.status().failing_logs.is_empty());
}
