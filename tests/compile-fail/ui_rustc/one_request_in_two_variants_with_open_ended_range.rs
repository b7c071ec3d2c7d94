use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(requests)]
pub enum Request {
    #[kafka(versions = "4-11")]
    Old(kafka_wire::messages::FetchRequest),
    #[kafka(versions = "12+")]
    New(kafka_wire::messages::FetchRequest),
}

fn main() {}
