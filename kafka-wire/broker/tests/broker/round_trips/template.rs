//! Builds and sends a request of any API and size from a one-line template.
//!
//! A template is a list of words, which use the field names of Kafka's schemas:
//!
//! - `Name=text` or `Name=null` sets a field. Any other field keeps its default.
//!   An array gets one element, or none if the text is empty.
//! - `Topics` gives an array one struct, to which the remaining words apply.
//! - `Topics*` and `GroupIds*=group-#` give an array one element per item. Each `#` in an element
//!   becomes the item's number.

use kafka_wire::frame::ResponseFrame;
use kafka_wire::inspect::{StructValue, Value, read, write};
use kafka_wire::messages::{request_schema, response_schema};
use kafka_wire::{
    ApiKey, ApiVersion, DecodeOptions, ErrorCode, FieldType, KafkaMessage, RequestHeader,
    StructSchema,
};

use crate::support::*;

/// An API, a version of it, and the words of a request.
pub(super) type Template<'a> = (ApiKey, ApiVersion, &'a str);

/// Sends a request for `count` items, and checks that its response has no error code.
pub(super) async fn send(client: &mut Client, (api, version, words): Template<'_>, count: usize) {
    let schema = request_schema(api).unwrap();
    let body = write(schema, &build_struct(&schema.root, words, count), version).unwrap();
    let header =
        RequestHeader { request_api_key: api, request_api_version: version, ..Default::default() };
    let header = header.to_bytes(api.request_header_version(version).unwrap()).unwrap();
    let size = i32::try_from(header.len() + body.len()).unwrap().to_be_bytes();

    let frame = client.send_frame([&size, &*header, &body].concat()).await.unwrap();
    let body = ResponseFrame::from_bytes(&frame, api, version).unwrap().body;
    let response = read(response_schema(api).unwrap(), &body, version, &DecodeOptions::new());
    assert_eq!(first_error(&response.unwrap()), None, "{api} {words}");
}

fn build_struct(schema: &'static StructSchema, mut words: &str, count: usize) -> StructValue {
    let mut value = StructValue::new(schema);
    while !words.is_empty() {
        let (word, rest) = words.split_once(' ').unwrap_or((words, ""));
        let (name, text, remaining) = match word.split_once('=') {
            Some((name, text)) => (name, text, rest),
            None => (word, rest, ""),
        };
        words = remaining;

        let field = value.fields_mut().find(|(it, _)| it.schema_name == name.trim_end_matches('*'));
        let (field, place) = field.unwrap_or_else(|| panic!("{} has no {name}", schema.name));
        *place = match &field.ty {
            FieldType::Array(element) if name.ends_with('*') => {
                let texts = (0..count).map(|number| text.replace('#', &number.to_string()));
                Value::Array(texts.map(|text| build(element, &text, count)).collect())
            }
            ty => build(ty, text, count),
        };
    }
    value
}

fn build(ty: &FieldType, text: &str, count: usize) -> Value {
    match ty {
        _ if text == "null" => Value::Null,
        FieldType::Array(_) if text.is_empty() => Value::Array(Vec::new()),
        FieldType::Array(element) => Value::Array(vec![build(element, text, count)]),
        FieldType::Struct(schema) => Value::Struct(build_struct(schema, text, count)),
        FieldType::Records => Value::Bytes(batch(text)),
        FieldType::String => Value::Text(text.into()),
        FieldType::Bool => Value::Bool(text.parse().unwrap()),
        _ => Value::Int(text.parse().unwrap()),
    }
}

/// A batch of two records. It is transactional unless `producer_id` is -1.
fn batch(producer_id: &str) -> Vec<u8> {
    let (writer, id) = match producer_id.parse().unwrap() {
        -1 => (NO_PRODUCER_ID, None),
        id => (Writer { id, epoch: 0, sequence: 0 }, Some("")),
    };
    let mut request = produce(("", 0), writer, id, Clock::new().now(), &["a", "b"]);
    request.topic_data[0].partition_data[0].records.take().unwrap().as_bytes().to_vec()
}

fn first_error(value: &StructValue) -> Option<ErrorCode> {
    value.fields().find_map(|(field, value)| match value {
        Value::Int(code) if *code != 0 && field.schema_name.ends_with("ErrorCode") => {
            Some(ErrorCode((*code).try_into().unwrap()))
        }
        Value::Array(elements) => elements.iter().find_map(|element| match element {
            Value::Struct(element) => first_error(element),
            _ => None,
        }),
        _ => None,
    })
}
