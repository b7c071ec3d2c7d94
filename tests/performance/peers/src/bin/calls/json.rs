//! Messages to and from JSON, against a copy of the same `serde_json::Value`.

use std::hint::black_box;

use ours::KafkaMessageOwned;
use ours::json::{from_json, to_json};

use crate::inputs::{describe_configs_response, metadata_response};
use crate::row::{Input, Row, SCALES};

const PARTS: &str = "Value::clone";

pub fn time() {
    conversions("Metadata response v12", 12, metadata_response);
    conversions("DescribeConfigs response v4", 4, describe_configs_response);
}

fn conversions<M: KafkaMessageOwned>(name: &'static str, version: i16, build: fn(usize) -> M) {
    for scale in SCALES {
        let message = build(scale);
        let input = Input { name, scale, bytes: message.encoded_len(version).unwrap() };
        let json = to_json(&message, version).unwrap();

        Row::new("json::to_json", input, || to_json(black_box(&message), version).unwrap())
            .against(PARTS, || black_box(&json.value).clone())
            .print();
        Row::new("json::from_json", input, || from_json::<M>(black_box(&json), version).unwrap())
            .against(PARTS, || black_box(&json.value).clone())
            .print();
    }
}
