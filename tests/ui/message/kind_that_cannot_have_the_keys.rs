use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 12, versions = "0-3", flexible = "2+")]
struct HeartbeatResponse;

#[derive(KafkaMessage)]
#[kafka(data, api_key = 12, versions = "0-3", flexible = "2+")]
struct HeartbeatRequest;

#[derive(KafkaMessage)]
#[kafka(coordinator_key, api_key = 3, versions = "0-3", flexible = "2+")]
struct GroupValue;

#[derive(KafkaMessage)]
#[kafka(coordinator_key, api_key = 3, versions = "0", flexible = "0-1")]
struct GroupKey;

#[derive(KafkaMessage)]
#[kafka(versions = "0-3", flexible = "2+")]
struct PingResponse;

fn main() {}
