//! Tests bytes that do not decode.

use kafka_wire::explain::Form;
use kafka_wire::messages::metadata::MetadataResponseTopic;
use kafka_wire::messages::{MetadataResponse, schema};

use crate::explain::{REQUEST, explain, hex, objects, response};

fn metadata() -> Vec<u8> {
    let topics = ["orders", "customers", "prices"]
        .map(|name| MetadataResponseTopic { name: Some(name.into()), ..Default::default() });
    response(&MetadataResponse { topics: topics.into(), ..Default::default() }, 12, 7)
}

#[test]
fn shows_the_fields_before_the_truncation() {
    let bytes = metadata();
    // The size matches the bytes that are there, so the message is what is cut short.
    let mut cut = bytes[..bytes.len() - 30].to_vec();
    let size = u32::try_from(cut.len() - 4).expect("small");
    cut[..4].copy_from_slice(&size.to_be_bytes());
    let arguments = ["--response", "--message", "Metadata", "--version", "12"];
    let run = explain(&arguments, &cut);
    assert_eq!(run.code, Some(1));
    assert!(run.out.contains("Name: string = \"orders\""), "{}", run.out);
    assert!(run.out.contains("error: MetadataResponse.topics"), "{}", run.out);
    assert!(run.err.starts_with("explain: MetadataResponse.topics"), "{}", run.err);
    let [object] =
        objects(&explain(&[&arguments[..], &["--json"]].concat(), &cut)).try_into().expect("one");
    assert_eq!(object["error"]["path"], "MetadataResponse.topics");
    assert!(object["tree"].as_array().is_some_and(|nodes| nodes.len() > 20), "{object}");
}

#[test]
fn reports_a_size_prefix_that_differs_from_the_frame_length() {
    let bytes = metadata();
    let actual = bytes.len() - 4;
    let arguments = ["--response", "--message", "Metadata", "--version", "12"];
    let run = explain(&arguments, &bytes[..bytes.len() - 5]);
    assert_eq!(run.code, Some(1));
    let text = format!("size: the frame states {actual} bytes, but has {} (5 missing)", actual - 5);
    assert!(run.out.contains(&text), "{}", run.out);
    let wrong = REQUEST.replace("00000015", "00000017");
    let run = explain(&[&wrong], b"");
    assert!(run.err.contains("the frame decodes with size 21 (hex 00000015)"), "{}", run.err);
    let run = explain(&arguments, &[&bytes[..], b"\0\0"].concat());
    assert_eq!(run.code, Some(1));
    let text = format!("size: the frame states {actual} bytes, but has {} (2 extra)", actual + 2);
    assert!(run.out.contains(&text), "{}", run.out);
}

#[test]
fn hex_dump_brackets_the_byte_at_the_decode_error() {
    // Sets the client id's length to 0x7006.
    let broken = REQUEST.replace(" 0006 ", " 7006 ");
    let run = explain(&[&broken], b"");
    assert_eq!(run.code, Some(1));
    let rows: Vec<&str> = run.out.lines().filter(|line| line.starts_with("0x00")).collect();
    assert_eq!(rows.iter().filter(|row| row.contains('[')).count(), 1, "{}", run.out);
    let [object] = objects(&explain(&["--json", &broken], b"")).try_into().expect("one");
    let at = object["error"]["offset"].as_u64().expect("an offset");
    let bytes: String = broken.split(' ').collect();
    let at = usize::try_from(at).expect("small");
    assert!(run.out.contains("not read: 13 bytes from 0x000c on"), "{}", run.out);
    let marked = format!("[{}]", &bytes[2 * at..2 * at + 2]);
    assert!(run.out.contains(&marked), "{marked} in {}", run.out);
}

#[test]
fn frame_without_size_prefix_fails_and_suggests_form_no_size() {
    let without: String = REQUEST.split(' ').skip(1).collect();
    let run = explain(&[&without], b"");
    assert_eq!(run.code, Some(1));
    let hint = "these bytes look like a request without its size, EndQuorumEpochRequest v1; \
                  use `--message EndQuorumEpochRequest --form no-size`";
    assert!(run.err.contains(hint), "{}", run.err);
    let run = explain(&["--message", "EndQuorumEpochRequest", "--form", "no-size", &without], b"");
    assert_eq!((run.code, run.err.as_str()), (Some(0), ""));
}

#[test]
fn suggests_response_flags_for_a_response_parsed_as_a_request() {
    let run = explain(&[], &metadata());
    assert_eq!(run.code, Some(1));
    let hint = "these bytes look like a response, MetadataResponse v";
    assert!(run.err.contains(hint), "{}", run.err);
    let written = run.err.split('`').nth(1).expect("what to write");
    assert!(written.starts_with("--response --message Metadata --version "), "{written}");
    let arguments: Vec<&str> = written.split(' ').collect();
    assert_eq!(explain(&arguments, &metadata()).code, Some(0), "{written}");
}

#[test]
fn request_parsed_as_a_response_fails_with_a_hint() {
    let arguments = ["--response", "--message", "EndQuorumEpoch", "--version", "1"];
    let run = explain(&[&arguments[..], &[REQUEST]].concat(), b"");
    assert_eq!(run.code, Some(1));
    assert!(
        run.err.contains("these bytes look like a request, EndQuorumEpochRequest v1"),
        "{}",
        run.err
    );
}

#[test]
fn decode_error_in_a_damaged_frame_suggests_no_other_message_type() {
    // An ApiVersions response that ends in its first element, with a size that agrees.
    let arguments =
        ["-r", "-m", "ApiVersions", "-v", "3", "0000000c 00000001 0000 02 0012 0000 00"];
    let request = REQUEST.replace("01 01 00", "01 07 00");
    for run in [explain(&arguments, b""), explain(&[&request], b"")] {
        assert_eq!((run.code, run.err.lines().count()), (Some(1), 1), "{}", run.err);
    }
}

#[test]
fn suggests_form_batches_for_batches_parsed_as_a_request() {
    let run = explain(
        &[],
        &super::nested::batch(kafka_wire::records::Compression::NONE, &[(None, None)]),
    );
    assert!(run.err.ends_with("use `--form batches`\n"), "{}", run.err);
}

#[test]
fn reports_that_garbage_matches_no_known_message() {
    let run = explain(&[], &[0xff; 40]);
    assert_eq!(run.code, Some(1));
    assert!(run.out.contains("not a request frame: there is no API with key -1"), "{}", run.out);
    assert!(run.err.contains("no known message matches the whole input"), "{}", run.err);
}

#[test]
fn truncated_frames_fail_without_panicking() {
    let bytes = metadata();
    let schema = schema("MetadataResponse").expect("in the catalogue");
    let options = kafka_wire::DecodeOptions::new();
    for length in 0..bytes.len() {
        let tree = Form::Frame.tree(schema, 12, &bytes[..length], &options);
        assert!(tree.error().is_some(), "{length}");
    }
    // Only some lengths, because each starts a process.
    for length in [1, 3, 4, 5, 9, 40] {
        let run =
            explain(&["--response", "-m", "Metadata", "-v", "12", &hex(&bytes[..length])], b"");
        assert_eq!(run.code, Some(1), "{length}: {run:?}");
    }
}
