//! Tests `docs/brokers.md`: each of its blocks of Rust is a part of a file that is compiled and run.

use std::collections::BTreeMap;
use std::fs;
use std::net::SocketAddr;
use std::path::Path;

use kafka_wire::messages::ProduceRequest;
use kafka_wire::sasl::{Login, PasswordMechanism, Passwords, Users};
use kafka_wire::server::{Answer, Call, Context, Handle, Hook, Outcome, Reply, Server};
use kafka_wire::tokio::Client;
use kafka_wire::{ErrorCode, KafkaMessage, KafkaString, Records};
use tokio::net::TcpListener;
use tokio::sync::watch;

use crate::support::{Worker, stream};

const SOURCES: [&str; 4] = [
    "kafka-wire/coordinator/tests/coordinator/groups/guide.rs",
    "examples/small_broker/src/main.rs",
    "tests/server/tests/server/guide.rs",
    "tests/server/tests/server/tls.rs",
];

#[test]
fn all_code_of_the_guide_is_compiled() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let read = |path: &str| fs::read_to_string(root.join(path)).unwrap();
    let lines = |text: &str| text.lines().map(str::trim).collect::<Vec<_>>().join("\n");
    let (page, sources) = (read("docs/brokers.md"), lines(&SOURCES.map(read).concat()));
    let blocks = page.split("```rust\n").skip(1).map(|rest| rest.split_once("```").unwrap().0);
    let parts: Vec<_> = blocks.flat_map(|block| block.split("\n\n")).map(lines).collect();
    assert!(parts.len() > 10);
    for part in parts {
        assert!(sources.contains(&part), "not in any source:\n{part}");
    }
}

/// Stands in for the enum and the state of `examples/small_broker`.
#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    BatchCount(BatchCountRequest),
}

struct Broker(
    watch::Sender<BTreeMap<KafkaString, BTreeMap<i64, Records>>>,
    #[expect(dead_code)] SocketAddr,
);

#[expect(dead_code, reason = "it needs a fixed port and a signal")]
#[tokio::main]
async fn main() -> std::io::Result<()> {
    let listener = TcpListener::bind("127.0.0.1:9092").await?;
    let broker = Broker(watch::Sender::default(), listener.local_addr()?);
    let shutdown = async { _ = tokio::signal::ctrl_c().await };
    Server::new::<Api, _>(broker).serve(listener, shutdown).await;
    Ok(())
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 30000, versions = "0", flexible = "0+", response = BatchCountResponse)]
struct BatchCountRequest {
    topic: KafkaString,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 30000, versions = "0", flexible = "0+")]
struct BatchCountResponse {
    error_code: ErrorCode,
    batches: i64,
}

impl Handle<BatchCountRequest> for Broker {
    async fn handle(&self, request: BatchCountRequest, _: &Context) -> Reply<BatchCountResponse> {
        let topics = self.0.borrow();
        let log = topics.get(&request.topic).ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)?;
        let batches = log.len().try_into().unwrap_or(i64::MAX);
        Ok(Answer::now(BatchCountResponse { batches, ..Default::default() }))
    }
}

struct OnlyAliceWrites;

impl Hook for OnlyAliceWrites {
    async fn around(&self, call: Call<'_>, context: &Context) -> Outcome {
        if call.request::<ProduceRequest>().is_some() && context.principal() != Some("alice") {
            return Outcome::refuse(ErrorCode::TOPIC_AUTHORIZATION_FAILED);
        }
        call.run().await
    }
}

#[tokio::test]
async fn users_log_in_with_scram_and_call_the_own_api() {
    let topics = BTreeMap::from([("a".into(), BTreeMap::from([(0, Records::default())]))]);
    let broker = Broker(watch::Sender::new(topics), ([127, 0, 0, 1], 0).into());
    let users = Users::new().with("alice", "secret").with("bob", "hunter2");
    let server = Server::new::<Api, _>(broker).with_sasl(Passwords::new(users));
    let worker = std::sync::Arc::<Worker>::default();
    let server =
        server.with_hook(OnlyAliceWrites).with_apis::<crate::support::Api, _>(worker.clone());
    for (user, password) in [("alice", "secret"), ("bob", "hunter2")] {
        let mut client = Client::new(stream(&server).0, None);
        client
            .authenticate(Login::new(PasswordMechanism::SCRAM_SHA_256, user, password))
            .await
            .unwrap();
        for (topic, expected) in [("a", (0, 1)), ("b", (3, 0))] {
            let response = client.send(&BatchCountRequest { topic: topic.into() }).await.unwrap();
            assert_eq!((response.error_code.0, response.batches), expected);
        }
        client.send(&ProduceRequest { acks: 1, ..Default::default() }).await.unwrap();
        assert_eq!(worker.started(), 1);
    }
}
