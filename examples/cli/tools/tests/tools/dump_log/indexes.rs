//! Tests the indexes of a segment.

use std::fs;
use std::path::Path;

use kafka_wire::messages::EndTxnMarker;
use kafka_wire::records::{BatchOptions, ControlRecord, RecordBatchBuilder};

use crate::dump_log::{NOW, batch, dump_log, partition_dir};

/// A batch with a marker of producer 7.
pub(crate) fn marker(offset: i64, record: &ControlRecord<'_>) -> Vec<u8> {
    let options = BatchOptions::new().with_control(true).with_base_offset(offset);
    let mut batch =
        RecordBatchBuilder::new(options.with_producer(7, 0, -1).with_transactional(true))
            .expect("options");
    batch.append_control_record(NOW + 1, record).expect("a record");
    batch.build().expect("a batch").to_vec()
}

fn position(relative: i32, position: usize) -> Vec<u8> {
    [relative, i32::try_from(position).expect("small")].map(i32::to_be_bytes).concat()
}

fn time(timestamp: i64, relative: i32) -> Vec<u8> {
    [&timestamp.to_be_bytes()[..], &relative.to_be_bytes()].concat()
}

fn aborted(producer_id: i64) -> Vec<u8> {
    [vec![0, 0], [producer_id, 100, 102, 103].map(i64::to_be_bytes).concat()].concat()
}

#[test]
fn indexes_are_printed_and_compared_with_their_segment() {
    let dir = partition_dir("indexes", "orders-0");
    let first = batch(100, &[vec![1], vec![2]]);
    let (at, abort) = (first.len(), marker(102, &ControlRecord::Abort(EndTxnMarker::default())));
    fs::write(dir.join("100.log"), [first, abort].concat()).expect("written");
    let run = |extension: &str, bytes: &[u8], arguments: &[&str]| {
        let file = dir.join(format!("100.{extension}"));
        fs::write(&file, bytes).expect("written");
        dump_log(arguments, &[&file])
    };
    for (extension, bytes, lines) in [
        ("index", [position(2, at), vec![0; 80]].concat(), format!("offset: 102 position: {at}\n")),
        ("index", vec![0; 80], "topic orders\n".into()),
        (
            "timeindex",
            [time(NOW, 1), time(NOW + 1, 2)].concat(),
            "timestamp: 1700000000000 offset: 101\ntimestamp: 1700000000001 offset: 102\n".into(),
        ),
        (
            "txnindex",
            aborted(7),
            "version: 0 producerId: 7 firstOffset: 100 lastOffset: 102 lastStableOffset: 103\n"
                .into(),
        ),
    ] {
        let (code, out, error) = run(extension, &bytes, &[]);
        assert_eq!((code, error.as_str()), (Some(0), ""));
        assert!(out.ends_with(&lines), "{out}");
    }
    let (_, out, _) = run("index", &position(2, at), &["--json"]);
    assert!(out.ends_with(&format!("{{\"offset\":102,\"position\":{at}}}\n")), "{out}");
    for (extension, bytes, reason) in [
        ("index", position(2, 5), "not 5"),
        ("index", position(1, at), "offset 101 is at position 0"),
        ("index", position(3, at), "no batch of the segment ends with offset 103"),
        ("index", position(2, at).repeat(2), "out of order: offset 102 follows offset 102"),
        ("index", [position(2, at), vec![1]].concat(), "an entry is truncated"),
        ("index", [vec![0; 8], position(2, at)].concat(), "unexpected entries after zero padding"),
        ("timeindex", time(NOW + 1, 0), "offset 100 has timestamp 1700000000000, not"),
        ("timeindex", time(NOW + 1, 3), "no batch of the segment contains offset 103"),
        (
            "timeindex",
            [vec![0; 24], time(NOW, 1)].concat(),
            "unexpected entries after zero padding",
        ),
        ("timeindex", time(5, 1), "has timestamp 1700000000000, not 5"),
        ("timeindex", [time(NOW, 1), time(NOW, 2)].concat(), "follows timestamp"),
        ("txnindex", aborted(8), "not a marker of producer 8"),
    ] {
        let (code, out, error) = run(extension, &bytes, &["--verify"]);
        assert_eq!((code, out.as_str()), (Some(1), ""), "{reason}");
        assert!(error.contains(reason), "{reason}: {error}");
    }
}

#[test]
fn accepts_the_indexes_that_kafka_3_6_writes() {
    let data = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/data/kafka-3.6");
    let (code, _, error) = dump_log(&["--verify"], &[&data]);
    assert_eq!((code, error.as_str()), (Some(0), ""));

    let (_, out, _) = dump_log(&[], &[&data]);
    for entries in [
        // Offset 5 is at position 345, two batches later.
        "offset: 5 position: 207\n",
        // The batch has the offsets 6 to 8.
        "timestamp: 1700000000025 offset: 7\n",
        "timestamp: 0 offset: 0\ntimestamp: 1000 offset: 3\n",
    ] {
        assert!(out.contains(entries), "{entries}{out}");
    }
}
