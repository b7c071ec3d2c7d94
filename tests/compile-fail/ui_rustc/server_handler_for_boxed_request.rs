use kafka_wire::KafkaMessage;
use kafka_wire::messages::*;
use kafka_wire::server::*;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Heartbeat(Box<HeartbeatRequest>),
}

struct Store;

impl Handle<Box<HeartbeatRequest>> for Store {
    async fn handle(&self, _: Box<HeartbeatRequest>, _: &Context) -> Reply<HeartbeatResponse> {
        Ok(Answer::now(HeartbeatResponse::default()))
    }
}

fn main() {
    let _ = Server::new::<Api, _>(Store);
}
