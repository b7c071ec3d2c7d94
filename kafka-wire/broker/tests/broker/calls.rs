//! Tests `Broker::call`.

use std::sync::Arc;

use kafka_broker::{Authorizer, Broker, Caller, ErrorKind, MemoryStore, Operation, Target};
use kafka_wire::messages::*;
use kafka_wire::server::{Answer, Context, Handle, Refused, Reply};
use kafka_wire::{ErrorCode as E, KafkaMessage};
use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::events::{assert_logged, lines};
use crate::probe::{Broken, Probe};
use crate::quotas::with_quota;
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
/// One batch of this size exceeds the burst allowance of a quota.
const LARGE: usize = 200_000;

/// Deletes the topic `orders`, or writes a large record to it.
#[derive(Debug, KafkaMessage)]
#[kafka(request, api_key = 30000, versions = "0", flexible = "0+", response = ActResponse)]
struct ActRequest {
    deletes: bool,
}

#[derive(Debug, KafkaMessage)]
#[kafka(response, api_key = 30000, versions = "0", flexible = "0+")]
struct ActResponse {
    error_code: E,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum PrivateApi {
    Act(ActRequest),
}

struct Private(Broker);

impl Handle<ActRequest> for Private {
    async fn handle(&self, request: ActRequest, context: &Context) -> Reply<ActResponse> {
        let caller = Caller::Client(context);
        let error_code = if request.deletes {
            self.0.call(caller, delete_topic("orders"), 5).await.unwrap().responses[0].error_code
        } else {
            produced(self.0.call(caller, large_record(), 12).await.unwrap()).error_code
        };
        Ok(Answer::now(ActResponse { error_code }))
    }
}

struct NeverAsked;

impl Authorizer for NeverAsked {
    fn allows(&self, _: &Context, _: Operation, _: Target<'_>) -> bool {
        panic!("the host needs no permission")
    }
}

fn large_record() -> ProduceRequest {
    produce(FIRST, NO_PRODUCER_ID, None, 0, &[vec![0; LARGE]])
}

async fn act(broker: &Broker, deletes: bool) -> E {
    let server = broker.server().with_apis::<PrivateApi, _>(Arc::new(Private(broker.clone())));
    Client::of(&server).send(&ActRequest { deletes }, 0).await.error_code
}

#[tokio::test(start_paused = true)]
async fn host_needs_no_permission_and_is_not_named_in_the_audit_log() {
    for config in [config().set("authorizer.class.name", "a"), config().with_authorizer(NeverAsked)]
    {
        let broker = with_orders(MemoryStore::new(), config).await;
        lines();
        broker.call(Caller::Host, add_partitions("orders", 3), 3).await.unwrap();
        assert_eq!(lines(), [r#"INFO added partitions to a topic topic="orders" partitions=3"#]);

        let written = produced(broker.call(Caller::Host, large_record(), 12).await.unwrap());
        assert_eq!(written.error_code, E::NONE);
        let read = fetched(broker.call(Caller::Host, fetch(FIRST, 0, false), 12).await.unwrap());
        assert_eq!(record_offsets(&read), [0]);

        broker.call(Caller::Host, delete_topic("orders"), 5).await.unwrap();
        assert_eq!(broker.topics().await.unwrap(), []);
    }
}

#[tokio::test(start_paused = true)]
async fn clients_permissions_apply_and_the_audit_log_names_it() {
    let broker = with_orders(MemoryStore::new(), config().set("authorizer.class.name", "a")).await;
    // A call by the host grants nothing to clients.
    broker.call(Caller::Host, metadata("orders"), 12).await.unwrap();
    lines();
    assert_eq!(act(&broker, true).await, E::TOPIC_AUTHORIZATION_FAILED);
    assert_logged(&[r#"INFO denied a request principal="User:ANONYMOUS"…api=DeleteTopics"#]);

    let broker = with_orders(MemoryStore::new(), with_acls(config())).await;
    lines();
    assert_eq!(act(&broker, true).await, E::NONE);
    assert_logged(&[r#"INFO deleted a topic…by="User:ANONYMOUS" peer=127.0.0.1:1"#]);
}

#[tokio::test(start_paused = true)]
async fn quota_delays_a_client_but_not_the_host() {
    let broker = with_quota("producer_byte_rate", 1).await;
    let start = Instant::now();
    let response = broker.call(Caller::Host, large_record(), 12).await.unwrap();
    assert_eq!(response.throttle_time_ms, 0);
    assert!(start.elapsed() < SECOND);

    assert_eq!(act(&broker, false).await, E::NONE);
    assert!(start.elapsed() > SECOND);
}

#[tokio::test(start_paused = true)]
async fn hosts_share_session_outlives_a_call() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    broker.call(Caller::Host, share_join("workers", "host", "orders"), 1).await.unwrap();
    for share_session_epoch in [0, 1] {
        let request = ShareFetchRequest {
            group_id: Some("workers".into()),
            member_id: Some("host".into()),
            share_session_epoch,
            ..Default::default()
        };
        assert_eq!(broker.call(Caller::Host, request, 1).await.unwrap().error_code, E::NONE);
    }
}

#[tokio::test(start_paused = true)]
async fn rejects_a_request_that_a_connection_could_not_send() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    let code = |error: kafka_broker::Error| match error.kind() {
        ErrorKind::Refused(code) => code,
        _ => panic!("{error}"),
    };
    for version in [-1, 0, 99] {
        let result = broker.call(Caller::Host, list_offsets(FIRST, -1), version).await;
        assert_eq!(code(result.unwrap_err()), E::UNSUPPORTED_VERSION);
    }
    // Version 8 has a list of groups instead of `group_id`.
    let result = broker.call(Caller::Host, offset_fetch("g", FIRST), 8).await;
    assert_eq!(code(result.unwrap_err()), E::INVALID_REQUEST);
    let result = broker.call(Caller::Host, SaslHandshakeRequest::default(), 1).await;
    assert_eq!(code(result.unwrap_err()), E::ILLEGAL_SASL_STATE);

    let versions = broker.call(Caller::Host, ApiVersionsRequest::default(), 0).await.unwrap();
    assert_eq!(versions.api_keys.len(), broker.server().apis().count());

    shut_down(broker.clone()).await;
    let error = broker.call(Caller::Host, metadata("orders"), 12).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Closed);
}

/// A fork's Heartbeat, with other names and a private tag.
#[derive(Debug, KafkaMessage)]
#[kafka(request, api_key = 12, versions = "4", flexible = "4+", response = BeatResponse)]
#[kafka(private_tags)]
struct BeatRequest {
    group: String,
    generation: i32,
    member: String,
    instance: Option<String>,
    #[kafka(versions = "4+", tagged = 10_000)]
    zone: String,
}

#[derive(Debug, KafkaMessage)]
#[kafka(response, api_key = 12, versions = "4", flexible = "4+")]
struct BeatResponse {
    throttle: i32,
    outcome: E,
}

#[derive(Debug, KafkaMessage)]
#[kafka(request, api_key = 12, versions = "4", flexible = "4+", response = BeatResponse)]
struct ShortBeatRequest {
    group: String,
}

#[tokio::test(start_paused = true)]
async fn accepts_a_custom_struct_with_kafkas_layout() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    let beat =
        |group: &str| BeatRequest { group: group.into(), zone: "a".into(), ..Default::default() };
    for (group, code) in [("billing", E::UNKNOWN_MEMBER_ID), ("", E::INVALID_GROUP_ID)] {
        assert_eq!(broker.call(Caller::Host, beat(group), 4).await.unwrap().outcome, code);
    }

    let error = broker.call(Caller::Host, ShortBeatRequest::default(), 4).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Refused(E::INVALID_REQUEST));
    assert!(error.to_string().contains("the layout of Kafka's HeartbeatRequest"), "{error}");
    let error = broker.call(Caller::Host, ActRequest::default(), 0).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Refused(E::UNSUPPORTED_VERSION));
}

#[tokio::test(start_paused = true)]
async fn handlers_error_conversion_keeps_only_the_code() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    let append = async |topic| Ok::<_, Refused>(broker.append(topic, 0, &[value("a")]).await?);

    assert_eq!(append("audit").await, Err(E::UNKNOWN_TOPIC_OR_PARTITION.into()));
    probe.dials().broken = Some(("-0", Broken::Fails));
    assert_eq!(append("orders").await, Err(E::KAFKA_STORAGE_ERROR.into()));
    shut_down(broker.clone()).await;
    assert_eq!(append("orders").await, Err(E::NOT_LEADER_OR_FOLLOWER.into()));
}

#[tokio::test(start_paused = true)]
async fn call_in_a_handler_does_not_let_the_next_request_start() {
    struct Exclusive(Private, Mutex<()>);

    impl Handle<ActRequest> for Exclusive {
        async fn handle(&self, request: ActRequest, context: &Context) -> Reply<ActResponse> {
            let _running = self.1.try_lock().map_err(|_| E::INVALID_REQUEST)?;
            self.0.handle(request, context).await
        }
    }

    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    probe.dials().delay = SECOND / 10;
    let handler = Exclusive(Private(broker.clone()), Mutex::new(()));
    let mut client = Client::of(&broker.server().with_apis::<PrivateApi, _>(Arc::new(handler)));
    for _ in 0..2 {
        client.queue(&ActRequest { deletes: false }, 0);
    }
    for _ in 0..2 {
        assert_eq!(client.receive::<ActRequest>(0).await.unwrap().error_code, E::NONE);
    }
}
