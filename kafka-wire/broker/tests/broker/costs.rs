//! Counts the broker's store calls and bytes.

use std::time::Duration;

use kafka_broker::__testing::simulate;
use kafka_broker::{Broker, Config};
use kafka_wire::ErrorCode as E;
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::probe::Probe;
use crate::support::*;

const NOW: i64 = 1_700_000_000_000;
const FIRST: (&str, i32) = ("orders", 0);

/// The time on the paused clock that producers take for ten batches each.
async fn time_of(producers: usize) -> Duration {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    probe.dials().delay = Duration::from_millis(50);

    let (mut tasks, began) = (JoinSet::new(), Instant::now());
    for _ in 0..producers {
        let mut client = Client::of(&broker.server());
        tasks.spawn(async move {
            for _ in 0..10 {
                assert_eq!(
                    client
                        .produce(&produce(FIRST, NO_PRODUCER_ID, None, 1, &["a"]))
                        .await
                        .error_code,
                    E::NONE
                );
            }
        });
    }
    tasks.join_all().await;
    began.elapsed()
}

#[tokio::test(start_paused = true)]
async fn group_commit_gives_64_producers_at_least_30_times_the_rate_of_one() {
    let ratio = 64.0 * time_of(1).await.div_duration_f64(time_of(64).await);
    println!("64 producers reach {ratio:.1} times the rate of one");
    assert!(ratio >= 30.0);
}

#[tokio::test(start_paused = true)]
async fn tailing_consumer_causes_no_store_reads() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let mut client = Client::of(&broker.server());
    probe.dials().read_bytes = 0;
    for offset in 0..20 {
        broker.append("orders", 0, &[value("a")]).await.unwrap();
        let data = client.fetch(&fetch(FIRST, offset, true)).await;
        assert_eq!(data.records.unwrap().batches().count(), 1);
    }
    assert_eq!(probe.dials().read_bytes, 0);
}

/// Spans of 8 KiB stand for those of a MiB, so that a test can afford many.
fn with_small_spans(seed: u64) -> Config {
    let mut config = config();
    simulate(&mut config, || NOW, seed, 8 << 10);
    config
}

/// The bytes that a restart reads until its first write, `read_committed` fetch and lookup by time, after
/// this many transactions. It is the most of several crashes, because it depends on where in a span they fall.
async fn read_after(transactions: i64) -> usize {
    let probe = Probe::default();
    let mut broker = with_orders(probe.clone(), with_small_spans(0)).await;
    let (mut max_bytes_read, mut done) = (0, 0);
    for (seed, count) in (1..).zip([transactions, 3, 3, 3, 3, 3, 3, 3]) {
        let mut client = Client::of(&broker.server());
        let ids = client.send(&init(Some("copy")), 5).await;
        let mut writer = Writer { id: ids.producer_id, epoch: ids.producer_epoch, sequence: 0 };
        for number in done..done + count {
            let request = produce(FIRST, writer, Some("copy"), NOW + number, &[[0; 2000]]);
            assert_eq!(client.produce(&request).await.error_code, E::NONE);
            client.send(&txn_offset_commit("copy", writer, "group", FIRST, number), 5).await;
            writer.epoch =
                client.send(&end("copy", writer, number % 2 == 0), 5).await.producer_epoch;
        }
        done += count;

        probe.dials().read_bytes = 0;
        broker = Broker::open(probe.clone(), with_small_spans(seed)).await.unwrap();
        let mut client = Client::of(&broker.server());
        assert_eq!(
            client.produce(&produce(FIRST, NO_PRODUCER_ID, None, 0, &["a"])).await.error_code,
            E::NONE
        );
        let mut request = fetch(FIRST, 2, true);
        request.topics[0].partitions[0].partition_max_bytes = 1;
        assert_eq!(client.fetch(&request).await.aborted_transactions.unwrap()[0].first_offset, 2);
        assert_eq!(
            client.send(&list_offsets(FIRST, NOW + 9), 7).await.topics[0].partitions[0].offset,
            18
        );
        max_bytes_read = max_bytes_read.max(probe.dials().read_bytes);
    }
    max_bytes_read
}

#[tokio::test(start_paused = true)]
async fn bytes_read_at_restart_barely_grow_with_log_size() {
    let (few, many) = (read_after(60).await, read_after(600).await);
    println!("a restart reads {few} bytes, and {many} at ten times the data");
    assert!(many * 2 <= few * 3);
}
