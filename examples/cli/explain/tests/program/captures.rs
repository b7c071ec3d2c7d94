//! Tests captures: connections are reassembled, and responses are matched to their requests.

use kafka_wire::ErrorCode;
use kafka_wire::messages::{
    ApiVersionsRequest, ApiVersionsResponse, MetadataRequest, MetadataResponse,
    SaslHandshakeRequest, SaslHandshakeResponse,
};
use serde_json::Value;

use crate::packets::{Segment, TcpFlow, pcap, pcapng};
use crate::{explain, file, hex, objects, request, response};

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
pub(crate) fn with_sample_traffic(mut talk: TcpFlow) -> TcpFlow {
    talk.client(&[api_versions(1), metadata_request(2)].concat(), 11);
    talk.server(&[versions(1), metadata_response(2)].concat(), 5);
    talk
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
    let done = explain(&["--json"], capture);
    assert_eq!((done.code, done.err.as_str()), (Some(0), ""), "{}", done.out);
    objects(&done)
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
    let server = |segment: &Segment| segment.from == crate::packets::SERVER && !segment.syn;
    let at = segments.iter().position(server).expect("a response") + 1;
    let lost = segments.remove(at).bytes.len();
    let done = explain(&["--json"], &pcap(&packets(&segments), ETHERNET));
    assert_eq!(done.code, Some(1));
    let objects = objects(&done);
    assert!(messages(&objects).contains(&"MetadataResponse"), "{}", done.out);
    let broken = objects.iter().find(|object| object.get("missing").is_some()).expect("a gap");
    assert!(broken["missing"].as_u64() >= Some(lost as u64), "{broken}");
    let text = explain(&[], &pcap(&packets(&segments), ETHERNET)).out;
    assert!(text.contains(&format!("{lost} bytes were not captured")), "{text}");
}

#[test]
fn decodes_a_capture_that_starts_mid_connection() {
    let mut talk = TcpFlow::without_handshake();
    // The end of a request that started before the capture.
    talk.client(&[0xff; 7], 100);
    talk.client(&metadata_request(5), 100);
    talk.server(&[0xfe; 9], 100);
    talk.server(&metadata_response(5), 100);
    let done = explain(&["--json"], &pcap(&packets(&talk.segments), ETHERNET));
    let objects = objects(&done);
    assert_eq!(known(&objects), ["MetadataRequest", "MetadataResponse"], "{}", done.out);
    let text = explain(&[], &pcap(&packets(&talk.segments), ETHERNET)).out;
    assert!(text.contains("the connection was already open when the capture began"), "{text}");
}

#[test]
fn response_with_low_correlation_id_is_not_mistaken_for_a_request() {
    // The first four bytes of these responses are those of a Produce request in versions 12 and 13.
    let mut talk = TcpFlow::without_handshake();
    talk.server(&metadata_response(12), 100);
    talk.client(&metadata_request(13), 100);
    talk.server(&metadata_response(13), 100);
    let objects = explain_ok(&pcap(&packets(&talk.segments), ETHERNET));
    assert_eq!(known(&objects), ["MetadataRequest", "MetadataResponse"]);
}

#[test]
fn unmatched_response_fails_only_if_the_syn_was_captured() {
    let mut talk = TcpFlow::without_handshake();
    talk.client(&metadata_request(5), 100);
    talk.server(&metadata_response(4), 100);
    talk.server(&metadata_response(5), 100);
    let done = explain(&[], &pcap(&packets(&talk.segments), ETHERNET));
    assert_eq!((done.code, done.err.as_str()), (Some(0), ""));
    assert!(done.out.contains("a response to a request that was not captured"), "{}", done.out);
    assert!(done.out.contains("likely "), "{}", done.out);
    assert!(done.out.contains("MetadataResponse v12, answers packet 1"), "{}", done.out);
    // In a connection captured from its start, the same bytes are an error.
    let mut talk = TcpFlow::new();
    talk.client(&metadata_request(5), 100);
    talk.server(&metadata_response(4), 100);
    let done = explain(&[], &pcap(&packets(&talk.segments), ETHERNET));
    assert_eq!(done.code, Some(1));
    assert!(done.err.contains("packet 4: a response to a request"), "{}", done.err);
}

#[test]
fn tls_is_recognized() {
    let mut talk = TcpFlow::new();
    talk.client(&[0x16, 3, 1, 0, 5, 1, 0, 0, 1, 3], 100);
    let done = explain(&[], &pcap(&packets(&talk.segments), ETHERNET));
    assert_eq!(done.code, Some(1));
    assert!(done.out.contains("1 connection: 1 TLS"), "{}", done.out);
    assert!(done.out.contains("TLS traffic cannot be decoded"), "{}", done.out);
    assert!(done.err.contains("the packets contain no Kafka frames"), "{}", done.err);
}

#[test]
fn recognizes_and_hides_raw_sasl_tokens() {
    let handshake = SaslHandshakeRequest { mechanism: "PLAIN".into() };
    let mut talk = TcpFlow::new();
    talk.client(&request(&handshake, 0, 1), 100);
    talk.server(&response(&SaslHandshakeResponse::default(), 0, 1), 100);
    talk.client(b"\0\0\0\x10\0alice\0swordfish", 100);
    talk.server(b"\0\0\0\0", 100);
    talk.client(&metadata_request(2), 100);
    talk.server(&metadata_response(2), 100);
    let capture = pcap(&packets(&talk.segments), ETHERNET);
    let done = explain(&[], &capture);
    assert_eq!((done.code, done.err.as_str()), (Some(0), ""), "{}", done.out);
    assert!(done.out.contains("a SASL token, 16 bytes"), "{}", done.out);
    assert!(done.out.contains("MetadataResponse v12, answers packet"), "{}", done.out);
    assert!(!done.out.contains(&hex(b"swordfish")) && !done.out.contains("73 77"), "{}", done.out);
}

#[test]
fn decodes_the_api_versions_v0_fallback_response() {
    let mut bytes = api_versions(1);
    // A version that does not exist yet.
    bytes[7] = 20;
    let refused =
        ApiVersionsResponse { error_code: ErrorCode::UNSUPPORTED_VERSION, ..Default::default() };
    let mut talk = TcpFlow::new();
    talk.client(&bytes, 100);
    talk.server(&response(&refused, 0, 1), 100);
    let done = explain(&["--json"], &pcap(&packets(&talk.segments), ETHERNET));
    let objects = objects(&done);
    assert_eq!(objects[1]["version"], 0, "{}", done.out);
    assert_eq!(objects[1]["body"]["errorCode"], 35);
}

#[test]
fn list_and_html_show_each_frame_and_only_filters_by_api() {
    let capture = pcap(&packets(&with_sample_traffic(TcpFlow::new()).segments), ETHERNET);
    let done = explain(&["--list"], &capture);
    assert_eq!(done.code, Some(0));
    assert_eq!(done.out.lines().count(), 6, "{}", done.out);
    let done = explain(&["--list", "--only", "metadata"], &capture);
    assert_eq!(done.out.matches("ApiVersions").count(), 0, "{}", done.out);
    assert_eq!(done.out.matches("Metadata").count(), 2, "{}", done.out);
    let path = file("capture.html", b"");
    let done = explain(&["--html", path.to_str().expect("UTF-8")], &capture);
    assert_eq!((done.code, done.err.as_str()), (Some(0), ""));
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
        let mut talk = TcpFlow::new();
        talk.client(&frame, 100);
        for input in [pcap(&packets(&talk.segments), ETHERNET), frame] {
            let done = explain(&["--list"], &input);
            assert_eq!(done.code, Some(1));
            assert!(done.err.contains(text) && !done.err.contains("look like"), "{}", done.err);
            assert!(!done.out.contains("not Kafka"), "{}", done.out);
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
    let done = explain(&[], &capture[..capture.len() - 3]);
    assert_eq!(done.code, Some(1));
    assert!(done.err.contains("the capture is truncated"), "{}", done.err);
    assert!(done.out.contains("ApiVersionsResponse v3"), "{}", done.out);
}
