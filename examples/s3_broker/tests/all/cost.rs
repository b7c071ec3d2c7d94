//! Counts the requests per store call.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use kafka_broker::{Broker, Config, Log, Record};
use s3_broker::Options;
use tokio::time::Instant;

use crate::network::{Cost, Network, block, filled};

const ROUND_TRIP: Duration = Duration::from_millis(30);

/// Returns the cost of an open, and of reads at the start of an append and inside one.
async fn costs(appends: i64) -> [Cost; 3] {
    let network = Arc::<Network>::default();
    let store = network.store().await;
    filled(&store, 1, (0..appends).map(|number| number * 2..number * 2 + 2)).await;
    network.take_cost();

    let log = filled(&store, 2, []).await;
    let open = network.take_cost();
    assert_eq!(log.read(200, 1).await.unwrap(), [block(200..202)]);
    let at_start = network.take_cost();
    assert_eq!(log.read(201, 1).await.unwrap(), [block(200..202)]);
    [open, at_start, network.take_cost()]
}

#[tokio::test]
async fn open_and_read_request_counts_do_not_grow_with_log_length() {
    let [open, at_start, inside] = costs(700).await;
    assert_eq!(costs(7200).await, [open, at_start, inside]);

    // An open reads the hint and one header.
    assert_eq!((open.puts, open.lists, open.gets, open.bytes_read), (1, 2, 2, 8 + 36));
    assert_eq!((at_start.lists, at_start.gets), (1, 1));
    assert_eq!((inside.lists, inside.gets), (2, 2));
}

#[tokio::test]
async fn append_costs_one_put_plus_a_listing_hint_put_every_500() {
    let network = Arc::<Network>::default();
    let log = filled(&network.store().await, 1, []).await;
    network.take_cost();

    for offset in 0..1000 {
        log.append(&[block(offset..offset + 1)]).await.unwrap();
    }
    assert_eq!(network.take_cost(), Cost { puts: 1002, ..Cost::default() });
}

/// Returns the requests per MB, and the mean latency as a multiple of the PUT latency.
async fn produce(producers: i32, partitions: i32) -> (f64, f64) {
    let network = Arc::new(Network { put_time: ROUND_TRIP, ..Default::default() });
    let broker = Broker::open(network.store().await, Config::new("127.0.0.1:1")).await.unwrap();
    broker.create_topic("t", partitions.try_into().unwrap(), &[]).await.unwrap();
    for partition in 0..partitions {
        broker.offsets("t", partition).await.unwrap();
    }
    network.take_cost();

    // Each producer has one batch of 16 KB in flight.
    let batches = 512 / producers;
    let batch = [Record::new(None, Some(vec![7; 16_000].into()))];
    let producer = async |number| {
        let start = Instant::now();
        for _ in 0..batches {
            broker.append("t", number % partitions, &batch).await.unwrap();
        }
        start.elapsed().div_duration_f64(ROUND_TRIP) / f64::from(batches)
    };
    let latencies = join_all((0..producers).map(producer)).await;

    let cost = network.take_cost();
    let requests = (cost.puts + cost.gets + cost.lists) as f64;
    (requests / (512.0 * 0.016), latencies.iter().sum::<f64>() / f64::from(producers))
}

/// The clock is simulated, so the results are deterministic. `--nocapture` shows them.
#[tokio::test(start_paused = true)]
async fn concurrent_produces_to_one_partition_are_batched_into_few_puts() {
    for (producers, partitions, max_requests) in [(1, 1, 70.0), (64, 1, 5.0), (64, 64, 70.0)] {
        let (requests, latency) = produce(producers, partitions).await;
        println!(
            "{producers} on {partitions}: {requests:.1} requests/MB, {latency:.2} puts of latency"
        );
        assert!(requests < max_requests && latency < 2.5);
    }
}

/// A broker on SlateDB, on a bucket that takes one round trip for each put and get.
async fn broker(network: &Arc<Network>) -> Broker {
    let store = network.slate(Options::default()).await;
    Broker::open(store, Config::new("127.0.0.1:1")).await.unwrap()
}

fn distant() -> Arc<Network> {
    Arc::new(Network { put_time: ROUND_TRIP, get_time: ROUND_TRIP, ..Default::default() })
}

#[tokio::test(start_paused = true)]
async fn slatedb_batches_appends_across_partitions_into_few_puts() {
    let network = distant();
    let broker = broker(&network).await;
    broker.create_topic("t", 200, &[]).await.unwrap();
    network.take_cost();

    let (began, record) = (Instant::now(), [Record::new(None, Some(vec![7; 1000].into()))]);
    let producer = async |partition| {
        for _ in 0..10 {
            broker.append("t", partition, &record).await.unwrap();
        }
    };
    join_all((0..200).map(producer)).await;

    let puts = network.take_cost().puts;
    let rate = puts as f64 / began.elapsed().as_secs_f64();
    assert!(puts <= 100 && rate <= 22.0, "{puts} puts for 2,000 appends, {rate:.1} a second");
}

#[tokio::test(start_paused = true)]
async fn on_slatedb_an_idle_month_costs_less_than_ten_dollars() {
    let network = distant();
    let _broker = broker(&network).await;
    tokio::time::sleep(Duration::from_secs(150)).await;
    network.take_cost();

    tokio::time::sleep(Duration::from_secs(600)).await;
    let Cost { puts, lists, gets, .. } = network.take_cost();
    let dollars =
        ((puts + lists) as f64 * 0.005 + gets as f64 * 0.0004) / 1000.0 * 6.0 * 24.0 * 30.0;
    println!("in ten minutes: {puts} puts, {lists} listings, {gets} gets; ${dollars:.2} a month");
    assert!(dollars < 10.0);
}
