//! Tests PUT requests that are delayed, duplicated, or lose their response.

use std::assert_matches;
use std::ops::Range;
use std::sync::Arc;

use kafka_broker::{Log, Store, StoreError};
use object_store::ObjectStoreExt;
use s3_broker::S3Store;

use crate::network::{Fault, Network, Rule, block, filled, gate, name};

async fn setup() -> (Arc<Network>, S3Store) {
    let network = Arc::<Network>::default();
    let store = network.store().await;
    (network, store)
}

/// Checks all that the next broker finds.
async fn assert_has(store: &S3Store, appends: impl IntoIterator<Item = Range<i64>>) {
    let expected: Vec<_> = appends.into_iter().map(block).collect();
    let offsets = expected[0].offsets.start..expected.last().unwrap().offsets.end;

    let log = store.open(&name(), 9).await.unwrap();
    assert_eq!(log.offsets().await.unwrap(), offsets);
    assert_eq!(log.read(offsets.start, usize::MAX).await.unwrap(), expected);
}

#[tokio::test]
async fn old_writer_stays_fenced_after_whole_log_is_trimmed() {
    let (network, store) = setup().await;
    let old = filled(&store, 1, [0..1, 1..2]).await;
    // The fence that stops it has its own epoch.
    filled(&store, 1, [2..3, 3..4]).await;
    let new = filled(&store, 2, [4..5, 5..6]).await;
    new.trim(5).await.unwrap();
    new.append(&[block(6..7)]).await.unwrap();
    new.trim(7).await.unwrap();
    assert_eq!(network.keys().await.len(), 4, "three fences, and the object of the last trim");

    assert_matches!(old.offsets().await, Err(StoreError::Fenced));
    assert_matches!(old.append(&[block(2..9)]).await, Err(StoreError::Fenced));
    assert_matches!(old.trim(2).await, Err(StoreError::Fenced));
    filled(&store, 2, [7..8, 8..9]).await;
    assert_has(&store, [7..8, 8..9]).await;
}

#[tokio::test]
async fn retried_put_succeeds_if_first_attempt_was_stored() {
    let (network, store) = setup().await;

    network.fail_next_put(Fault::Repeated(gate().0));
    let log = filled(&store, 1, []).await;
    network.fail_next_put(Fault::Repeated(gate().0));
    log.append(&[block(0..1)]).await.unwrap();
    log.append(&[block(1..2)]).await.unwrap();
    assert_has(&store, [0..1, 1..2]).await;
}

#[tokio::test]
async fn put_retried_after_trim_does_not_resurrect_records() {
    let (network, store) = setup().await;
    let old = filled(&store, 1, []).await;
    let (gate, is_reached, release) = gate();
    network.fail_next_put(Fault::Repeated(gate));
    let append = tokio::spawn(async move { (old.append(&[block(0..1)]).await, old) });
    is_reached.await.unwrap();

    filled(&store, 2, [1..2, 2..3, 3..4]).await.trim(2).await.unwrap();
    drop(release);
    let (appended, old) = append.await.unwrap();
    appended.expect("the new owner has seen this append");
    assert_matches!(old.append(&[block(1..5)]).await, Err(StoreError::Fenced));
    assert_has(&store, [2..3, 3..4]).await;
}

#[tokio::test]
async fn delayed_put_of_a_canceled_append_is_not_visible_after_reopen() {
    let (network, store) = setup().await;
    let old = filled(&store, 1, []).await;
    let (gate, is_reached, release) = gate();
    network.fail_next_put(Fault::Delayed(gate));
    let append = tokio::spawn(async move { old.append(&[block(0..9)]).await });
    is_reached.await.unwrap();
    append.abort();

    let log = filled(&store, 1, []).await;
    drop(release);
    tokio::task::yield_now().await;
    log.append(&[block(0..1)]).await.unwrap();
    log.append(&[block(1..2)]).await.unwrap();
    assert_has(&store, [0..1, 1..2]).await;
}

#[tokio::test]
async fn reopen_includes_a_failed_append_only_if_its_put_was_stored() {
    for (fault, end) in [(Fault::ResponseLost, 1), (Fault::Conflict, 0)] {
        let (network, store) = setup().await;
        let log = filled(&store, 1, []).await;
        network.fail_next_put(fault);
        assert_matches!(log.append(&[block(0..1)]).await, Err(StoreError::Failed(_)));
        assert_eq!(filled(&store, 1, []).await.offsets().await.unwrap(), 0..end);
    }
}

#[tokio::test]
async fn open_with_a_delayed_put_does_not_mistake_a_trimmed_offset_for_log_end() {
    for (slow_epoch, wins) in [(3, true), (1, false)] {
        let (network, store) = setup().await;
        let owner = filled(&store, 1, [0..1, 1..2]).await;
        let (gate, is_reached, release) = gate();
        network.fail_next_put(Fault::Delayed(gate));
        let slow = store.clone();
        let open = tokio::spawn(async move { slow.open(&name(), slow_epoch).await });
        is_reached.await.unwrap();

        owner.append(&[block(2..3)]).await.unwrap();
        let owner = filled(&store, 2, [3..4, 4..5]).await;
        owner.trim(3).await.unwrap();
        drop(release);

        match open.await.unwrap() {
            Ok(log) if wins => assert_eq!(log.offsets().await.unwrap(), 3..5),
            Err(StoreError::Fenced) if !wins => {}
            other => panic!("{other:?}"),
        }
        assert_eq!(owner.offsets().await.is_err(), wins);
        assert_has(&store, [3..4, 4..5]).await;
    }
}

#[tokio::test]
async fn ignores_stale_listing_hint_of_deleted_log() {
    let (network, store) = setup().await;
    let hint = 700_i64.to_be_bytes().to_vec();
    network.memory.put(&"log/hint".into(), hint.into()).await.unwrap();

    filled(&store, 1, [0..1, 1..2]).await;
    assert_has(&store, [0..1, 1..2]).await;
}

#[tokio::test]
async fn rejected_listing_hint_put_does_not_fail_append() {
    let (network, store) = setup().await;
    network.set_rule(Some(Rule::RejectPutsWithoutCondition));
    let log = filled(&store, 1, (0..510).map(|offset| offset..offset + 1)).await;
    assert!(log.append(&[block(511..512)]).await.is_err(), "it would leave a hole");
    assert_eq!(filled(&store, 2, []).await.offsets().await.unwrap(), 0..510);
}
