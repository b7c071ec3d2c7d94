//! Tests variants that replace an API of an included enum.

use bytes::Bytes;
use kafka_wire::frame::RequestFrame;
use kafka_wire::messages::{
    HeartbeatRequest, HeartbeatResponse, ListGroupsRequest, ListGroupsResponse,
};
use kafka_wire::requests::Requests;
use kafka_wire::server::{Context, Handle, Include, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage};

use crate::support::{connect, frame};

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Library {
    Heartbeat(HeartbeatRequest),
    ListGroups(ListGroupsRequest),
    #[kafka(fallback)]
    Other(#[expect(dead_code)] RequestFrame),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum After {
    Library(Library),
    #[kafka(replaces, versions = "2-3")]
    Heartbeat(HeartbeatRequest),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Before<T> {
    #[kafka(replaces)]
    Own(T),
    Library(Library),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Heartbeats {
    Heartbeat(HeartbeatRequest),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum ByAnEnum {
    #[kafka(replaces)]
    Heartbeats(Heartbeats),
    After(After),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Around {
    After(After),
}

/// Refuses every request with the error `CODE`, which tells who answered.
struct Rejecter<const CODE: i16>;

impl<const CODE: i16> Handle<HeartbeatRequest> for Rejecter<CODE> {
    async fn handle(&self, _: HeartbeatRequest, _: &Context) -> Reply<HeartbeatResponse> {
        Err(ErrorCode(CODE).into())
    }
}

impl<const CODE: i16> Handle<ListGroupsRequest> for Rejecter<CODE> {
    async fn handle(&self, _: ListGroupsRequest, _: &Context) -> Reply<ListGroupsResponse> {
        Err(ErrorCode(CODE).into())
    }
}

macro_rules! handlers {
    ($($included:ty => $code:literal),+) => {$(
        impl<const CODE: i16> Include<$included> for Rejecter<CODE> {
            type Handler = Rejecter<$code>;

            fn handler(&self) -> &Self::Handler {
                &Rejecter
            }
        }
    )+};
}

handlers!(Library => 14, After => 15, Heartbeats => 16);

/// Who answers Heartbeat, and who answers ListGroups.
async fn handler_codes(server: Server) -> [i16; 2] {
    let (mut client, _) = connect(&server);
    client.write(&frame(0, &HeartbeatRequest::default(), 3)).await;
    let heartbeat = client.read::<HeartbeatResponse>(3).await.unwrap().1;
    client.write(&frame(0, &ListGroupsRequest::default(), 5)).await;
    let list = client.read::<ListGroupsResponse>(5).await.unwrap().1;
    [heartbeat.error_code.0, list.error_code.0]
}

#[test]
fn api_table_lists_only_the_overriding_variant() {
    fn apis<A: Requests<'static>>() -> Vec<String> {
        A::APIS.iter().map(|api| format!("{}: {}", api.api_key.0, api.versions)).collect()
    }

    assert_eq!(apis::<After>(), ["16: 0-5", "12: 2-3"]);
    assert_eq!(apis::<Around>(), ["16: 0-5", "12: 2-3"]);
    assert_eq!(apis::<Before<HeartbeatRequest>>(), ["12: 0-4", "16: 0-5"]);
    assert_eq!(apis::<ByAnEnum>(), ["12: 0-4", "16: 0-5"]);
}

#[test]
fn frame_decodes_into_the_overriding_variant() {
    let decode = |frame: Vec<u8>| Around::from_frame(&Bytes::from(frame)).map(|it| it.request);
    let heartbeat = |version| decode(frame(0, &HeartbeatRequest::default(), version));
    assert!(matches!(heartbeat(3), Ok(Around::After(After::Heartbeat(_)))));
    // The versions that the replacement lacks do not go to the included enum.
    assert!(heartbeat(4).is_err());

    let list = decode(frame(0, &ListGroupsRequest::default(), 5));
    assert!(matches!(list, Ok(Around::After(After::Library(Library::ListGroups(_))))));
}

#[tokio::test]
async fn server_routes_to_the_overriding_handler() {
    assert_eq!(handler_codes(Server::new::<After, _>(Rejecter::<27>)).await, [27, 14]);
    assert_eq!(
        handler_codes(Server::new::<Before<HeartbeatRequest>, _>(Rejecter::<27>)).await,
        [27, 14]
    );
    assert_eq!(handler_codes(Server::new::<Around, _>(Rejecter::<27>)).await, [15, 14]);
    assert_eq!(handler_codes(Server::new::<ByAnEnum, _>(Rejecter::<27>)).await, [16, 14]);

    let server = Server::new::<After, _>(Rejecter::<27>);
    let heartbeat = server.apis().find(|api| api.api_key.0 == 12).unwrap();
    assert_eq!(heartbeat.versions.to_string(), "2-3");
}
