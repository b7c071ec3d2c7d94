use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 52, versions = "0", flexible = "0+", response = "VoteRequest")]
pub struct PollRequest;

fn main() {}
