use kafka_wire::KafkaMessage;
use kafka_wire::messages::*;
use kafka_wire::server::*;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    ApiVersions(ApiVersionsRequest),
    Heartbeat(HeartbeatRequest),
    Fetch(Box<FetchRequest>),
}

struct Store;

impl Handle<HeartbeatRequest> for Store {
    async fn handle(&self, _: HeartbeatRequest, _: &Context) -> Reply<HeartbeatResponse> {
        Ok(Answer::now(HeartbeatResponse::default()))
    }
}

fn main() {
    let _ = Server::new::<Api, _>(Store);
}
