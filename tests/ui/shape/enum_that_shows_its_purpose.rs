//! The variants show what each enum is, although its attributes do not.

use kafka_wire::KafkaMessage;
use kafka_wire::messages::{FetchRequest, TopicRecord};

#[derive(KafkaMessage)]
#[kafka(request, flexible = "2+")]
pub enum Served {
    Fetch(FetchRequest),
}

#[derive(KafkaMessage)]
#[kafka(metadata, log = "meta")]
pub enum Logged {
    Topic(TopicRecord),
}

#[derive(KafkaMessage)]
#[repr(i16)]
pub enum Numbered {
    Fetch(FetchRequest) = 1,
}

#[derive(KafkaMessage)]
pub enum Boxed {
    Fetch(Box<FetchRequest>),
    Unknown,
}

#[derive(KafkaMessage)]
#[kafka(data, flexible = "2+")]
pub enum Acks {
    None = 0,
    Leader = 1,
}

fn main() {}
