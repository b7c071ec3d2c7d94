//! A field that is meant to stay off the wire needs no type of Kafka's.

use kafka_wire::KafkaMessage;

pub struct Cache;

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
pub struct Ledger {
    #[kafka(skip)]
    pub received: Option<std::time::Instant>,
    #[kafka(skip, default)]
    pub cache: Cache,
    #[kafka(ignore)]
    pub hits: i32,
    #[kafka(skip = false)]
    pub count: i32,
}

#[derive(KafkaMessage)]
pub struct Page<T> {
    #[kafka(skip)]
    pub marker: std::marker::PhantomData<T>,
}

fn main() {}
