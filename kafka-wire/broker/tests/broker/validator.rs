//! Tests record validators from the producer's side.

use std::future::pending;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use kafka_broker::{
    Authorizer, BatchError, Broker, Config, Limits, MemoryStore, Operation, ProducedBatch, Target,
    Validator,
};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::produce::PartitionProduceResponse;
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, Compression, RecordBatchBuilder, RecordHeader};
use kafka_wire::server::Context;
use tokio::time::{Instant, sleep};

use crate::events::{assert_logged, lines};
use crate::support::*;

mod outages;

const FIRST: (&str, i32) = ("orders", 0);
const OTHER: (&str, i32) = ("orders", 1);

/// Acts on the first value of a batch, refuses the values that start with `!`, and notes what it sees.
#[derive(Clone, Default)]
struct Scripted(Arc<Mutex<Vec<String>>>);

impl Scripted {
    fn seen(&self) -> Vec<String> {
        self.0.lock().unwrap().clone()
    }
}

impl Validator for Scripted {
    async fn validate(&self, batch: &ProducedBatch, context: &Context) -> Result<(), BatchError> {
        let (topic, records) = (batch.topic(), Vec::from_iter(batch.records()));
        let codec = topic.config("compression.type").unwrap();
        let (partition, peer) = (batch.partition(), context.peer());
        let seen = format!("{peer} {} {partition} {codec} {records:?}", topic.name);
        let is_new = !self.seen().contains(&seen);
        self.0.lock().unwrap().push(seen);

        match records[0].value.unwrap_or_default() {
            b"slow" => sleep(SECOND).await,
            b"fails once" if is_new => {
                sleep(SECOND).await;
                return Err(BatchError::retriable("no registry"));
            }
            b"hangs once" if is_new => pending().await,
            b"panics" => panic!("a mistake"),
            b"excess" => {
                let error = BatchError::invalid("é".repeat(40_000)).with_record(2, "absent");
                return Err(error.with_record(1, "é".repeat(40_000)).with_record(0, "first"));
            }
            _ => {}
        }
        batch.check_records(|record| match record.value {
            Some([b'!', rest @ ..]) => Err(String::from_utf8_lossy(rest)),
            _ => Ok(()),
        })
    }
}

async fn start(config: Config) -> (Broker, Client, Scripted) {
    let validator = Scripted::default();
    let broker = with_orders(MemoryStore::new(), config.with_validator(validator.clone())).await;
    let client = Client::of(&broker.server());
    (broker, client, validator)
}

fn plain(partition: (&str, i32), values: &[&str]) -> ProduceRequest {
    produce(partition, NO_PRODUCER_ID, None, 1, values)
}

/// A request with a batch for each partition of `orders`.
fn for_both(first: &[&str], other: &[&str]) -> ProduceRequest {
    let mut request = plain(FIRST, first);
    request.topic_data[0]
        .partition_data
        .append(&mut plain(OTHER, other).topic_data[0].partition_data);
    request
}

async fn responses(client: &mut Client, request: &ProduceRequest) -> Vec<PartitionProduceResponse> {
    client.send(request, 8).await.responses.remove(0).partition_responses
}

fn record_errors(response: &PartitionProduceResponse) -> Vec<(i32, &str)> {
    let errors = response.record_errors.iter();
    errors.map(|it| (it.batch_index, it.batch_index_error_message.as_deref().unwrap())).collect()
}

async fn stored(broker: &Broker, (topic, partition): (&str, i32)) -> Vec<String> {
    texts(&broker.read(topic, partition, 0, 1 << 20).await.unwrap())
}

/// Sends a batch for each value before it reads an answer.
async fn pipeline(
    client: &mut Client,
    writer: Writer,
    id: Option<&str>,
    version: i16,
    values: &[&str],
) -> Vec<E> {
    for (sequence, value) in (writer.sequence..).zip(values) {
        client.queue(&produce(FIRST, Writer { sequence, ..writer }, id, 1, &[value]), version);
    }
    let mut codes = Vec::new();
    for _ in values {
        codes.push(produced(client.receive::<ProduceRequest>(version).await.unwrap()).error_code);
    }
    codes
}

#[tokio::test(start_paused = true)]
async fn invalid_records_are_reported_and_other_partitions_succeed() {
    let (broker, mut client, _) = start(config()).await;
    let responses = responses(&mut client, &for_both(&["a", "!one", "b", "!two"], &["c"])).await;

    assert_eq!((responses[0].error_code, responses[0].base_offset), (E::INVALID_RECORD, -1));
    assert_eq!(responses[0].error_message.as_deref(), Some("record 1: one"));
    assert_eq!(record_errors(&responses[0]), [(1, "one"), (3, "two")]);
    assert_eq!((responses[1].error_code, responses[1].base_offset), (E::NONE, 0));
    assert_eq!([stored(&broker, FIRST).await, stored(&broker, OTHER).await], [vec![], vec!["c"]]);
}

#[tokio::test(start_paused = true)]
async fn validator_gets_the_topic_name_in_every_produce_version() {
    let (broker, mut client, validator) = start(config()).await;
    for version in 3..=13 {
        let mut request = plain(FIRST, &["!no"]);
        if version == 13 {
            let topic = &mut request.topic_data[0];
            (topic.name, topic.topic_id) = ("".into(), broker.topics().await.unwrap()[0].id);
        }
        assert_eq!(produced(client.send(&request, version).await).error_code, E::INVALID_RECORD);
        assert!(validator.seen().last().unwrap().starts_with("127.0.0.1:1 orders 0 producer"));
    }

    // Without acknowledgements, only a closed connection tells the producer.
    client.queue(&ProduceRequest { acks: 0, ..plain(FIRST, &["!no"]) }, 12);
    assert!(client.receive::<ProduceRequest>(12).await.is_none());
    assert_eq!((validator.seen().len(), stored(&broker, FIRST).await.len()), (12, 0));
}

#[tokio::test(start_paused = true)]
async fn validator_sees_the_same_records_as_consumers_for_any_compression() {
    let (broker, mut client, validator) = start(Clock::new().config(1, 1 << 20)).await;
    let headers = [RecordHeader::new("trace", Some(b"7"))];
    for (codec, time) in
        [("producer", "CreateTime"), ("snappy", "LogAppendTime"), ("uncompressed", "CreateTime")]
    {
        let configs = [("compression.type", codec), ("message.timestamp.type", time)];
        broker.create_topic(codec, 2, &configs).await.unwrap();

        for (partition, compression) in (0..).zip([Compression::NONE, Compression::GZIP]) {
            let mut builder =
                RecordBatchBuilder::new(BatchOptions::new().with_compression(compression)).unwrap();
            builder.append(9, Some(b"key"), Some(b"a"), &headers[..]).unwrap();
            builder.append(5, None, None, &[]).unwrap();
            let request = produce_batch((codec, partition), builder.build().unwrap());
            assert_eq!(client.produce(&request).await.error_code, E::NONE);

            let fetched = client.fetch(&fetch((codec, partition), 0, false)).await.records.unwrap();
            let (batch, mut decompressor) =
                (fetched.batches().next().unwrap().unwrap(), Default::default());
            let records =
                Vec::from_iter(batch.records(&mut decompressor).unwrap().map(Result::unwrap));
            let expected = format!("127.0.0.1:1 {codec} {partition} {codec} {records:?}");
            assert_eq!(validator.seen().last(), Some(&expected));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn record_with_a_nonstandard_null_length_cannot_bypass_validation() {
    // Kafka takes any negative length for null. This gives the second record's key the length -2.
    let mut request = plain(FIRST, &["a", "!b"]);
    let records = request.topic_data[0].partition_data[0].records.as_mut().unwrap();
    let mut bytes = records.as_bytes().to_vec();
    let key_length = bytes.len() - 5;
    bytes[key_length] = 3;
    let crc = bytes[21..].iter().fold(!0_u32, |crc, byte| {
        (0..8).fold(crc ^ u32::from(*byte), |crc, _| (crc >> 1) ^ (0x82f6_3b78 * (crc & 1)))
    });
    bytes[17..21].copy_from_slice(&(!crc).to_be_bytes());
    *records = bytes.into();

    let without = with_orders(MemoryStore::new(), config()).await;
    assert_eq!(Client::of(&without.server()).produce(&request).await.error_code, E::NONE);
    let (_broker, mut client, _) = start(config()).await;
    assert_eq!(client.produce(&request).await.error_code, E::INVALID_RECORD);
}

struct Nothing;

impl Authorizer for Nothing {
    fn allows(&self, _: &Context, _: Operation, _: Target<'_>) -> bool {
        false
    }
}

#[tokio::test(start_paused = true)]
async fn validator_skips_unauthorized_requests_and_embedder_appends() {
    let (broker, mut client, validator) = start(config().with_authorizer(Nothing)).await;
    let code = client.produce(&plain(FIRST, &["!no"])).await.error_code;
    assert_eq!(code, E::TOPIC_AUTHORIZATION_FAILED);
    broker.append("orders", 0, &[value("!no")]).await.unwrap();
    assert!(validator.seen().is_empty());
}

#[tokio::test(start_paused = true)]
async fn slow_validation_preserves_batch_order() {
    let (broker, mut client, _) = start(config()).await;
    let writer = Writer { id: 7, epoch: 0, sequence: 0 };
    let values = ["slow", "a", "slow", "b"];
    assert_eq!(pipeline(&mut client, writer, None, 12, &values).await, [E::NONE; 4]);
    assert_eq!(stored(&broker, FIRST).await, values);
}

/// Sends three batches of which the first is refused once, and then all of them again.
async fn assert_keeps_order(
    client: &mut Client,
    writer: Writer,
    id: Option<&str>,
    version: i16,
    first: &str,
) {
    let (values, late) = ([first, "b", "c"], E::NOT_LEADER_OR_FOLLOWER);
    let codes = pipeline(client, writer, id, version, &values).await;
    assert_eq!(codes, [E::NOT_ENOUGH_REPLICAS, late, late], "{writer:?}, version {version}");
    assert_eq!(pipeline(client, writer, id, version, &values).await, [E::NONE; 3]);
}

#[tokio::test(start_paused = true)]
async fn retriable_validation_failure_preserves_batch_order() {
    for first in ["fails once", "hangs once"] {
        // A first batch, one of a producer that the partition has forgotten, one of a known producer,
        // and the first of a new epoch.
        for (is_known, epoch, sequence) in
            [(false, 0, 0), (false, 0, 50), (true, 0, 1), (true, 1, 0)]
        {
            let (broker, mut client, _) = start(config()).await;
            if is_known {
                let writer = Writer { id: 7, epoch: 0, sequence: 0 };
                assert_eq!(pipeline(&mut client, writer, None, 12, &["a"]).await, [E::NONE]);
            }
            assert_keeps_order(&mut client, Writer { id: 7, epoch, sequence }, None, 12, first)
                .await;
            assert_eq!(stored(&broker, FIRST).await[is_known.into()..], [first, "b", "c"]);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn retriable_failure_preserves_batch_order_while_the_log_opens() {
    let store = MemoryStore::new();
    let broker = with_orders(store.clone(), config()).await;
    broker.append("orders", 0, &[value("a")]).await.unwrap();
    shut_down(broker).await;

    let broker = Broker::open(store, config().with_validator(Scripted::default())).await.unwrap();
    let writer = Writer { id: 7, epoch: 0, sequence: 0 };
    assert_keeps_order(&mut Client::of(&broker.server()), writer, None, 12, "fails once").await;
    assert_eq!(stored(&broker, FIRST).await, ["a", "fails once", "b", "c"]);
}

/// Begins a transaction. Before version 12 of Produce, the producer adds the partition itself.
async fn begin(client: &mut Client, version: i16) -> Writer {
    let find = FindCoordinatorRequest { key: "t".into(), key_type: 1, ..Default::default() };
    client.send(&find, 3).await;
    let response = client.send(&init(Some("t")), 4).await;
    let writer = Writer { id: response.producer_id, epoch: response.producer_epoch, sequence: 0 };
    if version < 12 {
        let topic = add_partitions_to_txn::AddPartitionsToTxnTopic {
            name: "orders".into(),
            partitions: vec![0],
            ..Default::default()
        };
        let add = AddPartitionsToTxnRequest {
            v3_and_below_transactional_id: "t".into(),
            v3_and_below_producer_id: writer.id,
            v3_and_below_producer_epoch: writer.epoch,
            v3_and_below_topics: vec![topic],
            ..Default::default()
        };
        client.send(&add, 3).await;
    }
    writer
}

#[tokio::test(start_paused = true)]
async fn retriable_failure_preserves_order_in_both_transaction_protocols() {
    for (version, end_version) in [(11, 4), (12, 5)] {
        let (broker, mut client, _) = start(config()).await;
        let writer = begin(&mut client, version).await;
        assert_keeps_order(&mut client, writer, Some("t"), version, "fails once").await;

        assert_eq!(client.send(&end("t", writer, true), end_version).await.error_code, E::NONE);
        sleep(SECOND).await;
        let committed = broker.read_committed("orders", 0, 0, 1000).await.unwrap();
        assert_eq!(texts(&committed), ["fails once", "b", "c"]);
    }
}

#[tokio::test(start_paused = true)]
async fn batch_is_rejected_if_its_transaction_aborts_during_validation() {
    for (version, end_version) in [(11, 4), (12, 5)] {
        let (broker, mut client, _) = start(config()).await;
        let writer = begin(&mut client, version).await;
        assert_eq!(pipeline(&mut client, writer, Some("t"), version, &["a"]).await, [E::NONE]);

        let late =
            pipeline(&mut client, Writer { sequence: 1, ..writer }, Some("t"), version, &["slow"]);
        let abort = async {
            sleep(SECOND / 2).await;
            Client::of(&broker.server())
                .send(&end("t", writer, false), end_version)
                .await
                .error_code
        };
        let (late, aborted) = tokio::join!(late, abort);
        assert!(late[0].is_error() && aborted == E::NONE, "{late:?}, {aborted}");
        let fetched = client.fetch(&fetch(FIRST, 0, true)).await;
        assert_eq!((fetched.last_stable_offset, fetched.high_watermark), (2, 2));
    }
}

#[tokio::test(start_paused = true)]
async fn batches_of_a_request_are_validated_concurrently_with_a_timeout() {
    let (_broker, mut client, _) = start(config()).await;
    for (first, code, time) in [
        ("slow", E::NONE, 1),
        ("panics", E::UNKNOWN_SERVER_ERROR, 1),
        ("hangs once", E::NOT_ENOUGH_REPLICAS, 5),
    ] {
        let began = Instant::now();
        let responses = responses(&mut client, &for_both(&[first], &["slow"])).await;
        assert_eq!([responses[0].error_code, responses[1].error_code], [code, E::NONE]);
        assert_eq!(began.elapsed(), Duration::from_secs(time));
    }
}

#[tokio::test(start_paused = true)]
async fn batch_is_rejected_when_pending_validations_exceed_max_waiting_bytes() {
    let mut limits = Limits::default();
    limits.max_waiting_bytes = 100_000;
    let (_broker, mut client, _) = start(config().with_limits(limits)).await;

    let large = "x".repeat(60_000);
    for (first, code) in [("slow", E::NOT_ENOUGH_REPLICAS), ("quick", E::NONE)] {
        let responses = responses(&mut client, &for_both(&[first, &large], &[&large])).await;
        assert_eq!([responses[0].error_code, responses[1].error_code], [E::NONE, code]);
    }
    assert_eq!(client.produce(&plain(FIRST, &[&large, &large])).await.error_code, E::NONE);
}

#[tokio::test(start_paused = true)]
async fn long_validation_errors_are_truncated() {
    let (_broker, mut client, _) = start(config()).await;
    let responses = responses(&mut client, &for_both(&["excess", "b"], &["!"; 1500])).await;
    let longest = "é".repeat(1000);
    assert_eq!(responses[0].error_message.as_deref(), Some(&*longest));
    assert_eq!(record_errors(&responses[0]), [(0, "first"), (1, &*longest)]);
    assert_eq!(responses[1].record_errors.len(), 1000);
}

/// Looks each batch of `orders` up, unless its first value is `cached`.
#[derive(Clone, Default)]
struct Registry {
    is_up: Arc<AtomicBool>,
    lookups: Arc<AtomicUsize>,
}

impl Validator for Registry {
    async fn validate(&self, batch: &ProducedBatch, _: &Context) -> Result<(), BatchError> {
        let is_cached = batch.records().next().unwrap().value == Some(b"cached");
        if batch.topic().name == "orders" && !is_cached {
            self.lookups.fetch_add(1, Relaxed);
            sleep(if self.is_up.load(Relaxed) { SECOND / 100 } else { HOUR }).await;
        }
        Ok(())
    }
}

/// A broker with the further topic `free`, whose registry hangs.
async fn with_registry(limits: Limits) -> (Broker, Client, Registry) {
    let registry = Registry::default();
    let config = config().with_limits(limits).with_validator(registry.clone());
    let broker = with_orders(MemoryStore::new(), config).await;
    broker.create_topic("free", 1, &[]).await.unwrap();
    let client = Client::of(&broker.server());
    (broker, client, registry)
}

/// The answer to a request with the clients' default timeout, and how long it has taken.
async fn timed(client: &mut Client, partition: (&str, i32), value: &str) -> (E, Duration) {
    let began = Instant::now();
    let request = ProduceRequest { timeout_ms: 30_000, ..plain(partition, &[value]) };
    (client.produce(&request).await.error_code, began.elapsed())
}

const REJECTED_IMMEDIATELY: (E, Duration) = (E::NOT_ENOUGH_REPLICAS, Duration::ZERO);

#[tokio::test(start_paused = true)]
async fn hung_validator_opens_the_circuit_breaker_only_for_its_topic() {
    // A probe's records would fill this.
    let mut limits = Limits::default();
    limits.max_waiting_bytes = 1000;
    let (broker, mut client, registry) = with_registry(limits).await;
    lines();
    assert_eq!(timed(&mut client, FIRST, "a").await, (E::NOT_ENOUGH_REPLICAS, 10 * SECOND));

    for _ in 0..100 {
        assert_eq!(timed(&mut client, OTHER, "a").await, REJECTED_IMMEDIATELY);
        assert_eq!(timed(&mut client, ("free", 0), "a").await, (E::NONE, Duration::ZERO));
        assert_eq!(Vec::from_iter(broker.status().validator_hangs), ["orders"]);
        sleep(SECOND * 9 / 10).await;
    }
    assert_eq!(registry.lookups.load(Relaxed), 1 + 9, "one call at a time");

    registry.is_up.store(true, Relaxed);
    let began = Instant::now();
    while timed(&mut client, FIRST, "b").await == REJECTED_IMMEDIATELY {
        assert!(began.elapsed() < 13 * SECOND);
        sleep(SECOND / 10).await;
    }
    assert_eq!([stored(&broker, FIRST).await, stored(&broker, OTHER).await], [vec!["b"], vec![]]);
    assert!(broker.status().validator_hangs.is_empty());
    assert_logged(&[
        r#"WARN validator timed out; rejecting batches for this topic until it recovers topic="orders" timeout=10s"#,
        r#"INFO validator is responding again topic="orders""#,
    ]);
}

#[tokio::test(start_paused = true)]
async fn validator_cache_hit_does_not_close_the_circuit_breaker() {
    let (_broker, mut client, _) = with_registry(Limits::default()).await;
    timed(&mut client, FIRST, "a").await;
    for _ in 0..50 {
        assert_eq!(timed(&mut client, OTHER, "cached").await.1, Duration::ZERO);
        assert_eq!(timed(&mut client, FIRST, "a").await, REJECTED_IMMEDIATELY);
        sleep(SECOND * 9 / 10).await;
    }
}

#[tokio::test(start_paused = true)]
async fn breaker_opens_only_on_validator_timeout_and_expires_when_idle() {
    let mut limits = Limits::default();
    limits.validator_timeout = 3 * SECOND;
    let (broker, mut client, _) = start(config().with_limits(limits)).await;
    let hasty = |value| ProduceRequest { timeout_ms: 1000, ..plain(FIRST, &[value]) };

    assert_eq!(client.produce(&hasty("slow")).await.error_code, E::NOT_ENOUGH_REPLICAS);
    assert_eq!(timed(&mut client, FIRST, "slow").await, (E::NONE, SECOND));

    assert_eq!(client.produce(&hasty("hangs once")).await.error_code, E::NOT_ENOUGH_REPLICAS);
    for (pause, hangs) in [(2, 0), (1, 1), (59, 1), (1, 0)] {
        sleep(pause * SECOND).await;
        assert_eq!(broker.status().validator_hangs.len(), hangs);
    }
    assert_eq!(timed(&mut client, FIRST, "slow").await, (E::NONE, SECOND));
}

#[tokio::test(start_paused = true)]
async fn open_circuit_breaker_preserves_batch_order() {
    let (broker, mut client, registry) = with_registry(Limits::default()).await;
    timed(&mut client, FIRST, "a").await;
    registry.is_up.store(true, Relaxed);
    sleep(5 * SECOND).await;

    // The first producer's batch becomes the probe, and the second's gets no call.
    let writers = [7, 8].map(|id| Writer { id, epoch: 0, sequence: 0 });
    for writer in writers {
        assert_eq!(pipeline(&mut client, writer, None, 12, &["a"]).await, [E::NOT_ENOUGH_REPLICAS]);
    }
    sleep(SECOND).await;
    for writer in writers {
        let early = pipeline(&mut client, Writer { sequence: 1, ..writer }, None, 12, &["b"]).await;
        assert_eq!(early, [E::NOT_LEADER_OR_FOLLOWER]);
        assert_eq!(pipeline(&mut client, writer, None, 12, &["a", "b"]).await, [E::NONE; 2]);
    }
    assert_eq!(stored(&broker, FIRST).await, ["a", "b", "a", "b"]);
}
