//! Tests types of the user's that have no lifetime, and the name of a type that has one.

use kafka_wire::KafkaMessage;
use kafka_wire::requests::Requests;

use crate::encoding_checks::assert_wire_bytes;

#[derive(Debug, PartialEq, KafkaMessage)]
struct IntArray {
    values: Vec<i32>,
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct Cow(i8);

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0", flexible = "none")]
struct Matrix {
    id: Cow,
    rows: Vec<self::IntArray>,
}

#[test]
fn user_types_named_cow_and_int_array_round_trip() {
    let matrix = Matrix { id: Cow(7), rows: vec![IntArray { values: vec![9] }] };
    assert_wire_bytes(&matrix, 0, "07 00000001 00000001 00000009");
}

#[test]
fn request_enum_accepts_a_user_type_named_lazy_array() {
    type LazyArray = kafka_wire::messages::HeartbeatRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    enum Api {
        Heartbeat(LazyArray),
    }

    assert_eq!(Api::APIS.len(), 1);
}
