//! The broker compares a batch with the stored batch whose sequence numbers it repeats.

use std::time::Duration;

use kafka_broker::{Broker, Limits};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::ProduceRequest;
use tokio::time::{Instant, sleep, timeout};

use crate::corruption::{FLIP, corrupt_block};
use crate::probe::Probe;
use crate::support::*;

const PLACE: (&str, i32) = ("events", 0);
const APPEND_TIME: (&str, &str) = ("message.timestamp.type", "LogAppendTime");
const GZIP: (&str, &str) = ("compression.type", "gzip");

type Rows<'a> = &'a [(&'a str, Option<&'a str>)];
const ROWS: Rows<'_> = &[("a", Some("1")), ("b", Some("2"))];
const OTHER_VALUES: Rows<'_> = &[("a", Some("1")), ("b", Some("3"))];

/// A broker without a cache, whose producer has stored `ROWS` with the sequence numbers 0 and 1.
struct Partition {
    probe: Probe,
    clock: Clock,
    /// The timestamp of `ROWS`.
    time: i64,
    broker: Broker,
    client: Client,
}

impl Partition {
    async fn new(configs: &[(&str, &str)]) -> Self {
        let (probe, clock) = (Probe::default(), Clock::new());
        probe.dials().can_replace = true;
        let broker = open(&probe, clock, 0).await;
        broker.create_topic(PLACE.0, 1, configs).await.unwrap();
        let client = Client::of(&broker.server());
        let mut partition = Self { probe, clock, time: clock.now(), broker, client };
        assert_eq!(partition.send(0, 0, ROWS).await, Ok(0));
        sleep(SECOND).await;
        partition
    }

    async fn restart(&mut self) {
        shut_down(self.broker.clone()).await;
        self.broker = open(&self.probe, self.clock, 2).await;
        self.client = Client::of(&self.broker.server());
    }

    /// A batch with a timestamp `later` milliseconds after the timestamp in `ROWS`.
    fn request(&self, sequence: i32, later: i64, rows: Rows<'_>) -> ProduceRequest {
        produce_keyed(PLACE, Writer { id: 7, epoch: 0, sequence }, None, self.time + later, rows)
    }

    async fn send(&mut self, sequence: i32, later: i64, rows: Rows<'_>) -> Result<i64, E> {
        let response = self.client.produce(&self.request(sequence, later, rows)).await;
        result(response.error_code, response.base_offset)
    }

    async fn values(&self) -> String {
        texts(&self.broker.read(PLACE.0, 0, 0, 1 << 20).await.unwrap()).concat()
    }
}

async fn open(probe: &Probe, clock: Clock, seed: u64) -> Broker {
    let mut limits = Limits::default();
    limits.max_cached_bytes = 0;
    Broker::open(probe.clone(), clock.config(seed, 1 << 20).with_limits(limits)).await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn a_retry_may_change_its_timestamps_or_its_values_but_not_both() {
    for configs in [&[][..], &[APPEND_TIME], &[GZIP], &[APPEND_TIME, GZIP]] {
        for restarts in [false, true] {
            let mut partition = Partition::new(configs).await;
            if restarts {
                partition.restart().await;
            }
            for (later, rows) in [(0, ROWS), (5, ROWS), (0, OTHER_VALUES)] {
                assert_eq!(partition.send(0, later, rows).await, Ok(0), "{configs:?} {rows:?}");
            }
            assert_eq!(partition.send(0, 5, OTHER_VALUES).await, Ok(2), "{configs:?}");
            assert_eq!(partition.values().await, "1213");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn other_keys_or_value_lengths_are_new_records() {
    for last in [("c", Some("2")), ("b", Some("22")), ("b", None)] {
        let mut partition = Partition::new(&[]).await;
        assert_eq!(partition.send(0, 0, &[ROWS[0], last]).await, Ok(2));
    }
}

#[tokio::test(start_paused = true)]
async fn each_batch_with_the_same_sequence_numbers_is_stored_once() {
    let mut partition = Partition::new(&[]).await;
    // Both copies are compared with the first batch before either is stored.
    partition.probe.dials().read_delays = [SECOND; 2].into();
    for _ in 0..2 {
        partition.client.queue(&partition.request(0, 5, OTHER_VALUES), 12);
    }
    for _ in 0..2 {
        let response = partition.client.receive::<ProduceRequest>(12).await.unwrap();
        assert_eq!(produced(response).base_offset, 2);
    }

    partition.restart().await;
    assert_eq!(partition.send(2, 9, ROWS).await, Ok(4));
    assert_eq!(partition.send(0, 9, ROWS).await, Ok(0));
    assert_eq!(partition.send(0, 9, OTHER_VALUES).await, Ok(2));
    assert_eq!(partition.values().await, "121312");
}

#[tokio::test(start_paused = true)]
async fn new_records_behind_a_later_batch_are_rejected() {
    let mut partition = Partition::new(&[]).await;
    assert_eq!(partition.send(2, 0, ROWS).await, Ok(2));
    assert_eq!(partition.send(0, 5, OTHER_VALUES).await, Err(E::UNKNOWN_PRODUCER_ID));
    assert_eq!(partition.send(4, 0, ROWS).await, Ok(4));
}

#[tokio::test(start_paused = true)]
async fn only_the_records_that_compaction_has_left_are_compared() {
    let compacted =
        [("cleanup.policy", "compact"), ("segment.ms", "1"), ("min.cleanable.dirty.ratio", "0")];
    for (key, left, offset) in [("a", "2xx", 4), ("b", "1xx", 0)] {
        let mut partition = Partition::new(&compacted).await;
        for key in [key, "other"] {
            let request = produce_keyed(
                PLACE,
                NO_PRODUCER_ID,
                None,
                partition.clock.now(),
                &[(key, Some("x"))],
            );
            partition.client.produce(&request).await;
            sleep(SECOND).await;
        }
        sleep(MINUTE).await;
        assert_eq!(partition.values().await, left);

        assert_eq!(partition.send(0, 5, ROWS).await, Ok(0));
        assert_eq!(partition.send(0, 5, OTHER_VALUES).await, Ok(offset));
    }
}

#[tokio::test(start_paused = true)]
async fn any_batch_is_a_retry_of_a_deleted_or_corrupt_original() {
    let mut partition = Partition::new(&[]).await;
    partition.client.send(&delete_records(PLACE, 2), 2).await;
    assert_eq!(partition.send(0, 5, OTHER_VALUES).await, Ok(0));

    let mut partition = Partition::new(&[]).await;
    corrupt_block(&partition.probe, "-0", 0, FLIP);
    assert_eq!(partition.send(0, 5, OTHER_VALUES).await, Ok(0));
}

#[tokio::test(start_paused = true)]
async fn a_failed_read_fails_only_a_changed_batch_and_holds_its_successors() {
    let mut partition = Partition::new(&[]).await;
    partition.probe.fail(|method, _| method == "read");
    assert_eq!(partition.send(0, 0, ROWS).await, Ok(0));
    assert_eq!(partition.send(0, 5, ROWS).await, Err(E::KAFKA_STORAGE_ERROR));
    assert_eq!(partition.send(2, 5, ROWS).await, Err(E::NOT_LEADER_OR_FOLLOWER));

    partition.probe.dials().fails = None;
    assert_eq!(
        [partition.send(0, 5, ROWS).await, partition.send(2, 5, ROWS).await],
        [Ok(0), Ok(2)]
    );
}

#[tokio::test(start_paused = true)]
async fn a_slow_comparison_delays_no_other_write() {
    let mut partition = Partition::new(&[]).await;
    partition.probe.dials().read_delays = [5 * SECOND].into();
    let (broker, began) = (partition.broker.clone(), Instant::now());
    let other = async {
        sleep(SECOND).await;
        broker.append(PLACE.0, 0, &[value("x")]).await.unwrap();
        began.elapsed()
    };
    assert_eq!(tokio::join!(partition.send(0, 5, ROWS), other), (Ok(0), SECOND));
}

impl Partition {
    /// Sends `count` different batches that repeat the sequence numbers of `ROWS`.
    async fn flood(&mut self, count: i64) {
        for number in 1..=count {
            let request = self.request(0, number, &[ROWS[0], (&number.to_string(), None)]);
            self.client.queue(&request, 12);
        }
        // This sends the requests, and does not wait for a slow response.
        let _ = timeout(Duration::ZERO, self.client.receive::<ProduceRequest>(12)).await;
    }

    fn reads(&self) -> u64 {
        self.broker.status().store["read"].calls
    }
}

#[tokio::test(start_paused = true)]
async fn pipelined_repeats_take_a_limited_number_of_reads_each() {
    let mut partition = Partition::new(&[]).await;
    partition.probe.dials().delay = SECOND / 100;
    partition.probe.dials().read_delays = [SECOND / 1000; 2000].into();
    let before = partition.reads();
    partition.flood(200).await;
    sleep(MINUTE).await;
    assert!((200..=6 * 200).contains(&(partition.reads() - before)), "{}", partition.reads());
}

#[tokio::test(start_paused = true)]
async fn comparisons_end_when_their_client_leaves_and_delay_no_other_producer() {
    let mut partition = Partition::new(&[]).await;
    let other = Writer { id: 8, epoch: 0, sequence: 0 };
    let [first, retry] = [0, 5].map(|later| produce_keyed(PLACE, other, None, later, ROWS));
    let mut bystander = Client::of(&partition.broker.server());
    assert_eq!(bystander.produce(&first).await.base_offset, 2);

    partition.probe.dials().read_delays = [SECOND; 500].into();
    let before = partition.reads();
    partition.flood(400).await;
    sleep(SECOND / 10).await;
    partition.client = Client::of(&partition.broker.server());

    let began = Instant::now();
    assert_eq!((bystander.produce(&retry).await.base_offset, began.elapsed()), (2, SECOND));
    sleep(MINUTE).await;
    assert!(partition.reads() - before < 60, "{}", partition.reads() - before);
    assert_eq!(partition.broker.status().waiting_bytes, 0);
}

#[tokio::test(start_paused = true)]
async fn comparisons_of_all_partitions_and_connections_share_one_budget() {
    const PARTITIONS: i32 = 20;
    let probe = Probe::default();
    let mut limits = Limits::default();
    (limits.max_cached_bytes, limits.max_store_reads) = (0, 1000);
    let broker = Broker::open(probe.clone(), config().with_limits(limits)).await.unwrap();
    broker.create_topic("wide", PARTITIONS.try_into().unwrap(), &[]).await.unwrap();
    let writer = Writer { id: 7, epoch: 0, sequence: 0 };
    let mut clients = Vec::from_iter((0..PARTITIONS).map(|_| Client::of(&broker.server())));
    for (index, client) in (0..).zip(&mut clients) {
        client.produce(&produce(("wide", index), writer, None, 0, &["original"])).await;
    }

    probe.dials().read_delays = [SECOND; 1000].into();
    for (index, client) in (0..).zip(&mut clients) {
        (1..=8).for_each(|time| {
            client.queue(&produce(("wide", index), writer, None, time, &["original"]), 12)
        });
        let _ = timeout(Duration::ZERO, client.receive::<ProduceRequest>(12)).await;
    }
    sleep(SECOND / 2).await;
    assert_eq!(1000 - probe.dials().read_delays.len(), 64);

    for client in &mut clients {
        for _ in 0..8 {
            let response = produced(client.receive::<ProduceRequest>(12).await.unwrap());
            assert_eq!((response.error_code, response.base_offset), (E::NONE, 0));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn original_larger_than_the_usual_reservation_is_compared() {
    let mut partition = Partition::new(&[("max.message.bytes", "3000000")]).await;
    let [large, other] = ["x", "y"].map(|letter| letter.repeat(2 << 20));
    assert_eq!(partition.send(2, 0, &[("a", Some(&large))]).await, Ok(2));
    assert_eq!(partition.send(2, 5, &[("a", Some(&large))]).await, Ok(2));
    assert_eq!(partition.send(2, 5, &[("a", Some(&other))]).await, Ok(3));
}
