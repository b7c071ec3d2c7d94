//! The epochs and error codes that clients see when producer ids are renewed.

use kafka_coordinator::Producer;
use kafka_coordinator::transactions::{Protocol, TransactionConfig};
use kafka_wire::messages::TransactionLogValue;
use kafka_wire::{ErrorCode as E, version_prefixed};

use super::support::*;

fn renewing(protocol: Protocol) -> Coordinator {
    Coordinator::with(|config| {
        config.renews_producer_ids = true;
        config.protocol = protocol;
    })
}

/// Starts a new producer, which first aborts any open transaction.
fn new_producer(coordinator: &mut Coordinator) -> Producer {
    coordinator.init(ID, None).unwrap_or_else(|code| {
        assert_eq!(code, E::CONCURRENT_TRANSACTIONS);
        coordinator.write_markers();
        coordinator.init(ID, None).unwrap()
    })
}

fn commit(coordinator: &mut Coordinator, producer: Producer, protocol: Protocol) {
    assert_eq!(coordinator.add(ID, producer, &[0]), [E::NONE]);
    coordinator.end(ID, producer, true, protocol).unwrap();
    coordinator.write_markers();
}

#[track_caller]
fn assert_fenced(coordinator: &mut Coordinator, zombie: Producer) {
    assert_eq!(coordinator.init(ID, Some(zombie)), Err(E::PRODUCER_FENCED));
    assert_eq!(coordinator.add(ID, zombie, &[0]), [E::PRODUCER_FENCED]);
    for protocol in [Protocol::V1, Protocol::V2] {
        assert_eq!(coordinator.end(ID, zombie, true, protocol), Err(E::PRODUCER_FENCED));
        assert_eq!(coordinator.verify(ID, zombie, 0, protocol), Err(E::INVALID_PRODUCER_EPOCH));
    }
}

#[test]
fn init_after_reload_returns_a_new_producer_id_at_epoch_1() {
    for protocol in [Protocol::V1, Protocol::V2] {
        for status in ["Empty", "Ongoing", "PrepareCommit", "CompleteCommit"] {
            let mut coordinator = renewing(protocol);
            let old = new_producer(&mut coordinator);
            assert_eq!(old.epoch, 0);
            if status != "Empty" {
                coordinator.add(ID, old, &[0]);
            }
            if status.ends_with("Commit") {
                coordinator.end(ID, old, true, protocol).unwrap();
            }
            if status == "CompleteCommit" {
                coordinator.write_markers();
            }

            coordinator.restart();
            assert_eq!(coordinator.status(), status);
            let new = new_producer(&mut coordinator);
            assert!(new.id != old.id && new.epoch == 1, "{protocol:?}, {status}: {new:?}");
        }
    }
}

#[test]
fn expired_transactional_id_restarts_at_epoch_zero() {
    let mut coordinator = renewing(Protocol::V2);
    new_producer(&mut coordinator);
    coordinator.restart();
    let old = new_producer(&mut coordinator);

    coordinator.advance(TransactionConfig::default().id_expiration_ms);
    coordinator.restart();
    assert_eq!(new_producer(&mut coordinator).epoch, 0);
    assert_eq!(coordinator.end(ID, old, true, Protocol::V1), Err(E::INVALID_PRODUCER_ID_MAPPING));
}

#[test]
fn renewed_producer_id_starts_at_epoch_0_only_on_epoch_exhaustion() {
    for (producer_epoch, epoch) in [(i16::MAX - 2, 1), (i16::MAX - 1, 0)] {
        let value = TransactionLogValue {
            producer_epoch,
            transaction_last_update_timestamp_ms: START,
            ..Default::default()
        };
        let mut coordinator = renewing(Protocol::V2);
        new_producer(&mut coordinator);
        let mut bytes = Vec::new();
        version_prefixed::encode(&value, 1, &mut bytes).unwrap();
        coordinator.log[0].value = Some(bytes.into());
        coordinator.restart();
        assert_eq!(new_producer(&mut coordinator), Producer { id: 1000, epoch });
    }
}

#[test]
fn a_superseded_producer_is_fenced_after_any_number_of_renewals() {
    for protocol in [Protocol::V1, Protocol::V2] {
        let mut coordinator = renewing(protocol);
        let mut zombies = Vec::new();
        for _ in 0..5 {
            let producer = new_producer(&mut coordinator);
            commit(&mut coordinator, producer, protocol);
            for _ in 0..2 {
                for zombie in &zombies {
                    assert_fenced(&mut coordinator, *zombie);
                }
                coordinator.restart();
            }
            zombies.push(producer);
        }
    }
}

#[test]
fn old_producer_id_is_fenced_even_with_the_new_ids_previous_epoch() {
    let mut coordinator = renewing(Protocol::V2);
    let zombie = new_producer(&mut coordinator);
    coordinator.restart();
    let live = coordinator.init(ID, Some(zombie)).unwrap();
    assert_eq!((zombie.epoch, live.epoch), (0, 0));

    // The zombie now has both the retired producer id and the epoch before the last bump.
    commit(&mut coordinator, live, Protocol::V2);
    assert_fenced(&mut coordinator, zombie);
    assert_eq!(coordinator.end(ID, live, true, Protocol::V2), Ok(bumped(live, 1)));
}
