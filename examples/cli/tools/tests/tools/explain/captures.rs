//! Tests captures: connections are reassembled, and responses are matched to their requests.

use kafka_wire::ErrorCode;
use kafka_wire::messages::{
    ApiVersionsRequest, ApiVersionsResponse, MetadataRequest, MetadataResponse,
    SaslHandshakeRequest, SaslHandshakeResponse,
};
use serde_json::Value;

use crate::explain::packets::{Segment, TcpFlow, pcap, pcapng};
use crate::explain::{explain, file, hex, objects, request, response};

pub(crate) const ETHERNET: u32 = 1;

fn api_versions(id: i32) -> Vec<u8> {
    let message = ApiVersionsRequest {
        client_software_name: "test".into(),
        client_software_version: "1".into(),
        ..Default::default()
    };
    request(&message, 3, id)
}

fn versions(id: i32) -> Vec<u8> {
    response(&ApiVersionsResponse::default(), 3, id)
}

fn metadata_request(id: i32) -> Vec<u8> {
    request(&MetadataRequest::default(), 12, id)
}

fn metadata_response(id: i32) -> Vec<u8> {
    let message = MetadataResponse { cluster_id: Some("a cluster".into()), ..Default::default() };
    response(&message, 12, id)
}

/// Sends two requests at once; the responses arrive in order.
pub(crate) fn with_sample_traffic(mut flow: TcpFlow) -> TcpFlow {
    flow.client(&[api_versions(1), metadata_request(2)].concat(), 11);
    flow.server(&[versions(1), metadata_response(2)].concat(), 5);
    flow
}

pub(crate) const MESSAGES: [&str; 4] =
    ["ApiVersionsRequest", "MetadataRequest", "ApiVersionsResponse", "MetadataResponse"];

pub(crate) fn packets(segments: &[Segment]) -> Vec<Vec<u8>> {
    segments.iter().map(Segment::ethernet).collect()
}

pub(crate) fn messages(objects: &[Value]) -> Vec<&str> {
    objects.iter().map(|object| object["message"].as_str().unwrap_or("-")).collect()
}

/// The messages of the frames whose message is known.
fn known(objects: &[Value]) -> Vec<&str> {
    let mut known = messages(objects);
    known.retain(|name| *name != "-");
    known
}

/// The objects of a capture in which everything decodes.
pub(crate) fn explain_ok(capture: &[u8]) -> Vec<Value> {
    let run = explain(&["--json"], capture);
    assert_eq!((run.code, run.err.as_str()), (Some(0), ""), "{}", run.out);
    objects(&run)
}

#[test]
fn reads_pcap_and_pcapng_with_common_link_types() {
    let segments = with_sample_traffic(TcpFlow::new()).segments;
    let ip: Vec<Vec<u8>> = segments.iter().map(Segment::ip).collect();
    let before = |bytes: &[u8]| ip.iter().map(|ip| [bytes, ip].concat()).collect::<Vec<_>>();
    let cooked = before(&[0, 0, 0, 1, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0, 8, 0]);
    let cooked2 = before(&[8, 0, 0, 0, 0, 0, 0, 1, 0, 1, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0]);
    let loopback = before(&[2, 0, 0, 0]);
    for capture in [
        pcap(&packets(&segments), ETHERNET),
        pcapng(&packets(&segments), 1),
        pcap(&ip, 101),
        pcap(&loopback, 0),
        pcap(&cooked, 113),
        pcapng(&cooked2, 276),
    ] {
        let objects = explain_ok(&capture);
        assert_eq!(messages(&objects), MESSAGES);
        assert_eq!(objects[3]["body"]["clusterId"], "a cluster");
        assert_eq!(objects[3]["requestPacket"], objects[1]["packet"]);
        assert_eq!(objects[0]["from"], "127.0.0.1:50000");
        assert_eq!(objects[2]["from"], "127.0.0.1:9092");
        let time = objects[0]["time"].as_str().expect("a time");
        assert!(time.starts_with("2023-11-14T22:13:20.0"), "{time}");
    }
}

#[test]
fn reassembles_reordered_and_retransmitted_packets() {
    let segments = with_sample_traffic(TcpFlow::new()).segments;
    let mut mixed = segments.clone();
    // Duplicate each segment, and swap neighbors after the two that open the connection.
    mixed.extend_from_slice(&segments[2..]);
    for at in (2..segments.len() - 1).step_by(2) {
        mixed.swap(at, at + 1);
    }
    let objects = explain_ok(&pcap(&packets(&mixed), ETHERNET));
    let mut found = messages(&objects);
    found.sort_unstable();
    let mut expected = MESSAGES;
    expected.sort_unstable();
    assert_eq!(found, expected);
}

#[test]
fn reports_a_missing_packet_and_decodes_later_frames() {
    let mut segments = with_sample_traffic(TcpFlow::new()).segments;
    // The second segment of the first response.
    let server = |segment: &Segment| segment.from == super::packets::SERVER && !segment.syn;
    let at = segments.iter().position(server).expect("a response") + 1;
    let lost = segments.remove(at).bytes.len();
    let run = explain(&["--json"], &pcap(&packets(&segments), ETHERNET));
    assert_eq!(run.code, Some(1));
    let objects = objects(&run);
    assert!(messages(&objects).contains(&"MetadataResponse"), "{}", run.out);
    let broken = objects.iter().find(|object| object.get("missing").is_some()).expect("a gap");
    assert!(broken["missing"].as_u64() >= Some(lost as u64), "{broken}");
    let text = explain(&[], &pcap(&packets(&segments), ETHERNET)).out;
    assert!(text.contains(&format!("{lost} bytes were not captured")), "{text}");
}

#[test]
fn decodes_a_capture_that_starts_mid_connection() {
    let mut flow = TcpFlow::without_handshake();
    // The end of a request that started before the capture.
    flow.client(&[0xff; 7], 100);
    flow.client(&metadata_request(5), 100);
    flow.server(&[0xfe; 9], 100);
    flow.server(&metadata_response(5), 100);
    let run = explain(&["--json"], &pcap(&packets(&flow.segments), ETHERNET));
    let objects = objects(&run);
    assert_eq!(known(&objects), ["MetadataRequest", "MetadataResponse"], "{}", run.out);
    let text = explain(&[], &pcap(&packets(&flow.segments), ETHERNET)).out;
    assert!(text.contains("the connection was already open when the capture began"), "{text}");
}

#[test]
fn response_with_low_correlation_id_is_not_mistaken_for_a_request() {
    // The first four bytes of these responses are those of a Produce request in versions 12 and 13.
    let mut flow = TcpFlow::without_handshake();
    flow.server(&metadata_response(12), 100);
    flow.client(&metadata_request(13), 100);
    flow.server(&metadata_response(13), 100);
    let objects = explain_ok(&pcap(&packets(&flow.segments), ETHERNET));
    assert_eq!(known(&objects), ["MetadataRequest", "MetadataResponse"]);
}

#[test]
fn response_without_a_request_is_an_error_only_if_the_syn_was_captured() {
    let mut flow = TcpFlow::without_handshake();
    flow.client(&metadata_request(5), 100);
    flow.server(&metadata_response(4), 100);
    flow.server(&metadata_response(5), 100);
    let run = explain(&[], &pcap(&packets(&flow.segments), ETHERNET));
    assert_eq!((run.code, run.err.as_str()), (Some(0), ""));
    assert!(run.out.contains("a response to a request that was not captured"), "{}", run.out);
    assert!(run.out.contains("likely "), "{}", run.out);
    assert!(run.out.contains("MetadataResponse v12, answers packet 1"), "{}", run.out);
    // In a connection captured from its start, the same bytes are an error.
    let mut flow = TcpFlow::new();
    flow.client(&metadata_request(5), 100);
    flow.server(&metadata_response(4), 100);
    let run = explain(&[], &pcap(&packets(&flow.segments), ETHERNET));
    assert_eq!(run.code, Some(1));
    assert!(run.err.contains("packet 4: a response to a request"), "{}", run.err);
}

#[test]
fn tls_capture_fails_with_a_hint_that_it_cannot_be_decoded() {
    let mut flow = TcpFlow::new();
    flow.client(&[0x16, 3, 1, 0, 5, 1, 0, 0, 1, 3], 100);
    let run = explain(&[], &pcap(&packets(&flow.segments), ETHERNET));
    assert_eq!(run.code, Some(1));
    assert!(run.out.contains("1 connection: 1 TLS"), "{}", run.out);
    assert!(run.out.contains("TLS traffic cannot be decoded"), "{}", run.out);
    assert!(run.err.contains("the packets contain no Kafka frames"), "{}", run.err);
}

#[test]
fn recognizes_and_hides_raw_sasl_tokens() {
    let handshake = SaslHandshakeRequest { mechanism: "PLAIN".into() };
    let mut flow = TcpFlow::new();
    flow.client(&request(&handshake, 0, 1), 100);
    flow.server(&response(&SaslHandshakeResponse::default(), 0, 1), 100);
    flow.client(b"\0\0\0\x10\0alice\0swordfish", 100);
    flow.server(b"\0\0\0\0", 100);
    flow.client(&metadata_request(2), 100);
    flow.server(&metadata_response(2), 100);
    let capture = pcap(&packets(&flow.segments), ETHERNET);
    let run = explain(&[], &capture);
    assert_eq!((run.code, run.err.as_str()), (Some(0), ""), "{}", run.out);
    assert!(run.out.contains("a SASL token, 16 bytes"), "{}", run.out);
    assert!(run.out.contains("MetadataResponse v12, answers packet"), "{}", run.out);
    assert!(!run.out.contains(&hex(b"swordfish")) && !run.out.contains("73 77"), "{}", run.out);
}

#[test]
fn decodes_the_api_versions_v0_fallback_response() {
    let mut bytes = api_versions(1);
    // A version that does not exist yet.
    bytes[7] = 20;
    let rejection =
        ApiVersionsResponse { error_code: ErrorCode::UNSUPPORTED_VERSION, ..Default::default() };
    let mut flow = TcpFlow::new();
    flow.client(&bytes, 100);
    flow.server(&response(&rejection, 0, 1), 100);
    let run = explain(&["--json"], &pcap(&packets(&flow.segments), ETHERNET));
    let objects = objects(&run);
    assert_eq!(objects[1]["version"], 0, "{}", run.out);
    assert_eq!(objects[1]["body"]["errorCode"], 35);
}

#[test]
fn list_and_html_show_every_frame_and_the_only_flag_filters_by_api() {
    let capture = pcap(&packets(&with_sample_traffic(TcpFlow::new()).segments), ETHERNET);
    let run = explain(&["--list"], &capture);
    assert_eq!(run.code, Some(0));
    assert_eq!(run.out.lines().count(), 6, "{}", run.out);
    let run = explain(&["--list", "--only", "metadata"], &capture);
    assert_eq!(run.out.matches("ApiVersions").count(), 0, "{}", run.out);
    assert_eq!(run.out.matches("Metadata").count(), 2, "{}", run.out);
    let path = file("capture.html", b"");
    let run = explain(&["--html", path.to_str().expect("UTF-8")], &capture);
    assert_eq!((run.code, run.err.as_str()), (Some(0), ""));
    let page = std::fs::read_to_string(path).expect("a page");
    assert_eq!(page.matches("<h2>").count(), 4);
}

#[test]
fn list_reports_apis_and_versions_removed_in_kafka_4() {
    for (header, text) in [
        ([0, 1, 0, 3], "Kafka 4.0 removed version 3 of Fetch"),
        ([0, 4, 0, 7], "Kafka 4.0 removed LeaderAndIsr"),
    ] {
        let mut frame = metadata_request(1);
        frame[4..8].copy_from_slice(&header);
        let mut flow = TcpFlow::new();
        flow.client(&frame, 100);
        for input in [pcap(&packets(&flow.segments), ETHERNET), frame] {
            let run = explain(&["--list"], &input);
            assert_eq!(run.code, Some(1));
            assert!(run.err.contains(text) && !run.err.contains("look like"), "{}", run.err);
            assert!(!run.out.contains("not Kafka"), "{}", run.out);
        }
    }
}

#[test]
fn reads_a_pasted_tcpdump_hex_dump() {
    let mut text = String::new();
    for segment in with_sample_traffic(TcpFlow::new()).segments {
        text += "22:13:20.000001 IP localhost.50000 > localhost.9092: Flags [P.], length 4\n";
        for (row, bytes) in segment.ip().chunks(16).enumerate() {
            let words: Vec<String> = bytes.chunks(2).map(hex).collect();
            text += &format!("\t0x{:04x}:  {:<39}  ....\n", row * 16, words.join(" "));
        }
    }
    assert_eq!(messages(&explain_ok(text.as_bytes())), MESSAGES);
}

#[test]
fn truncated_capture_fails_after_showing_earlier_frames() {
    let capture = pcap(&packets(&with_sample_traffic(TcpFlow::new()).segments), ETHERNET);
    let run = explain(&[], &capture[..capture.len() - 3]);
    assert_eq!(run.code, Some(1));
    assert!(run.err.contains("the capture is truncated"), "{}", run.err);
    assert!(run.out.contains("ApiVersionsResponse v3"), "{}", run.out);
}

#[test]
fn a_capture_that_starts_with_a_packet_of_text_is_not_read_as_text() {
    let mut flow = TcpFlow::without_handshake();
    flow.client(&b"{\"item\": \"tea\", \"count\": 2},\n".repeat(250), 10_000);
    flow.client(&api_versions(1), 100);
    flow.server(&versions(1), 100);
    let packets: Vec<_> = flow.segments.iter().map(Segment::ethernet).collect();
    let run = explain(&["--list"], &pcap(&packets, ETHERNET));
    assert!(run.out.contains("ApiVersionsResponse v3"), "{run:?}");
}

#[test]
fn follows_whichever_of_two_syn_acks_the_data_continues() {
    for (position, sequence) in [(1, 1_000_000), (1, 500), (2, 1_000_000), (2, 500)] {
        let mut flow = with_sample_traffic(TcpFlow::new());
        let unused = Segment { sequence, ..flow.segments[1].clone() };
        flow.segments.insert(position, unused);
        let packets: Vec<_> = flow.segments.iter().map(Segment::ethernet).collect();
        let run = explain(&["--list"], &pcap(&packets, ETHERNET));
        assert!(run.code == Some(0) && run.out.contains("MetadataResponse v12"), "{run:?}");
    }
}
