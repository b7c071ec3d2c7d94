use kafka_wire::KafkaMessage;
use kafka_wire::messages::TopicRecord;

#[derive(KafkaMessage)]
#[kafka(metadata, api_key = 2, versions = "0-3", flexible = "2+")]
struct PageRecord;

#[derive(KafkaMessage)]
#[kafka(records)]
enum Record {
    Topic(TopicRecord),
    Page(PageRecord),
}

fn main() {}
