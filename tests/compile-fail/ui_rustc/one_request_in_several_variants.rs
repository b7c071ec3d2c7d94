use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(requests)]
pub enum Request {
    #[kafka(versions = "4-11")]
    Old(kafka_wire::messages::FetchRequest),
    #[kafka(versions = "12")]
    Flexible(kafka_wire::messages::FetchRequest),
    #[kafka(versions = "13-15")]
    ById(kafka_wire::messages::FetchRequest),
}

fn main() {}
