use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(versions = "0+", flexible = "2+")]
pub struct Topic {
    #[kafka(map_key)]
    pub name: String,
}

fn main() {}
