//! Tests retention and compaction.

use std::time::{Duration, SystemTime};

use kafka_wire::ErrorCode;
use kafka_wire::messages::delete_records::{DeleteRecordsPartition, DeleteRecordsTopic};
use kafka_wire::messages::list_offsets::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, Compression, Decompressor, RecordBatchBuilder};

use crate::support::*;

const MINUTE: Duration = Duration::from_secs(60);
const DAY: Duration = Duration::from_hours(24);
const COMPACT: (&str, &str) = ("cleanup.policy", "compact");

fn table(configs: &[(&str, &str)]) -> Cluster {
    Cluster::builder().topic_with("table", 1, configs).start().unwrap()
}

fn offsets(cluster: &Cluster) -> Vec<i64> {
    cluster.records("table", 0).iter().map(|record| record.offset).collect()
}

fn put(cluster: &Cluster, keys: &str) {
    for key in keys.split(' ') {
        cluster.append_keyed("table", 0, [(key, "value")]);
    }
}

/// Appends records of 300 KB, of which three fill a segment of a MiB.
fn put_large(cluster: &Cluster, keys: impl IntoIterator<Item = u8>) {
    for key in keys {
        cluster.append_keyed("table", 0, [([key], vec![0; 300_000])]);
    }
}

struct Writer {
    client: Client,
    timestamp: i64,
    options: BatchOptions,
    transactional_id: Option<&'static str>,
    producer: (i64, i16, i32),
}

impl Writer {
    /// Its timestamps lie ahead of those of markers, so that only it starts segments.
    fn new(client: Client) -> Self {
        let now = SystemTime::UNIX_EPOCH.elapsed().unwrap() + 10 * MINUTE;
        let (timestamp, options) = (now.as_millis().try_into().unwrap(), BatchOptions::new());
        Self { client, timestamp, options, transactional_id: None, producer: (-1, -1, -1) }
    }

    async fn init(&mut self, transactional_id: Option<&'static str>) {
        let request = InitProducerIdRequest {
            transactional_id: transactional_id.map(Into::into),
            transaction_timeout_ms: 600_000,
            ..Default::default()
        };
        let response = self.client.send(&request).await.unwrap();
        assert_eq!(response.error_code, ErrorCode::NONE);
        self.transactional_id = transactional_id;
        self.producer = (response.producer_id, response.producer_epoch, 0);
    }

    /// Writes a batch with these keys. `-a` is a tombstone.
    async fn write(&mut self, keys: &str) {
        let (id, epoch, sequence) = self.producer;
        let options = self.options.with_producer(id, epoch, sequence);
        let options = options.with_transactional(self.transactional_id.is_some());
        let mut builder = RecordBatchBuilder::new(options).unwrap();
        for key in keys.split(' ') {
            let value = (!key.starts_with('-')).then_some(&b"value"[..]);
            let key = key.trim_start_matches('-').as_bytes();
            builder.append(self.timestamp, Some(key), value, &[]).unwrap();
            self.producer.2 += i32::from(id >= 0);
        }

        let mut request = produce("table", Default::default(), builder.build().unwrap());
        request.transactional_id = self.transactional_id.map(Into::into);
        request.timeout_ms = 30_000;
        let response = self.client.send_at(&request, 12).await.unwrap();
        assert_eq!(response.responses[0].partition_responses[0].error_code, ErrorCode::NONE);
    }

    async fn end(&mut self, committed: bool) {
        let request = EndTxnRequest {
            transactional_id: self.transactional_id.unwrap().into(),
            producer_id: self.producer.0,
            producer_epoch: self.producer.1,
            committed,
            ..Default::default()
        };
        let response = self.client.send(&request).await.unwrap();
        assert_eq!(response.error_code, ErrorCode::NONE);
        self.producer = (response.producer_id, response.producer_epoch, 0);
    }

    /// Each batch with its offsets and keys, and a `!` if it has a horizon. Then the first offset of
    /// each aborted transaction.
    async fn shape(&mut self) -> String {
        let id = topic(&mut self.client, "table").await;
        let (mut words, mut aborted, mut next) = (Vec::new(), Vec::new(), 0);
        loop {
            let request = FetchRequest { isolation_level: 1, ..fetch(id, next) };
            let response = self.client.send(&request).await.unwrap();
            let data = partition(&response);
            aborted.extend(data.aborted_transactions.iter().flatten().map(|it| it.first_offset));

            for batch in data.records.as_ref().unwrap().batches().whole() {
                let (batch, mut decompressor) = (batch.unwrap(), Decompressor::default());
                let keys = batch.records(&mut decompressor).unwrap().map(|record| {
                    match (record.unwrap(), batch.is_control()) {
                        (_, true) => "marker".into(),
                        (it, _) => format!(
                            "{}{}",
                            if it.value.is_some() { "" } else { "-" },
                            str::from_utf8(it.key.unwrap()).unwrap()
                        ),
                    }
                });
                let keys = keys.collect::<Vec<_>>().join(" ");
                let horizon = if batch.delete_horizon().is_some() { "!" } else { "" };
                next = batch.last_offset() + 1;
                words.push(format!("{}..{next}[{keys}]{horizon}", batch.base_offset()));
            }
            if next >= data.last_stable_offset {
                aborted.dedup();
                return format!("{} aborted {aborted:?}", words.join(" "));
            }
        }
    }

    async fn offset_at(&mut self, timestamp: i64) -> i64 {
        let partitions = vec![ListOffsetsPartition { timestamp, ..Default::default() }];
        let topic = ListOffsetsTopic { name: "table".into(), partitions, ..Default::default() };
        let request =
            ListOffsetsRequest { replica_id: -1, topics: vec![topic], ..Default::default() };
        self.client.send(&request).await.unwrap().topics[0].partitions[0].offset
    }

    async fn size(&mut self) -> i64 {
        let request = DescribeLogDirsRequest { topics: None, ..Default::default() };
        let response = self.client.send(&request).await.unwrap();
        let topic = response.results[0].topics.iter().find(|topic| topic.name.as_str() == "table");
        topic.unwrap().partitions[0].partition_size
    }
}

#[test]
fn size_retention_deletes_whole_segments_and_keeps_retention_bytes() {
    let cluster = table(&[("retention.bytes", "1000000"), ("segment.bytes", "1048576")]);
    put_large(&cluster, 0..6);
    cluster.advance(5 * MINUTE);
    assert_eq!(offsets(&cluster).len(), 6);

    put_large(&cluster, 6..11);
    assert_eq!(offsets(&cluster).len(), 11);
    cluster.advance(5 * MINUTE);
    assert_eq!(offsets(&cluster), [6, 7, 8, 9, 10]);
}

#[test]
fn retention_deletes_nothing_from_a_compact_only_topic() {
    let cluster = table(&[COMPACT, ("retention.bytes", "0"), ("retention.ms", "1")]);
    put(&cluster, "a b");
    cluster.advance(30 * DAY);
    cluster.clean_logs();
    assert_eq!(offsets(&cluster), [0, 1]);
}

#[test]
fn segment_is_deleted_when_its_newest_record_expires() {
    let cluster = table(&[("retention.ms", "3600000"), ("segment.ms", "1500000")]);
    for key in ["a", "b", "c", "d"] {
        put(&cluster, key);
        cluster.advance(20 * MINUTE);
    }
    cluster.advance(MINUTE);
    assert_eq!(offsets(&cluster), [0, 1, 2, 3]);
    cluster.clean_logs();
    assert_eq!(offsets(&cluster), [2, 3]);

    cluster.advance(20 * MINUTE);
    cluster.clean_logs();
    assert_eq!(offsets(&cluster), [2, 3]);

    // The active segment goes too, and the offsets go on.
    cluster.advance(20 * MINUTE);
    cluster.clean_logs();
    put(&cluster, "e");
    assert_eq!(offsets(&cluster), [4]);
}

#[test]
fn default_retention_and_compaction_run_only_with_log_cleaning_on() {
    for (builder, left) in
        [(Cluster::builder(), [3, 2]), (Cluster::builder().log_cleaning(), [2, 0])]
    {
        let cluster = builder.topic_with("table", 1, &[COMPACT]).topic("old", 1).start().unwrap();
        put(&cluster, "a a");
        cluster.append("old", 0, ["x", "y"]);
        cluster.advance(8 * DAY);
        put(&cluster, "a");
        cluster.advance(MINUTE);
        assert_eq!([offsets(&cluster).len(), cluster.records("old", 0).len()], left);
    }
}

#[tokio::test]
async fn compaction_leaves_the_same_batches_and_markers_as_kafka() {
    let cluster = table(&[
        COMPACT,
        ("segment.ms", "1000"),
        ("min.cleanable.dirty.ratio", "0"),
        ("delete.retention.ms", "0"),
    ]);
    let mut writers = Vec::new();
    for _ in 0..4 {
        writers.push(Writer::new(client(&cluster).await));
    }
    let shapes = play(&cluster, writers).await;
    let expected = [
        "0..4[b] 5..6[] 7..8[marker] 9..10[marker] 10..11[g] 11..12[marker] 13..14[marker] \
         14..19[a -c d e f]! 19..20[z] aborted [6, 12]",
        "0..4[b] 5..6[] 7..8[marker]! 9..10[marker]! 10..11[g] 11..12[marker] 13..14[marker]! \
         14..19[a d e f]! 19..20[z] 20..21[z] aborted [6, 12]",
        "0..4[b] 5..6[] 10..11[g] 11..12[marker] 13..14[] 14..19[a d e f]! 20..21[z] 21..22[z] \
         aborted []",
        "0..4[b] 5..6[] 10..11[g] 11..12[marker] 13..14[] 14..19[a d e f]! 21..22[z] 22..23[z] \
         aborted []",
    ];
    assert_eq!(shapes, expected);
}

/// Writes batches of each kind, and returns the log after each of four passes.
async fn play(cluster: &Cluster, writers: Vec<Writer>) -> Vec<String> {
    let [mut plain, mut idempotent, mut copier, mut loser] =
        <[Writer; 4]>::try_from(writers).ok().unwrap();
    idempotent.init(None).await;
    copier.init(Some("copier")).await;
    loser.init(Some("loser")).await;
    for writer in [&mut idempotent, &mut copier, &mut loser] {
        writer.timestamp = plain.timestamp;
    }
    plain.options = plain.options.with_compression(Compression::GZIP);

    plain.write("a b c d").await;
    idempotent.write("a").await;
    idempotent.write("e").await;
    for (keys, commits) in [("b", false), ("f", true), ("g", true)] {
        copier.write(keys).await;
        copier.end(commits).await;
    }
    loser.write("b").await;
    loser.end(false).await;
    plain.write("a -c d e f").await;

    let mut shapes = Vec::new();
    for _ in 0..4 {
        plain.timestamp += 10_000;
        plain.write("z").await;
        cluster.clean_logs();
        shapes.push(plain.shape().await);
    }
    shapes
}

#[test]
fn compaction_waits_for_the_dirty_ratio_or_max_compaction_lag() {
    let cluster = table(&[COMPACT, ("segment.ms", "1000"), ("max.compaction.lag.ms", "3600000")]);
    put(&cluster, "a b c d e f");
    cluster.compact("table");
    put(&cluster, "a");
    cluster.advance(MINUTE);
    put(&cluster, "b");
    cluster.clean_logs();
    assert_eq!(offsets(&cluster), [0, 1, 2, 3, 4, 5, 6, 7]);

    cluster.advance(60 * MINUTE);
    cluster.clean_logs();
    assert_eq!(offsets(&cluster), [1, 2, 3, 4, 5, 6, 7]);
}

#[tokio::test]
async fn min_compaction_lag_and_open_transactions_delay_compaction() {
    let cluster = table(&[COMPACT, ("min.compaction.lag.ms", "60000")]);
    put(&cluster, "a a");
    cluster.compact("table");
    assert_eq!(offsets(&cluster), [0, 1]);

    let mut writer = Writer::new(client(&cluster).await);
    writer.timestamp = 1000;
    writer.init(Some("open")).await;
    writer.write("a").await;
    put(&cluster, "a");
    cluster.advance(2 * MINUTE);
    cluster.compact("table");
    assert_eq!(offsets(&cluster), [1, 2, 3]);
}

#[tokio::test]
async fn tombstone_is_kept_for_delete_retention_after_first_compaction() {
    let cluster = table(&[COMPACT]);
    let mut writer = Writer::new(client(&cluster).await);
    writer.write("a b").await;
    writer.timestamp += 5;
    writer.write("-a").await;
    cluster.advance(2 * DAY);
    for _ in 0..2 {
        cluster.compact("table");
        assert_eq!(writer.shape().await, "0..2[b] 2..3[-a]! aborted []");
    }

    cluster.advance(DAY);
    cluster.compact("table");
    assert_eq!(writer.shape().await, "0..2[b] 2..3[] aborted []");
    assert_eq!(writer.offset_at(-3).await, 1, "the newest record that is left");
    assert_eq!(writer.offset_at(writer.timestamp).await, -1);
}

#[test]
fn compaction_completes_when_keys_exceed_the_dedupe_buffer() {
    let builder = Cluster::builder().config("log.cleaner.dedupe.buffer.size", 200);
    let cluster = builder.topic_with("table", 1, &[COMPACT]).start().unwrap();
    put(&cluster, "a b c d e a b c d e c");
    cluster.compact("table");
    assert_eq!(offsets(&cluster), [5, 6, 8, 9, 10]);
}

#[tokio::test]
async fn partition_size_excludes_records_removed_by_compaction() {
    let policy = ("cleanup.policy", "compact,delete");
    let cluster = table(&[policy, ("retention.bytes", "1400000"), ("segment.bytes", "1048576")]);
    let mut writer = Writer::new(client(&cluster).await);
    put_large(&cluster, (0..20).map(|n| n % 5));
    let one = writer.size().await / 20;
    cluster.compact("table");
    cluster.clean_logs();
    assert_eq!(offsets(&cluster), [15, 16, 17, 18, 19]);
    assert!((5 * one..5 * one + 1000).contains(&writer.size().await));

    let partitions = vec![DeleteRecordsPartition { offset: 16, ..Default::default() }];
    let topics =
        vec![DeleteRecordsTopic { name: "table".into(), partitions, ..Default::default() }];
    writer.client.send(&DeleteRecordsRequest { topics, ..Default::default() }).await.unwrap();
    assert_eq!(writer.size().await, 4 * one);

    put_large(&cluster, 5..9);
    cluster.clean_logs();
    assert_eq!(offsets(&cluster), [19, 20, 21, 22, 23]);
    assert_eq!(writer.size().await, 5 * one);
}

#[test]
fn compaction_works_after_an_unclean_election_truncates_the_log() {
    let cluster = table(&[COMPACT]);
    put(&cluster, "a b a c d");
    cluster.compact("table");
    cluster.elect_unclean("table", 0, 1, 3);
    put(&cluster, "b e e");
    cluster.compact("table");
    assert_eq!(offsets(&cluster), [2, 3, 5]);
}

#[test]
#[should_panic = "cannot compact table: there is no compacted topic with this name"]
fn compact_panics_on_a_topic_without_the_compact_policy() {
    table(&[]).compact("table");
}
