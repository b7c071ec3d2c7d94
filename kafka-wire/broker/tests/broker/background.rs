//! Repeated requests pile up no work while the store hangs.

use kafka_broker::Limits;
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::AddPartitionsToTxnRequest;
use kafka_wire::messages::add_partitions_to_txn::AddPartitionsToTxnTopic;
use tokio::runtime::Handle;
use tokio::time::{sleep, timeout};

use crate::probe::Probe;
use crate::remote::{Remote, TRIP};
use crate::support::*;

#[tokio::test(start_paused = true)]
async fn adding_a_hung_partition_to_a_transaction_again_starts_no_task() {
    let remote = Remote::default();
    let broker = with_orders(remote.clone(), config()).await;
    let mut client = Client::of(&broker.server());
    let writer = transactional(&mut client, "app").await;
    remote
        .set_delay(|method, log| if method == "open" && log.ends_with("-1") { HOUR } else { TRIP });

    let topic = AddPartitionsToTxnTopic {
        name: "orders".into(),
        partitions: vec![1],
        ..Default::default()
    };
    let request = AddPartitionsToTxnRequest {
        v3_and_below_transactional_id: "app".into(),
        v3_and_below_producer_id: writer.id,
        v3_and_below_producer_epoch: writer.epoch,
        v3_and_below_topics: vec![topic],
        ..Default::default()
    };
    let mut tasks = Vec::new();
    for _ in 0..100 {
        let response = client.send(&request, 3).await;
        let added = &response.results_by_topic_v3_and_below[0].results_by_partition[0];
        assert_eq!(added.partition_error_code, E::NONE);
        tasks.push(Handle::current().metrics().num_alive_tasks());
    }
    assert!(tasks[99] <= tasks[0] + 1, "{tasks:?}");
}

#[tokio::test(start_paused = true)]
async fn cancelled_appends_stay_within_the_write_queues_budget() {
    let probe = Probe::default();
    let mut limits = Limits::default();
    limits.max_waiting_bytes_per_log = 35_000;
    let broker = with_orders(probe.clone(), config().with_limits(limits)).await;
    probe.dials().delay = 20 * SECOND;

    let records = [value(&"x".repeat(10_000))];
    for _ in 0..100 {
        timeout(SECOND / 10, broker.append("orders", 0, &records)).await.unwrap_err();
    }
    assert!((30_000..35_000).contains(&broker.status().waiting_bytes));
    sleep(MINUTE).await;
    assert_eq!(broker.offsets("orders", 0).await.unwrap(), 0..3);
}
