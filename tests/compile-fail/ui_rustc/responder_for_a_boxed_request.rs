use kafka_wire::messages::FetchRequest;
use kafka_wire::requests::Responder;

pub fn respond(request: Box<FetchRequest>, responder: Responder) {
    let _ = responder.for_request(&request);
}

fn main() {}
