use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(records)]
pub enum Record {
    Topic(kafka_wire::messages::TopicRecord),
    #[kafka(fallback)]
    Other(kafka_wire::coordinator_record::CoordinatorRecord),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
pub enum Request {
    Fetch(kafka_wire::messages::FetchRequest),
    #[kafka(fallback)]
    Other(kafka_wire::metadata_record::MetadataRecord),
}

fn main() {}
