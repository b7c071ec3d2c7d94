use kafka_wire::KafkaMessage;
use kafka_wire::messages::*;
use kafka_wire::server::*;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Heartbeat(HeartbeatRequest),
}

struct Store;

impl Handle<HeartbeatRequest> for Store {
    async fn handle(&self, _: HeartbeatRequest, _: &Context) -> Reply<FetchResponse> {
        Ok(Answer::now(FetchResponse::default()))
    }
}

fn main() {
    let _ = Server::new::<Api, _>(Store);
}
