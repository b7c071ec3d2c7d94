//! Tests ownership of a SlateDB store when PUT requests fail and processes compete.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use kafka_broker::{Log, Store, StoreError};
use object_store::ObjectStoreExt;
use s3_broker::{SlateLog, SlateStore};
use tokio::time::{sleep, timeout};

use crate::network::{Fault, Network, Rule, block, filled, gate, name, scaled_down};

/// An owner in epoch 5, whose log has the offsets 0..2.
async fn owner() -> (Arc<Network>, SlateStore, SlateLog) {
    let network = Arc::<Network>::default();
    let store = network.slate(scaled_down()).await;
    let log = filled(&store, 5, [0..1, 1..2]).await;
    (network, store, log)
}

#[tokio::test(start_paused = true)]
async fn rejected_puts_fail_all_store_calls_until_puts_succeed_again() {
    let (network, store, log) = owner().await;
    network.set_rule(Some(Rule::RejectPuts));
    assert_matches!(log.append(&[block(2..3)]).await, Err(StoreError::Failed(_)));
    assert_matches!(log.offsets().await, Err(StoreError::Failed(_)));
    assert_matches!(store.open(&name(), 5).await, Err(StoreError::Failed(_)));

    network.set_rule(None);
    let log = filled(&store, 5, [2..4, 4..5]).await;
    assert_eq!(log.offsets().await.unwrap(), 0..5);
}

#[tokio::test(start_paused = true)]
async fn failed_owner_cannot_reopen_store_after_failover() {
    let (network, store, log) = owner().await;
    network.set_rule(Some(Rule::RejectPuts));
    log.append(&[block(2..3)]).await.unwrap_err();
    network.set_rule(None);

    let newer = filled(&network.other_client().slate(scaled_down()).await, 6, []).await;
    assert_matches!(store.open(&name(), 5).await, Err(StoreError::Fenced));
    assert_matches!(store.delete(&name()).await, Err(StoreError::Fenced));
    newer.append(&[block(2..4)]).await.unwrap();
    assert_eq!(newer.offsets().await.unwrap(), 0..4);
}

#[tokio::test(start_paused = true)]
async fn open_with_delayed_puts_does_not_fence_a_newer_owner() {
    // An open puts its claim, then SlateDB's manifest, and then a fence.
    for passed_puts in 0..3 {
        let (network, _, _old) = owner().await;
        let slow_network = network.other_client();
        let slow = slow_network.slate(scaled_down()).await;

        let (first, mut is_reached, mut release) = gate();
        slow_network.fail_next_put(Fault::Delayed(first));
        let open = tokio::spawn(async move { slow.open(&name(), 6).await });
        for _ in 0..passed_puts {
            is_reached.await.unwrap();
            // This drops the earlier `release`.
            let next;
            (next, is_reached, release) = gate();
            slow_network.fail_next_put(Fault::Delayed(next));
        }
        is_reached.await.unwrap();

        let newest = filled(&network.slate(scaled_down()).await, 7, [2..3, 3..4]).await;
        drop(release);
        assert_matches!(open.await.unwrap(), Err(StoreError::Fenced), "after {passed_puts} puts");
        sleep(Duration::from_secs(20)).await;
        newest.append(&[block(4..5)]).await.unwrap();
        assert_eq!(newest.offsets().await.unwrap(), 0..5);
    }
}

#[tokio::test(start_paused = true)]
async fn lease_check_detects_fencing_without_waiting_for_stalled_write() {
    let (network, _store, log) = owner().await;
    network.set_rule(Some(Rule::HoldPuts));
    timeout(Duration::from_secs(3), log.append(&[block(2..3)])).await.unwrap_err();

    let check = async || timeout(Duration::from_millis(1), log.offsets()).await.unwrap();
    assert_eq!(check().await.unwrap(), 0..2);

    let other_network = network.other_client();
    let newer = other_network.slate(scaled_down()).await;
    other_network.fail_next_put(Fault::Conflict);
    let _log = filled(&newer, 6, []).await;
    assert_matches!(check().await, Err(StoreError::Fenced));
}

#[tokio::test(start_paused = true)]
async fn lease_check_fails_after_prefix_is_deleted() {
    let (network, _store, log) = owner().await;
    for object in network.objects("slatedb").await {
        network.memory.delete(&object.location).await.unwrap();
    }
    assert_eq!(log.offsets().await.unwrap_err().to_string(), "the prefix was deleted or restored");
}

#[tokio::test(start_paused = true)]
async fn close_returns_without_data_loss_when_puts_hang() {
    let (network, store, _log) = owner().await;
    network.set_rule(Some(Rule::HoldPuts));
    timeout(Duration::from_secs(6), store.close()).await.unwrap();

    let log = filled(&network.other_client().slate(scaled_down()).await, 6, []).await;
    assert_eq!(log.read(0, 1000).await.unwrap(), [block(0..1), block(1..2)]);
}

/// A session takes its time from the machine, and then follows the simulated clock.
#[tokio::test(start_paused = true)]
async fn an_owner_whose_clock_is_behind_can_write() {
    let (network, _, log) = owner().await;
    sleep(Duration::from_secs(200)).await;
    log.append(&[block(2..3)]).await.unwrap();

    let store = network.slate(scaled_down()).await;
    let log = filled(&store, 6, [3..4, 4..5]).await;
    sleep(Duration::from_secs(70)).await;
    assert_eq!(log.offsets().await.unwrap(), 0..5);
}

#[tokio::test(start_paused = true)]
async fn rejects_append_that_does_not_start_at_log_end() {
    let (_, _, log) = owner().await;
    for offsets in [1..3, 3..4] {
        let text = format!("cannot append {offsets:?} to a log with offsets 0..2");
        assert_eq!(log.append(&[block(offsets)]).await.unwrap_err().to_string(), text);
    }
    log.append(&[block(2..3)]).await.unwrap();
}
