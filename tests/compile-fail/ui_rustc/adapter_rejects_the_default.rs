use std::time::{Duration, SystemTime};

use kafka_wire::{AsInt, EpochMillis, KafkaMessage, Millis};

#[derive(KafkaMessage)]
struct Retention {
    #[kafka(with = Millis<i64>, default = -1)]
    keep: Duration,
    #[kafka(with = EpochMillis, default = -1)]
    since: SystemTime,
    #[kafka(with = AsInt<i16>, default = 256)]
    copies: u8,
}

#[derive(KafkaMessage)]
#[kafka(default = -1)]
struct Offset(#[kafka(with = AsInt<i64>)] u64);

fn main() {}
