//! The blocking connection, `BytesMut`, renaming, and enums with data.

use std::hint::black_box;
use std::io::Read;

use bytes::BytesMut;
use kafka_wire::blocking::Connection;
use kafka_wire::messages::OffsetCommitRequest;
use kafka_wire::{DecodeOptions, KafkaMessage, KafkaString, Writer, gateway};

use crate::messages::{offset_commit, produce};
use crate::{Workload, decode, measure};

pub const WORKLOADS: [Workload; 5] = [
    ("frame-100/blocking-read", || blocking_read(100)),
    ("frame-1MiB/blocking-read", || blocking_read(1 << 20)),
    ("produce-request-10x10x1KiB/append-to", append_to),
    ("offset-commit-request-100x10/rename", rename),
    ("enums-1000/decode", || decode(&jobs(), 0)),
];

fn blocking_read(length: u32) {
    let mut frame = length.to_be_bytes().to_vec();
    frame.resize(frame.len() + length as usize, 7);
    // One frame for the warm-up, and one to be counted. A read never crosses the two.
    let mut connection =
        Connection::new(frame.as_slice().chain(frame.as_slice()), DecodeOptions::new());
    measure(|| drop(black_box(connection.next_frame().expect("a workload"))));
}

fn append_to() {
    let (message, mut buf) = (produce(10, 10, 1 << 10), BytesMut::new());
    measure(|| {
        buf.clear();
        Writer::append_to(&mut buf, |writer| black_box(&message).write(writer, 11))
            .expect("a workload");
    });
}

fn rename() {
    let body = offset_commit().to_bytes(9).expect("a workload");
    let (schema, options) = (OffsetCommitRequest::SCHEMA, DecodeOptions::new());
    measure(|| {
        let renamed = gateway::rename(schema, 9, black_box(&body), &options, &mut |name| {
            black_box(name);
        });
        black_box(renamed.expect("a workload"));
    });
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+")]
struct Jobs {
    triggers: Vec<Trigger>,
}

#[derive(KafkaMessage)]
enum Trigger {
    #[kafka(default)]
    Now,
    #[kafka(tagged = 0)]
    After(i64),
    #[kafka(tagged = 1)]
    Topic { name: KafkaString },
}

fn jobs() -> Jobs {
    let trigger = |number| match number % 3 {
        0 => Trigger::Now,
        1 => Trigger::After(number),
        _ => Trigger::Topic { name: "billing".into() },
    };
    Jobs { triggers: (0..1000).map(trigger).collect() }
}
