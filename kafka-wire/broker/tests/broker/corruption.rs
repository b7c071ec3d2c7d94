//! Tests corrupt and missing blocks: what stays readable, and how to recover.

use kafka_broker::{Block, Broker, Config, ErrorKind};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::FetchRequest;
use kafka_wire::records::{Decompressor, ReadCommitted};
use tokio::time::sleep;

use crate::probe::Probe;
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
const SPAN: usize = 1 << 20;

/// Returns whether the block is still there.
type Corruption = fn(&mut Block) -> bool;

pub(crate) const FLIP: Corruption = |block| flip(block, block.bytes.len() - 2);
const CORRUPTIONS: [Corruption; 4] = [
    FLIP,
    // The checksum does not cover a batch's offset.
    |block| flip(block, 7),
    |block| {
        block.bytes.truncate(30);
        true
    },
    |_| false,
];

fn flip(block: &mut Block, at: usize) -> bool {
    let mut bytes = block.bytes.to_vec();
    bytes[at] ^= 1;
    block.bytes = bytes.into();
    true
}

/// Corrupts the block that has `offset`, in the logs whose names end so.
pub(crate) fn corrupt_block(probe: &Probe, log: &str, offset: i64, corruption: Corruption) {
    let log = log.to_owned();
    probe.dials().damage = Some(Box::new(move |name, blocks| {
        blocks.retain_mut(|it| {
            !(name.ends_with(&log) && it.offsets.contains(&offset)) || corruption(it)
        });
    }));
}

async fn open(probe: &Probe, config: Config) -> Broker {
    Broker::open(probe.clone(), config).await.unwrap()
}

/// Leaves three blocks in a partition, after a crash or after a shutdown that indexes them.
async fn with_three_records(is_indexed: bool) -> Probe {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    for text in ["a", "b", "c"] {
        broker.append("orders", 0, &[value(text)]).await.unwrap();
    }
    if is_indexed {
        shut_down(broker).await;
    }
    probe
}

/// What a `read_committed` consumer gets that waits for many bytes.
pub(crate) async fn consume(broker: &Broker) -> Vec<String> {
    let mut client = Client::of(&broker.server());
    let mut texts = Vec::new();
    let mut next = broker.offsets(FIRST.0, FIRST.1).await.unwrap().start;
    loop {
        let data =
            client.fetch(&FetchRequest { min_bytes: 10_000, ..fetch(FIRST, next, true) }).await;
        assert_eq!(data.error_code, E::NONE);
        if next >= data.last_stable_offset {
            return texts;
        }

        let aborted = data.aborted_transactions.iter().flatten();
        let mut filter = ReadCommitted::new(aborted.map(|it| (it.producer_id, it.first_offset)));
        let mut decompressor = Decompressor::default();
        for batch in data.records.as_ref().unwrap().batches().flatten() {
            if filter.reads(&batch, &mut decompressor).unwrap() {
                let records = batch.records(&mut decompressor).unwrap().flatten();
                texts
                    .extend(records.map(|it| String::from_utf8(it.value.unwrap().into()).unwrap()));
            }
            next = batch.last_offset() + 1;
        }
    }
}

/// Writes a committed, an aborted and a committed transaction. Their markers are at 1, 3 and 5.
async fn write_transactions(broker: &Broker) {
    let mut client = Client::of(&broker.server());
    let ids = client.send(&init(Some("copy")), 5).await;
    let mut writer = Writer { id: ids.producer_id, epoch: ids.producer_epoch, sequence: 0 };
    for text in ["first", "aborted", "last"] {
        client.produce(&produce(FIRST, writer, Some("copy"), 1, &[text])).await;
        writer.epoch = client.send(&end("copy", writer, text != "aborted"), 5).await.producer_epoch;
    }
    sleep(SECOND).await;
}

#[tokio::test(start_paused = true)]
async fn only_the_corrupt_block_is_unreadable_until_it_is_skipped() {
    for (corruption, is_indexed) in
        CORRUPTIONS.into_iter().flat_map(|corruption| [(corruption, false), (corruption, true)])
    {
        let probe = with_three_records(is_indexed).await;
        corrupt_block(&probe, "-0", 1, corruption);
        let broker = open(&probe, config()).await;

        let error = broker.read("orders", 0, 0, 1000).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::Damaged);
        let text = error.to_string();
        assert!(
            text.contains("-0 is corrupt at offset 1: ") && text.contains("--skip-damaged"),
            "{text}"
        );
        let mut client = Client::of(&broker.server());
        for (offset, batches, code) in
            [(0, 1, E::NONE), (1, 0, E::KAFKA_STORAGE_ERROR), (2, 1, E::NONE)]
        {
            let data = client
                .fetch(&FetchRequest { min_bytes: 1000, ..fetch(FIRST, offset, false) })
                .await;
            assert_eq!((data.error_code, data.records.unwrap().batches().count()), (code, batches));
        }
        // Without the index, the broker cannot know what the block said of producers.
        assert_eq!(broker.append("orders", 0, &[]).await.is_ok(), is_indexed);

        drop(open(&probe, config().with_skip_damaged(true)).await);
        let broker = open(&probe, config()).await;
        assert_eq!(broker.append("orders", 0, &[value("d")]).await.unwrap(), 3);
        assert_eq!(consume(&broker).await, ["a", "c", "d"]);
    }
}

#[tokio::test(start_paused = true)]
async fn skipping_store_checksum_failures_costs_only_the_unreadable_offsets() {
    for is_indexed in [false, true] {
        let probe = Probe::default();
        let first = with_orders(probe.clone(), config()).await;
        for (text, count) in [("a", 1), ("lost", 9), ("b", 1), ("lost", 30), ("c", 1)] {
            first.append("orders", 0, &vec![value(text); count]).await.unwrap();
        }
        if is_indexed {
            shut_down(first).await;
        }

        probe.dials().has_checksums = true;
        probe.dials().damage = Some(Box::new(|name, blocks| {
            blocks.retain(|it| !name.ends_with("-0") || it.offsets.end - it.offsets.start == 1);
        }));
        let broker = open(&probe, config()).await;
        let error = broker.read("orders", 0, 0, 10_000).await.unwrap_err().to_string();
        assert!(error.contains("at offset 1: checksum mismatch; to discard"), "{error}");

        // An ordinary failure gives nothing up.
        probe.fail(|method, name| method == "read" && name.ends_with("-0"));
        drop(open(&probe, config().with_skip_damaged(true)).await);
        probe.dials().fails = None;
        assert!(open(&probe, config()).await.read("orders", 0, 1, 10_000).await.is_err());

        drop(open(&probe, config().with_skip_damaged(true)).await);
        let broker = open(&probe, config()).await;
        assert_eq!(broker.append("orders", 0, &[value("d")]).await.unwrap(), 42);
        assert_eq!(consume(&broker).await, ["a", "b", "c", "d"]);
    }
}

#[tokio::test(start_paused = true)]
async fn corrupt_record_with_a_corrupt_index_entry_can_be_skipped() {
    for has_checksums in [false, true] {
        let probe = with_three_records(true).await;
        probe.dials().has_checksums = has_checksums;
        probe.dials().damage = Some(Box::new(|name, blocks| {
            let is_hit = |it: &&mut Block| it.offsets.contains(&1) && name.contains("-0");
            blocks.iter_mut().filter(is_hit).for_each(|it| _ = FLIP(it));
        }));
        let error = open(&probe, config()).await.offsets("orders", 0).await.unwrap_err();
        assert!(error.to_string().contains("--skip-damaged"), "{error}");

        drop(open(&probe, config().with_skip_damaged(true)).await);
        let broker = open(&probe, config()).await;
        assert_eq!(broker.append("orders", 0, &[value("d")]).await.unwrap(), 3);
        assert_eq!(consume(&broker).await, ["a", "c", "d"]);
    }
}

#[tokio::test(start_paused = true)]
async fn delete_records_succeeds_across_a_corrupt_block() {
    for (is_indexed, offset) in [(false, -1), (false, 2), (true, 2)] {
        let probe = with_three_records(is_indexed).await;
        corrupt_block(&probe, "-0", 1, FLIP);
        let broker = open(&probe, config()).await;

        let deleted = Client::of(&broker.server()).send(&delete_records(FIRST, offset), 2).await;
        assert_eq!(deleted.topics[0].partitions[0].error_code, E::NONE);
        assert_eq!(broker.append("orders", 0, &[value("d")]).await.unwrap(), 3);
        assert_eq!(
            open(&probe, config()).await.append("orders", 0, &[value("e")]).await.unwrap(),
            4
        );
    }
}

#[tokio::test(start_paused = true)]
async fn retention_deletes_past_a_corrupt_block() {
    for (log, offset) in [("-0", 0), ("-0", 9), ("-0-index", 0), ("-0-index", 4)] {
        let (probe, clock) = (Probe::default(), Clock::new());
        let first = open(&probe, clock.config(1, 200)).await;
        first.create_topic("orders", 1, &[("retention.ms", "100000")]).await.unwrap();
        for _ in 0..10 {
            first.append("orders", 0, &[value("a")]).await.unwrap();
        }
        drop(first);

        corrupt_block(&probe, log, offset, FLIP);
        let second = open(&probe, clock.config(2, 200)).await;
        sleep(10 * MINUTE).await;
        assert_eq!(second.offsets("orders", 0).await.unwrap(), 10..10);
        second.append("orders", 0, &[value("b")]).await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn skipping_a_corrupt_abort_marker_keeps_aborted_records_hidden() {
    for is_indexed in [false, true] {
        let probe = Probe::default();
        let broker = with_orders(probe.clone(), config()).await;
        write_transactions(&broker).await;
        let log = format!(
            "{}-0",
            Client::of(&broker.server()).send(&metadata("orders"), 12).await.topics[0]
                .topic_id
                .simple()
        );
        if is_indexed {
            shut_down(broker).await;
        }

        corrupt_block(&probe, &log, 3, FLIP);
        for skips in [true, false] {
            let broker = open(&probe, config().with_skip_damaged(skips)).await;
            assert_eq!(consume(&broker).await, ["first", "last"]);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn corrupt_index_is_rebuilt_from_the_records() {
    for (corruption, offset) in CORRUPTIONS
        .into_iter()
        .flat_map(|corruption| [(corruption, 0), (corruption, 3), (corruption, 5)])
    {
        let (probe, clock) = (Probe::default(), Clock::new());
        let broker = with_orders(probe.clone(), clock.config(1, 100)).await;
        write_transactions(&broker).await;
        shut_down(broker).await;

        corrupt_block(&probe, "-0-index", offset, corruption);
        let broker = open(&probe, clock.config(2, 100)).await;
        assert_eq!(broker.append("orders", 0, &[value("new")]).await.unwrap(), 6);
        assert_eq!(consume(&broker).await, ["first", "last", "new"]);
    }
}

#[tokio::test(start_paused = true)]
async fn lost_log_tail_is_detected_and_can_be_skipped() {
    let probe = with_three_records(true).await;
    probe
        .dials()
        .appended
        .retain(|(name, blocks)| !name.as_str().ends_with("-0") || blocks[0].offsets.start < 2);
    probe.roll_back(usize::MAX).await;
    let error = open(&probe, config()).await.offsets("orders", 0).await.unwrap_err();
    assert!(
        error.to_string().contains("at offset 2: the store has lost its last records"),
        "{error}"
    );

    drop(open(&probe, config().with_skip_damaged(true)).await);
    let broker = open(&probe, config()).await;
    assert_eq!(broker.append("orders", 0, &[value("d")]).await.unwrap(), 3);
    assert_eq!(consume(&broker).await, ["a", "b", "d"]);
}

#[tokio::test(start_paused = true)]
async fn compaction_continues_after_a_corrupt_block_is_skipped() {
    let (probe, clock) = (Probe::default(), Clock::new());
    let first = open(&probe, clock.config(1, SPAN)).await;
    first
        .create_topic("orders", 1, &[("cleanup.policy", "compact"), ("segment.ms", "1")])
        .await
        .unwrap();
    for (key, text) in [("k", "old"), ("x", "lost"), ("k", "new"), ("end", "end")] {
        let record = kafka_broker::Record::new(Some(key.into()), Some(text.into()));
        first.append("orders", 0, &[record]).await.unwrap();
        sleep(SECOND).await;
    }
    shut_down(first).await;

    corrupt_block(&probe, "-0", 1, FLIP);
    probe.dials().can_replace = true;
    let second = open(&probe, clock.config(2, SPAN).with_skip_damaged(true)).await;
    sleep(MINUTE).await;
    assert_eq!(consume(&second).await, ["new", "end"]);
}

/// Each block of each journal is damaged in turn: of the logs, their indexes and their snapshots.
#[tokio::test(start_paused = true)]
async fn corrupt_internal_log_fails_startup_or_loses_nothing() {
    for (can_replace, has_checksums) in [(false, false), (true, false), (true, true)] {
        corrupt_each_block(can_replace, has_checksums).await;
    }
}

async fn corrupt_each_block(can_replace: bool, has_checksums: bool) {
    let (probe, clock) = (Probe::default(), Clock::new());
    probe.dials().can_replace = can_replace;
    probe.dials().has_checksums = has_checksums;
    let first = with_orders(probe.clone(), clock.config(0, 300)).await;
    for offset in 0..4 {
        Client::of(&first.server()).send(&commit("group", FIRST, offset), 9).await;
    }
    drop(first);
    let appended = probe.dials().appended.clone();

    let mut failed_startups = 0;
    for (name, block) in
        appended.iter().flat_map(|(name, blocks)| blocks.iter().map(move |it| (name, it)))
    {
        probe.roll_back(appended.len()).await;
        corrupt_block(&probe, name.as_str(), block.offsets.start, FLIP);
        match Broker::open(probe.clone(), clock.config(1, 300)).await {
            Ok(broker) => {
                let offset =
                    Client::of(&broker.server()).send(&offset_fetch("group", FIRST), 7).await;
                assert_eq!(fetched_offset(&offset), Ok(3), "{name} {block:?}");
                let next = Client::of(&broker.server()).send(&commit("group", FIRST, 4), 9).await;
                assert_eq!(next.topics[0].partitions[0].error_code, E::NONE, "{name} {block:?}");
            }
            Err(error) => {
                assert!(
                    error.to_string().starts_with(&format!("the log {name} is corrupt")),
                    "{error}"
                );
                failed_startups += 1;
                drop(open(&probe, clock.config(2, 300).with_skip_damaged(true)).await);
                open(&probe, clock.config(3, 300)).await.create_topic("new", 1, &[]).await.unwrap();
            }
        }
    }
    assert!(failed_startups > 2);
}

#[tokio::test(start_paused = true)]
async fn skipping_a_corrupt_superseded_offset_commit_loses_nothing() {
    let probe = Probe::default();
    let first = with_orders(probe.clone(), config()).await;
    for offset in 0..3 {
        Client::of(&first.server()).send(&commit("group", FIRST, offset), 9).await;
    }

    corrupt_block(&probe, "-0", 0, FLIP);
    assert_eq!(Broker::open(probe.clone(), config()).await.unwrap_err().kind(), ErrorKind::Damaged);
    for skips in [true, false] {
        let broker = open(&probe, config().with_skip_damaged(skips)).await;
        let offset = Client::of(&broker.server()).send(&offset_fetch("group", FIRST), 7).await;
        assert_eq!(fetched_offset(&offset), Ok(2));
    }
}

#[tokio::test(start_paused = true)]
async fn skipping_a_store_reported_corrupt_range_takes_few_reads() {
    for (is_indexed, logs) in [(false, &["-0"][..]), (true, &["-0"]), (true, &["-0", "-0-index"])] {
        let probe = Probe::default();
        let first = with_orders(probe.clone(), config()).await;
        for (text, count) in [("a", 1), ("x", 500), ("x", 500), ("b", 1), ("x", 500)] {
            first.append("orders", 0, &vec![value(text); count]).await.unwrap();
        }
        if is_indexed {
            shut_down(first).await;
        }

        probe.dials().has_checksums = true;
        probe.dials().reports_corrupt_end = true;
        probe.dials().damage = Some(Box::new(move |name, blocks| {
            let is_hit = logs.iter().any(|log| name.ends_with(log));
            blocks.retain(|it| !is_hit || it.offsets.end - it.offsets.start == 1);
        }));
        let reads =
            open(&probe, config().with_skip_damaged(true)).await.status().store["read"].calls;
        assert!(reads < 80, "{reads} reads");

        let broker = open(&probe, config()).await;
        assert_eq!(broker.append("orders", 0, &[value("c")]).await.unwrap(), 1502);
        assert_eq!(consume(&broker).await, ["a", "b", "c"]);
    }
}
