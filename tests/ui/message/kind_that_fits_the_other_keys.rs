use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(data, message, versions = "0-3", flexible = "2+")]
struct Ledger;

#[derive(KafkaMessage)]
#[kafka(data, metadata, api_key = 900, versions = "0-3", flexible = "2+")]
struct Entry;

#[derive(KafkaMessage)]
#[kafka(message, api_key = 900, versions = "0-3", flexible = "2+", response = PingResponse)]
struct PingRequest;

#[derive(KafkaMessage)]
#[kafka(data, response, api_key = 900, versions = "0-3", flexible = "2+")]
struct PingResponse;

fn main() {}
