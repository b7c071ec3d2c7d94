//! An embedding application follows topics and committed records, and saves its position as group
//! offsets.

use std::time::Duration;

use kafka_broker::{
    Broker, Chunk, Cursor, Error, ErrorKind, Gap, Limits, LogKind, LogName, MemoryStore, Position,
};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, Compression, RecordBatchBuilder};
use tokio::time::{Instant, sleep, timeout};

use crate::counting::held;
use crate::probe::{Broken, Probe};
use crate::support::*;

mod truncation;

const FIRST: (&str, i32) = ("orders", 0);

async fn cursor(broker: &Broker, offset: Option<i64>) -> Cursor {
    broker.cursor_at(&broker.topic("orders").await.unwrap(), 0, offset.map(at_offset))
}

/// The values and the next offset; `None` if the cursor still waits after a minute.
async fn next(cursor: &mut Cursor, max_bytes: usize) -> Option<(String, i64)> {
    let chunk = timeout(MINUTE, cursor.next(max_bytes)).await.ok()?.unwrap().unwrap();
    Some((texts(&chunk.records).concat(), chunk.next_offset))
}

fn rejection_code<T: std::fmt::Debug>(result: Result<T, Error>) -> E {
    match result.unwrap_err().kind() {
        ErrorKind::Refused(code) => code,
        kind => panic!("{kind:?}"),
    }
}

/// A broker whose every read reaches the store.
async fn uncached(probe: &Probe) -> Broker {
    let mut limits = Limits::default();
    limits.max_cached_bytes = 0;
    with_orders(probe.clone(), config().with_limits(limits)).await
}

#[tokio::test(start_paused = true)]
async fn cursor_waits_for_commits_and_skips_aborted_records_in_one_pass() {
    let probe = Probe::default();
    let broker = uncached(&probe).await;
    let (mut client, mut cursor) = (Client::of(&broker.server()), cursor(&broker, None).await);
    assert_eq!(next(&mut cursor, 100).await, None);

    let mut writer = transactional(&mut client, "t").await;
    let large = vec![b'x'; 100_000];
    for _ in 0..8 {
        let request = produce(FIRST, writer, Some("t"), 1, &[&large]);
        assert_eq!(client.produce(&request).await.error_code, E::NONE);
        writer.sequence += 1;
    }
    broker.append("orders", 0, &[value("a")]).await.unwrap();
    assert!(timeout(SECOND, cursor.next(100)).await.is_err(), "the transaction is open");
    client.send(&end("t", writer, false), 5).await;

    let mut found = Vec::new();
    while let Some(chunk) = next(&mut cursor, 100).await {
        found.push(chunk);
    }
    assert_eq!(found.iter().map(|(text, _)| text.as_str()).collect::<String>(), "a");
    assert_eq!(found.last().unwrap().1, 10, "it has passed the marker");
    assert!(probe.dials().read_bytes < 2 * 800_000, "{}", probe.dials().read_bytes);

    let writer = transactional(&mut client, "t").await;
    client.produce(&produce(FIRST, writer, Some("t"), 1, &["b"])).await;
    let commit = async {
        sleep(SECOND).await;
        client.send(&end("t", writer, true), 5).await;
    };
    let began = Instant::now();
    assert_eq!(tokio::join!(next(&mut cursor, 100), commit).0, Some(("b".into(), 12)));
    assert_eq!(began.elapsed(), SECOND);
}

#[tokio::test(start_paused = true)]
async fn max_bytes_applies_within_a_compressed_batch() {
    let probe = Probe::default();
    let broker = uncached(&probe).await;
    let options = BatchOptions::new().with_compression(Compression::GZIP);
    let mut builder = RecordBatchBuilder::new(options).unwrap();
    for _ in 0..100 {
        builder.append(1, None, Some(&[b'x'; 1000]), &[]).unwrap();
    }
    let request = produce_batch(FIRST, builder.build().unwrap());
    assert_eq!(Client::of(&broker.server()).produce(&request).await.error_code, E::NONE);

    let (mut cursor, reads) = (cursor(&broker, Some(5)).await, broker.status().store["read"].calls);
    for (max_bytes, offsets) in [(0, 5..6), (2999, 6..8), (3000, 8..11), (usize::MAX, 11..100)] {
        let Chunk { records, next_offset, .. } = cursor.next(max_bytes).await.unwrap().unwrap();
        assert_eq!(next_offset, offsets.end);
        assert!(records.iter().map(|record| record.offset).eq(offsets));
    }
    assert_eq!(broker.status().store["read"].calls, reads + 1);
}

#[tokio::test(start_paused = true)]
async fn cursor_survives_store_failures_and_cancelled_reads() {
    let probe = Probe::default();
    let broker = uncached(&probe).await;
    broker.append("orders", 0, &[value("a"), value("b")]).await.unwrap();
    let mut cursor = cursor(&broker, None).await;

    probe.dials().read_delays = [2 * SECOND].into();
    assert!(timeout(SECOND, cursor.next(1)).await.is_err());
    // Until that read has ended, the next call would join it.
    sleep(2 * SECOND).await;
    probe.fail(|_, _| true);
    assert_eq!(next(&mut cursor, 1).await, None);
    assert!(!broker.status().has_lease);

    probe.fail(|_, _| false);
    assert_eq!(next(&mut cursor, 1).await, Some(("a".into(), 1)));
    assert_eq!(next(&mut cursor, 1).await, Some(("b".into(), 2)));
}

#[tokio::test(start_paused = true)]
async fn cursor_ends_on_topic_deletion_and_ignores_a_recreated_topic() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    let old = broker.topic("orders").await.unwrap();
    let mut waiting = broker.cursor_at(&old, 0, None);
    let waiting = tokio::spawn(async move { waiting.next(100).await });
    sleep(SECOND).await;

    Client::of(&broker.server()).send(&delete_topic("orders"), 5).await;
    assert_eq!(waiting.await.unwrap().unwrap(), None);

    broker.create_topic("orders", 1, &[]).await.unwrap();
    broker.append("orders", 0, &[value("new")]).await.unwrap();
    assert_eq!(broker.cursor_at(&old, 0, None).next(100).await.unwrap(), None);
    assert_eq!(
        rejection_code(broker.commit_position("g", &old, 0, at_offset(1)).await),
        E::UNKNOWN_TOPIC_ID
    );
    assert_eq!(rejection_code(broker.committed_position("g", &old, 0).await), E::UNKNOWN_TOPIC_ID);
}

#[tokio::test(start_paused = true)]
async fn cursor_reports_a_gap_for_deleted_or_out_of_range_offsets() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    broker.append("orders", 0, &[value("a"), value("b"), value("c")]).await.unwrap();
    Client::of(&broker.server()).send(&delete_records(FIRST, 2), 2).await;

    let start = Position { offset: 2, leader_epoch: 0 };
    for (offset, gap) in [(-1, Gap::Deleted(start)), (1, Gap::Deleted(start)), (4, Gap::Cut(start))]
    {
        let error = cursor(&broker, Some(offset)).await.next(9).await.unwrap_err();
        assert_eq!(error.gap(), Some(gap));
        assert_eq!(rejection_code::<()>(Err(error)), E::OFFSET_OUT_OF_RANGE);
    }
    assert_eq!(next(&mut cursor(&broker, None).await, 9).await, Some(("c".into(), 3)));

    let mut beyond = broker.cursor_at(&broker.topic("orders").await.unwrap(), 2, None);
    assert_eq!(rejection_code(beyond.next(9).await), E::UNKNOWN_TOPIC_OR_PARTITION);
}

/// The first chunk of a new cursor, or its gap.
pub(crate) async fn resume(
    broker: &Broker,
    position: Option<Position>,
) -> Result<(String, Position), Gap> {
    let mut cursor = broker.cursor_at(&broker.topic("orders").await.unwrap(), 0, position);
    let chunk = cursor.next(1).await.map_err(|error| error.gap().unwrap())?.unwrap();
    Ok((texts(&chunk.records).concat(), chunk.next_position))
}

#[tokio::test(start_paused = true)]
async fn saved_position_survives_restart_and_detects_restore_or_deletion() {
    let (probe, clock) = (Probe::default(), Clock::new());
    let mut broker = with_orders(probe.clone(), clock.config(0, 1 << 20)).await;
    // The backup and the position before each record. The broker restarts after every second one.
    let mut moments = Vec::new();
    let mut position = None;
    for (number, text) in (1..).zip(["a", "b", "c", "d"]) {
        moments.push((probe.dials().appended.len(), position));
        broker.append("orders", 0, &[value(text)]).await.unwrap();
        if number % 2 == 0 {
            shut_down(broker).await;
            sleep(SECOND).await;
            broker = Broker::open(probe.clone(), clock.config(number, 1 << 20)).await.unwrap();
        }
        let (found, next) = resume(&broker, position).await.unwrap();
        assert_eq!(found, text);
        position = Some(next);
    }

    for (number, (backup, kept)) in (10..).zip(moments.into_iter().rev()) {
        shut_down(broker).await;
        probe.roll_back(backup).await;
        sleep(SECOND).await;
        broker = Broker::open(probe.clone(), clock.config(number, 1 << 20)).await.unwrap();
        let cut = kept.unwrap_or(Position { offset: 0, leader_epoch: -1 });
        assert_eq!(resume(&broker, position).await, Err(Gap::Cut(cut)));

        broker.append("orders", 0, &["v", "w", "x", "y", "z", "!"].map(value)).await.unwrap();
        assert_eq!(resume(&broker, position).await, Err(Gap::Cut(cut)));
        assert_eq!(resume(&broker, Some(cut)).await.unwrap().0, "v");

        Client::of(&broker.server()).send(&delete_records(FIRST, cut.offset + 5), 2).await;
        assert_eq!(resume(&broker, position).await, Err(Gap::Cut(cut)));
        let Err(Gap::Deleted(start)) = resume(&broker, Some(cut)).await else { panic!() };
        assert_eq!(resume(&broker, Some(start)).await.unwrap().0, "!");

        let unknown = Position { leader_epoch: i32::MAX, ..start };
        assert_eq!(resume(&broker, Some(unknown)).await, Err(Gap::Cut(start)));
    }
}

#[tokio::test(start_paused = true)]
async fn idle_cursors_together_stay_within_max_cached_bytes_and_can_resume() {
    const BOUND: usize = 1 << 20;
    let mut limits = Limits::default();
    limits.max_cached_bytes = BOUND;
    let broker = with_orders(MemoryStore::new(), config().with_limits(limits)).await;
    let records = Vec::from_iter((0..100).map(|number| value(&format!("{number:1000}"))));
    broker.append("orders", 0, &records).await.unwrap();

    let before = held();
    let mut waiting = Vec::new();
    for _ in 0..400 {
        let mut cursor = cursor(&broker, None).await;
        assert_eq!(next(&mut cursor, 1).await.unwrap().1, 1);
        waiting.push(cursor);
    }
    assert!(held() < before + BOUND + (100 << 10), "{}", held() - before);

    // The first has lost its rest, and the last has not.
    for index in [0, 399] {
        assert_eq!(
            next(&mut waiting[index], BOUND).await,
            Some((texts(&records[1..]).concat(), 100))
        );
    }
    drop(waiting);
    assert!(held() < before + (20 << 10), "{}", held() - before);
}

#[tokio::test(start_paused = true)]
async fn cursor_skips_offsets_removed_by_compaction() {
    let probe = Probe::default();
    probe.dials().can_replace = true;
    let broker = Broker::open(probe, Clock::new().config(1, 1 << 20)).await.unwrap();
    let configs = [("cleanup.policy", "compact"), ("segment.ms", "1000")];
    broker.create_topic("orders", 1, &configs).await.unwrap();
    for text in ["a", "b", "c", "d"] {
        let mut record = value(text);
        record.key = Some(if text == "d" { "other" } else { "key" }.into());
        broker.append("orders", 0, &[record]).await.unwrap();
        sleep(2 * SECOND).await;
    }
    sleep(2 * MINUTE).await;
    assert_eq!(next(&mut cursor(&broker, Some(1)).await, 100).await, Some(("cd".into(), 4)));
}

#[tokio::test(start_paused = true)]
async fn waiting_cursor_and_topic_watch_fail_as_fenced_after_failover() {
    let store = MemoryStore::new();
    let broker = with_orders(store.clone(), config()).await;
    let (mut cursor, known) = (cursor(&broker, None).await, broker.topics().await.unwrap());

    let successor = async {
        let successor = Broker::open(store, config()).await.unwrap();
        successor.append("orders", 0, &[value("a")]).await.unwrap();
    };
    let (chunk, topics, ()) =
        tokio::join!(cursor.next(9), broker.topics_changed(&known), successor);
    assert_eq!([chunk.unwrap_err().kind(), topics.unwrap_err().kind()], [ErrorKind::Fenced; 2]);
}

#[tokio::test(start_paused = true)]
async fn topics_changed_wakes_on_topic_partition_and_config_changes() {
    let broker =
        with_orders(MemoryStore::new(), with_acls(config()).set("log.retention.hours", 1)).await;
    let mut client = Client::of(&broker.server());
    let known = broker.topics_changed(&[]).await.unwrap();
    let [orders] = &known[..] else { panic!("{known:?}") };
    assert_eq!(orders.id, client.send(&metadata("orders"), 12).await.topics[0].topic_id);
    assert_eq!((&*orders.name, orders.partitions, orders.configs().count()), ("orders", 2, 0));
    assert_eq!((orders.config("retention.ms"), orders.config("other")), (Some("3600000"), None));

    // Neither an internal topic nor an ACL is a change.
    broker.commit_position("g", orders, 0, at_offset(0)).await.unwrap();
    client.send(&create_acl("orders"), 3).await;
    assert!(timeout(MINUTE, broker.topics_changed(&known)).await.is_err());

    let alter = set_config((2, "orders"), "retention.ms", " 5");
    let known = tokio::join!(broker.topics_changed(&known), client.send(&alter, 1)).0.unwrap();
    assert_eq!(Vec::from_iter(known[0].configs()), [("retention.ms", "5")]);

    let alter = set_config((4, ""), "message.max.bytes", "77");
    let known = tokio::join!(broker.topics_changed(&known), client.send(&alter, 1)).0.unwrap();
    assert_eq!(known[0].config("max.message.bytes"), Some("77"));

    // A change before the call is not missed.
    client.send(&add_partitions("orders", 3), 3).await;
    let known = broker.topics_changed(&known).await.unwrap();
    assert_eq!(known[0].partitions, 3);
    client.send(&delete_topic("orders"), 5).await;
    assert_eq!(broker.topics_changed(&known).await.unwrap(), []);
}

#[tokio::test(start_paused = true)]
async fn embedder_and_clients_see_the_same_committed_offsets_after_a_crash() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let orders = broker.topic("orders").await.unwrap();
    assert_eq!(broker.committed_position("g", &orders, 0).await.unwrap(), None);
    broker.commit_position("g", &orders, 0, at_offset(7)).await.unwrap();

    probe.dials().broken = Some(("", Broken::Fails));
    assert_eq!(
        broker.commit_position("g", &orders, 0, at_offset(8)).await.unwrap_err().kind(),
        ErrorKind::Store
    );
    probe.dials().broken = None;
    sleep(Duration::from_secs(10)).await;
    assert_eq!(broker.committed_position("g", &orders, 0).await.unwrap(), Some(at_offset(7)));

    let broker = Broker::open(probe.for_other_process(), config()).await.unwrap();
    let mut client = Client::of(&broker.server());
    assert_eq!(fetched_offset(&client.send(&offset_fetch("g", FIRST), 7).await), Ok(7));
    assert_eq!(client.send(&ListGroupsRequest::default(), 4).await.groups[0].group_id, "g");
    client.send(&commit("g", FIRST, 3), 8).await;
    assert_eq!(broker.committed_position("g", &orders, 0).await.unwrap(), Some(at_offset(3)));

    let position = Position { offset: 4, leader_epoch: 9 };
    broker.commit_position("g", &orders, 0, position).await.unwrap();
    let broker = Broker::open(probe.for_other_process(), config()).await.unwrap();
    assert_eq!(broker.committed_position("g", &orders, 0).await.unwrap(), Some(position));
}

#[tokio::test(start_paused = true)]
async fn commit_position_rejects_active_groups_and_bad_ids_partitions_or_offsets() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    let (orders, mut client) =
        (broker.topic("orders").await.unwrap(), Client::of(&broker.server()));
    client.send(&consumer_join("busy", "m", "orders"), 1).await;
    client.send(&share_join("shared", "m", "orders"), 1).await;

    for (group, partition, offset, code) in [
        ("busy", 0, 0, E::UNKNOWN_MEMBER_ID),
        ("shared", 0, 0, E::GROUP_ID_NOT_FOUND),
        ("g", 2, 0, E::UNKNOWN_TOPIC_OR_PARTITION),
        ("g", 0, -1, E::OFFSET_OUT_OF_RANGE),
        ("", 0, 0, E::INVALID_GROUP_ID),
        (&"g".repeat(40_000), 0, 0, E::INVALID_GROUP_ID),
    ] {
        assert_eq!(
            rejection_code(
                broker.commit_position(group, &orders, partition, at_offset(offset)).await
            ),
            code
        );
    }
    assert_eq!(broker.status().group_offsets, []);
}

#[tokio::test(start_paused = true)]
async fn log_name_kind_classifies_every_log_in_the_store() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config().set("offsets.topic.num.partitions", 1)).await;
    let orders = broker.topic("orders").await.unwrap();
    broker.append("orders", 1, &[value("a")]).await.unwrap();
    broker.commit_position("g", &orders, 1, at_offset(1)).await.unwrap();

    let offsets = broker.topic("__consumer_offsets").await.unwrap().id;
    let mut kinds: Vec<_> = probe.dials().names.iter().map(LogName::kind).collect();
    for kind in [
        LogKind::Records { topic_id: orders.id, partition: 1 },
        LogKind::Index { topic_id: orders.id, partition: 1 },
        LogKind::Records { topic_id: offsets, partition: 0 },
        LogKind::Index { topic_id: offsets, partition: 0 },
        LogKind::Snapshots { topic_id: offsets, partition: 0 },
    ] {
        kinds.remove(kinds.iter().position(|it| *it == kind).unwrap());
    }
    assert_eq!(kinds, [LogKind::Metadata; 3]);

    let id = orders.id.simple();
    for name in ["index", "a-1", "metadata-2", &format!("check-{id}"), &format!("{id}--1")] {
        assert_eq!(LogName::new(name).unwrap().kind(), LogKind::Other, "{name}");
    }
}
