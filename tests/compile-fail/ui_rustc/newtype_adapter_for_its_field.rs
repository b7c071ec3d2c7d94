use std::time::Duration;

use kafka_wire::{KafkaMessage, Millis};

#[derive(KafkaMessage)]
#[kafka(with = Millis, default = 500)]
struct Timeout(Duration);

fn main() {}
