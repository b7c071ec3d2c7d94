use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(versions = "1+")]
pub struct Endpoint {
    pub port: u16,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
pub struct Broker {
    pub endpoints: Vec<Endpoint>,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "2-3", flexible = "2+")]
pub struct HeadersBelongInTheFrame {
    pub some_versions_shared: kafka_wire::RequestHeader,
    pub no_version_shared: Option<kafka_wire::ResponseHeader>,
}

#[derive(KafkaMessage)]
#[kafka(versions = "1+")]
pub struct RequestHeader {
    pub key: String,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
pub struct UnrelatedStructNamedLikeAHeader {
    pub headers: Vec<RequestHeader>,
}

fn main() {}
