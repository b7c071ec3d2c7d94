//! Messages to and from JSON: text against Kafka's Java converters, and `serde_json::Value` against
//! a copy of the same `Value`.

use std::cell::LazyCell;
use std::hint::black_box;

use ours::KafkaMessageOwned;
use ours::json::{from_json, from_str, to_json, to_string};

use crate::java::Converters;
use peers::inputs::*;
use peers::row::{Input, Row, SCALES, is_wanted};

const JAVA: &str = "Kafka's JSON converters";
const PARTS: &str = "Value::clone";

pub fn time() {
    // There is no input with records, because Kafka's converters leave them out.
    let java: &mut LazyCell<Converters> = &mut LazyCell::new(Converters::start);
    text(java, "Metadata response v12", 12, metadata_response);
    text(java, "Fetch v17", 17, fetch);
    text(java, "OffsetCommit v9", 9, offset_commit);
    text(java, "EndQuorumEpoch v1", 1, end_quorum_epoch);
    text(java, "ListOffsets response v8", 8, list_offsets_response);
    text(java, "JoinGroup response v9", 9, join_group_response);
    text(java, "DescribeConfigs response v4", 4, describe_configs_response);

    values("Metadata response v12", 12, metadata_response);
    values("DescribeConfigs response v4", 4, describe_configs_response);
}

fn text<M: KafkaMessageOwned>(
    java: &mut LazyCell<Converters>,
    name: &'static str,
    version: i16,
    build: fn(usize) -> M,
) {
    if !is_wanted("json::to_string", name) && !is_wanted("json::from_str", name) {
        return;
    }
    for scale in SCALES {
        let message = build(scale);
        let bytes = message.to_bytes(version).unwrap();
        let input = Input { name, scale, bytes: bytes.len() };
        let text = to_string(&message, version).unwrap();
        assert_eq!(text, java.select(M::SCHEMA.name(), version, &bytes));

        Row::new("json::to_string", input, || to_string(black_box(&message), version).unwrap())
            .print_against_jvm(JAVA, |iters| java.time("to", iters));
        Row::new("json::from_str", input, || from_str::<M>(black_box(&text), version).unwrap())
            .print_against_jvm(JAVA, |iters| java.time("from", iters));
    }
}

fn values<M: KafkaMessageOwned>(name: &'static str, version: i16, build: fn(usize) -> M) {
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
