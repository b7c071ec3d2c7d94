//! Tests file discovery, kind detection and record filters.

use std::fs;

use kafka_wire::messages::{EndTxnMarker, SnapshotFooterRecord};
use kafka_wire::records::ControlRecord;

use crate::dump_log::indexes::marker;
use crate::dump_log::secret_detection::config_record;
use crate::dump_log::{batch, control, dump_log, metadata_log, partition_dir, topic};

fn offsets(out: &str) -> Vec<&str> {
    out.lines().filter_map(|line| line.strip_prefix("{\"offset\":")?.split(',').next()).collect()
}

#[test]
fn prints_transaction_markers_as_commit_or_abort() {
    let file = partition_dir("markers", "orders-0").join("0.log");
    let end = EndTxnMarker::default;
    let batches =
        [marker(0, &ControlRecord::Commit(end())), marker(1, &ControlRecord::Abort(end()))];
    fs::write(&file, batches.concat()).expect("written");
    for (arguments, before) in
        [(&[][..], "EndTxnMarker v0  "), (&["--json"], "\"endTxnMarker\":\"")]
    {
        let (_, out, _) = dump_log(arguments, &[&file]);
        let names: Vec<_> = out.split(before).skip(1).map(|rest| rest.split_at(5).0).collect();
        assert_eq!(names, ["COMMI", "ABORT"]);
    }
}

#[test]
fn infers_topic_for_relative_path_and_bootstrap_checkpoint() {
    let inside = partition_dir("inside", "__cluster_metadata-0");
    fs::write(inside.join("0.log"), metadata_log()).expect("written");
    let mut command = crate::subcommand("dump-log");
    let out = command.current_dir(inside).arg("0.log").output().expect("the program runs").stdout;
    assert!(String::from_utf8_lossy(&out).contains("TopicRecord"));

    let file = partition_dir("inside", "data-1").join("bootstrap.checkpoint");
    let footer = control(1, &[ControlRecord::SnapshotFooter(SnapshotFooterRecord::default())]);
    fs::write(&file, [batch(0, &[topic("t")]), footer].concat()).expect("written");
    let (code, out, _) = dump_log(&[], &[&file]);
    assert!(code == Some(0) && out.contains("TopicRecord"), "{out}");
}

#[test]
fn reads_a_directory_in_order_with_from_offset_and_count() {
    let partition = partition_dir("range", "orders-0");
    let three = [vec![1], vec![2], vec![3]];
    fs::write(partition.join("00.log"), [batch(0, &three), batch(3, &three)].concat())
        .expect("written");
    fs::write(partition.join("06.log"), batch(6, &three)).expect("written");
    fs::write(partition.join("06.index"), [0; 8]).expect("written");
    fs::write(partition.join("server.log"), "not Kafka's").expect("written");
    #[cfg(unix)]
    drop(std::os::unix::fs::symlink("..", partition.join("loop")));
    let root = partition.parent().expect("a parent");
    let (code, out, _) = dump_log(&["--verify"], &[root]);
    let names: Vec<_> = out.lines().filter_map(|line| line.rsplit(['/', '\\']).next()).collect();
    let expected =
        ["00.log: 2 batches, 6 records", "06.index: 0 entries", "06.log: 1 batches, 3 records"];
    assert_eq!((code, &names[..]), (Some(0), &expected[..]));
    let (code, out, _) = dump_log(&["--json", "--from-offset=4", "--count=3"], &[root]);
    assert_eq!((code, offsets(&out)), (Some(0), vec!["4", "5", "6"]));
    assert_eq!(out.matches("baseOffset").count(), 2);
    let (_, out, _) = dump_log(&["--json", "--batches", "--count=1"], &[root]);
    assert_eq!(out.matches("baseOffset").count(), 1);
}

#[test]
fn marks_a_batch_with_a_bad_crc_and_continues() {
    let file = partition_dir("damaged", "orders-0").join("0.log");
    let mut corrupt = batch(1, &[vec![2]]);
    // The last offset's delta, which must not make the next batch look out of order.
    *corrupt.get_mut(24).expect("a header") = 9;
    fs::write(&file, [batch(0, &[vec![1]]), corrupt, batch(2, &[vec![3]])].concat())
        .expect("written");
    let (code, out, error) = dump_log(&["--json"], &[&file]);
    assert_eq!((code, offsets(&out), error.lines().count()), (Some(1), vec!["0", "1", "2"], 1));
    let valid: Vec<_> =
        out.split("\"isValid\":").skip(1).map(|rest| rest.starts_with("true")).collect();
    assert_eq!(valid, [true, false, true]);
    assert_eq!(dump_log(&[], &[&file]).1.matches("WRONG CHECKSUM").count(), 1);
}

#[test]
fn hides_secrets_without_show_secrets() {
    let secret = config_record("ssl.key.password", "hunter2");
    let cut = secret.split_last().expect("bytes").1.to_vec();
    let mut corrupt = batch(3, &[config_record("ssl.key.passworx", "hunter2")]);
    *corrupt.get_mut(17).expect("a checksum") ^= 1;
    let whole = batch(0, &[secret, config_record("cleanup.policy", "compact\u{202e}")]);
    for (name, bytes, count) in [
        ("__cluster_metadata-0", [whole.clone(), batch(2, &[cut]), corrupt].concat(), 3),
        ("copied", whole, 1),
    ] {
        let file = partition_dir("secrets", name).join("0.log");
        fs::write(&file, bytes).expect("written");
        for form in [&[][..], &["--json"]] {
            let (_, out, error) = dump_log(form, &[&file]);
            assert!(!(out.clone() + &error).contains("hunter2"), "{out}");
            assert_eq!(out.matches("(hidden)").count(), count, "{out}");
            assert!(out.contains("compact") && !out.contains('\u{202e}'), "{out}");
            let (_, out, _) = dump_log(&[form, &["--show-secrets"]].concat(), &[&file]);
            assert_eq!(out.matches("hunter2").count(), count, "{out}");
        }
    }
}

#[test]
fn recognizes_and_rejects_redpanda_segments() {
    let dir = partition_dir("redpanda", "0_18");
    let header = [&crc32c::crc32c(&[7; 57]).to_le_bytes()[..], &[7; 57]].concat();
    for (name, bytes) in [("0-1-v1.log", &[9; 70][..]), ("copy.log", &header)] {
        fs::write(dir.join(name), bytes).expect("written");
        let (code, _, error) = dump_log(&[], &[&dir.join(name)]);
        assert!(code == Some(2) && error.contains("Redpanda segment"), "{error}");
    }
}
