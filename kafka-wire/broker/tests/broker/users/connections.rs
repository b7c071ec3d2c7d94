//! Tests that deleting a user closes its connections.

use kafka_broker::__testing::add_node;
use kafka_broker::{Broker, Config, MemoryStore};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::*;
use kafka_wire::sasl::ScramHash::{Sha256, Sha512};
use kafka_wire::sasl::{ClientMechanism, Login, PasswordMechanism, Passwords};
use tokio::time::{sleep, timeout};

use super::{alter, deletion, hashes, set};
use crate::support::*;

async fn with_users(config: Config, names: &[&str]) -> Broker {
    let broker = with_orders(MemoryStore::new(), config).await;
    for name in names {
        broker.set_user(name, "secret").await.unwrap();
    }
    broker
}

/// Starts a SCRAM exchange, and returns the request that completes it.
async fn begin_login(broker: &Broker, name: &str) -> (Client, SaslAuthenticateRequest) {
    let mut client = Client::of(&broker.server().with_sasl(Passwords::new(broker.clone())));
    let mut login = Login::new(PasswordMechanism::SCRAM_SHA_256, name, "secret");
    client.send(&SaslHandshakeRequest { mechanism: login.name().into() }, 1).await;

    let mut step = |token: Option<&[u8]>| SaslAuthenticateRequest {
        auth_bytes: login.step(token).unwrap().unwrap().into(),
        ..Default::default()
    };
    let challenge = client.send(&step(None), 2).await;
    (client, step(Some(challenge.auth_bytes.expose())))
}

async fn log_in(broker: &Broker, name: &str) -> Client {
    let (mut client, proof) = begin_login(broker, name).await;
    assert_eq!(client.send(&proof, 2).await.error_code, E::NONE);
    client
}

async fn is_served(client: &mut Client) -> bool {
    client.queue(&metadata("orders"), 12);
    client.receive::<MetadataRequest>(12).await.is_some()
}

#[tokio::test(start_paused = true)]
async fn deleting_the_last_credential_closes_idle_and_polling_connections() {
    let broker = with_users(config(), &["leaver", "other"]).await;
    let (mut idle, mut polling) =
        (log_in(&broker, "leaver").await, log_in(&broker, "leaver").await);
    let mut other = log_in(&broker, "other").await;
    for (name, hash) in [("leaver", Sha256), ("leaver", Sha512), ("other", Sha512)] {
        set(&broker, name, hash).await;
    }
    alter(&broker, deletion("leaver", Sha256)).await;
    assert!(is_served(&mut idle).await);

    let poll = FetchRequest { max_wait_ms: 30_000, min_bytes: 1, ..fetch(("orders", 0), 0, false) };
    let delete = async {
        sleep(SECOND).await;
        alter(&broker, deletion("leaver", Sha512)).await;
        broker.append("orders", 0, &[value("after")]).await.unwrap();
    };
    let (polled, ()) = tokio::join!(polling.fetch(&poll), delete);
    assert_eq!(record_offsets(&polled), [0; 0]);
    for client in [&mut idle, &mut polling] {
        assert!(timeout(SECOND, client.receive::<MetadataRequest>(12)).await.unwrap().is_none());
    }
    assert!(is_served(&mut other).await);

    broker.set_user("leaver", "secret").await.unwrap();
    assert!(is_served(&mut log_in(&broker, "leaver").await).await);
}

#[tokio::test(start_paused = true)]
async fn user_who_deletes_itself_gets_the_response() {
    let broker = with_users(config(), &["admin"]).await;
    let mut client = log_in(&broker, "admin").await;
    assert_eq!(client.send(&deletion("admin", Sha256), 0).await.results[0].error_code, E::NONE);
    assert_eq!(hashes(&broker, "admin"), []);
    assert!(!is_served(&mut client).await);
}

#[tokio::test(start_paused = true)]
async fn user_who_drops_an_unused_mechanism_keeps_the_other_until_the_password_changes() {
    let broker = with_users(config(), &["admin"]).await;
    let mut client = log_in(&broker, "admin").await;
    assert_eq!(client.send(&deletion("admin", Sha512), 0).await.results[0].error_code, E::NONE);
    assert!(is_served(&mut client).await && is_served(&mut log_in(&broker, "admin").await).await);

    set(&broker, "admin", Sha512).await;
    assert_eq!(hashes(&broker, "admin"), [Sha512]);
}

#[tokio::test(start_paused = true)]
async fn exchange_that_spans_the_deletion_gives_no_access() {
    let broker = with_users(config(), &["leaver"]).await;
    let (mut client, proof) = begin_login(&broker, "leaver").await;
    alter(&broker, deletion("leaver", Sha512)).await;
    client.queue(&proof, 2);
    client.queue(&metadata("orders"), 12);
    client.receive::<SaslAuthenticateRequest>(2).await;
    assert!(client.receive::<MetadataRequest>(12).await.is_none());
}

#[tokio::test(start_paused = true)]
async fn test_cluster_keeps_a_deleted_users_connections_as_kafka_does() {
    let mut config = config();
    add_node(&mut config, "localhost", 9092, Vec::new());
    let broker = with_users(config, &["leaver"]).await;
    let mut client = log_in(&broker, "leaver").await;
    alter(&broker, deletion("leaver", Sha256)).await;
    assert!(is_served(&mut client).await);
}
