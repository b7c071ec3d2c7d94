use kafka_wire::KafkaMessage;
use kafka_wire::messages::*;
use kafka_wire::server::*;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Heartbeat(HeartbeatRequest),
}

struct Store(std::sync::Mutex<i32>);

impl Handle<HeartbeatRequest> for Store {
    async fn handle(&self, _: HeartbeatRequest, context: &Context) -> Reply<HeartbeatResponse> {
        let guard = self.0.lock().unwrap();
        context.closed().await;
        Ok(Answer::now(HeartbeatResponse { throttle_time_ms: *guard, ..Default::default() }))
    }
}

fn main() {
    let _ = Server::new::<Api, _>(Store(0.into()));
}
