//! Tests enums that include other enums, with and without a server.

use std::sync::Arc;

use bytes::Bytes;
use kafka_wire::messages::{
    ApiVersionsRequest, HeartbeatRequest, HeartbeatResponse, ListGroupsRequest, ListGroupsResponse,
    ProduceRequest,
};
use kafka_wire::requests::Requests;
use kafka_wire::server::{Context, Handle, Include, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage};

use crate::support::{Api, Worker, connect, frame, server, work};

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Middle {
    #[kafka(versions = "2-3")]
    Heartbeat(HeartbeatRequest),
    Inner(Box<Api>),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Outer {
    ApiVersions(ApiVersionsRequest),
    Middle(Middle),
    ListGroups(ListGroupsRequest),
}

#[derive(Default)]
struct Broker {
    worker: Worker,
}

impl Include<Middle> for Broker {
    type Handler = Self;

    fn handler(&self) -> &Self {
        self
    }
}

impl Include<Api> for Broker {
    type Handler = Worker;

    fn handler(&self) -> &Worker {
        &self.worker
    }
}

impl Handle<HeartbeatRequest> for Broker {
    async fn handle(&self, _: HeartbeatRequest, _: &Context) -> Reply<HeartbeatResponse> {
        Err(ErrorCode::REBALANCE_IN_PROGRESS.into())
    }
}

impl Handle<ListGroupsRequest> for Broker {
    async fn handle(&self, _: ListGroupsRequest, _: &Context) -> Reply<ListGroupsResponse> {
        Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS.into())
    }
}

#[test]
fn request_enum_lists_and_decodes_the_apis_of_nested_enums() {
    let apis: Vec<_> =
        Outer::APIS.iter().map(|api| format!("{}: {}", api.api_key.0, api.versions)).collect();
    assert_eq!(apis, ["18: 0-5", "12: 2-3", "1000: 0-1", "0: 3-13", "16: 0-5"]);
    let decode = |frame: Vec<u8>| Outer::from_frame(&Bytes::from(frame)).map(|it| it.request);
    let request = decode(frame(0, &ProduceRequest { acks: 1, ..Default::default() }, 9));
    let Ok(Outer::Middle(Middle::Inner(inner))) = request else { panic!("another variant") };
    assert!(matches!(*inner, Api::Produce(produce) if produce.acks == 1));
    assert!(matches!(decode(frame(0, &ListGroupsRequest::default(), 5)), Ok(Outer::ListGroups(_))));
    assert!(decode(frame(0, &HeartbeatRequest::default(), 4)).is_err());
}

#[tokio::test]
async fn each_request_reaches_the_handler_of_its_enum() {
    let broker = Arc::new(Broker::default());
    let (mut client, _) = connect(&Server::from_arc::<Outer, _>(Arc::clone(&broker)));
    assert!(client.call(work("", 0)).await.is_some());
    assert_eq!(broker.worker.started(), 1);
    client.write(&frame(0, &HeartbeatRequest::default(), 3)).await;
    assert_eq!(client.read::<HeartbeatResponse>(3).await.unwrap().1.error_code, ErrorCode(27));
    client.write(&frame(0, &ListGroupsRequest::default(), 5)).await;
    assert_eq!(client.read::<ListGroupsResponse>(5).await.unwrap().1.error_code, ErrorCode(14));
}

#[tokio::test]
async fn with_apis_replaces_the_earlier_handlers_of_the_same_apis() {
    let ((server, worker), broker) = (server(), Arc::new(Broker::default()));
    let server = server.with_apis::<Middle, _>(Arc::clone(&broker));
    assert_eq!(server.apis().map(|api| api.api_key.0).collect::<Vec<_>>(), [0, 12, 18, 1000]);
    connect(&server).0.call(work("", 0)).await.unwrap();
    assert_eq!((worker.started(), broker.worker.started()), (0, 1));
}
