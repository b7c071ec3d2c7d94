//! One run reports the missing key and the wrong integer.

use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[repr(i8)]
pub enum Wider {
    Low,
    Other(i16),
}

#[derive(KafkaMessage)]
pub enum Unsigned {
    Low,
    Other(u8),
}

fn main() {}
