//! Tests cluster startup and shutdown.

use std::io::{Read, Write};
use std::net::TcpStream;

use crate::support::*;

/// Sends ApiVersions, as a client that blocks.
fn responds(stream: &mut TcpStream) -> bool {
    let mut response = [0; 8];
    let sent = stream.write_all(b"\0\0\0\x0a\0\x12\0\0\0\0\0\x07\xff\xff");
    sent.and_then(|()| stream.read_exact(&mut response)).is_ok() && response[4..] == [0, 0, 0, 7]
}

#[test]
fn clusters_run_concurrently_and_shut_down_on_drop() {
    // Each cluster holds about five file descriptors. All tests together must stay below macOS's
    // default limit of 256.
    let clusters: Vec<_> = (0..12).map(|_| cluster()).collect();
    std::thread::scope(|scope| {
        scope.spawn(move || {
            for cluster in clusters {
                let mut stream = TcpStream::connect(cluster.bootstrap_servers()).unwrap();
                assert!(responds(&mut stream));
                drop(cluster);
                // The rest of the answer, and then the end.
                stream.read_to_end(&mut Vec::new()).unwrap();
            }
        });
    });
}

#[tokio::test]
async fn cluster_responds_while_the_callers_runtime_is_blocked() {
    let cluster = cluster();
    cluster.stop_node(1);
    assert!(TcpStream::connect(cluster.address(1)).is_err());
    cluster.start_node(1);
    assert!(responds(&mut TcpStream::connect(cluster.address(1)).unwrap()));
    for _ in 0..200 {
        cluster.wait_until_stable("nobody", 0).blocking().unwrap();
    }
}

#[test]
fn invalid_settings_fail_startup_with_an_explanation() {
    let running = cluster();
    let taken = running.bootstrap_servers();
    for (builder, text) in [
        (Cluster::builder().nodes(0), "expected 1 to 100 nodes, found 0"),
        (Cluster::builder().config("colour", "blue"), "unknown config colour"),
        (
            Cluster::builder().config("num.partitions", 0),
            "invalid num.partitions; write a number from 1",
        ),
        (Cluster::builder().config("group.max.size", "x"), "group.max.size: expected a number"),
        (Cluster::builder().topic("a b", 1), "cannot create the topic a b: a topic name has"),
        (Cluster::builder().nodes(2).advertise("host", 65_535), "the nodes need ports above 65535"),
        (Cluster::builder().listen(&taken), &format!("cannot listen on {taken}: ")),
    ] {
        let error = builder.start().unwrap_err().to_string();
        assert!(error.starts_with(text), "{error}");
    }
}

#[test]
#[should_panic = "cannot read orders-0: "]
fn records_panics_on_an_unknown_partition() {
    let _ = cluster().records("orders", 0);
}

#[test]
fn testing_guide_code_blocks_match_the_client_tests() {
    let read = |path| {
        std::fs::read_to_string(format!("{}/../../{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
    };
    let (guide, tests) =
        (read("docs/testing.md"), read("tests/interop/rust_clients/tests/clients.rs"));
    let blocks: Vec<_> =
        guide.split("```rust\n").skip(1).filter_map(|rest| rest.split("```").next()).collect();
    assert!(!blocks.is_empty() && blocks.iter().all(|block| tests.contains(block)));
}
