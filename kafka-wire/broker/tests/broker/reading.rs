//! Tests fetches on a slow store: their cost, the cache, and slow partitions.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use kafka_broker::{Broker, Config, Limits, Record};
use kafka_wire::messages::fetch::{FetchPartition, PartitionData};
use kafka_wire::messages::share_fetch::AcknowledgementBatch;
use kafka_wire::messages::*;
use kafka_wire::server::{Call, Context, Hook, Outcome};
use kafka_wire::{ErrorCode as E, Records};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::remote::{Remote, TRIP, trips};
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
const MAX_WAIT: Duration = Duration::from_millis(500);

/// Spans, blocks, appends and fetches have this fraction of their real sizes.
const SCALE: usize = 64;
const MIB: usize = (1 << 20) / SCALE;

/// A default consumer of one topic.
pub(crate) struct Consumer {
    client: Client,
    request: FetchRequest,
    pub(crate) records: i64,
    bytes: usize,
}

impl Consumer {
    pub(crate) fn new(broker: &Broker, topic: &str, partitions: i32) -> Self {
        let partition_max_bytes = MIB.try_into().unwrap();
        let mut request = fetch((topic, 0), 0, false);
        (request.max_wait_ms, request.min_bytes) = (500, 1);
        request.max_bytes = 50 * partition_max_bytes;
        request.topics[0].partitions = (0..partitions)
            .map(|partition| FetchPartition {
                partition,
                partition_max_bytes,
                ..Default::default()
            })
            .collect();
        Self { client: Client::of(&broker.server()), request, records: 0, bytes: 0 }
    }

    /// Fetches once. As in Java's client, the partitions that have had records move to the end.
    async fn try_poll(&mut self) -> Vec<PartitionData> {
        let partition_responses =
            self.client.send(&self.request, 12).await.responses.remove(0).partitions;
        let requested = std::mem::take(&mut self.request.topics[0].partitions);
        let mut served = Vec::new();
        for (mut requested, data) in requested.into_iter().zip(&partition_responses) {
            let records = data.records.as_ref().unwrap();
            for batch in records.batches().flatten() {
                assert_eq!(batch.base_offset(), requested.fetch_offset);
                self.records += batch.last_offset() + 1 - requested.fetch_offset;
                requested.fetch_offset = batch.last_offset() + 1;
            }
            self.bytes += records.len();
            match records.is_empty() {
                true => self.request.topics[0].partitions.push(requested),
                false => served.push(requested),
            }
        }
        self.request.topics[0].partitions.extend(served);
        partition_responses
    }

    async fn poll(&mut self) {
        assert!(self.try_poll().await.iter().all(|data| data.error_code == E::NONE));
    }

    /// Returns the bytes that it has read.
    pub(crate) async fn read(mut self, records: i64) -> usize {
        let began = Instant::now();
        while self.records < records {
            self.poll().await;
            assert!(began.elapsed() < MINUTE, "it has got only {} records", self.records);
        }
        self.bytes
    }
}

fn scaled(seed: u64) -> Config {
    let mut limits = Limits::default();
    limits.max_cached_bytes /= SCALE;
    Clock::new().config(seed, MIB).with_limits(limits).set("log.retention.ms", -1)
}

/// Appends batches of one record to each partition, all at once, so that they share large appends.
pub(crate) async fn fill(broker: &Broker, topic: &'static str, shape: (i32, usize), size: usize) {
    let (mut tasks, (partitions, batches)) = (JoinSet::new(), shape);
    for partition in (0..partitions).flat_map(|it| std::iter::repeat_n(it, batches)) {
        let (broker, record) = (broker.clone(), Record::new(None, Some(vec![0; size].into())));
        tasks.spawn(async move { broker.append(topic, partition, &[record]).await.unwrap() });
    }
    tasks.join_all().await;
}

/// A broker that has just started, on a topic `orders` with so many partitions and batches in each.
async fn restarted(shape: (i32, usize), size: usize) -> (Remote, Broker) {
    let remote = Remote::default();
    let first = Broker::open(remote.clone(), scaled(1)).await.unwrap();
    first.create_topic("orders", shape.0.try_into().unwrap(), &[]).await.unwrap();
    fill(&first, "orders", shape, size).await;
    shut_down(first).await;

    let broker = Broker::open(remote.clone(), scaled(2)).await.unwrap();
    remote.take_counts();
    (remote, broker)
}

/// Each call that can hang, on the first, the middle and the last of three partitions.
fn hangs() -> impl Iterator<Item = (&'static str, i32)> {
    ["open", "read"].into_iter().flat_map(|method| [0, 1, 2].map(|partition| (method, partition)))
}

/// Lets a method take `time` on the records of one partition.
fn slow_down(remote: &Remote, (slow, partition): (&'static str, i32), time: Duration) {
    let suffix = format!("-{partition}");
    let is_slow = move |method: &str, log: &str| method == slow && log.ends_with(&suffix);
    remote.set_delay(move |method, log| if is_slow(method, log) { time } else { TRIP });
}

#[allow(clippy::cast_precision_loss, reason = "a ratio")]
fn amplification(what: &str, remote: &Remote, bytes: usize) -> f64 {
    let ratio = remote.counts().read_bytes as f64 / bytes as f64;
    println!("{what}: the store reads {ratio:.2} times the bytes");
    ratio
}

#[tokio::test(start_paused = true)]
async fn concurrent_consumers_cause_about_one_store_read_per_block() {
    let (remote, broker) = restarted((1, 40), MIB - 200).await;
    let mut tasks = JoinSet::new();
    for _ in 0..50 {
        tasks.spawn(Consumer::new(&broker, "orders", 1).read(40));
        sleep(TRIP / 10).await;
    }
    let bytes = tasks.join_all().await[0];
    assert!(amplification("50 consumers of large appends", &remote, bytes) < 1.1);
}

#[tokio::test(start_paused = true)]
async fn read_amplification_stays_low_when_data_exceeds_the_cache() {
    let remote = Remote::default();
    let first = Broker::open(remote.clone(), scaled(1)).await.unwrap();
    first.create_topic("orders", 150, &[]).await.unwrap();
    for _ in 0..24 {
        fill(&first, "orders", (150, 1), MIB / 5).await;
    }
    shut_down(first).await;

    let broker = Broker::open(remote.clone(), scaled(2)).await.unwrap();
    remote.take_counts();
    let bytes = Consumer::new(&broker, "orders", 150).read(150 * 24).await;
    assert!(amplification("a consumer of 150 partitions", &remote, bytes) < 1.3);
}

#[tokio::test(start_paused = true)]
async fn batches_above_the_partition_limit_are_read_at_most_twice() {
    for (partitions, batches, size, bound) in
        [(50, 2, 3 * MIB, 1.6), (30, 6, 5 * MIB, 1.3), (80, 1, 2 * MIB, 2.0)]
    {
        // `Remote` returns whole appends, so each batch gets a separate one.
        let (remote, writer) = restarted((partitions, 1), size).await;
        for _ in 1..batches {
            fill(&writer, "orders", (partitions, 1), size).await;
        }
        shut_down(writer).await;

        let broker = Broker::open(remote.clone(), scaled(3)).await.unwrap();
        remote.take_counts();
        let records = i64::from(partitions) * batches;
        let bytes = Consumer::new(&broker, "orders", partitions).read(records).await;
        assert!(amplification("a consumer of oversized batches", &remote, bytes) < bound);
    }
}

#[tokio::test(start_paused = true)]
async fn omitted_oversized_batch_does_not_block_later_fetches_that_fit() {
    let mut limits = Limits::default();
    limits.max_cached_bytes = 0;
    let broker = with_orders(Remote::default(), scaled(1).with_limits(limits)).await;
    for size in [3 * MIB, 10] {
        fill(&broker, "orders", (2, 1), size).await;
    }

    for (offset, limit, has_records) in [(0, MIB, false), (1, MIB, true), (0, 4 * MIB, true)] {
        let mut consumer = Consumer::new(&broker, "orders", 2);
        let second = &mut consumer.request.topics[0].partitions[1];
        (second.fetch_offset, second.partition_max_bytes) = (offset, limit.try_into().unwrap());
        let partitions = consumer.try_poll().await;
        let served = partitions.iter().map(|it| !it.records.as_ref().unwrap().is_empty());
        assert_eq!(Vec::from_iter(served), [true, has_records]);
    }
}

#[tokio::test(start_paused = true)]
async fn concurrent_store_reads_are_capped_at_max_store_reads() {
    let (remote, broker) = restarted((300, 1), 10).await;
    let mut consumer = Consumer::new(&broker, "orders", 300);
    consumer.request.max_bytes = i32::MAX;
    consumer.read(300).await;
    assert_eq!(remote.counts().most_reading, Limits::default().max_store_reads);
}

/// Members of a share group, each with its first request.
pub(crate) async fn share_members(
    broker: &Broker,
    count: usize,
) -> Vec<(Client, ShareFetchRequest)> {
    let mut client = Client::of(&broker.server());
    client.send(&share_from_the_start("queue"), 1).await;
    let topic = client.send(&metadata("orders"), 12).await.topics.remove(0);
    let partitions = topic.partitions.iter().map(|it| share_fetch::FetchPartition {
        partition_index: it.partition_index,
        ..Default::default()
    });
    let topic = share_fetch::FetchTopic {
        topic_id: topic.topic_id,
        partitions: partitions.collect(),
        ..Default::default()
    };

    let mut members = Vec::new();
    for member in (0..count).map(|number| number.to_string()) {
        let joined = client.send(&share_join("queue", &member, "orders"), 1).await;
        assert_eq!(joined.error_code, E::NONE);
        let request = ShareFetchRequest {
            group_id: Some("queue".into()),
            member_id: Some(member.into()),
            max_wait_ms: 500,
            max_bytes: MIB.try_into().unwrap(),
            max_records: 4,
            batch_size: 4,
            topics: vec![topic.clone()],
            ..Default::default()
        };
        members.push((Client::of(&broker.server()), request));
    }
    members
}

/// Accepts the records of the last call, and returns how many are acquired now in each partition.
pub(crate) async fn share_poll(
    (client, request): &mut (Client, ShareFetchRequest),
) -> BTreeMap<i32, i64> {
    let response = client.send(&*request, 2).await;
    request.share_session_epoch += 1;
    let mut counts = BTreeMap::new();
    for requested in &mut request.topics[0].partitions {
        requested.acknowledgement_batches.clear();
        let partition_responses = response.responses.iter().flat_map(|topic| &topic.partitions);
        for data in partition_responses.filter(|it| it.partition_index == requested.partition_index)
        {
            assert_eq!(data.error_code, E::NONE);
            for range in &data.acquired_records {
                let (first_offset, last_offset) = (range.first_offset, range.last_offset);
                *counts.entry(data.partition_index).or_default() += last_offset + 1 - first_offset;
                requested.acknowledgement_batches.push(AcknowledgementBatch {
                    first_offset,
                    last_offset,
                    acknowledge_types: vec![1],
                    ..Default::default()
                });
            }
        }
    }
    counts
}

#[tokio::test(start_paused = true)]
async fn share_group_members_cause_about_one_store_read_per_block() {
    let (remote, broker) = restarted((1, 400), 1000).await;
    let mut tasks = JoinSet::new();
    for mut member in share_members(&broker, 50).await {
        tasks.spawn(async move {
            let mut total = 0;
            while let Some(count) = share_poll(&mut member).await.get(&0) {
                total += count;
            }
            total
        });
    }
    assert_eq!(tasks.join_all().await.iter().sum::<i64>(), 400);
    assert!(amplification("a share group of 50", &remote, 400 * 1070) < 1.1);
}

#[tokio::test(start_paused = true)]
async fn share_fetch_serves_other_partitions_while_one_waits_for_the_store() {
    for slow in hangs() {
        let (remote, broker) = restarted((3, 4), 10).await;
        let mut member = share_members(&broker, 1).await.remove(0);
        slow_down(&remote, slow, 3 * SECOND);

        let mut order = Vec::new();
        while order.len() < 3 {
            let began = Instant::now();
            order.extend(share_poll(&mut member).await);
            assert!(began.elapsed() < 2 * MAX_WAIT, "{slow:?}");
        }
        assert_eq!(order[2], (slow.1, 4));
        order.sort_unstable();
        assert_eq!(order, [(0, 4), (1, 4), (2, 4)]);
    }
}

#[tokio::test(start_paused = true)]
async fn cache_evicts_other_partitions_records_to_keep_newly_written_ones() {
    let remote = Remote::default();
    let broker = Broker::open(remote.clone(), scaled(1)).await.unwrap();
    broker.create_topic("old", 20, &[]).await.unwrap();
    broker.create_topic("new", 1, &[]).await.unwrap();
    fill(&broker, "old", (20, 4), MIB).await;

    remote.take_counts();
    let mut consumer = Consumer::new(&broker, "new", 1);
    for count in 1..=5 {
        fill(&broker, "new", (1, 1), MIB / 2).await;
        fill(&broker, "old", (20, 1), MIB / 8).await;
        consumer.poll().await;
        assert_eq!(consumer.records, count);
    }
    assert_eq!(remote.counts().of("read"), 0);
}

#[tokio::test(start_paused = true)]
async fn partition_with_slow_store_reads_is_not_starved_by_a_busy_one() {
    let remote = Remote::default();
    let first = with_orders(remote.clone(), scaled(1)).await;
    let mut client = Client::of(&first.server());
    let ids = client.send(&init(Some("copy")), 5).await;
    let writer = Writer { id: ids.producer_id, epoch: ids.producer_epoch, sequence: 0 };
    client.produce(&produce(FIRST, writer, Some("copy"), 1, &["a"])).await;
    client.send(&end("copy", writer, false), 5).await;
    sleep(SECOND).await;
    fill(&first, "orders", (1, 1), MIB).await;
    fill(&first, "orders", (1, 1), 10).await;
    shut_down(first).await;

    // The consumer needs two reads in a row: one of the records, and one of the index.
    let broker = Broker::open(remote.clone(), scaled(2)).await.unwrap();
    let is_slow = |method: &str, log: &str| method == "read" && !log.contains("-1-index");
    remote.set_delay(move |method, log| if is_slow(method, log) { 3 * SECOND } else { TRIP });
    let (mut consumer, began) = (Consumer::new(&broker, "orders", 2), Instant::now());
    consumer.request.isolation_level = 1;
    let aborted = loop {
        broker.append("orders", 1, &[value("b")]).await.unwrap();
        let partition_responses = consumer.try_poll().await;
        let [slow, busy] =
            [0, 1].map(|at| partition_responses.iter().find(|it| it.partition_index == at));
        assert!(!busy.unwrap().records.as_ref().unwrap().is_empty());
        assert_eq!(slow.unwrap().error_code, E::NONE);
        if let Some(aborted) = slow.unwrap().aborted_transactions.as_ref().unwrap().first() {
            break aborted.producer_id;
        }
        assert!(began.elapsed() < 10 * SECOND);
    };
    assert_eq!(aborted, writer.id);
}

#[tokio::test(start_paused = true)]
async fn fetch_needing_many_index_reads_completes_without_a_cache() {
    let mut limits = Limits::default();
    limits.max_cached_bytes = 0;
    let broker = with_orders(Remote::default(), scaled(1).with_limits(limits)).await;
    let mut client = Client::of(&broker.server());
    let ids = client.send(&init(Some("copy")), 5).await;
    let writer = Writer { id: ids.producer_id, epoch: ids.producer_epoch, sequence: 0 };
    client.produce(&produce(FIRST, writer, Some("copy"), 1, &["a"])).await;
    for _ in 0..50 {
        fill(&broker, "orders", (1, 1), MIB).await;
    }
    client.send(&end("copy", writer, true), 5).await;
    sleep(SECOND).await;

    // Each span up to the transaction's end takes a read of the index.
    let mut consumer = Consumer::new(&broker, "orders", 1);
    consumer.request.isolation_level = 1;
    consumer.read(1).await;
}

#[tokio::test(start_paused = true)]
async fn hung_store_call_for_one_partition_delays_a_fetch_by_at_most_max_wait() {
    for hung in hangs() {
        let (remote, broker) = restarted((3, 1), 10).await;
        slow_down(&remote, hung, HOUR);
        let high_watermark = if hung.0 == "open" { -1 } else { 1 };

        // With the other partitions' records, and then without any.
        let mut consumer = Consumer::new(&broker, "orders", 3);
        for _ in 0..2 {
            let began = Instant::now();
            let partition_responses = consumer.try_poll().await;
            assert_eq!((began.elapsed(), consumer.records), (MAX_WAIT, 2));
            let data = partition_responses.iter().find(|it| it.partition_index == hung.1).unwrap();
            assert_eq!((data.error_code, data.high_watermark), (E::NONE, high_watermark));
        }

        // From then on, the other partitions' records do not wait for it.
        let began = Instant::now();
        let record = [value("a")];
        let append = broker.append("orders", (hung.1 + 1) % 3, &record);
        tokio::join!(consumer.poll(), append).1.unwrap();
        assert_eq!((trips(began), consumer.records), (1, 3));

        // When the call times out, the client is told, and the log opens again.
        remote.set_delay(|_, _| TRIP);
        while consumer.try_poll().await.iter().all(|data| data.error_code == E::NONE) {
            assert!(began.elapsed() < MINUTE);
        }
        consumer.read(4).await;
    }
}

#[tokio::test(start_paused = true)]
async fn partition_with_a_hung_store_call_does_not_use_up_fetch_max_bytes() {
    for hung in hangs() {
        let (remote, broker) = restarted((3, 4), MIB / 2).await;
        slow_down(&remote, hung, HOUR);

        // The answer has room for one partition.
        let mut consumer = Consumer::new(&broker, "orders", 3);
        consumer.request.max_bytes = MIB.try_into().unwrap();
        let began = Instant::now();
        consumer.read(8).await;
        assert!(began.elapsed() < 3 * MAX_WAIT, "{hung:?} takes {:?}", began.elapsed());
    }
}

#[tokio::test(start_paused = true)]
async fn fetch_returns_cached_records_while_store_reads_hang_for_other_partitions() {
    let (remote, broker) = restarted((20, 1), 10).await;
    broker.read("orders", 19, 0, MIB).await.unwrap();
    remote.set_delay(|method, _| if method == "read" { HOUR } else { TRIP });

    let mut consumer = Consumer::new(&broker, "orders", 20);
    consumer.request.max_bytes = MIB.try_into().unwrap();
    consumer.poll().await;
    assert_eq!(consumer.records, 1);
}

#[tokio::test(start_paused = true)]
async fn store_read_that_outlasts_its_fetch_serves_a_later_fetch_without_a_cache() {
    let mut limits = Limits::default();
    limits.max_cached_bytes = 0;
    let remote = Remote::default();
    let broker = with_orders(remote.clone(), scaled(1).with_limits(limits)).await;
    fill(&broker, "orders", (1, 1), 10).await;
    let mut member = share_members(&broker, 1).await.remove(0);
    let mut consumer = Consumer::new(&broker, "orders", 1);
    (consumer.request.max_wait_ms, consumer.request.min_bytes) = (0, 0);

    slow_down(&remote, ("read", 0), 1800 * SECOND / 1000);
    remote.take_counts();
    let share = async {
        for _ in 0..3 {
            assert!(share_poll(&mut member).await.is_empty());
        }
        assert_eq!(share_poll(&mut member).await[&0], 1);
    };
    tokio::join!(consumer.read(1), share);
    assert_eq!(remote.counts().read_blocks, 1);
}

#[tokio::test(start_paused = true)]
async fn abandoned_store_reads_are_bounded() {
    let (remote, broker) = restarted((2, 50), 10).await;
    for partition in 0..2 {
        broker.offsets("orders", partition).await.unwrap();
    }
    slow_down(&remote, ("read", 0), 28 * SECOND);

    // The status counts only the calls that have ended.
    let mut client = Client::of(&broker.server());
    let reads = || broker.status().store["read"].calls;
    let before = reads();
    for offset in 0..50 {
        // With a second partition, the fetch abandons its read after half a second.
        let mut request = fetch(FIRST, offset, false);
        let idle = FetchPartition { partition: 1, fetch_offset: 50, ..Default::default() };
        request.topics[0].partitions.push(idle);
        assert_eq!(client.fetch(&request).await.error_code, E::NONE);
    }
    sleep(MINUTE).await;
    assert!((1..=16).contains(&(reads() - before)));
}

#[tokio::test(start_paused = true)]
async fn late_store_read_failure_is_reported_to_the_next_fetch() {
    let (remote, broker) = restarted((1, 1), 10).await;
    broker.offsets("orders", 0).await.unwrap();
    remote.set_delay(|method, _| if method == "read" { HOUR } else { TRIP });
    let mut consumer = Consumer::new(&broker, "orders", 1);
    assert_eq!(consumer.try_poll().await[0].error_code, E::NOT_LEADER_OR_FOLLOWER);

    remote.set_delay(|_, _| TRIP);
    sleep(MINUTE).await;
    assert_eq!(consumer.try_poll().await[0].error_code, E::KAFKA_STORAGE_ERROR);
    consumer.read(1).await;
}

#[tokio::test(start_paused = true)]
async fn read_racing_with_compaction_caches_no_stale_records() {
    let (remote, clock) = (Remote::default(), Clock::new());
    let first = Broker::open(remote.clone(), clock.config(1, MIB)).await.unwrap();
    let configs = [("cleanup.policy", "compact"), ("segment.ms", "1000")];
    first.create_topic("orders", 1, &configs).await.unwrap();
    for (text, pause) in [("oldest", TRIP), ("old", TRIP), ("new", 2 * SECOND), ("last", TRIP)] {
        let record = Record::new(Some(Bytes::from_static(b"key")), value(text).value);
        first.append("orders", 0, &[record]).await.unwrap();
        sleep(pause).await;
    }
    shut_down(first).await;

    // The compaction comes after 15 seconds. It reads from offset 0, and so does not join this read.
    let broker = Broker::open(remote.clone(), clock.config(2, MIB)).await.unwrap();
    broker.offsets("orders", 0).await.unwrap();
    remote.set_delay(|method, _| if method == "read" { 20 * SECOND } else { TRIP });
    Client::of(&broker.server()).fetch(&fetch(FIRST, 1, false)).await;
    remote.set_delay(|_, _| TRIP);

    sleep(MINUTE).await;
    assert_eq!(texts(&broker.read("orders", 0, 1, usize::MAX).await.unwrap()), ["new", "last"]);
}

#[tokio::test(start_paused = true)]
async fn produce_opens_its_log_ahead_of_queued_opens_for_fetches() {
    let (_, broker) = restarted((1000, 1), 10).await;
    let consumer = tokio::spawn(Consumer::new(&broker, "orders", 1000).read(1000));
    sleep(TRIP).await;

    // Its log opens, tells its offsets, and reads its last entry. Then comes the append.
    let (began, request) =
        (Instant::now(), produce(("orders", 999), NO_PRODUCER_ID, None, 1, &["a"]));
    assert_eq!(Client::of(&broker.server()).produce(&request).await.error_code, E::NONE);
    println!("a first write beside 1,000 opens takes {} round trips", trips(began));
    assert!(trips(began) <= 6);
    consumer.await.unwrap();
}

/// Replaces the records of a fetch by a copy of their bytes.
struct Copying;

impl Hook for Copying {
    async fn around(&self, call: Call<'_>, _: &Context) -> Outcome {
        let mut outcome = call.run().await;
        let response = outcome.response_mut::<FetchResponse>().unwrap();
        let records = response.responses[0].partitions[0].records.as_mut().unwrap();
        let copy = Records::from(records.as_bytes().to_vec());
        assert_eq!((&copy, copy.len()), (&*records, records.len()));
        *records = copy;
        outcome
    }
}

#[tokio::test(start_paused = true)]
async fn multi_block_fetch_response_is_unchanged_when_a_hook_copies_it() {
    let broker = with_orders(Remote::default(), config()).await;
    for size in [1, 5000, 10, 1024, 70_000] {
        fill(&broker, "orders", (1, 1), size).await;
    }

    let request = fetch(FIRST, 0, false);
    for version in [4, 12] {
        let sent = fetched(Client::of(&broker.server()).send(&request, version).await);
        let copied = Client::of(&broker.server().with_hook(Copying)).send(&request, version).await;
        assert_eq!(sent, fetched(copied));
        let records = sent.records.unwrap();
        let offsets: Vec<_> = records.batches().map(|it| it.unwrap().base_offset()).collect();
        assert_eq!(offsets, [0, 1, 2, 3, 4]);
    }
}
