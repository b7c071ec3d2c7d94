//! Tests the limits on concurrent searches and trims, and that concurrency leaves responses intact.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use kafka_broker::Broker;
use kafka_wire::messages::list_offsets::ListOffsetsPartition;
use kafka_wire::messages::{DeleteRecordsRequest, ListOffsetsRequest};
use kafka_wire::{ApiKey, ErrorCode as E};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::cases::ADD_PARTITIONS;
use super::template::send;
use super::{MAX_NEIGHBOR_TRIPS, open, share_connections, until_trimmed};
use crate::remote::{Remote, TRIP, trips};
use crate::support::*;

const PARTITIONS: i32 = 300;

/// A broker with a batch of two records in each partition of `orders`, and in `other`.
async fn filled() -> (Remote, Broker, Client) {
    let remote = Remote::default();
    let broker = open(&remote).await;
    let mut client = Client::of(&broker.server());
    for (topic, count) in [("orders", PARTITIONS.try_into().unwrap()), ("other", 1)] {
        broker.create_topic(topic, count, &[]).await.unwrap();
        let words = format!("Acks=-1 TopicData Name={topic} PartitionData* Index=# Records=-1");
        send(&mut client, (ApiKey::PRODUCE, 11, &words), count).await;
    }
    remote.take_counts();
    (remote, broker, client)
}

fn search(partitions: impl IntoIterator<Item = i32>) -> ListOffsetsRequest {
    let mut request = list_offsets(("orders", 0), 1);
    let first = request.topics[0].partitions.remove(0);
    let partitions = partitions.into_iter();
    request.topics[0].partitions = partitions
        .map(|it| ListOffsetsPartition { partition_index: it, ..first.clone() })
        .collect();
    request
}

fn delete_before(offset: i64) -> DeleteRecordsRequest {
    let mut request = delete_records(("orders", 0), offset);
    let others = (1..PARTITIONS).flat_map(|it| delete_records(("orders", it), offset).topics);
    request.topics.extend(others);
    request
}

fn spawn_request<M: Sendable<Response: Send> + Send + Sync>(
    tasks: &mut JoinSet<()>,
    broker: &Broker,
    (request, version): (M, i16),
) {
    let mut client = Client::of(&broker.server());
    tasks.spawn(async move { drop(client.send(&request, version).await) });
}

/// Returns a function that tells how many record reads have started together since its last call.
/// Index reads are small, and not limited by size.
fn count_record_reads(remote: &Remote) -> impl Fn() -> Option<usize> {
    let reads = Arc::new(Mutex::new(BTreeMap::<Instant, usize>::new()));
    let counted = Arc::clone(&reads);
    remote.set_delay(move |method, log| {
        if method == "read" && !log.ends_with("-index") {
            *counted.lock().unwrap().entry(Instant::now()).or_default() += 1;
        }
        TRIP
    });
    move || std::mem::take(&mut *reads.lock().unwrap()).into_values().max()
}

#[tokio::test(start_paused = true)]
async fn searches_of_all_requests_leave_store_reads_for_fetches() {
    let (remote, broker, _) = filled().await;
    let mut tasks = JoinSet::new();
    for _ in 0..3 {
        spawn_request(&mut tasks, &broker, (search(0..PARTITIONS), 7));
    }
    spawn_request(&mut tasks, &broker, (delete_before(1), 2));
    tasks.join_all().await;
    // The requests share three quarters of the 64 reads, and each has one reserved search.
    assert_eq!(remote.counts().most_reading, 48 + 4);
}

#[tokio::test(start_paused = true)]
async fn searches_of_large_batches_share_a_byte_limit() {
    let remote = Remote::default();
    let broker = open(&remote).await;
    broker.create_topic("orders", 12, &[]).await.unwrap();
    let records = [value("a"), value(&"b".repeat(900_000))];
    for partition in 0..12 {
        broker.append("orders", partition, &records).await.unwrap();
    }

    let most_reads = count_record_reads(&remote);

    // Nine batches fit into the shared 8 MiB, and the request has one reserved search.
    let mut client = Client::of(&broker.server());
    client.send(&search(0..12), 7).await;
    assert_eq!(most_reads(), Some(9 + 1));
    client.send(&delete_before(1), 2).await;
    assert_eq!(most_reads(), Some(9 + 1));

    let mut highest = search(0..12);
    highest.topics[0].partitions.iter_mut().for_each(|it| it.timestamp = -3);
    client.send(&highest, 7).await;
    assert_eq!(most_reads(), Some(9 + 1));
}

#[tokio::test(start_paused = true)]
async fn search_in_a_small_span_counts_the_bytes_after_it() {
    let remote = Remote::default();
    let broker = open(&remote).await;
    broker.create_topic("orders", 12, &[]).await.unwrap();
    for partition in 0..12 {
        // A span ends after 256 appends.
        for size in std::iter::repeat_n(1, 256).chain([1 << 20]) {
            broker.append("orders", partition, &[value(&"a".repeat(size))]).await.unwrap();
        }
    }
    let most_reads = count_record_reads(&remote);
    Client::of(&broker.server()).send(&search(0..12), 7).await;
    assert_eq!(most_reads(), Some(8 + 1));
}

#[tokio::test(start_paused = true)]
async fn wide_transaction_does_not_delay_a_reader_of_another_unopened_log() {
    let broker = open(&Remote::default()).await;
    broker.create_topic("orders", 1000, &[]).await.unwrap();
    broker.create_topic("other", 1, &[]).await.unwrap();
    let mut client = Client::of(&broker.server());
    let producer_id = transactional(&mut client, "copy").await.id.to_string();
    let words = ADD_PARTITIONS.replace("PRODUCER", &producer_id);
    send(&mut client, (ApiKey::ADD_PARTITIONS_TO_TXN, 3, &words), 1000).await;

    let began = Instant::now();
    client.send(&list_offsets(("other", 0), -1), 7).await;
    assert!(trips(began) <= MAX_NEIGHBOR_TRIPS.into(), "{} round trips", trips(began));
}

#[tokio::test(start_paused = true)]
async fn hung_searches_do_not_delay_another_requests_search() {
    let (remote, broker, mut client) = filled().await;
    remote.set_delay(|method, log| match method == "read" && !log.ends_with("-0") {
        true => HOUR,
        false => TRIP,
    });
    let mut tasks = JoinSet::new();
    spawn_request(&mut tasks, &broker, (search(1..100), 7));
    spawn_request(&mut tasks, &broker, (search(100..PARTITIONS), 7));
    sleep(TRIP).await;

    let began = Instant::now();
    assert_eq!(client.send(&search([0]), 7).await.topics[0].partitions[0].offset, 0);
    assert_eq!(trips(began), 1);
}

#[tokio::test(start_paused = true)]
async fn list_offsets_keeps_the_request_order_and_each_partitions_error() {
    let (remote, _broker, mut client) = filled().await;
    remote.set_delay(|method, log| match method {
        "read" if log.ends_with("-5") => HOUR,
        "read" if log.ends_with("-3") => 10 * TRIP,
        _ => TRIP,
    });
    let mut request = search([5, 3, 7, PARTITIONS, 1]);
    request.topics.extend(list_offsets(("other", 0), -1).topics);
    request.topics.extend(search([7, 2]).topics);

    let topics = client.send(&request, 7).await.topics.into_iter().map(|topic| {
        Vec::from_iter(
            topic.partitions.iter().map(|it| (it.partition_index, it.error_code, it.offset)),
        )
    });
    let first = vec![
        (5, E::KAFKA_STORAGE_ERROR, -1),
        (3, E::NONE, 0),
        (7, E::INVALID_REQUEST, -1),
        (PARTITIONS, E::UNKNOWN_TOPIC_OR_PARTITION, -1),
        (1, E::NONE, 0),
    ];
    assert_eq!(Vec::from_iter(topics), [first, vec![(0, E::NONE, 2)], vec![(2, E::NONE, 0)]]);
}

#[tokio::test(start_paused = true)]
async fn trims_of_many_small_requests_do_not_stall_a_write() {
    let (remote, broker, _) = filled().await;
    share_connections(&remote);
    let mut tasks = JoinSet::new();
    for partition in 0..PARTITIONS {
        spawn_request(&mut tasks, &broker, (delete_records(("orders", partition), -1), 2));
    }
    tasks.join_all().await;

    // Each partition trims its records and its index.
    let began = Instant::now();
    while remote.counts().of("trim") < (2 * PARTITIONS).try_into().unwrap() {
        let write_began = Instant::now();
        broker.append("other", 0, &[value("a")]).await.unwrap();
        assert!(trips(write_began) <= MAX_NEIGHBOR_TRIPS.into());
        assert!(began.elapsed() < 10 * SECOND);
    }
}

#[tokio::test(start_paused = true)]
async fn small_trim_does_not_wait_for_all_trims_of_a_large_request() {
    let (remote, broker, mut client) = filled().await;
    broker.append("other", 0, &[value(&"a".repeat(500_000))]).await.unwrap();
    client.send(&delete_before(-1), 2).await;
    client.send(&delete_records(("other", 0), -1), 2).await;
    sleep(8 * TRIP).await;
    assert!(remote.counts().largest_trim > 500_000);
}

#[tokio::test(start_paused = true)]
async fn repeated_requests_for_a_hung_partition_do_not_block_other_trims() {
    let (remote, _broker, mut client) = filled().await;
    remote
        .set_delay(|method, log| if method == "trim" && log.ends_with("-1") { HOUR } else { TRIP });
    for _ in 0..40 {
        client.send(&delete_records(("orders", 1), -1), 2).await;
    }
    client.send(&delete_records(("other", 0), -1), 2).await;
    sleep(5 * TRIP).await;
    assert!(remote.counts().largest_trim > 0);
}

#[tokio::test(start_paused = true)]
async fn running_trim_also_frees_the_records_of_a_later_request() {
    let (remote, broker, mut client) = filled().await;
    broker.append("other", 0, &[value(&"a".repeat(500_000))]).await.unwrap();
    client.send(&delete_records(("other", 0), 2), 2).await;
    client.send(&delete_records(("other", 0), -1), 2).await;
    sleep(10 * TRIP).await;
    assert!(remote.counts().largest_trim > 500_000);
}

#[tokio::test(start_paused = true)]
async fn retention_finishes_the_trims_that_a_shutdown_interrupts() {
    let (remote, broker, mut client) = filled().await;
    let last = PARTITIONS - 1;
    broker.append("orders", last, &[value(&"a".repeat(500_000))]).await.unwrap();
    client.send(&delete_before(-1), 2).await;
    shut_down(broker).await;
    until_trimmed(&remote).await;
    assert!(remote.store.size() > 500_000);

    let broker = Broker::open(remote.clone(), Clock::new().config(2, 1 << 20)).await.unwrap();
    assert_eq!(broker.offsets("orders", last).await.unwrap(), 3..3);
    sleep(MINUTE).await;
    assert!(remote.store.size() < 500_000);
}
