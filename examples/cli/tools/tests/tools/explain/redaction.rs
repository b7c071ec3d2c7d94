//! Tests that no output reveals a secret without `--show-secrets`.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use kafka_wire::messages::incremental_alter_configs::{AlterConfigsResource, AlterableConfig};
use kafka_wire::messages::{
    ConfigRecord, IncrementalAlterConfigsRequest, MetadataRequest, SaslAuthenticateRequest,
    SaslAuthenticateResponse, SaslHandshakeRequest,
};
use kafka_wire::metadata_record;
use kafka_wire::records::Compression;

use crate::explain::captures::{ETHERNET, packets};
use crate::explain::nested::batch;
use crate::explain::packets::{TcpFlow, pcap};
use crate::explain::{explain, file, hex, request, response};

const SECRET: &str = "swordfish";
const TOKEN: &[u8] = b"\0alice\0swordfish and more";

/// Whether an output has most of the secret: as text, in hex, or in base64 at any alignment.
fn leaks_secret(output: &str) -> bool {
    let part = &SECRET.as_bytes()[1..7];
    let mut in_tag = false;
    let mut is_text = |char| {
        in_tag = char == '<' || in_tag && char != '>';
        !in_tag && char != '>'
    };
    let text: String = output.chars().map(|char| if is_text(char) { char } else { ' ' }).collect();
    let digits: String = text.split([' ', '\n', '[', ']']).filter(|word| word.len() == 2).collect();
    output.contains("wordfi")
        || output.contains(&hex(part))
        || digits.contains(&hex(part))
        || (0..3).any(|at| output.contains(&STANDARD.encode(&SECRET[at..at + 6])))
}

fn assert_hidden(name: &str, arguments: &[&str], input: &[u8]) {
    let path = file(&format!("{name}.html"), b"");
    for format in [&[][..], &["--json"], &["--html", path.to_str().expect("UTF-8")]] {
        let run = explain(&[arguments, format].concat(), input);
        assert_ne!(run.code, Some(2), "{name}: {}", run.err);
        let output = run.out + &run.err + &std::fs::read_to_string(&path).expect("a page");
        assert!(!leaks_secret(&output), "{name}, {format:?}: {output}");
    }
    let run = explain(&[arguments, &["--show-secrets"]].concat(), input);
    assert!(leaks_secret(&run.out), "{name}: {}", run.out);
}

fn authenticate() -> Vec<u8> {
    request(&SaslAuthenticateRequest { auth_bytes: TOKEN.into(), ..Default::default() }, 1, 1)
}

fn alter() -> Vec<u8> {
    let (name, value) = ("ssl.key.password".into(), Some(SECRET.into()));
    let configs = vec![AlterableConfig { name, value, ..Default::default() }];
    let resources = vec![AlterConfigsResource { configs, ..Default::default() }];
    request(&IncrementalAlterConfigsRequest { resources, ..Default::default() }, 0, 1)
}

fn raw_token() -> Vec<u8> {
    [&[0, 0, 0, u8::try_from(TOKEN.len()).expect("small")], TOKEN].concat()
}

#[test]
fn hides_secrets_in_valid_and_malformed_frames() {
    let with = |mut frame: Vec<u8>, at: usize, byte| {
        frame[at] = byte;
        frame
    };
    let handshake = request(&SaslHandshakeRequest { mechanism: "PLAIN".into() }, 0, 1);
    let cut = |bytes: &[u8]| bytes[..bytes.len() - 1].to_vec();
    for (name, input) in [
        ("config", alter()),
        ("cut", cut(&authenticate())),
        ("malformed", with(authenticate(), 18, 3)),
        ("long client id", with(authenticate(), 13, 25)),
        ("unknown version", with(alter(), 7, 50)),
        ("unknown API", with(alter(), 5, 250)),
        ("raw token", raw_token()),
        ("token after a frame", [&handshake[..], &raw_token()].concat()),
        ("cut token after a frame", [handshake, cut(&raw_token())].concat()),
    ] {
        assert_hidden(name, &[], &input);
    }
    assert_hidden("wrong message", &["-r", "-m", "Metadata", "-v", "1"], &alter());
    assert!(!leaks_secret(&explain(&["--guess"], &alter()).out));
    assert!(leaks_secret(&explain(&["--guess", "--show-secrets"], &alter()).out));
}

#[test]
fn hides_secrets_in_packet_captures() {
    let metadata = request(&MetadataRequest::default(), 12, 2);
    let reply = SaslAuthenticateResponse { auth_bytes: TOKEN.into(), ..Default::default() };
    for (name, mut flow, first, reply) in [
        ("first frame", TcpFlow::new(), raw_token(), Vec::new()),
        ("before the first frame", TcpFlow::without_handshake(), TOKEN[7..].to_vec(), Vec::new()),
        ("unmatched", TcpFlow::without_handshake(), Vec::new(), response(&reply, 1, 1)),
    ] {
        flow.client(&first, 100);
        flow.server(&reply, 100);
        flow.client(&metadata, 100);
        assert_hidden(name, &[], &pcap(&packets(&flow.segments), ETHERNET));
    }
    let mut flow = TcpFlow::new();
    flow.client(&authenticate(), 100);
    let mut packets = packets(&flow.segments);
    packets[2].pop();
    assert_hidden("snap length", &[], &pcap(&packets, ETHERNET));
}

#[test]
fn hides_secrets_in_record_batches() {
    let (name, value) = ("sasl.jaas.config".into(), Some(SECRET.into()));
    let mut record = Vec::new();
    metadata_record::encode(&ConfigRecord { name, value, ..Default::default() }, 0, &mut record)
        .expect("a record");
    for compression in [Compression::NONE, Compression::SNAPPY, Compression::GZIP] {
        let batch = batch(compression, &[(None, Some(record.clone()))]);
        let arguments = ["--form", "batches", "--log", "__cluster_metadata"];
        assert_hidden(&format!("{compression}"), &arguments, &batch);
        let out = explain(&arguments, &batch).out;
        assert!(out.contains("\"sasl.jaas.config\"") && !out.contains("wrong"), "{out}");
        let out = explain(&["--form", "batches", "--json"], &batch).out;
        assert!(!leaks_secret(&out), "{out}");
    }
}
