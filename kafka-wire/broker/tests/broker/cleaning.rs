//! Tests retention and compaction across restarts, and on stores that fail or do not support
//! `replace`.

use bytes::Bytes;
use kafka_broker::{Broker, Limits, MemoryStore, Record, Store};
use kafka_wire::ErrorCode;
use kafka_wire::messages::DeleteGroupsRequest;
use kafka_wire::records::{BatchOptions, Compression, RecordBatchBuilder};
use tokio::time::{Instant, sleep};

use crate::probe::{Broken, Probe};
use crate::remote::{Remote, TRIP};
use crate::support::*;

mod irregular_offsets;
mod max_lag;
mod uncleanable;
mod untimed;
mod unusual_batches;

const COMPACTED: [(&str, &str); 2] = [("cleanup.policy", "compact"), ("segment.bytes", "1048576")];

async fn open(store: &(impl Store + Clone), clock: Clock, seed: u64) -> Broker {
    Broker::open(store.clone(), clock.config(seed, 1 << 20)).await.unwrap()
}

/// Appends records of 100 KB, of which ten fill a segment of a MiB.
async fn fill(broker: &Broker, keys: impl IntoIterator<Item = u8>) {
    for key in keys {
        let record = Record::new(Some(vec![key].into()), Some(Bytes::from_static(&[0; 100_000])));
        broker.append("table", 0, &[record]).await.unwrap();
    }
}

async fn offsets(broker: &Broker) -> Vec<i64> {
    let start = broker.offsets("table", 0).await.unwrap().start;
    let records = broker.read("table", 0, start, usize::MAX).await.unwrap();
    records.iter().map(|record| record.offset).collect()
}

#[tokio::test(start_paused = true)]
async fn retention_trims_a_log_not_opened_since_restart() {
    let (store, clock) = (MemoryStore::new(), Clock::new());
    let first = open(&store, clock, 1).await;
    let configs = [("retention.bytes", "1200000"), ("segment.bytes", "1048576")];
    first.create_topic("table", 1, &configs).await.unwrap();
    fill(&first, 0..45).await;
    drop(first);

    let second = open(&store, clock, 2).await;
    sleep(MINUTE).await;
    assert!((1_500_000..1_600_000).contains(&store.size()), "{}", store.size());
    drop(second);
    assert_eq!(offsets(&open(&store, clock, 3).await).await, Vec::from_iter(30..45));
}

#[tokio::test(start_paused = true)]
async fn retention_deletes_nothing_until_the_log_start_offset_is_stored() {
    let probe = Probe::default();
    let broker = open(&probe, Clock::new(), 1).await;
    broker.create_topic("table", 1, &[("retention.ms", "1000")]).await.unwrap();
    fill(&broker, 0..2).await;

    probe.dials().broken = Some(("metadata", Broken::Fails));
    sleep(MINUTE).await;
    assert_eq!(offsets(&broker).await, [0, 1]);

    probe.dials().broken = None;
    sleep(5 * MINUTE).await;
    assert_eq!(broker.offsets("table", 0).await.unwrap(), 2..2);
    assert!(probe.store.size() < 100_000);
}

#[tokio::test(start_paused = true)]
async fn compaction_progress_survives_a_restart() {
    let (store, clock) = (MemoryStore::new(), Clock::new());
    let first = open(&store, clock, 1).await;
    first.create_topic("table", 1, &COMPACTED).await.unwrap();
    fill(&first, (0..61).map(|n| n % 15)).await;
    sleep(MINUTE).await;
    assert_eq!(offsets(&first).await, Vec::from_iter(45..61));
    assert!(store.size() < 1_700_000);
    drop(first);

    // One dirty segment is less than the 15 clean records, and two are more.
    let second = open(&store, clock, 2).await;
    fill(&second, [0; 10]).await;
    sleep(MINUTE).await;
    assert_eq!(offsets(&second).await, Vec::from_iter(45..71));
    fill(&second, [0; 10]).await;
    sleep(MINUTE).await;
    assert_eq!(offsets(&second).await, Vec::from_iter((46..60).chain([79, 80])));
}

#[tokio::test(start_paused = true)]
async fn compaction_is_skipped_if_the_store_does_not_support_replace() {
    let probe = Probe::default();
    let broker = open(&probe, Clock::new(), 1).await;
    broker.create_topic("table", 1, &COMPACTED).await.unwrap();
    fill(&broker, [0; 21]).await;
    sleep(MINUTE).await;

    fill(&broker, [0]).await;
    assert_eq!(offsets(&broker).await, Vec::from_iter(0..22));
}

#[tokio::test(start_paused = true)]
async fn retention_ignores_stale_sizes_after_a_crash_during_compaction() {
    let (probe, clock) = (Probe::default(), Clock::new());
    probe.dials().can_replace = true;
    let first = open(&probe, clock, 1).await;
    let configs =
        [("cleanup.policy", "compact,delete"), ("retention.bytes", "3000000"), COMPACTED[1]];
    first.create_topic("table", 1, &configs).await.unwrap();
    fill(&first, [1].into_iter().chain([0; 24])).await;

    // The process dies when the records are replaced, before the metadata says so.
    let mut replacements = 0;
    probe.fail(move |method, _| {
        replacements += u32::from(method == "replace");
        replacements > 1 && method != "replace"
    });
    sleep(20 * SECOND).await;
    drop(first);
    assert!(probe.store.size() < 1_000_000);

    // Without compaction, nothing measures the log again.
    let second = open(&probe.for_other_process(), clock, 2).await;
    fill(&second, 2..12).await;
    sleep(10 * MINUTE).await;
    assert_eq!(offsets(&second).await[0], 0);
}

#[tokio::test(start_paused = true)]
async fn range_emptied_by_an_unfinished_compaction_does_not_expire_early() {
    let (probe, clock) = (Probe::default(), Clock::new());
    probe.dials().can_replace = true;
    let first = open(&probe, clock, 1).await;
    let configs = [("cleanup.policy", "compact,delete"), ("retention.ms", "3600000"), COMPACTED[1]];
    first.create_topic("table", 1, &configs).await.unwrap();
    fill(&first, [0; 21]).await;
    sleep(MINUTE).await;
    assert_eq!(offsets(&first).await, [19, 20]);

    // The second pass removes the first pass's only record, and the process then dies.
    fill(&first, [0; 10]).await;
    let mut has_replaced = false;
    probe.fail(move |method, _| {
        has_replaced |= method == "replace";
        has_replaced && method != "replace"
    });
    sleep(20 * SECOND).await;
    drop(first);

    // A later log start would reset a consumer at offset 0, by default to the log end.
    let second = open(&probe.for_other_process(), clock, 2).await;
    sleep(10 * MINUTE).await;
    assert_eq!(offsets(&second).await, [29, 30]);
    assert_eq!(second.offsets("table", 0).await.unwrap(), 0..31);

    sleep(HOUR).await;
    assert_eq!(second.offsets("table", 0).await.unwrap(), 31..31);
}

#[tokio::test(start_paused = true)]
async fn compaction_completes_despite_failed_reads_and_replaces() {
    let (probe, clock) = (Probe::default(), Clock::new());
    probe.dials().can_replace = true;
    let mut limits = Limits::default();
    limits.max_cached_bytes = 0;
    let broker =
        Broker::open(probe.clone(), clock.config(1, 1 << 16).with_limits(limits)).await.unwrap();
    broker.create_topic("table", 1, &COMPACTED).await.unwrap();
    fill(&broker, [0; 31]).await;

    let mut calls = 0;
    probe.fail(move |method, _| {
        calls += u32::from(matches!(method, "read" | "replace"));
        matches!(method, "read" | "replace") && calls % 7 == 0
    });
    sleep(25 * SECOND).await;
    probe.dials().fails = None;
    assert_eq!(offsets(&broker).await, [29, 30]);
}

#[tokio::test(start_paused = true)]
async fn failed_trim_after_delete_records_is_retried() {
    for restarts in [false, true] {
        let (probe, clock) = (Probe::default(), Clock::new());
        let mut broker = open(&probe, clock, 1).await;
        broker.create_topic("table", 1, &[("retention.ms", "-1")]).await.unwrap();
        fill(&broker, 0..3).await;

        probe.fail(|method, _| method == "trim");
        Client::of(&broker.server()).send(&delete_records(("table", 0), -1), 2).await;
        sleep(SECOND).await;
        probe.dials().fails = None;
        assert!(probe.store.size() > 300_000);

        if restarts {
            broker = open(&probe, clock, 2).await;
        }
        sleep(MINUTE).await;
        assert!(probe.store.size() < 10_000);
        drop(broker);
    }
}

#[tokio::test(start_paused = true)]
async fn offsets_topic_stays_small_and_keeps_idle_group_commits_across_restarts() {
    let (probe, clock) = (Probe::default(), Clock::new());
    let mut first_start = 0;
    // The first broker has a store that cannot compact, and cuts the topic off.
    for (seed, can_replace) in [(1, false), (2, true), (3, true)] {
        probe.dials().can_replace = can_replace;
        probe.dials().read_bytes = 0;
        let broker = Broker::open(probe.clone(), clock.config(seed, 1000)).await.unwrap();
        assert!(probe.dials().read_bytes < 6000, "a start reads {}", probe.dials().read_bytes);
        let _ = broker.create_topic("table", 1, &[]).await;

        let mut client = Client::of(&broker.server());
        client.send(&commit(&format!("stalled-{seed}"), ("table", 0), 7), 9).await;
        for offset in 0..200 {
            client.send(&commit("busy", ("table", 0), offset), 9).await;
            sleep(SECOND / 10).await;
        }

        let start = broker.offsets("__consumer_offsets", 0).await.unwrap().start;
        if !can_replace {
            first_start = start;
        }
        assert!(start > 0 && start == first_start);
        let records = broker.read("__consumer_offsets", 0, start, usize::MAX).await.unwrap();
        assert!(records.len() < 30, "{} records are left", records.len());
        let keys: Vec<_> =
            records.iter().map(|it| String::from_utf8_lossy(it.key.as_ref().unwrap())).collect();
        assert!(
            (2..=seed).all(|seed| keys.iter().any(|key| key.contains(&format!("stalled-{seed}"))))
        );
    }
}

/// A topic of 100 KB records that is not compacted yet, with `keys` keys in each partition.
async fn table_of(broker: &Broker, segment: (&str, &str), partitions: i32, records: u8, keys: u8) {
    let configs = [("retention.ms", "-1"), segment];
    broker.create_topic("table", partitions.try_into().unwrap(), &configs).await.unwrap();
    for (partition, number) in (0..partitions).flat_map(|it| (0..records).map(move |n| (it, n))) {
        let value = Bytes::from_static(&[0; 100_000]);
        let record = Record::new(Some(vec![number % keys].into()), Some(value));
        broker.append("table", partition, &[record]).await.unwrap();
    }
}

async fn configure(broker: &Broker, name: &str, value: &str) {
    let response =
        Client::of(&broker.server()).send(&set_config((2, "table"), name, value), 1).await;
    assert!(!response.responses[0].error_code.is_error());
}

/// A broker that checks for retention and for compaction every second.
async fn eager(remote: &Remote, span_bytes: usize) -> Broker {
    let config = Clock::new().config(1, span_bytes);
    let config = config.set("log.retention.check.interval.ms", 1000);
    Broker::open(remote.clone(), config.set("log.cleaner.backoff.ms", 1000)).await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn slow_compaction_is_reported_overdue_and_blocks_no_other_task() {
    let remote = Remote::default();
    let broker = eager(&remote, 1000).await;
    table_of(&broker, ("segment.ms", "1"), 1, 10, 1).await;
    broker.create_topic("brief", 1, &[("retention.ms", "1")]).await.unwrap();
    let mut client = Client::of(&broker.server());
    client.send(&commit("group", ("brief", 0), 0), 9).await;
    let overdue = || {
        let tasks_by_name = broker.status().overdue.into_iter();
        Vec::from_iter(tasks_by_name.filter(|(_, late)| !late.is_zero()).map(|(task, _)| task))
    };

    // First a user's topic is slow, and then an internal one too.
    let mut slow = Vec::new();
    configure(&broker, "cleanup.policy", "compact").await;
    for (topic, commits, tasks) in [("table", 20, 1), ("__consumer_offsets", 8, 2)] {
        slow.push(format!("{}-0", broker.topic(topic).await.unwrap().id.simple()));
        let slow = slow.clone();
        remote.set_delay(move |method, log| {
            let is_slow = method == "replace" && slow.iter().any(|it| log.starts_with(it));
            if is_slow { 8 * SECOND } else { TRIP }
        });
        for offset in 0..commits {
            client.send(&commit("group", ("brief", 0), offset), 9).await;
        }
        sleep(5 * SECOND).await;
        assert_eq!(overdue(), ["compaction", "internal_compaction"][..tasks]);

        let end = broker.append("brief", 0, &[value("a")]).await.unwrap() + 1;
        sleep(2 * SECOND).await;
        assert_eq!(broker.offsets("brief", 0).await.unwrap(), end..end);
        if tasks == 1 {
            assert!(broker.read("__consumer_offsets", 0, 0, usize::MAX).await.unwrap().len() < 12);
        }
    }

    sleep(2 * MINUTE).await;
    assert!(overdue().is_empty());
    assert_eq!(offsets(&broker).await, [8, 9]);
}

#[tokio::test(start_paused = true)]
async fn retention_runs_between_back_to_back_compaction_passes() {
    let remote = Remote::default();
    let broker = eager(&remote, 1 << 20).await;
    let configs = [
        ("cleanup.policy", "compact,delete"),
        ("segment.ms", "1"),
        ("min.cleanable.dirty.ratio", "0"),
        ("retention.ms", "10000"),
    ];
    broker.create_topic("table", 1, &configs).await.unwrap();
    remote.set_delay(|method, _| if method == "replace" { 3 * SECOND } else { TRIP });

    // The first record has a key of its own, so only retention can remove it.
    for key in ["old"].into_iter().chain(["new"; 20]) {
        let record = Record::new(Some(key.into()), Some(key.into()));
        broker.append("table", 0, std::slice::from_ref(&record)).await.unwrap();
        broker.append("table", 0, &[record]).await.unwrap();
    }
    assert!(offsets(&broker).await[0] > 1);
}

#[tokio::test(start_paused = true)]
async fn compaction_reads_ahead_and_runs_partitions_concurrently() {
    for (partitions, records) in [(1, 240), (8, 10)] {
        let remote = Remote::default();
        let mut limits = Limits::default();
        limits.max_cached_bytes = 0;
        let config = Clock::new().config(1, 1 << 20).with_limits(limits);
        let broker = Broker::open(remote.clone(), config).await.unwrap();
        let segment = ("segment.bytes", if partitions == 1 { "24100000" } else { "1048576" });
        table_of(&broker, segment, partitions, records + 1, records / 2).await;
        configure(&broker, "cleanup.policy", "compact").await;

        // A round begins by asking whether the store can replace blocks.
        remote.take_counts();
        let size = remote.store.size();
        while remote.counts().of("replace") == 0 {
            sleep(TRIP).await;
        }
        let began = Instant::now();
        while remote.store.size() > size * 6 / 10 {
            sleep(TRIP).await;
        }
        let rate = size as u128 / began.elapsed().as_micros();
        println!("{partitions} partitions with {size} bytes are compacted at {rate} MB/s");
        assert!(rate >= if partitions == 1 { 15 } else { 5 });
        assert!(remote.counts().most_reading >= partitions.min(4).try_into().unwrap());
    }
}

#[tokio::test(start_paused = true)]
async fn aborted_offset_commit_does_not_compact_away_the_committed_one() {
    let store = MemoryStore::new();
    let broker = with_orders(store, Clock::new().config(1, 1000)).await;
    let mut client = Client::of(&broker.server());
    client.send(&commit("kept", ("orders", 0), 7), 9).await;
    let writer = transactional(&mut client, "app").await;
    client.send(&txn_offset_commit("app", writer, "kept", ("orders", 0), 8), 5).await;
    for offset in 0..100 {
        client.send(&commit("busy", ("orders", 0), offset), 9).await;
        sleep(SECOND / 10).await;
    }
    assert!(!client.send(&end("app", writer, false), 5).await.error_code.is_error());

    sleep(SECOND).await;
    let records = broker.read_committed("__consumer_offsets", 0, 0, usize::MAX).await.unwrap();
    let mut keys = records.iter().map(|it| String::from_utf8_lossy(it.key.as_ref().unwrap()));
    assert!(records.len() < 100 && keys.any(|key| key.contains("kept")));
}

#[tokio::test(start_paused = true)]
async fn deleted_group_stays_deleted_across_restarts_from_an_older_snapshot() {
    // With these spans, a snapshot is due after a hundred commits.
    let (store, clock) = (MemoryStore::new(), Clock::new());
    let on_day = |day: u8| {
        let later = clock.set_to(clock.now() + i64::from(day) * 25 * 3_600_000);
        later.config(day.into(), 100 * 256).set("offsets.topic.num.partitions", 1)
    };
    let commit_often = async |broker: &Broker, group: &str, count: i64| {
        let mut client = Client::of(&broker.server());
        for offset in 0..count {
            client.send(&commit(group, ("orders", 0), offset), 9).await;
        }
        sleep(MINUTE).await;
        client
    };

    let mut broker = with_orders(store.clone(), on_day(0)).await;
    commit_often(&broker, "deleted", 1).await;
    let mut client = commit_often(&broker, "busy", 110).await;
    let request =
        DeleteGroupsRequest { groups_names: vec!["deleted".into()], ..Default::default() };
    assert!(!client.send(&request, 2).await.results[0].error_code.is_error());

    // The snapshot has the group, so the log must keep the tombstone beyond its usual day.
    for day in 1..5 {
        commit_often(&broker, "busy", 10).await;
        shut_down(broker).await;
        broker = Broker::open(store.clone(), on_day(day)).await.unwrap();
        let request = offset_fetch("deleted", ("orders", 0));
        assert_eq!(fetched_offset(&Client::of(&broker.server()).send(&request, 7).await), Ok(-1));
    }
}

#[tokio::test(start_paused = true)]
async fn list_offsets_max_timestamp_ignores_deleted_records_of_a_batch() {
    let timestamps = [90, 80, 10, 20, 70, 30, 70, 5, 40, 60, 1, 2];
    for span_bytes in [128, 1 << 20] {
        let config = Clock::new().config(1, span_bytes).set("log.retention.ms", -1);
        let broker = with_orders(Probe::default(), config).await;
        for batch in timestamps.chunks(3) {
            let records = batch.iter().map(|timestamp| {
                let mut record = value("x");
                record.timestamp = *timestamp;
                record
            });
            broker.append("orders", 0, &Vec::from_iter(records)).await.unwrap();
        }

        let mut client = Client::of(&broker.server());
        for start in 0..=12 {
            client.send(&delete_records(("orders", 0), start), 2).await;
            let response = client.send(&list_offsets(("orders", 0), -3), 7).await;
            let found = &response.topics[0].partitions[0];
            let kept = (0..).zip(timestamps).filter(|(offset, _)| *offset >= start);
            let newest = kept.min_by_key(|(_, timestamp)| -timestamp).unwrap_or((-1, -1));
            assert!(!found.error_code.is_error());
            assert_eq!((found.offset, found.timestamp), newest, "from {start}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn accepted_batch_with_corrupt_compression_is_readable_and_compacted() {
    let clock = Clock::new();
    let broker = open(&MemoryStore::new(), clock, 1).await;
    broker.create_topic("table", 1, &COMPACTED).await.unwrap();

    // Set a reserved flag in the gzip header.
    let options = BatchOptions::new().with_compression(Compression::GZIP);
    let mut builder = RecordBatchBuilder::new(options).unwrap();
    builder.append(clock.now(), Some(&[0]), Some(b"old"), &[]).unwrap();
    let mut bytes = builder.build().unwrap();
    bytes[61 + 3] |= 0x80;
    crate::batch_checksum::set_checksum(&mut bytes);

    let request = produce_batch(("table", 0), bytes);
    let mut client = Client::of(&broker.server());
    assert!(!client.produce(&request).await.error_code.is_error());
    assert_eq!(texts(&broker.read("table", 0, 0, 1000).await.unwrap()), ["old"]);
    let found = client.send(&list_offsets(("table", 0), 1), 7).await;
    assert_eq!(found.topics[0].partitions[0].offset, 0);

    fill(&broker, [0; 21]).await;
    sleep(MINUTE).await;
    assert!(!offsets(&broker).await.contains(&0));
}

#[tokio::test(start_paused = true)]
async fn batch_that_grows_beyond_the_decompression_limit_stays_readable() {
    let clock = Clock::new();
    let tombstones = |count: u8| {
        let options = BatchOptions::new().with_compression(Compression::GZIP);
        let mut builder = RecordBatchBuilder::new(options).unwrap();
        for key in 0..count {
            builder.append(clock.now(), Some(&[key]), None, &[]).unwrap();
        }
        produce_batch(("table", 0), builder.build().unwrap())
    };

    // Each tombstone takes eight bytes, until a delete horizon lengthens its timestamp delta.
    let mut limits = Limits::default();
    limits.max_batch_bytes = 50 * 8;
    let config = clock.config(1, 1 << 20).with_limits(limits);
    let broker = Broker::open(MemoryStore::new(), config).await.unwrap();
    broker.create_topic("table", 1, &COMPACTED).await.unwrap();
    let mut client = Client::of(&broker.server());
    assert_eq!(client.produce(&tombstones(51)).await.error_code, ErrorCode::MESSAGE_TOO_LARGE);
    assert_eq!(client.produce(&tombstones(50)).await.error_code, ErrorCode::NONE);

    fill(&broker, [100; 21]).await;
    sleep(MINUTE).await;
    fill(&broker, [0; 31]).await;
    sleep(MINUTE).await;
    assert_eq!(offsets(&broker).await[..49], Vec::from_iter(1..50));
}
