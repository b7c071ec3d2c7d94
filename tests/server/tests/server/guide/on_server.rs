//! The blocks of `docs/servers.md` and `docs/coordinators.md` that add to `examples/small_broker`.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Mutex, MutexGuard};

use kafka_wire::messages::ProduceRequest;
use kafka_wire::messages::find_coordinator::*;
use kafka_wire::records::BatchIndex;
use kafka_wire::sasl::{Login, PasswordMechanism, Passwords, Users};
use kafka_wire::server::{Answer, Call, Context, Handle, Hook, Outcome, Reply, Server};
use kafka_wire::tokio::Client;
use kafka_wire::{ApiKey, ErrorCode, KafkaMessage, KafkaString};
use tokio::net::TcpListener;

use crate::support::{Worker, stream};

/// This and the next two types stand in for those of `examples/small_broker`.
#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    BatchCount(BatchCountRequest),
    FindCoordinator(FindCoordinatorRequest),
}

struct Broker {
    address: SocketAddr,
    topics: Mutex<BTreeMap<KafkaString, Partition>>,
}

struct Partition {
    index: BatchIndex,
}

impl Broker {
    fn new(address: SocketAddr) -> Self {
        let topics = BTreeMap::from([("a".into(), Partition { index: BatchIndex::new() })]);
        Self { address, topics: Mutex::new(topics) }
    }

    fn topics(&self) -> MutexGuard<'_, BTreeMap<KafkaString, Partition>> {
        self.topics.lock().unwrap()
    }
}

#[expect(dead_code, reason = "it needs a fixed port and a signal")]
#[tokio::main]
async fn main() -> std::io::Result<()> {
    let listener = TcpListener::bind("127.0.0.1:9092").await?;
    let broker = Broker::new(listener.local_addr()?);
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
        let topics = self.topics();
        let partition = topics.get(&request.topic).ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)?;
        let batches = partition.index.len().try_into().unwrap_or(i64::MAX);
        Ok(Answer::now(BatchCountResponse { batches, ..Default::default() }))
    }
}

impl Handle<FindCoordinatorRequest> for Broker {
    async fn handle(
        &self,
        request: FindCoordinatorRequest,
        context: &Context,
    ) -> Reply<FindCoordinatorResponse> {
        let mut response = FindCoordinatorResponse::default();
        for key in &request.batched(context.version()).coordinator_keys {
            response.coordinators.push(Coordinator {
                key: key.clone(),
                node_id: 0,
                host: self.address.ip().to_string().into(),
                port: self.address.port().into(),
                ..Default::default()
            });
        }
        Ok(Answer::now(response.for_version(context.version())))
    }
}

struct OnlyAliceWrites;

impl Hook for OnlyAliceWrites {
    async fn around(&self, call: Call<'_>, context: &Context) -> Outcome {
        if call.api().api_key == ApiKey::PRODUCE && context.principal() != Some("alice") {
            return Outcome::refuse(ErrorCode::TOPIC_AUTHORIZATION_FAILED);
        }
        call.run().await
    }
}

#[tokio::test]
async fn users_authenticate_with_scram_and_call_a_custom_api() {
    let broker = Broker::new(([127, 0, 0, 1], 0).into());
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
        for (topic, expected) in [("a", 0), ("b", 3)] {
            let response = client.send(&BatchCountRequest { topic: topic.into() }).await.unwrap();
            assert_eq!((response.error_code.0, response.batches), (expected, 0));
        }
        client.send(&ProduceRequest { acks: 1, ..Default::default() }).await.unwrap();
        assert_eq!(worker.started(), 1);
    }
}

#[tokio::test]
async fn find_coordinator_handler_serves_single_and_batched_versions() {
    let server = Server::new::<Api, _>(Broker::new(([127, 0, 0, 1], 9).into()));
    let mut client = Client::new(stream(&server).0, None);

    let one = FindCoordinatorRequest { key: "g".into(), ..Default::default() };
    assert_eq!(client.send_at(&one, 3).await.unwrap().port, 9);

    let coordinator_keys = vec!["g".into(), "h".into()];
    let two = FindCoordinatorRequest { coordinator_keys, ..Default::default() };
    let found = client.send_at(&two, 4).await.unwrap().coordinators;
    assert_eq!((found[1].key.as_str(), found[1].port), ("h", 9));
}
