//! Tests the transaction markers that an operator writes to `__consumer_offsets`.

use kafka_wire::ErrorCode as E;
use kafka_wire::messages::WriteTxnMarkersRequest;
use kafka_wire::messages::write_txn_markers::{WritableTxnMarker, WritableTxnMarkerTopic};
use tokio::time::sleep;

use crate::probe::{Broken, Probe};
use crate::support::*;

const ORDERS: (&str, i32) = ("orders", 0);

/// Sends a commit marker for a transaction with the offset 100, while a slow write is in flight.
/// Returns the marker's error code, and the results of stable lookups during and after its write.
async fn commit_by_hand(epoch_change: i16, broken: Option<Broken>) -> (E, [Result<i64, E>; 2]) {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), Clock::new().config(1, 1 << 20)).await;
    let [mut app, mut other, mut operator] = [(); 3].map(|()| Client::of(&broker.server()));
    app.send(&commit("group", ORDERS, 5), 9).await;
    transactional(&mut app, "app").await;
    let writer = transactional(&mut app, "app").await;
    app.send(&txn_offset_commit("app", writer, "group", ORDERS, 100), 5).await;

    let topic = WritableTxnMarkerTopic {
        name: "__consumer_offsets".into(),
        partition_indexes: vec![0],
        ..Default::default()
    };
    let marker = WritableTxnMarker {
        producer_id: writer.id,
        producer_epoch: writer.epoch + epoch_change,
        transaction_result: true,
        topics: vec![topic],
        ..Default::default()
    };
    let request = WriteTxnMarkersRequest { markers: vec![marker], ..Default::default() };
    let mut lookup = async || fetched_offset(&app.send(&offset_fetch("group", ORDERS), 7).await);

    probe.dials().delay = SECOND;
    let other_commit = commit("other", ORDERS, 1);
    let write = async {
        sleep(SECOND / 4).await;
        probe.dials().broken = broken.map(|broken| ("-0", broken));
        operator.send(&request, 1).await.markers[0].topics[0].partitions[0].error_code
    };
    let during = async {
        sleep(SECOND / 2).await;
        lookup().await
    };
    let (_, code, during) = tokio::join!(other.send(&other_commit, 9), write, during);
    (code, [during, lookup().await])
}

#[tokio::test(start_paused = true)]
async fn rejected_marker_exposes_no_pending_offset() {
    let unstable = [Err(E::UNSTABLE_OFFSET_COMMIT); 2];
    assert_eq!(commit_by_hand(-1, None).await, (E::INVALID_PRODUCER_EPOCH, unstable));
}

#[tokio::test(start_paused = true)]
async fn marker_that_is_not_stored_exposes_no_pending_offset() {
    let (code, [during, after]) = commit_by_hand(0, Some(Broken::Fails)).await;
    assert_eq!((code, after), (E::KAFKA_STORAGE_ERROR, Err(E::UNSTABLE_OFFSET_COMMIT)));
    assert!(during.is_err(), "{during:?}");
}

#[tokio::test(start_paused = true)]
async fn accepted_marker_commits_the_pending_offset() {
    assert_eq!(commit_by_hand(0, None).await, (E::NONE, [Ok(100); 2]));
}
