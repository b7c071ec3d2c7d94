//! Tests the cost of startup and housekeeping on a slow store, with many partitions and long logs.

use std::sync::Mutex;
use std::time::Duration;

use kafka_broker::{Broker, Config};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::DeleteTopicsRequest;
use tokio::time::{Instant, sleep};

use crate::reading::fill;
use crate::remote::{Remote, TRIP, trips};
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
const SPAN: usize = 1 << 20;
/// A span of this size stands for a MiB, so that a test can afford a long log.
const SMALL_SPAN: usize = 2000;

/// The first check of retention after a start, and the time to the next.
const FIRST_CHECK: Duration = Duration::from_secs(30);
const CHECK: Duration = Duration::from_secs(300);

async fn open(remote: &Remote, config: Config) -> Broker {
    Broker::open(remote.clone(), config).await.unwrap()
}

/// Gives each kind of coordinator some state.
async fn use_coordinators(broker: &Broker) {
    let mut client = Client::of(&broker.server());
    let committed = client.send(&commit("group", FIRST, 1), 9).await;
    assert_eq!(committed.topics[0].partitions[0].error_code, E::NONE);
    assert_eq!(client.send(&init(Some("copy")), 5).await.error_code, E::NONE);
    assert_eq!(client.send(&share_join("queue", "only", "orders"), 1).await.error_code, E::NONE);
}

/// Waits until the store gets no more calls of these methods. Returns how long they have gone on.
async fn until_quiet(remote: &Remote, methods: &[&str]) -> Duration {
    let (began, mut last) = (Instant::now(), 0);
    loop {
        sleep(SECOND).await;
        let calls = methods.iter().map(|method| remote.counts().of(method)).sum();
        if std::mem::replace(&mut last, calls) == calls {
            return began.elapsed() - SECOND;
        }
    }
}

/// Prints a column of the manual's table.
async fn measure_with_partitions(partitions: usize) {
    let (remote, clock) = (Remote::default(), Clock::new());
    let first = open(&remote, clock.config(1, SPAN)).await;
    first.create_topic("orders", partitions, &[("retention.ms", "20000")]).await.unwrap();
    use_coordinators(&first).await;
    let last = i32::try_from(partitions).unwrap() - 1;
    for partition in [0, last] {
        first.append("orders", partition, &[value("expires")]).await.unwrap();
    }
    shut_down(first).await;

    // After a clean stop there is no lease to wait for, so all of the start counts.
    remote.take_counts();
    let began = Instant::now();
    let broker = open(&remote, clock.config(2, SPAN)).await;
    broker.append("orders", 0, &[value("a")]).await.unwrap();
    let (start, calls) = (trips(began), remote.take_counts().all());
    println!("{partitions} partitions: a start and a write take {start} trips and {calls} calls");
    assert!(start <= 30);

    // The last partition of all has an expired record, and nobody opens it.
    sleep(FIRST_CHECK).await;
    let time = until_quiet(&remote, &["open", "trim"]).await;
    let calls = remote.take_counts();
    println!("the first check of retention takes {time:?} and {} calls", calls.all());
    assert!(time < CHECK / 10 && calls.of("trim") >= 4);
    assert_eq!(broker.offsets("orders", last).await.unwrap(), 1..1);

    sleep(CHECK).await;
    let calls = remote.take_counts();
    assert_eq!(["open", "read", "trim"].map(|method| calls.of(method)), [0; 3]);

    let request = DeleteTopicsRequest { topic_names: vec!["orders".into()], ..Default::default() };
    Client::of(&broker.server()).send(&request, 5).await;
    let time = until_quiet(&remote, &["delete"]).await;
    let calls = remote.take_counts().of("delete");
    println!("deleting the topic takes {time:?} and {calls} calls");
    assert!(time < CHECK / 10 && calls == 2 * partitions);
}

#[tokio::test(start_paused = true)]
async fn startup_and_retention_stay_fast_with_10_000_partitions() {
    measure_with_partitions(1000).await;
    measure_with_partitions(10_000).await;
}

#[tokio::test(start_paused = true)]
async fn opening_many_partitions_does_not_starve_lease_renewal() {
    let remote = Remote::default();
    let broker = open(&remote, Clock::new().config(1, SPAN)).await;
    broker.create_topic("orders", 2000, &[]).await.unwrap();

    // One connection answers all calls for offsets, one after another.
    let free = Mutex::new(Instant::now());
    remote.set_delay(move |method, _| {
        let mut free = free.lock().unwrap();
        if method != "offsets" {
            return TRIP;
        }
        *free = Instant::now().max(*free) + TRIP / 10;
        *free - Instant::now()
    });
    let watch = async {
        for _ in 0..15 {
            sleep(SECOND).await;
            assert!(broker.has_lease());
        }
    };
    tokio::join!(fill(&broker, "orders", (2000, 1), 1), watch);
}

#[tokio::test(start_paused = true)]
async fn share_state_partitions_open_concurrently_at_startup() {
    let mut starts = Vec::new();
    for partitions in [None, Some(50)] {
        let (remote, clock) = (Remote::default(), Clock::new());
        let mut config = clock.config(1, SPAN);
        if let Some(partitions) = partitions {
            config = config.set("share.coordinator.state.topic.num.partitions", partitions);
        }
        let first = with_orders(remote.clone(), config).await;
        use_coordinators(&first).await;
        shut_down(first).await;

        remote.take_counts();
        let began = Instant::now();
        open(&remote, clock.config(2, SPAN)).await;
        starts.push((trips(began), remote.counts().of("open")));
    }
    assert_eq!(starts[1], (starts[0].0, starts[0].1 + 49 * 3));
}

#[tokio::test(start_paused = true)]
async fn startup_reads_few_blocks_after_many_small_appends() {
    let (remote, clock) = (Remote::default(), Clock::new());
    let mut broker = with_orders(remote.clone(), clock.config(0, SPAN)).await;

    // Clean stops after fewer appends than are due must not let them add up.
    let (mut count, mut max_blocks) = (0, 0);
    for (seed, appends) in (1..).zip([200, 200, 200, 1000]) {
        let mut client = Client::of(&broker.server());
        for _ in 0..appends {
            count += 1;
            client.send(&commit("group", FIRST, count), 9).await;
            broker.append("orders", 0, &[value("a")]).await.unwrap();
        }
        if appends == 200 {
            shut_down(broker).await;
        }

        remote.take_counts();
        broker = open(&remote, clock.config(seed, SPAN)).await;
        assert_eq!(broker.offsets("orders", 0).await.unwrap(), 0..count);
        max_blocks = max_blocks.max(remote.counts().read_blocks);
        let offset = Client::of(&broker.server()).send(&offset_fetch("group", FIRST), 7).await;
        assert_eq!(fetched_offset(&offset), Ok(count));
    }
    println!("a start reads at most {max_blocks} blocks of {count} commits and {count} appends");
    assert!(max_blocks <= 2 * 256 + 20);
}

/// A topic whose one partition has 512 spans of one record each.
async fn long_log(remote: &Remote, config: Config, configs: &[(&str, &str)]) -> Broker {
    let broker = open(remote, config).await;
    broker.create_topic("orders", 1, configs).await.unwrap();
    for _ in 0..512 {
        fill(&broker, "orders", (1, 1), 5 * SMALL_SPAN).await;
    }
    broker
}

#[tokio::test(start_paused = true)]
async fn appends_stay_fast_while_delete_records_trims_a_long_log() {
    let remote = Remote::default();
    let broker = long_log(&remote, Clock::new().config(1, SMALL_SPAN), &[]).await;
    Client::of(&broker.server()).send(&delete_records(FIRST, 512), 2).await;

    let (began, mut longest) = (Instant::now(), 0);
    while remote.store.size() > 100_000 {
        let write_began = Instant::now();
        broker.append("orders", 0, &[value("a")]).await.unwrap();
        longest = longest.max(trips(write_began));
        assert!(began.elapsed() < 10 * SECOND);
    }
    println!("a write beside a trim takes at most {longest} round trips");
    assert!(longest <= 5);
    assert!(remote.counts().largest_trim < 17 * 5 * SMALL_SPAN);
}

#[tokio::test(start_paused = true)]
async fn retention_finds_segment_boundaries_in_few_store_reads() {
    // A batch has 10,072 bytes, so a segment has 208 of them.
    let (remote, clock) = (Remote::default(), Clock::new());
    let configs = [("segment.bytes", "2100000"), ("retention.bytes", "2500000")];
    shut_down(long_log(&remote, clock.config(1, SMALL_SPAN), &configs).await).await;

    let broker = open(&remote, clock.config(2, SMALL_SPAN)).await;
    sleep(FIRST_CHECK - TRIP).await;
    remote.take_counts();
    while remote.counts().of("trim") == 0 {
        sleep(TRIP).await;
    }
    let reads = remote.counts().of("read");
    println!("retention finds two segments of 208 spans in {reads} reads");
    assert!(reads <= 40);
    assert_eq!(broker.offsets("orders", 0).await.unwrap(), 208..512);
}

#[tokio::test(start_paused = true)]
async fn deleted_record_with_a_future_timestamp_does_not_delay_retention() {
    let (remote, clock) = (Remote::default(), Clock::new());
    let broker = open(&remote, clock.config(1, SMALL_SPAN)).await;
    broker.create_topic("orders", 1, &[("retention.ms", "60000")]).await.unwrap();
    let mut client = Client::of(&broker.server());
    for timestamp in [clock.now() + 3_000_000, clock.now(), clock.now(), clock.now() + 100_000] {
        let request = produce(FIRST, NO_PRODUCER_ID, None, timestamp, &[[0; SMALL_SPAN]]);
        assert_eq!(client.produce(&request).await.error_code, E::NONE);
    }
    client.send(&delete_records(FIRST, 1), 2).await;

    // The segment is as old as its own newest record.
    sleep(2 * MINUTE).await;
    assert_eq!(broker.offsets("orders", 0).await.unwrap(), 1..4);
    sleep(CHECK).await;
    assert_eq!(broker.offsets("orders", 0).await.unwrap(), 4..4);
}
