//! Tests that a changed password or a deleted user no longer gives access.

use kafka_broker::{Broker, ErrorKind, MemoryStore, Store};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::AlterUserScramCredentialsRequest;
use kafka_wire::messages::alter_user_scram_credentials::{
    ScramCredentialDeletion, ScramCredentialUpsertion,
};
use kafka_wire::sasl::Credentials;
use kafka_wire::sasl::ScramHash::{self, Sha256, Sha512};
use tokio::time::sleep;

use crate::support::*;

mod connections;
mod stored;

const BOTH: [ScramHash; 2] = [Sha256, Sha512];

/// A broker that takes a metadata snapshot every few changes. Its clock is ahead of the fixtures.
async fn open(store: impl Store, seed: u64) -> Broker {
    Broker::open(store, Clock::new().set_to(1_900_000_000_000).config(seed, 400)).await.unwrap()
}

/// Moves every record of the metadata log into a snapshot, and shuts the broker down.
async fn snapshot_and_shut_down(broker: Broker) {
    let mut client = Client::of(&broker.server());
    for number in 0..60 {
        client.send(&set_config((4, ""), "log.retention.bytes", &number.to_string()), 1).await;
        sleep(SECOND).await;
    }
    shut_down(broker).await;
}

async fn alter(broker: &Broker, request: AlterUserScramCredentialsRequest) {
    let response = Client::of(&broker.server()).send(&request, 0).await;
    assert_eq!(response.results[0].error_code, E::NONE);
}

/// Sets a credential as a client does, with a key that matches no password.
async fn set(broker: &Broker, name: &str, hash: ScramHash) {
    let upsertions = vec![ScramCredentialUpsertion {
        name: name.into(),
        mechanism: hash.number(),
        iterations: 4096,
        salt: vec![1; 8].into(),
        salted_password: vec![2; 32].into(),
        ..Default::default()
    }];
    alter(broker, AlterUserScramCredentialsRequest { upsertions, ..Default::default() }).await;
}

fn deletion(name: &str, hash: ScramHash) -> AlterUserScramCredentialsRequest {
    let mechanism = hash.number();
    let deletion = ScramCredentialDeletion { name: name.into(), mechanism, ..Default::default() };
    AlterUserScramCredentialsRequest { deletions: vec![deletion], ..Default::default() }
}

fn hashes(broker: &Broker, name: &str) -> Vec<ScramHash> {
    BOTH.into_iter().filter(|hash| broker.scram(name, *hash).is_some()).collect()
}

#[tokio::test(start_paused = true)]
async fn rejects_an_empty_name_or_password() {
    let broker = open(MemoryStore::new(), 1).await;
    for (name, password) in [("admin", ""), ("", "secret")] {
        let set = broker.set_user(name, password).await;
        for result in [set, broker.create_first_user(name, password).await] {
            assert_eq!(result.unwrap_err().kind(), ErrorKind::Refused(E::UNACCEPTABLE_CREDENTIAL));
        }
    }
    assert!(!broker.has_users());
}

#[tokio::test(start_paused = true)]
async fn password_change_deletes_the_other_derived_credential_but_not_a_clients() {
    for (changed, other) in [(Sha256, Sha512), (Sha512, Sha256)] {
        let store = MemoryStore::new();
        let broker = open(store.clone(), 1).await;
        broker.set_user("admin", "old").await.unwrap();
        snapshot_and_shut_down(broker).await;

        let broker = open(store.clone(), 2).await;
        set(&broker, "admin", changed).await;
        assert_eq!(hashes(&broker, "admin"), [changed]);
        set(&broker, "admin", other).await;
        shut_down(broker).await;

        let broker = open(store, 3).await;
        set(&broker, "admin", changed).await;
        assert_eq!(hashes(&broker, "admin"), BOTH);
    }
}

#[tokio::test(start_paused = true)]
async fn deletion_removes_the_other_derived_credential_but_not_a_clients() {
    for (deleted, other) in [(Sha256, Sha512), (Sha512, Sha256)] {
        let broker = open(MemoryStore::new(), 1).await;
        broker.set_user("admin", "old").await.unwrap();
        alter(&broker, deletion("admin", deleted)).await;
        assert_eq!(hashes(&broker, "admin"), []);

        for hash in BOTH {
            set(&broker, "admin", hash).await;
        }
        alter(&broker, deletion("admin", deleted)).await;
        assert_eq!(hashes(&broker, "admin"), [other]);
    }
}

#[tokio::test(start_paused = true)]
async fn deleted_first_user_stays_deleted_even_as_the_last_user() {
    let store = MemoryStore::new();
    let broker = open(store.clone(), 1).await;
    // An application may add its own users first.
    set(&broker, "service", Sha256).await;
    broker.create_first_user("admin", "first").await.unwrap();
    for name in ["service", "admin"] {
        alter(&broker, deletion(name, Sha256)).await;
    }
    snapshot_and_shut_down(broker).await;

    let broker = open(store, 2).await;
    broker.create_first_user("admin", "first").await.unwrap();
    assert!(!broker.has_users());
    broker.set_user("admin", "recovered").await.unwrap();
    assert_eq!(hashes(&broker, "admin"), BOTH);
}
