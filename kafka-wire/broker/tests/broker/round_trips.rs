//! Checks that no request waits for the store once per partition, topic or group.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use kafka_broker::{Broker, Limits};
use kafka_wire::messages::ProduceRequest;
use kafka_wire::server::Server;
use kafka_wire::{ApiKey, ErrorCode};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{Instant, sleep};

use self::cases::{ADD_PARTITIONS, CASES, EXCEPTIONS, NEIGHBORS, SETUP, WITHOUT_ITEMS};
use self::template::send;
use crate::remote::{Remote, TRIP, trips};
use crate::support::*;

mod cases;
mod limits;
mod template;

/// The round trips that a write to another topic may take during any request.
const MAX_NEIGHBOR_TRIPS: u64 = 8;
/// The number of store connections, which is the size of the PostgreSQL store's pool.
const CONNECTIONS: usize = 15;

/// A broker without a cache, so that every search reads the store.
async fn open(remote: &Remote) -> Broker {
    let mut limits = Limits::default();
    limits.max_cached_bytes = 0;
    let config = with_acls(Clock::new().config(1, 1 << 20));
    Broker::open(remote.clone(), config.with_limits(limits)).await.unwrap()
}

/// Creates the neighbors' topic, and `count` transactional ids and groups of each type.
async fn set_up(broker: &Broker, count: usize) {
    broker.create_topic("other", 1, &[]).await.unwrap();
    let mut client = Client::of(&broker.server());
    for number in 0..count {
        for &(api, version, words) in SETUP {
            send(&mut client, (api, version, &words.replace('#', &number.to_string())), 1).await;
        }
    }
}

/// Makes appends and trims wait for a free connection. Only trims occupy one, because a store can
/// batch its appends.
fn share_connections(remote: &Remote) {
    let free_at = Mutex::new([Instant::now(); CONNECTIONS]);
    remote.set_delay(move |method, _| {
        if !["append", "trim"].contains(&method) {
            return TRIP;
        }
        let mut free_at = free_at.lock().unwrap();
        let first = free_at.iter_mut().min().unwrap();
        let end = Instant::now().max(*first) + TRIP;
        if method == "trim" {
            *first = end;
        }
        end - Instant::now()
    });
}

/// Other clients, which keep a write pending in every internal log and in the topic `other`.
struct Neighbors {
    task: JoinHandle<()>,
    slowest_write: Arc<AtomicU64>,
}

impl Neighbors {
    fn start(broker: &Broker) -> Self {
        let slowest_write = Arc::new(AtomicU64::new(0));
        let task = tokio::spawn(Self::run(broker.server(), Arc::clone(&slowest_write)));
        Self { task, slowest_write }
    }

    /// Returns the most round trips that a Produce request has taken since the last call.
    fn take_slowest_write(&self) -> u64 {
        assert!(!self.task.is_finished(), "a neighbor's request failed");
        self.slowest_write.swap(0, Relaxed)
    }

    async fn run(server: Server, slowest_write: Arc<AtomicU64>) {
        let mut requests = JoinSet::new();
        for turn in 0..=u64::MAX {
            for &(api, version, words) in NEIGHBORS {
                let (mut client, slowest_write) = (Client::of(&server), Arc::clone(&slowest_write));
                let words = words.replace('#', &turn.to_string());
                requests.spawn(async move {
                    let began = Instant::now();
                    send(&mut client, (api, version, &words), 1).await;
                    if api == ApiKey::PRODUCE {
                        slowest_write.fetch_max(trips(began).try_into().unwrap(), Relaxed);
                    }
                });
            }
            // Start the next writes before these complete.
            sleep(TRIP - Duration::from_millis(1)).await;
            while let Some(result) = requests.try_join_next() {
                result.unwrap();
            }
        }
    }
}

/// Sends every case with `count` items, and checks that none takes more than `max_trips`.
async fn check_cases(count: usize, max_trips: u128) {
    let remote = Remote::default();
    remote.set_delay(|_, _| Duration::ZERO);
    let broker = open(&remote).await;
    let mut client = Client::of(&broker.server());
    broker.create_topic("orders", count, &[]).await.unwrap();
    set_up(&broker, count).await;
    let producer_id = transactional(&mut client, "copy").await.id.to_string();

    share_connections(&remote);
    let neighbors = Neighbors::start(&broker);
    let mut failures = Vec::new();
    for (number, &(api, version, words)) in CASES.iter().enumerate() {
        let unopened = format!("unopened-{number}");
        if words.contains("UNOPENED") {
            broker.create_topic(&unopened, count, &[]).await.unwrap();
        }
        let filled = words.replace("UNOPENED", &unopened).replace("PRODUCER", &producer_id);

        let began = Instant::now();
        send(&mut client, (api, version, &filled), count).await;
        let request = trips(began);
        if api == ApiKey::DELETE_RECORDS {
            until_trimmed(&remote).await;
        }
        let write = neighbors.take_slowest_write();

        let result = format!("{request} round trips, and {write} for a write: {api} {words}");
        println!("{count} items take {result}");
        if request > max_trips || write > MAX_NEIGHBOR_TRIPS {
            failures.push(result);
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

/// Waits until the broker starts no more trims.
async fn until_trimmed(remote: &Remote) {
    loop {
        sleep(10 * TRIP).await;
        if remote.take_counts().of("trim") == 0 {
            return;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn request_for_10_items_takes_at_most_10_round_trips() {
    check_cases(10, 10).await;
}

#[tokio::test(start_paused = true)]
async fn request_for_300_items_takes_at_most_60_round_trips() {
    check_cases(300, 60).await;
}

#[tokio::test(start_paused = true)]
async fn every_api_has_a_case_or_is_listed() {
    for api in open(&Remote::default()).await.server().apis().map(|api| api.api_key) {
        let has_case = CASES.iter().any(|(key, ..)| *key == api);
        let is_listed = EXCEPTIONS.contains(&api) || WITHOUT_ITEMS.contains(&api);
        assert!(has_case != is_listed, "name {api} in exactly one table of cases.rs");
    }
}

/// librdkafka sends one Produce request per partition, and each blocks the connection until its
/// batch is verified.
#[tokio::test(start_paused = true)]
async fn transaction_with_one_request_per_partition_takes_at_most_60_round_trips() {
    let broker = open(&Remote::default()).await;
    let mut client = Client::of(&broker.server());
    broker.create_topic("orders", 300, &[]).await.unwrap();
    set_up(&broker, 1).await;
    let writer = transactional(&mut client, "copy").await;
    let neighbors = Neighbors::start(&broker);

    let began = Instant::now();
    let words = ADD_PARTITIONS.replace("PRODUCER", &writer.id.to_string());
    send(&mut client, (ApiKey::ADD_PARTITIONS_TO_TXN, 3, &words), 300).await;
    let requests =
        (0..300).rev().map(|it| produce(("orders", it), writer, Some("copy"), 1, &["a"]));
    requests.for_each(|request| client.queue(&request, 11));
    for _ in 0..300 {
        let response = client.receive::<ProduceRequest>(11).await;
        assert_eq!(produced(response.unwrap()).error_code, ErrorCode::NONE);
    }
    println!("the transaction's writes take {} round trips", trips(began));
    assert!(trips(began) <= 60);
    assert!(neighbors.take_slowest_write() <= MAX_NEIGHBOR_TRIPS);
}
