use kafka_wire::Request;
use kafka_wire::messages::{FetchResponse, MetadataRequest};

fn main() {
    let _: <MetadataRequest as Request>::Response = FetchResponse::default();
}
