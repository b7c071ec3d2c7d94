use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(response, versions = "0", flexible = "0+")]
pub struct PingResponse {
    #[kafka(api_key = 900)]
    pub id: i32,
}

fn main() {}
