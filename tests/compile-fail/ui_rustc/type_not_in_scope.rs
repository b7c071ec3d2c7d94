//! rustc reports each unknown type once, and suggests no type parameter.

use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
pub struct TopicName(StrBytes);

#[derive(KafkaMessage)]
pub struct Topic<'a> {
    pub name: &'a str,
    pub id: Identifier,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
pub struct Topics {
    pub cursor: Bookmark,
}

fn main() {}
