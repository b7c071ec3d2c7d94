use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0", flexible = "0+")]
pub struct PingResponse;

#[derive(KafkaMessage)]
#[kafka(request, api_key = "901", versions = "0", flexible = "0+", response = PingResponse)]
pub struct PingRequest;

#[derive(KafkaMessage)]
#[kafka(response, api_key(902), versions = "0", flexible = "0+")]
pub struct EchoResponse(i32, i32);

#[derive(KafkaMessage)]
#[kafka(request, api_key = 903, versions = "0", flexible = "0+", response = "EchoResponse")]
pub struct EchoRequest;

fn main() {}
