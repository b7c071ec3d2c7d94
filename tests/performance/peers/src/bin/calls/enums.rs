//! An enum with data, against the struct of optional tagged fields that has the same bytes.

use std::hint::black_box;

use ours::{KafkaMessage, KafkaString};
use peers::row::{Input, Row, SCALES};

const STRUCT: &str = "the equivalent struct";

#[derive(KafkaMessage)]
#[kafka(crate = ours, data, versions = "0", flexible = "0+")]
struct Jobs {
    triggers: Vec<Trigger>,
}

#[derive(KafkaMessage)]
#[kafka(crate = ours)]
enum Trigger {
    #[kafka(default)]
    Now,
    #[kafka(tagged = 0)]
    Manual,
    #[kafka(tagged = 1)]
    After { job: i64 },
    #[kafka(tagged = 2)]
    Topic { name: KafkaString, partition: i32 },
}

#[derive(KafkaMessage)]
#[kafka(crate = ours, data, versions = "0", flexible = "0+")]
struct PlainJobs {
    triggers: Vec<PlainTrigger>,
}

#[derive(KafkaMessage)]
#[kafka(crate = ours)]
struct PlainTrigger {
    #[kafka(tagged = 0)]
    manual: bool,
    #[kafka(tagged = 1, default = null)]
    after: Option<After>,
    #[kafka(tagged = 2, default = null)]
    topic: Option<Topic>,
}

#[derive(KafkaMessage)]
#[kafka(crate = ours)]
struct After {
    job: i64,
}

#[derive(KafkaMessage)]
#[kafka(crate = ours)]
struct Topic {
    name: KafkaString,
    partition: i32,
}

fn trigger(number: usize) -> Trigger {
    match number % 4 {
        0 => Trigger::Topic { name: "billing".into(), partition: 3 },
        1 => Trigger::After { job: 81_234 },
        2 => Trigger::Manual,
        _ => Trigger::Now,
    }
}

pub fn time() {
    for scale in SCALES {
        let jobs = Jobs { triggers: (0..scale).map(trigger).collect() };
        let bytes = jobs.to_bytes(0).unwrap();
        let plain = PlainJobs::from_bytes(&bytes, 0).unwrap();
        assert_eq!(plain.to_bytes(0).unwrap(), bytes);
        let input = Input { name: "four variants in turn", scale, bytes: bytes.len() };

        Row::new("an enum with data, encode", input, || black_box(&jobs).to_bytes(0).unwrap())
            .against(STRUCT, || black_box(&plain).to_bytes(0).unwrap())
            .print();
        let decode = || Jobs::from_bytes(black_box(&bytes), 0).unwrap();
        Row::new("an enum with data, decode", input, decode)
            .against(STRUCT, || PlainJobs::from_bytes(black_box(&bytes), 0).unwrap())
            .print();
    }
}
