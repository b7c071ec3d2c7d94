use kafka_wire::KafkaMessage;
use kafka_wire::server::*;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0", flexible = "none", response = PingResponse)]
struct PingRequest<'a> {
    name: &'a str,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0", flexible = "none")]
struct PingResponse;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api<'a> {
    Ping(PingRequest<'a>),
}

struct Store;

impl<'a> Handle<PingRequest<'a>> for Store {
    async fn handle(&self, _: PingRequest<'a>, _: &Context) -> Reply<PingResponse> {
        Ok(Answer::now(PingResponse::default()))
    }
}

fn main() {
    let _ = Server::new::<Api, _>(Store);
}
