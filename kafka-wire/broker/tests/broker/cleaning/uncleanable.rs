//! Tests which partitions `Status::uncleanable_partitions` counts.

use kafka_broker::Broker;
use tokio::time::sleep;

use super::irregular_offsets::with_first_batch;
use super::unusual_batches::{encode, overwrite, send, with_table};
use super::{configure, offsets};
use crate::events::lines;
use crate::probe::Probe;
use crate::support::*;

/// A broker whose compaction is stuck, because the first batch claims a codec that it does not use.
async fn stuck() -> (Broker, Probe) {
    let (probe, clock) = (Probe::default(), Clock::new());
    probe.dials().can_replace = true;
    let broker = with_table(probe.clone(), clock).await;
    let rows = ["a", "b", "c"].map(|key| (0, clock.now(), key, Some("old")));
    let mut batch = encode(&rows, 0, NO_PRODUCER_ID);
    send(&broker, None, batch.clone()).await;
    // This byte of the attributes has the codec, and 1 is gzip.
    batch[22] = 1;
    let (broker, probe) = with_first_batch(broker, &probe, clock, batch).await;
    assert_eq!(broker.status().uncleanable_partitions, 0);

    overwrite(&broker, "a").await;
    assert_eq!(broker.status().uncleanable_partitions, 1);
    (broker, probe)
}

#[tokio::test(start_paused = true)]
async fn stuck_partition_counts_through_its_retries_until_one_succeeds() {
    let (broker, probe) = stuck().await;
    sleep(HOUR - MINUTE).await;

    // The retry first meets a store outage, and then a slow store.
    probe.dials().delay = SECOND;
    probe.fail(|method, log| method != "offsets" && log.contains("-0"));
    for second in 0..300 {
        if second == 150 {
            assert!(!broker.status().failing_logs.is_empty());
            probe.dials().fails = None;
        }
        sleep(SECOND).await;
        assert_eq!(broker.status().uncleanable_partitions, 1);
    }

    configure(&broker, "cleanup.policy", "compact,delete").await;
    Client::of(&broker.server()).send(&delete_records(("table", 0), 3), 2).await;
    sleep(HOUR).await;
    assert_eq!(broker.status().uncleanable_partitions, 0);
    overwrite(&broker, "a").await;
    assert_eq!(offsets(&broker).await, [5, 6]);
}

#[tokio::test(start_paused = true)]
async fn warning_calls_the_batch_malformed_and_not_corrupt() {
    lines();
    stuck().await;
    let warning = lines().into_iter().find(|line| line.contains("compaction failed")).unwrap();
    assert!(warning.contains("has a malformed batch at or after offset 0"), "{warning}");
    assert!(!warning.contains("is corrupt"), "{warning}");
}

#[tokio::test(start_paused = true)]
async fn stuck_partition_counts_only_while_its_topic_is_compacted() {
    let (broker, _) = stuck().await;
    for (policy, count) in [("delete", 0), ("compact", 1)] {
        configure(&broker, "cleanup.policy", policy).await;
        assert_eq!(broker.status().uncleanable_partitions, count);
    }

    Client::of(&broker.server()).send(&delete_topic("table"), 5).await;
    broker.create_topic("table", 1, &[("cleanup.policy", "compact")]).await.unwrap();
    assert_eq!(broker.status().uncleanable_partitions, 0);
}

#[tokio::test(start_paused = true)]
async fn store_failure_does_not_make_a_partition_uncleanable() {
    let probe = Probe::default();
    probe.dials().can_replace = true;
    let broker = with_table(probe.clone(), Clock::new()).await;
    overwrite(&broker, "a").await;

    probe.fail(|method, _| method == "replace");
    overwrite(&broker, "a").await;
    sleep(MINUTE).await;
    assert!(broker.status().store["replace"].failures > 0);
    assert_eq!(broker.status().uncleanable_partitions, 0);
}

#[tokio::test(start_paused = true)]
async fn compacted_partitions_count_if_the_store_cannot_replace_blocks() {
    let broker = with_table(Probe::default(), Clock::new()).await;
    broker.create_topic("orders", 2, &[]).await.unwrap();
    Client::of(&broker.server()).send(&commit("group", ("orders", 0), 1), 9).await;
    sleep(MINUTE).await;
    assert_eq!(broker.status().uncleanable_partitions, 1);

    configure(&broker, "cleanup.policy", "delete").await;
    assert_eq!(broker.status().uncleanable_partitions, 0);
}
