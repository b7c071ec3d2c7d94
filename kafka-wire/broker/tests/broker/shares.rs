//! Tests share groups on a slow store: how long a fetch waits, and which deliveries count.

use std::time::Duration;

use kafka_broker::{Broker, Config};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::share_acknowledge::{
    AcknowledgePartition, AcknowledgeTopic, AcknowledgementBatch,
};
use kafka_wire::messages::share_fetch::{FetchPartition, FetchTopic};
use kafka_wire::messages::*;
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use tokio::time::{Instant, sleep, timeout};

use crate::events::{assert_logged, lines};
use crate::reading::fill;
use crate::remote::{Remote, TRIP, trips};
use crate::support::*;

const GROUP: &str = "queue";
const RELEASE: i8 = 2;
const LOCK: Duration = Duration::from_secs(30);
/// A round trip to a distant store.
const FAR: Duration = Duration::from_millis(250);

/// A partition, an offset and a delivery count.
type Delivery = (i32, i64, i16);

/// A broker whose share group reads the topic `orders` from its start.
struct Queue {
    remote: Remote,
    broker: Broker,
}

struct Member {
    client: Client,
    request: ShareFetchRequest,
}

#[tokio::test(start_paused = true)]
async fn wide_requests_wait_once_for_the_writes_of_another_group() {
    for partitions in [10, 300] {
        let queue = Queue::new(partitions, 1, paused()).await;
        let mut member = queue.member("a").await;
        let neighbors: Vec<_> = (0..4).map(|it| tokio::spawn(queue.keep_writing(it))).collect();
        sleep(10 * TRIP).await;

        let began = Instant::now();
        assert_eq!(member.fetch().await, first_deliveries(partitions, 0));
        assert!(trips(began) <= 2, "{partitions} partitions: {} round trips", trips(began));

        let began = Instant::now();
        member.release(0).await;
        assert!(trips(began) <= 2, "{partitions} partitions: {} round trips", trips(began));
        neighbors.iter().for_each(|task| task.abort());
    }
}

#[tokio::test(start_paused = true)]
async fn wide_fetch_waits_once_for_its_own_writes() {
    let queue = Queue::new(300, 2, paused()).await;
    let mut request = delete_records(("orders", 0), 1);
    let template = request.topics[0].partitions.remove(0);
    request.topics[0].partitions.extend((0..300).map(|partition_index| {
        delete_records::DeleteRecordsPartition { partition_index, ..template.clone() }
    }));
    Client::of(&queue.broker.server()).send(&request, 2).await;
    sleep(MINUTE).await;

    // The fetch moves the group's start offset in each partition.
    let mut member = queue.member("a").await;
    let began = Instant::now();
    assert_eq!(member.fetch().await, first_deliveries(300, 1));
    assert!(trips(began) <= 2, "{} round trips", trips(began));
}

#[tokio::test(start_paused = true)]
async fn start_offsets_by_duration_do_not_delay_a_wide_fetch() {
    let queue = Queue::by_duration().await;
    let mut member = queue.member("a").await;
    let (mut deliveries, limit) = (Vec::new(), Instant::now() + LOCK);
    while deliveries.len() < 300 && Instant::now() < limit {
        let began = Instant::now();
        deliveries.extend(member.fetch().await);
        assert!(began.elapsed() <= SECOND / 2 + 4 * FAR, "{:?}", began.elapsed());
    }
    deliveries.sort_unstable();
    assert_eq!(deliveries, first_deliveries(300, 0));
    let reads = queue.remote.counts().of("read");
    assert!(reads < 350, "{reads} reads; later fetches have repeated the search");
}

#[tokio::test(start_paused = true)]
async fn duration_is_measured_from_the_first_fetch_even_if_the_member_leaves() {
    let queue = Queue::by_duration().await;
    assert_eq!(queue.member("a").await.fetch().await, []);
    sleep(2 * HOUR).await;
    assert_eq!(queue.member("b").await.fetch().await, first_deliveries(300, 0));
}

#[tokio::test(start_paused = true)]
async fn search_by_duration_does_not_override_a_new_policy() {
    let queue = Queue::by_duration().await;
    let mut member = queue.member("a").await;
    assert_eq!(member.fetch().await, []);
    queue.set_policy("latest").await;
    sleep(MINUTE).await;
    assert_eq!(member.fetch().await, []);
}

#[tokio::test(start_paused = true)]
async fn search_for_a_new_duration_does_not_wait_for_the_old_search() {
    let queue = Queue::by_duration().await;
    let mut member = queue.member("a").await;
    assert_eq!(member.fetch().await, []);
    queue.set_policy("by_duration:PT2H").await;
    assert_eq!(member.fetch().await, []);
    sleep(3 * HOUR).await;
    assert_eq!(queue.member("b").await.fetch().await, first_deliveries(300, 0));
}

#[tokio::test(start_paused = true)]
async fn failed_search_by_duration_is_repeated() {
    let queue = Queue::by_duration().await;
    let mut member = queue.member("a").await;
    let hangs = |method: &str, log: &str| method == "read" && log.ends_with("-7");
    queue.remote.set_delay(move |method, log| if hangs(method, log) { HOUR } else { TRIP });
    assert_eq!(member.fetch().await, []);
    sleep(5 * MINUTE).await;

    queue.remote.set_delay(|_, _| TRIP);
    assert_eq!(member.fetch().await, first_deliveries(300, 0));
}

#[tokio::test(start_paused = true)]
async fn timestamp_searches_pass_over_a_deleted_match() {
    let (remote, clock) = (Remote::default(), Clock::new());
    let broker = Broker::open(remote.clone(), clock.config(1, 1 << 20)).await.unwrap();
    broker.create_topic("orders", 1, &[]).await.unwrap();
    let mut client = Client::of(&broker.server());

    let [new, since, old] = [0, 1, 2].map(|hours| clock.now() - hours * 3_600_000);
    for timestamps in [&[new, old][..], &[old], &[old, new]] {
        let mut batch = RecordBatchBuilder::new(BatchOptions::new()).unwrap();
        for &timestamp in timestamps {
            batch.append(timestamp, None, Some(b"order"), &[]).unwrap();
        }
        let request = produce_batch(("orders", 0), batch.build().unwrap());
        assert_eq!(client.produce(&request).await.error_code, E::NONE);
    }
    // The first batch keeps the deleted record's timestamp as its maximum.
    client.send(&delete_records(("orders", 0), 1), 2).await;

    let listed = client.send(&list_offsets(("orders", 0), since), 7).await;
    assert_eq!(listed.topics[0].partitions[0].offset, 4);

    let queue = Queue { remote, broker };
    queue.set_policy("by_duration:PT1H").await;
    assert_eq!(queue.member("a").await.fetch().await, first_deliveries(1, 4));
}

#[tokio::test(start_paused = true)]
async fn abandoned_fetches_use_no_delivery() {
    let queue = Queue::new(3, 1, paused()).await;
    for _ in 0..6 {
        let mut member = queue.member("a").await;
        queue.start_slow_write(2 * SECOND).await;
        assert!(timeout(SECOND, member.fetch()).await.is_err(), "the fetch did not wait");
        drop(member);
        sleep(2 * SECOND).await;
    }
    assert_eq!(queue.member("b").await.fetch().await, first_deliveries(3, 0));
}

#[tokio::test(start_paused = true)]
async fn abandoned_fetch_frees_its_records_although_the_member_has_a_new_session() {
    let queue = Queue::new(3, 1, paused()).await;
    let (mut old, mut new) = (queue.member("a").await, queue.member("a").await);
    queue.start_slow_write(3 * SECOND).await;
    assert!(timeout(SECOND, old.fetch()).await.is_err(), "the fetch did not wait");
    assert_eq!(new.fetch().await, []);
    drop(old);
    assert_eq!(new.fetch().await, first_deliveries(3, 0));
}

#[tokio::test(start_paused = true)]
async fn response_that_waits_for_a_lost_lease_uses_no_delivery() {
    let queue = Queue::new(3, 1, paused()).await;
    let mut member = queue.member("a").await;
    queue.remote.set_delay(|_, log| if log == "metadata" { HOUR } else { TRIP });
    while queue.broker.has_lease() {
        sleep(TRIP).await;
    }
    member.client.queue(&member.request, 2);
    assert!(member.client.receive::<ShareFetchRequest>(2).await.is_none());

    queue.remote.set_delay(|_, _| TRIP);
    sleep(10 * SECOND).await;
    assert_eq!(queue.member("b").await.fetch().await, first_deliveries(3, 0));
}

#[tokio::test(start_paused = true)]
async fn records_whose_lock_expires_during_the_wait_go_to_one_member() {
    let config = paused().set("group.share.record.lock.duration.ms", 15_000);
    let queue = Queue::new(3, 1, config).await;
    let (mut early, mut late) = (queue.member("a").await, queue.member("b").await);
    queue.start_slow_write(20 * SECOND).await;
    let late = async {
        sleep(16 * SECOND).await;
        late.fetch().await
    };
    assert_eq!(tokio::join!(early.fetch(), late), (Vec::new(), first_deliveries(3, 0)));
}

#[tokio::test(start_paused = true)]
async fn long_poll_acquires_records_again_if_their_lock_has_expired() {
    let config = paused().set("group.share.record.lock.duration.ms", 15_000);
    let queue = Queue::new(3, 1, config).await;
    let mut member = queue.member("a").await;
    member.request.max_wait_ms = 60_000;
    queue.start_slow_write(20 * SECOND).await;
    let deliveries = timeout(21 * SECOND, member.fetch()).await;
    assert_eq!(deliveries.unwrap(), first_deliveries(3, 0));
}

#[tokio::test(start_paused = true)]
async fn released_record_is_redelivered_only_if_the_release_is_durable() {
    for (delay, expected) in [(2 * SECOND, vec![(0, 0, 2)]), (HOUR, Vec::new())] {
        let queue = Queue::new(1, 1, paused()).await;
        let (mut first, mut second) = (queue.member("a").await, queue.member("b").await);
        assert_eq!(first.fetch().await, [(0, 0, 1)]);
        queue.remote.set_delay(move |method, _| if method == "append" { delay } else { TRIP });
        drop(first);
        sleep(TRIP).await;

        let began = Instant::now();
        assert_eq!(second.fetch().await, expected);
        assert!(began.elapsed() > SECOND);
    }
}

#[tokio::test(start_paused = true)]
async fn five_sent_deliveries_archive_a_record_with_a_warning() {
    for end in ["disconnect", "expiry", "release"] {
        let queue = Queue::new(1, 1, paused()).await;
        let mut connected = Vec::new();
        for count in 1..=5 {
            let mut member = queue.member("a").await;
            queue.start_slow_write(SECOND).await;
            assert_eq!(member.fetch().await, [(0, 0, count)], "{end}");
            lines();
            match end {
                "expiry" => sleep(LOCK + SECOND).await,
                "release" => member.release(0).await,
                _ => {}
            }
            connected.extend((end != "disconnect").then_some(member));
            sleep(SECOND).await;
        }
        assert_logged(&[&archived(0, "records=1")]);
        assert_eq!(queue.member("a").await.fetch().await, [], "{end}");
    }
}

#[tokio::test(start_paused = true)]
async fn archiving_warnings_count_the_records_and_are_rate_limited() {
    let queue = Queue::new(8, 0, paused().set("group.share.delivery.count.limit", 2)).await;
    for suppressed in ["records=3", "records=3 suppressed=3"] {
        fill(&queue.broker, "orders", (8, 3), 10).await;
        for _ in 0..2 {
            sleep(MINUTE).await;
            assert_eq!(queue.member("a").await.fetch().await.len(), 24);
        }
        lines();
        sleep(SECOND).await;
        let expected = [0, 1, 2, 3, 4].map(|partition| {
            archived(partition, if partition == 0 { suppressed } else { "records=3" })
        });
        assert_logged(&expected.each_ref().map(String::as_str));
    }
}

#[tokio::test(start_paused = true)]
async fn deletion_that_races_with_a_join_succeeds_or_keeps_the_offsets() {
    let mut outcomes = Vec::new();
    for delay in 0..5 {
        let remote = Remote::default();
        let queue = Queue { broker: with_orders(remote.clone(), paused()).await, remote };
        fill(&queue.broker, "orders", (2, 1), 10).await;
        let [mut admin, mut member] = [(); 2].map(|()| Client::of(&queue.broker.server()));
        admin.send(&reset_offset(GROUP), 0).await;

        let request =
            DeleteGroupsRequest { groups_names: vec![GROUP.into()], ..Default::default() };
        let delete = async {
            sleep(TRIP / 2).await;
            admin.send(&request, 2).await.results[0].error_code
        };
        let join = async {
            sleep(TRIP * delay).await;
            member.send(&share_join(GROUP, "a", "orders"), 1).await.error_code
        };
        let (deleted, joined) = tokio::join!(delete, join);
        outcomes.push((deleted, joined, queue.member("a").await.fetch().await.len()));
    }
    outcomes.dedup();
    let expected = [
        (E::NON_EMPTY_GROUP, E::NONE, 1),
        (E::NONE, E::COORDINATOR_LOAD_IN_PROGRESS, 0),
        (E::NONE, E::NONE, 0),
    ];
    assert_eq!(outcomes, expected);
}

#[tokio::test(start_paused = true)]
async fn setting_one_offset_leaves_the_other_partitions_to_the_reset_policy() {
    for (policy, expected) in [("latest", 1), ("earliest", 2)] {
        let remote = Remote::default();
        let queue = Queue { broker: with_orders(remote.clone(), paused()).await, remote };
        fill(&queue.broker, "orders", (2, 1), 10).await;
        queue.set_policy(policy).await;
        Client::of(&queue.broker.server()).send(&reset_offset(GROUP), 0).await;

        let mut member = queue.member("a").await;
        let mut deliveries = [member.fetch().await, member.fetch().await].concat();
        deliveries.sort_unstable();
        assert_eq!(deliveries, first_deliveries(expected, 0), "{policy}");
    }
}

/// Locks expire on the broker's clock, so it must follow the paused one.
fn paused() -> Config {
    Clock::new().config(1, 1 << 20)
}

fn archived(partition: i32, counts: &str) -> String {
    format!(
        "WARN share group archived records that reached the delivery limit \
         group=\"queue\" topic=\"orders\" partition={partition} {counts}"
    )
}

fn first_deliveries(partitions: i32, offset: i64) -> Vec<Delivery> {
    (0..partitions).map(|partition| (partition, offset, 1)).collect()
}

impl Queue {
    /// Stores the group's start offsets, and then appends `records` records to each partition.
    async fn new(partitions: i32, records: usize, config: Config) -> Self {
        let remote = Remote::default();
        let broker = Broker::open(remote.clone(), config).await.unwrap();
        broker.create_topic("orders", partitions.try_into().unwrap(), &[]).await.unwrap();
        Client::of(&broker.server()).send(&share_from_the_start(GROUP), 1).await;

        let queue = Self { remote, broker };
        let mut member = queue.member("first").await;
        member.request.max_wait_ms = 5000;
        assert_eq!(member.fetch().await, []);
        drop(member);
        fill(&queue.broker, "orders", (partitions, records), 10).await;
        queue
    }

    /// A group that starts an hour back, in 300 partitions that each have one uncached record.
    async fn by_duration() -> Self {
        let (remote, clock) = (Remote::default(), Clock::new());
        let first = Broker::open(remote.clone(), clock.config(1, 1 << 20)).await.unwrap();
        first.create_topic("orders", 300, &[]).await.unwrap();
        fill(&first, "orders", (300, 1), 10).await;
        shut_down(first).await;

        let broker = Broker::open(remote.clone(), clock.config(2, 1 << 20)).await.unwrap();
        for partition in 0..300 {
            broker.offsets("orders", partition).await.unwrap();
        }
        let queue = Self { remote, broker };
        queue.set_policy("by_duration:PT1H").await;
        queue.member("first").await;
        queue.remote.take_counts();
        queue.remote.set_delay(|_, _| FAR);
        queue
    }

    async fn set_policy(&self, policy: &str) {
        let request = set_config((32, GROUP), "share.auto.offset.reset", policy);
        Client::of(&self.broker.server()).send(&request, 1).await;
    }

    async fn member(&self, name: &str) -> Member {
        let mut client = Client::of(&self.broker.server());
        assert_eq!(client.send(&share_join(GROUP, name, "orders"), 1).await.error_code, E::NONE);
        let topic = client.send(&metadata("orders"), 12).await.topics.remove(0);
        let partitions = topic
            .partitions
            .iter()
            .map(|it| FetchPartition { partition_index: it.partition_index, ..Default::default() });
        let request = ShareFetchRequest {
            group_id: Some(GROUP.into()),
            member_id: Some(name.into()),
            max_wait_ms: 500,
            max_records: 500,
            batch_size: 500,
            topics: vec![FetchTopic {
                topic_id: topic.topic_id,
                partitions: partitions.collect(),
                ..Default::default()
            }],
            ..Default::default()
        };
        Member { client, request }
    }

    /// Has another group write its share state, which takes `time`.
    async fn start_slow_write(&self, time: Duration) {
        let mut client = Client::of(&self.broker.server());
        client.send(&reset_offset("other"), 0).await;
        self.remote.set_delay(move |method, _| if method == "append" { time } else { TRIP });
        tokio::spawn(async move { client.send(&reset_offset("other"), 0).await });
        sleep(TRIP).await;
        self.remote.set_delay(|_, _| TRIP);
    }

    /// Has another group write its share state without a pause.
    fn keep_writing(&self, number: u32) -> impl Future<Output = ()> + use<> {
        let mut client = Client::of(&self.broker.server());
        async move {
            sleep(TRIP * number / 4).await;
            loop {
                client.send(&reset_offset(&format!("other-{number}")), 0).await;
            }
        }
    }
}

impl Member {
    async fn fetch(&mut self) -> Vec<Delivery> {
        let response = self.client.send(&self.request, 2).await;
        assert_eq!(response.error_code, E::NONE);
        self.request.share_session_epoch += 1;

        let mut deliveries = Vec::new();
        for data in response.responses.iter().flat_map(|topic| &topic.partitions) {
            for range in &data.acquired_records {
                let offsets = range.first_offset..=range.last_offset;
                deliveries
                    .extend(offsets.map(|it| (data.partition_index, it, range.delivery_count)));
            }
        }
        deliveries
    }

    /// Releases the record at `offset` in each partition.
    async fn release(&mut self, offset: i64) {
        let batch = AcknowledgementBatch {
            first_offset: offset,
            last_offset: offset,
            acknowledge_types: vec![RELEASE],
            ..Default::default()
        };
        let topic = &self.request.topics[0];
        let partitions = topic.partitions.iter().map(|it| AcknowledgePartition {
            partition_index: it.partition_index,
            acknowledgement_batches: vec![batch.clone()],
            ..Default::default()
        });
        let request = ShareAcknowledgeRequest {
            group_id: self.request.group_id.clone(),
            member_id: self.request.member_id.clone(),
            share_session_epoch: self.request.share_session_epoch,
            topics: vec![AcknowledgeTopic {
                topic_id: topic.topic_id,
                partitions: partitions.collect(),
                ..Default::default()
            }],
            ..Default::default()
        };
        self.request.share_session_epoch += 1;
        let response = self.client.send(&request, 2).await;
        assert!(response.responses[0].partitions.iter().all(|it| it.error_code == E::NONE));
    }
}

fn reset_offset(group: &str) -> AlterShareGroupOffsetsRequest {
    let topic = alter_share_group_offsets::AlterShareGroupOffsetsRequestTopic {
        topic_name: "orders".into(),
        partitions: vec![Default::default()],
        ..Default::default()
    };
    AlterShareGroupOffsetsRequest {
        group_id: group.into(),
        topics: vec![topic],
        ..Default::default()
    }
}
