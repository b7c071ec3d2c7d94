//! Messages to and from JSON text.

use std::hint::black_box;

use kafka_wire::{KafkaMessageOwned, json};

use crate::messages::{fetch_request, request};
use crate::{Workload, measure};

/// A small message with strings and UUIDs, and a large one whose structs declare tagged fields.
pub const WORKLOADS: [Workload; 4] = [
    ("end-quorum-epoch-request-1x1x1/json-to-string", || to_string(&request(1, 1, 1), 1)),
    ("end-quorum-epoch-request-1x1x1/json-from-str", || from_str(&request(1, 1, 1), 1)),
    ("fetch-request-50x20/json-to-string", || to_string(&fetch_request(), 17)),
    ("fetch-request-50x20/json-from-str", || from_str(&fetch_request(), 17)),
];

fn to_string<M: KafkaMessageOwned>(message: &M, version: i16) {
    measure(|| drop(black_box(json::to_string(black_box(message), version).expect("a workload"))));
}

fn from_str<M: KafkaMessageOwned>(message: &M, version: i16) {
    let text = json::to_string(message, version).expect("a workload");
    measure(|| {
        drop(black_box(json::from_str::<M>(black_box(&text), version).expect("a workload")));
    });
}
