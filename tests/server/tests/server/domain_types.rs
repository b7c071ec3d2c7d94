//! Tests a server whose messages have adapted fields.

use std::net::IpAddr;

use kafka_wire::server::{Context, Handle, Reply, Server};
use kafka_wire::{AsString, ErrorCode, KafkaMessage};

use crate::support::{connect, frame};

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = Joined)]
struct JoinRequest {
    #[kafka(with = AsString)]
    host: IpAddr,
    port: u16,
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = Joined)]
struct UncheckedRequest {
    host: String,
    port: u16,
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0", flexible = "none", response = Joined)]
struct TruncatedRequest {
    host: String,
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct Host(#[kafka(with = AsString)] IpAddr);

#[derive(Debug, PartialEq, KafkaMessage)]
struct Leader {
    host: Host,
    port: u16,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
struct Joined {
    #[kafka(with = AsString)]
    controller: IpAddr,
    leader: Leader,
    error_code: ErrorCode,
    error_message: Option<String>,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Join(JoinRequest),
}

struct Follower;

impl Handle<JoinRequest> for Follower {
    async fn handle(&self, _: JoinRequest, _: &Context) -> Reply<Joined> {
        Err(ErrorCode::NOT_CONTROLLER.into())
    }
}

#[tokio::test]
async fn client_decodes_an_error_response_whose_adapters_reject_the_default() {
    let (mut client, _served) = connect(&Server::new::<Api, _>(Follower));
    for version in 0..=1 {
        client.write(&frame(1, &JoinRequest::default(), version)).await;
        let (_, joined) = client.read::<Joined>(version).await.expect("a response");
        assert_eq!(joined, Joined { error_code: ErrorCode::NOT_CONTROLLER, ..Joined::default() });
    }
}

#[tokio::test]
async fn rejected_value_gets_invalid_request_unless_the_request_is_malformed() {
    let (mut client, _served) = connect(&Server::new::<Api, _>(Follower));
    for version in 0..=1 {
        client
            .write(&frame(1, &UncheckedRequest { host: "me".to_owned(), port: 1 }, version))
            .await;
        let (_, joined) = client.read::<Joined>(version).await.expect("a response");
        assert_eq!(joined.error_code, ErrorCode::INVALID_REQUEST);
        let message = joined.error_message.expect("a message");
        assert!(message.starts_with("JoinRequest.host: text is not an IP address"), "{message}");
    }

    client.write(&frame(1, &TruncatedRequest { host: "me".to_owned() }, 0)).await;
    assert!(client.frame().await.is_none());
}
