//! Tests that a client cannot bypass request rejection, topic renaming or address hiding.

use std::io;

use bytes::Bytes;
use kafka_wire::frame::{RequestFrame, ResponseFrame, encode_request, encode_response};
use kafka_wire::messages::metadata::{
    MetadataRequestTopic, MetadataResponseBroker, MetadataResponseTopic,
};
use kafka_wire::messages::streams_group_heartbeat::{Subtopology, Topology};
use kafka_wire::messages::{
    ApiVersionsResponse, ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse,
    CreateTopicsRequest, CreateTopicsResponse, DeleteTopicsRequest, DeleteTopicsResponse,
    DescribeQuorumRequest, EnvelopeRequest, EnvelopeResponse, MetadataRequest, MetadataResponse,
    SaslHandshakeRequest, SaslHandshakeResponse, StreamsGroupHeartbeatRequest,
    StreamsGroupHeartbeatResponse, api_versions, create_topics,
};
use kafka_wire::tokio::Connection;
use kafka_wire::{
    ApiKey, Codec, DecodeOptions, ErrorCode, Reader, Request, RequestHeader, Response,
    ResponseHeader,
};
use tokio::net::{TcpListener, TcpStream};

use crate::proxy::brokers::{Brokers, Proxy};

/// One end of a connection through the proxy, whose frames the test writes.
pub(crate) struct End(Connection<TcpStream>);

impl End {
    pub(crate) async fn send(&mut self, frame: &[u8]) {
        self.0.out.put_bytes(&Bytes::copy_from_slice(frame));
        self.0.flush().await.expect("sent");
    }

    /// The next frame; `None` if the proxy has closed the connection.
    pub(crate) async fn next(&mut self) -> Option<Bytes> {
        self.0.next_frame().await.ok().flatten()
    }

    pub(crate) async fn response<M: Response + for<'de> Codec<'de>>(&mut self, version: i16) -> M {
        let frame = self.next().await.expect("a response");
        let frame = ResponseFrame::from_bytes(&frame, M::API_KEY, version).expect("a header");
        frame.message().expect("a message")
    }
}

/// Starts a proxy. Returns it with the client's and the broker's end of a connection.
pub(crate) async fn connect(arguments: &[&str]) -> io::Result<(Proxy, End, End)> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let proxy = Proxy::start(&listener.local_addr()?.to_string(), arguments);
    let end = |stream| End(Connection::new(stream, DecodeOptions::new()));
    let client = end(TcpStream::connect(&proxy.address).await?);
    Ok((proxy, client, end(listener.accept().await?.0)))
}

pub(crate) fn request<M: Request + for<'de> Codec<'de>>(message: &M, version: i16) -> Vec<u8> {
    let header = RequestHeader {
        request_api_key: M::API_KEY,
        request_api_version: version,
        ..Default::default()
    };
    let mut bytes = Vec::new();
    encode_request(&header, message, &mut bytes).expect("a frame");
    bytes
}

pub(crate) fn response<M: Response + for<'de> Codec<'de>>(message: &M, version: i16) -> Vec<u8> {
    let mut bytes = Vec::new();
    encode_response(&ResponseHeader::default(), message, version, &mut bytes).expect("a frame");
    bytes
}

/// Passes a request to the broker and its answer back. Returns the request as it arrived.
pub(crate) async fn exchange(
    client: &mut End,
    broker: &mut End,
    request: &[u8],
    reply: &[u8],
) -> Bytes {
    client.send(request).await;
    let arrived = broker.next().await.expect("a request");
    broker.send(reply).await;
    arrived
}

pub(crate) async fn shake_hands(client: &mut End, broker: &mut End, error_code: ErrorCode) {
    let reply = response(&SaslHandshakeResponse { error_code, mechanisms: Vec::new() }, 0);
    exchange(client, broker, &request(&SaslHandshakeRequest::default(), 0), &reply).await;
    client.next().await.expect("a response");
}

fn metadata(topics: &[(&str, ErrorCode)]) -> MetadataResponse {
    let topic = |&(name, error_code): &(&str, _)| MetadataResponseTopic {
        name: Some(name.into()),
        error_code,
        ..Default::default()
    };
    let broker =
        MetadataResponseBroker { host: "inside.example".into(), port: 9092, ..Default::default() };
    let topics = topics.iter().map(topic).collect();
    MetadataResponse { brokers: vec![broker], topics, ..Default::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn blocked_enveloped_request_gets_an_enveloped_error() -> io::Result<()> {
    let (proxy, mut client, mut broker) = connect(&["--refuse=DeleteTopics=44"]).await?;
    let delete = DeleteTopicsRequest { topic_names: vec!["t".into()], ..Default::default() };
    let request_data = Bytes::from(request(&delete, 1)).slice(4..).into();
    client.send(&request(&EnvelopeRequest { request_data, ..Default::default() }, 0)).await;
    let envelope: EnvelopeResponse = client.response(0).await;
    let data = envelope.response_data.expect("a response inside").into_exposed();
    let mut reader = Reader::shared(&data, &DecodeOptions::new());
    let inside = ResponseFrame::read(&mut reader, ApiKey::DELETE_TOPICS, 1).expect("a header");
    let results = inside.message::<DeleteTopicsResponse>().expect("a message").responses;
    assert!(results.iter().map(|result| result.error_code).eq([ErrorCode::POLICY_VIOLATION]));
    drop((client, proxy));
    assert_eq!(broker.next().await, None);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn blocked_request_cannot_pass_as_a_raw_sasl_token() -> io::Result<()> {
    // DeleteTopics in version 999.
    let delete = b"\0\0\0\x0c\0\x14\x03\xe7\0\0\0\x01\xff\xff\0\0";
    for (error, tokens) in
        [(ErrorCode::ILLEGAL_SASL_STATE, 0), (ErrorCode::NONE, 0), (ErrorCode::NONE, 1)]
    {
        let (_proxy, mut client, mut broker) = connect(&["--refuse=DeleteTopics=44"]).await?;
        shake_hands(&mut client, &mut broker, error).await;
        for _ in 0..tokens {
            exchange(&mut client, &mut broker, b"\0\0\0\x0b\0alice\0pass", b"\0\0\0\0").await;
            client.next().await.expect("an answer");
        }
        client.send(delete).await;
        assert_eq!(broker.next().await, None);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn broker_hosts_are_still_rewritten_after_a_sasl_token_with_no_response() -> io::Result<()> {
    let (_proxy, mut client, mut broker) = connect(&[]).await?;
    shake_hands(&mut client, &mut broker, ErrorCode::NONE).await;
    exchange(&mut client, &mut broker, b"\0\0\0\x04\x05\x04\0\xff", b"").await;
    for _ in 0..2 {
        let request_frame = request(&MetadataRequest::default(), 1);
        exchange(&mut client, &mut broker, &request_frame, &response(&metadata(&[]), 1)).await;
        let brokers = client.response::<MetadataResponse>(1).await.brokers;
        assert!(brokers.iter().map(|broker| broker.host.as_str()).eq(["127.0.0.1"]));
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn api_versions_caps_max_versions_and_keeps_produce_min_version() -> io::Result<()> {
    let (_proxy, mut client, mut broker) = connect(&[]).await?;
    client.send(b"\0\0\0\x0b\0\x12\0\x63\0\0\0\0\xff\xff\0").await;
    let rejection: ApiVersionsResponse = client.response(0).await;
    assert_eq!(rejection.error_code, ErrorCode::UNSUPPORTED_VERSION);

    let produce = api_versions::ApiVersion { max_version: 99, ..Default::default() };
    let offered = ApiVersionsResponse { api_keys: vec![produce], ..Default::default() };
    let request_frame = b"\0\0\0\x0a\0\x12\0\0\0\0\0\0\xff\xff";
    assert_eq!(
        exchange(&mut client, &mut broker, request_frame, &response(&offered, 0)).await,
        &request_frame[..]
    );
    let apis = client.response::<ApiVersionsResponse>(0).await.api_keys;
    let ranges = apis.iter().map(|api| (api.min_version, api.max_version));
    assert!(ranges.eq([(0, ApiKey::PRODUCE.versions().max())]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn rename_topic_hides_the_upstream_name_and_the_shadowed_topic() -> io::Result<()> {
    let (_proxy, mut client, mut broker) = connect(&["--rename-topic=a=b"]).await?;
    let topic = MetadataRequestTopic { name: Some("b".into()), ..Default::default() };
    client
        .send(&request(&MetadataRequest { topics: Some(vec![topic]), ..Default::default() }, 9))
        .await;
    let arrived =
        RequestFrame::from_bytes(&broker.next().await.expect("a request")).expect("a header");
    let arrived = arrived.message::<MetadataRequest>().expect("a message").topics;
    let illegal = arrived.into_iter().flatten().find_map(|topic| topic.name).expect("a name");
    assert!(illegal.contains('#'), "{illegal}");

    let invalid = ErrorCode::INVALID_TOPIC_EXCEPTION;
    let topics =
        [("a", ErrorCode(5)), ("b", ErrorCode::NONE), (&illegal, invalid), ("c d", invalid)];
    broker.send(&response(&metadata(&topics), 9)).await;
    let topics = client.response::<MetadataResponse>(9).await.topics;
    let topics: Vec<_> =
        topics.iter().map(|topic| (topic.name.as_deref(), topic.error_code.0)).collect();
    assert_eq!(topics, [(Some("a"), 0), (Some("b"), 3), (Some("c d"), 17)]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn rename_topic_rejects_only_patterns_that_match_a_renamed_topic() -> io::Result<()> {
    let (_proxy, mut client, mut broker) = connect(&["--rename-topic=orders=eu.orders"]).await?;
    let subscribe = |pattern: &str| {
        let subscribed_topic_regex = Some(pattern.into());
        request(&ConsumerGroupHeartbeatRequest { subscribed_topic_regex, ..Default::default() }, 1)
    };
    for pattern in ["orders.*", "(^eu\\..*)", "("] {
        client.send(&subscribe(pattern)).await;
        let rejection: ConsumerGroupHeartbeatResponse = client.response(1).await;
        assert_eq!(rejection.error_code, ErrorCode::INVALID_REGULAR_EXPRESSION, "{pattern}");
    }

    let part = Subtopology { source_topic_regex: vec![".*".into()], ..Default::default() };
    let topology = Some(Topology { subtopologies: vec![part], ..Default::default() });
    client
        .send(&request(&StreamsGroupHeartbeatRequest { topology, ..Default::default() }, 0))
        .await;
    let rejection: StreamsGroupHeartbeatResponse = client.response(0).await;
    assert_eq!(rejection.error_code, ErrorCode::STREAMS_INVALID_TOPOLOGY);

    for pattern in ["payments.*", "order", ""] {
        client.send(&subscribe(pattern)).await;
        assert_eq!(broker.next().await.expect("a request"), subscribe(pattern));
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn no_controllers_removes_nodes_from_describe_quorum() -> io::Result<()> {
    let brokers = Brokers::start().await?;
    let proxy = brokers.proxy(&["--no-controllers"]);
    let quorum = proxy.client().await.send(&DescribeQuorumRequest::default()).await;
    assert_eq!(quorum.expect("a response").nodes, []);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn hides_secret_configs_in_log_and_verify_output() -> io::Result<()> {
    let config = |name: &str, value: &str| create_topics::CreatableTopicConfig {
        name: name.into(),
        value: Some(value.into()),
        ..Default::default()
    };
    let configs =
        vec![config("cleanup.policy", "shown\u{202e}"), config("sasl.jaas.config", "QQQQ")];
    let topic = create_topics::CreatableTopic { configs, ..Default::default() };
    let whole = request(&CreateTopicsRequest { topics: vec![topic], ..Default::default() }, 2);
    let (_, message) = whole.split_at(4);
    let (_, cut) = message.split_last().expect("bytes");
    let cut = [&u32::try_from(cut.len()).expect("small").to_be_bytes(), cut].concat();
    for (flag, is_shown) in [("--pass-unknown", false), ("--show-secrets", true)] {
        let (proxy, mut client, mut broker) = connect(&["--log=json", "--verify", flag]).await?;
        for request_frame in [&whole, &cut] {
            let reply = response(&CreateTopicsResponse::default(), 2);
            exchange(&mut client, &mut broker, request_frame, &reply).await;
            client.next().await.expect("a response");
        }
        let (_, out, errors) = proxy.stop();
        assert!(out.contains("shown\\u202e") && errors.contains("differs"), "{out}{errors}");
        assert_eq!((out.contains("QQQQ"), errors.contains("51515151")), (is_shown, is_shown));
    }
    Ok(())
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn disconnects_the_client_if_a_broker_listener_cannot_be_opened() -> io::Result<()> {
    let (proxy, mut client, mut broker) = connect(&[]).await?;
    let limited = std::process::Command::new("prlimit")
        .args(["--nofile=3", "--pid", &proxy.id()])
        .status()?;
    assert!(limited.success());
    let request_frame = request(&MetadataRequest::default(), 1);
    exchange(&mut client, &mut broker, &request_frame, &response(&metadata(&[]), 1)).await;
    assert_eq!(client.next().await, None);
    assert!(proxy.stop().2.contains("cannot open a listener for broker inside.example:9092"));
    Ok(())
}
