use kafka_wire::KafkaMessage;
use kafka_wire::server::*;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0", flexible = "none")]
struct PingRequest;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0", flexible = "none")]
struct PingResponse;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Ping(PingRequest),
}

struct Store;

impl Handle<PingRequest> for Store {
    async fn handle(&self, _: PingRequest, _: &Context) -> Reply<PingResponse> {
        Ok(Answer::now(PingResponse::default()))
    }
}

fn main() {
    let _ = Server::new::<Api, _>(Store);
}
