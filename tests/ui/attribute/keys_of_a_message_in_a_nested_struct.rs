use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(key = "name")]
pub struct Topic {
    pub name: String,
}

#[derive(KafkaMessage)]
#[kafka(id(index))]
pub struct Partition {
    #[kafka(api_key = 3)]
    pub index: i32,
    #[kafka(listeners(broker), log = "ledger")]
    pub leader: i32,
}

#[derive(KafkaMessage)]
#[kafka(key: "Host")]
pub struct Node {
    #[kafka(apiKey = 3)]
    pub host: String,
    #[kafka(api_key: 3)]
    pub port: i32,
}

fn main() {}
