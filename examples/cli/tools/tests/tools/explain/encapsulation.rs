//! Tests capture file formats, link-layer headers and tunnels.

use std::io::Write as _;

use crate::explain::captures::{
    ETHERNET, MESSAGES, explain_ok, messages, packets, with_sample_traffic,
};
use crate::explain::explain;
use crate::explain::packets::{Segment, TcpFlow, pcap};

/// Puts an IPv4 header with this protocol before `payload`.
fn ip(protocol: u8, payload: &[u8]) -> Vec<u8> {
    let [high, low] = u16::try_from(20 + payload.len()).expect("small").to_be_bytes();
    [&[0x45, 0, high, low, 0, 0, 0, 0, 64, protocol, 0, 0, 192, 0, 2, 1, 192, 0, 2, 2], payload]
        .concat()
}

#[test]
fn unwraps_link_layer_headers_and_tunnels() {
    type Wrap = fn(&Segment) -> Vec<u8>;
    let wrappings: [(&str, u32, Wrap); 6] = [
        ("PKTAP", 258, |it| {
            [&[108, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0][..], &[0; 96], &it.ethernet()].concat()
        }),
        ("NFLOG", 239, |it| {
            [&[2, 0, 0, 0, 5, 0, 10, 0, 0, 0, 0, 0, 0, 1, 9, 0], &it.ip()[..]].concat()
        }),
        ("big-endian NFLOG", 239, |it| [&[2, 0, 0, 0, 1, 0, 0, 9], &it.ip()[..]].concat()),
        ("VXLAN", 101, |it| {
            let length = u8::try_from(16 + it.ethernet().len()).expect("small");
            let headers = [1, 1, 0x12, 0xb5, 0, length, 0, 0, 8, 0, 0, 0, 0, 0, 1, 0];
            ip(17, &[&headers[..], &it.ethernet()].concat())
        }),
        ("IP in IP", 101, |it| ip(4, &it.ip())),
        ("FCS", 0x2400_0001, |it| [&it.ethernet()[..], b"abcd"].concat()),
    ];
    for (name, link, wrap) in wrappings {
        let packets: Vec<_> =
            with_sample_traffic(TcpFlow::new()).segments.iter().map(wrap).collect();
        let objects = explain_ok(&pcap(&packets, link));
        assert_eq!(messages(&objects), MESSAGES, "{name}");
        assert_eq!(objects[0]["to"], "127.0.0.1:9092", "{name}");
    }
}

#[test]
fn error_names_an_unsupported_link_type() {
    let run = explain(&[], &pcap(&[vec![0; 60]], 127));
    assert_eq!(run.code, Some(1));
    assert!(
        run.err.contains("link type 127 (IEEE 802.11 with radiotap) is not supported"),
        "{}",
        run.err
    );
}

#[test]
fn reads_a_gzipped_capture() {
    let mut zipped = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    zipped
        .write_all(&pcap(&packets(&with_sample_traffic(TcpFlow::new()).segments), ETHERNET))
        .expect("memory");
    assert_eq!(messages(&explain_ok(&zipped.finish().expect("memory"))), MESSAGES);
}

#[test]
fn skips_proxy_protocol_v1_and_v2_headers() {
    let second = [&b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c"[..], &[1; 12]].concat();
    for header in [&b"PROXY TCP4 192.0.2.1 192.0.2.2 50000 9092\r\n"[..], &second] {
        let mut opened = TcpFlow::new();
        opened.client(header, 100);
        assert_eq!(
            messages(&explain_ok(&pcap(&packets(&with_sample_traffic(opened).segments), ETHERNET))),
            MESSAGES
        );
        let frame = examples_support::hex::read(super::REQUEST).expect("hex");
        assert_eq!(messages(&explain_ok(&[header, &frame].concat())), ["EndQuorumEpochRequest"]);
    }
}

#[test]
fn reads_timestamps_of_a_big_endian_pcapng() {
    let block = |kind: u32, parts: &[&[u8]]| {
        let mut body = parts.concat();
        body.resize(body.len().next_multiple_of(4), 0);
        let length = u32::try_from(body.len() + 12).expect("small").to_be_bytes();
        [&kind.to_be_bytes()[..], &length, &body, &length].concat()
    };
    let mut flow = TcpFlow::without_handshake();
    flow.client(&examples_support::hex::read(super::REQUEST).expect("hex"), 100);
    let packet = flow.segments[0].ip();
    let length = u32::try_from(packet.len()).expect("small").to_be_bytes();
    for (resolution, offset, units, time) in [
        (3, 1_700_000_000, 1_250, Some("2023-11-14T22:13:21.250000Z")),
        (0x80 + 10, -1, (1_700_000_001 << 10) + 512, Some("2023-11-14T22:13:20.500000Z")),
        (0, 0, 1 << 60, None),
    ] {
        let (offset, units) = (i64::to_be_bytes(offset), u64::to_be_bytes(units));
        let options =
            [&[0, 9, 0, 1, resolution, 0, 0, 0, 0, 14, 0, 8][..], &offset, &[0; 4]].concat();
        let capture = [
            block(0x0a0d_0d0a, &[&[0x1a, 0x2b, 0x3c, 0x4d, 0, 1, 0, 0], &[0xff; 8]]),
            block(1, &[&[0, 101, 0, 0, 0, 0, 0, 0], &options]),
            block(6, &[&[0; 4], &units, &length, &length, &packet]),
        ];
        assert_eq!(explain_ok(&capture.concat())[0]["time"].as_str(), time);
    }
}
