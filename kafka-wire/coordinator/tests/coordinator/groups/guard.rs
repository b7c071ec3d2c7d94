//! A marker that lands between the verification and the TxnOffsetCommit (KIP-890).

use kafka_coordinator::groups::{Client, Guard};
use kafka_coordinator::transactions::{Marker, Protocol};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::TxnOffsetCommitRequest;
use kafka_wire::messages::txn_offset_commit::{
    TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic,
};

use super::support::{Broker, config, topic};

fn broker() -> Broker {
    Broker::new(config(), &[topic(0, 1)])
}

fn marker(producer_id: i64, producer_epoch: i16, committed: bool) -> Marker {
    Marker { producer_id, producer_epoch, committed, coordinator_epoch: 0, protocol: Protocol::V2 }
}

/// Producer 7 commits the offset 500 in its epoch 3.
fn commit(broker: &mut Broker, version: i16, guard: Guard) -> E {
    let partitions =
        vec![TxnOffsetCommitRequestPartition { committed_offset: 500, ..Default::default() }];
    let topic = TxnOffsetCommitRequestTopic { name: "t0".into(), partitions, ..Default::default() };
    let request = TxnOffsetCommitRequest {
        group_id: "g".into(),
        producer_id: 7,
        producer_epoch: 3,
        topics: vec![topic],
        ..Default::default()
    };
    let client = Client::new("c", "").with_guard(guard);
    broker.send_as(&client, version, request).topics[0].partitions[0].error_code
}

#[test]
fn txn_offset_commit_fails_if_its_transaction_ended_since_verification() {
    for (version, producer_id, epoch, code) in [
        (5, 7, 4, E::INVALID_PRODUCER_EPOCH),
        (4, 7, 4, E::INVALID_PRODUCER_EPOCH),
        (4, 7, 3, E::INVALID_TXN_STATE),
        (5, 7, 3, E::NONE),
        (4, 7, 2, E::NONE),
        (5, 8, 4, E::NONE),
    ] {
        let mut broker = broker();
        let guard = broker.groups.guard();
        broker.groups.apply_marker(&marker(producer_id, epoch, false));
        assert_eq!(commit(&mut broker, version, guard), code);

        broker.groups.apply_marker(&marker(7, 5, true));
        assert_eq!(broker.groups.committed("g", "t0", 0), (code == E::NONE).then_some(500));
    }
}

#[test]
fn verification_guard_expires_on_new_coordinator_or_many_markers() {
    let (replaced, mut broker) = (broker(), broker());
    assert_eq!(commit(&mut broker, 5, replaced.groups.guard()), E::NOT_COORDINATOR);

    let before = broker.groups.guard();
    broker.groups.end_transaction(7, false);
    assert_eq!(commit(&mut broker, 5, before), E::INVALID_TXN_STATE);

    let after = broker.groups.guard();
    (0..4096).for_each(|_| broker.groups.end_transaction(8, false));
    assert_eq!(commit(&mut broker, 5, before), E::COORDINATOR_LOAD_IN_PROGRESS);
    assert_eq!(commit(&mut broker, 5, after), E::NONE);
}
