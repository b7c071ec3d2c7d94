//! Tests input that is large, has gaps, or does not end.

use std::io::{BufRead as _, BufReader, Write as _};
use std::process::Stdio;

use kafka_wire::messages::ApiVersionsRequest;
use kafka_wire::records::Compression;

use crate::explain::captures::{ETHERNET, packets};
use crate::explain::nested::batch;
use crate::explain::packets::{TcpFlow, pcap};
use crate::explain::{explain, file, hex, objects, request};

fn small(id: i32) -> Vec<u8> {
    request(&ApiVersionsRequest::default(), 0, id)
}

fn capture(flow: &TcpFlow) -> Vec<u8> {
    pcap(&packets(&flow.segments), ETHERNET)
}

#[test]
fn lists_all_frames_between_multi_gigabyte_sequence_gaps() {
    let mut flow = TcpFlow::new();
    for id in 0..100 {
        flow.client(&small(id), 100);
        flow.lose(3 << 30);
    }
    let run = explain(&["--list"], &capture(&flow));
    assert_eq!((run.code, run.out.matches("ApiVersionsRequest").count()), (Some(1), 100));
    assert!(run.err.contains("packet 4: 3221225472 bytes that were not captured"), "{}", run.err);
}

#[test]
fn reorders_a_first_tcp_segment_that_arrives_late() {
    let mut flow = TcpFlow::without_handshake();
    (0..3).for_each(|id| flow.client(&small(id), 100));
    flow.segments.rotate_left(1);
    let run = explain(&["--json"], &capture(&flow));
    let ids: Vec<_> =
        objects(&run).iter().map(|it| it["header"]["correlation_id"].clone()).collect();
    assert_eq!((run.code, ids), (Some(0), vec![0.into(), 1.into(), 2.into()]));
}

#[test]
fn reports_bytes_missing_due_to_a_small_snap_length() {
    let mut flow = TcpFlow::new();
    let message =
        ApiVersionsRequest { client_software_name: "n".repeat(300).into(), ..Default::default() };
    (0..50).for_each(|id| flow.client(&request(&message, 3, id), 200));
    let mut packets = packets(&flow.segments);
    packets.iter_mut().for_each(|packet| packet.truncate(96));
    let run = explain(&["--json"], &pcap(&packets, ETHERNET));
    let objects = objects(&run);
    assert_eq!((run.code, objects.len()), (Some(1), 50));
    let missing = request(&message, 3, 0).len() - 2 * (96 - 54);
    assert!(objects.iter().all(|it| it["missing"] == missing && it["version"] == 3), "{}", run.out);
}

#[test]
fn summary_counts_all_21000_connections_despite_port_reuse() {
    let mut segments = Vec::new();
    for id in 0..21_000_u16 {
        let mut flow = TcpFlow::new();
        flow.client(&small(id.into()), 100);
        for mut segment in flow.segments.into_iter().step_by(2) {
            segment.from = 10_000 + id % 20_500;
            segment.sequence = segment.sequence.wrapping_add(id.into());
            segments.push(segment);
        }
        if id == 20_400 {
            segments.extend_from_within(segments.len() - 2..);
        }
    }
    let run = explain(&["--list", "--only", "Fetch"], &pcap(&packets(&segments), ETHERNET));
    assert_eq!(run.out, "\n42002 packets, 21000 connections: 21000 Kafka\n", "{}", run.err);
}

#[test]
fn a_frame_is_printed_before_the_input_ends() {
    let dump = |flow: &TcpFlow| {
        let row = |(at, row): (usize, &[u8])| format!("\t0x{:04x}:  {}\n", 16 * at, hex(row));
        let rows = |ip: Vec<u8>| ip.chunks(16).enumerate().map(row).collect::<String>();
        flow.segments.iter().map(|it| rows(it.ip())).collect::<String>().into_bytes()
    };
    for (mut flow, print) in
        [(TcpFlow::without_handshake(), capture as fn(&TcpFlow) -> _), (TcpFlow::new(), dump)]
    {
        flow.client(&small(7), 100);
        let mut command = crate::subcommand("explain");
        let command = command.arg("--list").stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().expect("the program starts");
        let mut input = child.stdin.take().expect("a pipe");
        input.write_all(&print(&flow)).expect("written");
        let mut lines = BufReader::new(child.stdout.take().expect("a pipe")).lines();
        assert!(lines.any(|line| line.expect("a line").contains("correlation id 7")));
        drop(input);
        assert!(child.wait().expect("it ends").success());
    }
}

#[test]
fn large_log_segment_is_printed_in_chunks() {
    let one = batch(Compression::NONE, &[(None, Some(vec![7; 100_000]))]);
    let run = explain(&["--form", "batches", "--json"], &one.repeat(7));
    let objects = objects(&run);
    let rows = objects.iter().flat_map(|it| it["tree"].as_array().expect("rows"));
    let starts = rows.filter(|row| row["name"] == "BaseOffset").map(|row| row["offset"].clone());
    assert!(starts.eq((0..7).map(|index| index * one.len())), "{:?}", run.err);
    assert_eq!((run.code, objects.len()), (Some(0), 3));
}

#[test]
fn rows_flag_truncates_the_output() {
    let records = batch(Compression::GZIP, &vec![(None, None); 5_000]);
    let run = explain(&["--form", "batches", "--rows", "1000"], &records);
    assert!(run.out.lines().count() < 1_200, "{}", run.out);
    assert!(run.out.contains("the rest is left out; --rows raises the limit"), "{}", run.out);
}

#[test]
fn html_output_reports_frames_omitted_over_the_limit() {
    let path = file("limit.html", b"");
    let run = explain(&["--html", path.to_str().expect("UTF-8")], &small(1).repeat(1_003));
    let page = std::fs::read_to_string(path).expect("a page");
    assert_eq!((run.code, page.matches("<h2>").count()), (Some(0), 1_000));
    let note = "left out: 3 frames";
    assert!(page.contains(note) && run.err.contains(note), "{}", run.err);
}
