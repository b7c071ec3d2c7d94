//! Storage format compatibility: a store in the first format opens intact, and one in a newer
//! format is rejected.

use std::time::Duration;

use bytes::Bytes;
use kafka_broker::__testing::simulate;
use kafka_broker::{
    Block, Broker, Config, ErrorKind, Log, LogName, MemoryStore, Position, Record, Store,
};
use kafka_wire::messages::alter_client_quotas::{OpData, RequestEntityData, RequestEntryData};
use kafka_wire::messages::share_fetch::{AcknowledgementBatch, FetchPartition, FetchTopic};
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use kafka_wire::sasl::{Credentials, ScramHash};
use kafka_wire::{ErrorCode as E, KafkaMessage, KafkaString};
use tokio::time::sleep;

use crate::corruption::consume;
use crate::cursors::resume;
use crate::index_shrinking::{self, Table};
use crate::probe::Probe;
use crate::support::*;

const FIXTURE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/broker/store-1.bin");
const QUEUE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/broker/store-1-queue.bin");
const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/broker/store-1-table.bin");
const UNTIMED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/broker/store-1-untimed.bin");
const APPEND_TIMES: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/broker/store-1-append-times.bin");
const FIRST: (&str, i32) = ("orders", 0);
const IDEMPOTENT: Writer = Writer { id: 5, epoch: 0, sequence: 0 };

/// The file of the fixture.
#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+")]
struct Dump {
    blocks: Vec<Dumped>,
}

/// A block; or without bytes, the offsets before the first block of its log.
#[derive(KafkaMessage)]
struct Dumped {
    log: KafkaString,
    start: i64,
    end: i64,
    bytes: Bytes,
}

/// Spans are small, so that the fixture has entries of the index and snapshots.
fn fixed_config(seed: u64) -> Config {
    let mut config = config();
    simulate(&mut config, || 1_700_000_000_000, seed, 400);
    config
}

#[tokio::test]
#[ignore = "writes the fixture, which must stay as it is once it is released"]
async fn regenerate_the_v1_store_fixture() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), with_acls(fixed_config(1))).await;
    broker.create_topic("compacted", 1, &[("cleanup.policy", "compact")]).await.unwrap();
    broker.set_user("alice", "secret").await.unwrap();
    let mut client = Client::of(&broker.server());

    // Offsets 0 to 2, and then a committed, an aborted and an open transaction at 3, 5 and 7.
    client.produce(&produce(FIRST, IDEMPOTENT, None, 10, &["deleted", "a", "b"])).await;
    let ids = client.send(&init(Some("copy")), 5).await;
    let mut writer = Writer { id: ids.producer_id, epoch: ids.producer_epoch, sequence: 0 };
    for (offset, text) in [(1, "committed"), (2, "aborted"), (3, "open")] {
        client.produce(&produce(FIRST, writer, Some("copy"), 10 + offset, &[text])).await;
        client.send(&txn_offset_commit("copy", writer, "group", FIRST, offset), 5).await;
        if text != "open" {
            writer.epoch =
                client.send(&end("copy", writer, text == "committed"), 5).await.producer_epoch;
        }
    }

    client.send(&delete_records(FIRST, 1), 2).await;
    client.send(&create_acl("orders"), 3).await;
    let entity = vec![RequestEntityData {
        entity_type: "user".into(),
        entity_name: None,
        ..Default::default()
    }];
    let ops = vec![OpData { key: "producer_byte_rate".into(), value: 9.0, ..Default::default() }];
    let entries = vec![RequestEntryData { entity, ops, ..Default::default() }];
    client.send(&AlterClientQuotasRequest { entries, ..Default::default() }, 1).await;

    dump(&probe, FIXTURE).await;
}

#[tokio::test(start_paused = true)]
#[ignore = "writes the fixture, which must stay as it is once it is released"]
async fn regenerate_the_share_group_fixture() {
    let probe = Probe::default();
    probe.dials().can_replace = true;

    // The cleaner needs a clock that moves.
    let config = Clock::new().set_to(1_699_999_900_000).config(1, 400);
    let broker = Broker::open(probe.clone(), config).await.unwrap();
    let configs = [("cleanup.policy", "compact"), ("segment.ms", "1")];
    broker.create_topic("queue", 1, &configs).await.unwrap();

    // Each record has its own segment, and compaction removes the first.
    for (timestamp, key) in (1..).zip(["a", "b", "a", "c", "d"]) {
        let mut record = Record::new(Some(key.into()), Some(key.into()));
        record.timestamp = timestamp * 1000;
        broker.append("queue", 0, &[record]).await.unwrap();
    }
    sleep(Duration::from_secs(60)).await;

    let mut client = Client::of(&broker.server());
    client.send(&share_from_the_start("workers"), 1).await;
    client.send(&share_join("workers", "only", "queue"), 1).await;

    // Accept, release, reject and release.
    share_fetch(&mut client, 0, Vec::new()).await;
    let batch = AcknowledgementBatch {
        first_offset: 1,
        last_offset: 4,
        acknowledge_types: vec![1, 2, 3, 2],
        ..Default::default()
    };
    share_fetch(&mut client, -1, vec![batch]).await;

    dump(&probe, QUEUE).await;
}

#[tokio::test(start_paused = true)]
#[ignore = "writes the fixture, which must stay as release 0.1.3 has written it"]
async fn regenerate_the_compacted_topic_fixture() {
    let mut table = Table::with_history().await;
    table.compact().await;
    dump(&table.probe, TABLE).await;
}

/// `UNTIMED` has the same records in the format of release 0.1.15, without append times.
#[tokio::test(start_paused = true)]
#[ignore = "writes the fixture, which must stay as it is once it is released"]
async fn regenerate_the_append_time_fixture() {
    let probe = Probe::default();
    let broker = Broker::open(probe.clone(), Clock::new().config(1, 400)).await.unwrap();
    let configs = [("retention.ms", "14400000"), ("segment.ms", "60000")];
    broker.create_topic("orders", 1, &configs).await.unwrap();

    // Each hour, a record without a timestamp fills a span.
    for _ in 0..3 {
        sleep(HOUR).await;
        let request = produce(FIRST, NO_PRODUCER_ID, None, -1, &[[0; 400]]);
        Client::of(&broker.server()).produce(&request).await;
    }
    shut_down(broker).await;
    dump(&probe, APPEND_TIMES).await;
}

/// Without append times, the records count as appended at the first startup after the upgrade.
#[tokio::test(start_paused = true)]
async fn records_without_a_timestamp_expire_by_append_time_or_after_the_upgrade() {
    for (path, expected) in [(APPEND_TIMES, [0, 0, 1, 2, 3]), (UNTIMED, [0, 0, 0, 0, 3])] {
        let store = fixture(path).await;
        let clock = Clock::new().set_to(Clock::new().now() + 200 * 60_000);
        let mut starts = Vec::new();
        for seed in 10..15 {
            let broker = Broker::open(store.clone(), clock.config(seed, 400)).await.unwrap();
            sleep(MINUTE).await;
            starts.push(broker.offsets("orders", 0).await.unwrap().start);
            sleep(HOUR).await;
            shut_down(broker).await;
        }
        assert_eq!(starts, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn index_from_an_older_release_is_shrunk_once_without_new_writes() {
    let store = fixture(TABLE).await;
    let long = store.size();
    let clock = Clock::new().set_to(1_700_000_040_000);
    for seed in [10, 20] {
        let broker =
            Broker::open(store.clone(), clock.config(seed, index_shrinking::SPAN)).await.unwrap();
        sleep(2 * MINUTE).await;
        assert_eq!(consume(&broker).await, index_shrinking::survivors());
        assert!(store.size() + 3000 < long, "{} of {long} bytes", store.size());

        // One call asks whether the store has the method.
        assert_eq!(broker.status().store["replace"].calls > 1, seed == 10);
    }
}

/// An older release may have rebuilt its index after compaction, and so stored too late a start for an epoch.
#[tokio::test(start_paused = true)]
async fn epochs_from_an_older_release_cause_no_false_cursor_truncation() {
    let config = Clock::new().set_to(1_700_000_040_000).config(10, index_shrinking::SPAN);
    let broker = Broker::open(fixture(TABLE).await, config).await.unwrap();
    let (_, later) = resume(&broker, None).await.unwrap();
    assert!(later.leader_epoch > 0, "the first chunk must end after the fixture's restart");

    let expected = resume(&broker, Some(Position { offset: 1, leader_epoch: 0 })).await.unwrap();
    assert_eq!(resume(&broker, Some(Position { offset: 1, ..later })).await.unwrap(), expected);
}

/// Returns the offsets that the share group's member acquires, each with its delivery count.
async fn share_fetch(
    client: &mut Client,
    share_session_epoch: i32,
    acknowledgement_batches: Vec<AcknowledgementBatch>,
) -> Vec<(i64, i16)> {
    let topic_id = client.send(&metadata("queue"), 12).await.topics[0].topic_id;

    let partitions = vec![FetchPartition { acknowledgement_batches, ..Default::default() }];
    let request = ShareFetchRequest {
        group_id: Some("workers".into()),
        member_id: Some("only".into()),
        share_session_epoch,
        max_wait_ms: 1000,
        max_records: 10,
        batch_size: 10,
        topics: vec![FetchTopic { topic_id, partitions, ..Default::default() }],
        ..Default::default()
    };
    let response = client.send(&request, 2).await;

    let ranges = &response.responses[0].partitions[0].acquired_records;
    let offsets = ranges.iter().flat_map(|range| {
        (range.first_offset..=range.last_offset).map(|offset| (offset, range.delivery_count))
    });
    offsets.collect()
}

pub(crate) async fn dump(probe: &Probe, path: &str) {
    let (mut blocks, names) = (Vec::new(), probe.dials().names.clone());
    for name in names {
        let log = probe.store.open(&name, 1 << 62).await.unwrap();
        let start = log.offsets().await.unwrap().start;
        let trimmed = (start > 0).then(|| Block { offsets: 0..start, bytes: Bytes::new() });
        for Block { offsets, bytes } in
            trimmed.into_iter().chain(log.read(start, usize::MAX).await.unwrap())
        {
            blocks.push(Dumped {
                log: name.as_str().into(),
                start: offsets.start,
                end: offsets.end,
                bytes,
            });
        }
    }
    std::fs::write(path, Dump { blocks }.to_bytes(0).unwrap()).unwrap();
}

pub(crate) async fn fixture(path: &str) -> MemoryStore {
    let store = MemoryStore::new();
    for Dumped { log, start, end, bytes } in
        Dump::from_slice(&std::fs::read(path).unwrap(), 0).unwrap().blocks
    {
        let (log, is_trimmed) =
            (store.open(&LogName::new(&log).unwrap(), 1).await.unwrap(), bytes.is_empty());
        log.append(&[Block { offsets: start..end, bytes }]).await.unwrap();
        log.trim(if is_trimmed { end } else { 0 }).await.unwrap();
    }
    store
}

#[tokio::test]
async fn v1_store_fixture_loads_with_all_its_state() {
    let broker = Broker::open(fixture(FIXTURE).await, fixed_config(2)).await.unwrap();
    let mut client = Client::of(&broker.server());
    assert_eq!(broker.offsets("orders", 0).await.unwrap(), 1..8);
    assert_eq!(
        texts(&broker.read_committed("orders", 0, 1, 1000).await.unwrap()),
        ["a", "b", "committed"]
    );
    assert_eq!(client.send(&list_offsets(FIRST, 12), 7).await.topics[0].partitions[0].offset, 4);
    assert_eq!(
        client
            .produce(&produce(FIRST, IDEMPOTENT, None, 10, &["deleted", "a", "b"]))
            .await
            .base_offset,
        0
    );

    // The open transaction goes on, with its offset.
    let offset = async |client: &mut Client| {
        fetched_offset(&client.send(&offset_fetch("group", FIRST), 7).await)
    };
    assert_eq!(offset(&mut client).await, Err(E::UNSTABLE_OFFSET_COMMIT));
    let writer = Writer { id: 1000, epoch: 2, sequence: 0 };
    assert_eq!(client.send(&end("copy", writer, true), 5).await.error_code, E::NONE);
    assert_eq!(offset(&mut client).await, Ok(3));
    assert_eq!(texts(&broker.read_committed("orders", 0, 4, 1000).await.unwrap()), ["open"]);
    assert!(client.send(&init(None), 5).await.producer_id >= 1 << 40);

    let keyless = client.produce(&produce(("compacted", 0), NO_PRODUCER_ID, None, 1, &["a"])).await;
    assert_eq!(keyless.error_code, E::INVALID_RECORD);
    assert_eq!(broker.scram("alice", ScramHash::Sha512).unwrap().iterations, 4096);
    assert_eq!(client.send(&all_acls(), 3).await.resources[0].acls[0].principal, "User:alice");
    assert_eq!(
        client.send(&DescribeClientQuotasRequest::default(), 1).await.entries.unwrap()[0].values[0]
            .value,
        9.0
    );
}

#[tokio::test(start_paused = true)]
async fn fixture_with_a_compacted_topic_and_share_group_loads_intact() {
    let broker = Broker::open(fixture(QUEUE).await, fixed_config(2)).await.unwrap();
    let records = broker.read("queue", 0, 0, 1000).await.unwrap();
    assert_eq!(texts(&records), ["b", "a", "c", "d"]);

    let mut client = Client::of(&broker.server());
    assert_eq!(share_fetch(&mut client, 0, Vec::new()).await, [(2, 2), (4, 2)]);
}

#[tokio::test]
async fn rejects_a_store_in_a_newer_format() {
    let store = fixture(FIXTURE).await;
    let log = store.open(&LogName::new("metadata").unwrap(), 1).await.unwrap();
    let end = log.offsets().await.unwrap().end;

    // The record of a start, in version 2.
    let mut builder = RecordBatchBuilder::new(BatchOptions::new().with_base_offset(end)).unwrap();
    builder.append(0, Some(&[0]), Some(&[1, 0x90, 0x4e, 2, 0]), &[]).unwrap();
    log.append(&[Block { offsets: end..end + 1, bytes: builder.build().unwrap().into() }])
        .await
        .unwrap();

    let error = Broker::open(store, config()).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::NewerFormat);
    assert!(
        error.to_string().starts_with("a newer version of kafka-broker has written offset "),
        "{error}"
    );
}
