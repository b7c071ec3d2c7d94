//! Tests what the binary prints: errors for invalid settings, SlateDB's warnings, and no secrets.

use std::fs;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::Duration;

use s3_broker::{Options, SlateStore};
use url::Url;

fn broker(store: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_s3_broker"));
    command
        .args(["--store", store, "--listen=127.0.0.1:0"])
        .env_clear()
        .envs([("AWS_ACCESS_KEY_ID", "key"), ("AWS_SECRET_ACCESS_KEY", "secret")])
        .envs([("AWS_ENDPOINT", "http://127.0.0.1:0"), ("AWS_ALLOW_HTTP", "true")]);
    command
}

/// Checks that the broker fails with the `expected` error, and does not print the secret "hunter2".
fn assert_fails(broker: &mut Command, expected: &str) {
    let output = broker.output().unwrap();
    let log = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(2), "{broker:?}: {log}");
    assert!(log.contains(expected), "{broker:?}: {log}");
    assert!(!log.contains("hunter2") && !log.contains("panicked"), "{broker:?}: {log}");
}

#[test]
fn credentials_in_the_store_url_are_not_logged() {
    for (store, expected) in [
        // The empty path segment fails before any request is sent.
        ("s3://id:hunter2@bucket/a//b", "s3://bucket/a//b: "),
        ("s3://bucket/a:b@c//d", "s3://bucket/a:b@c//d: "),
        ("file:/data/a:b//c@d", "file:///data/a:b//c@d: "),
        ("https://id:hunter2@bucket", "https://bucket/: expected s3://"),
        ("s3://id:hunter2/hunter2@bucket", "invalid --store: invalid port number"),
        ("s3://id:/hunter2@bucket", "invalid --store: the URL contains credentials"),
        ("s3://id:12/hunter2@bucket", "invalid --store: the URL contains credentials"),
    ] {
        assert_fails(&mut broker(store), expected);
    }
}

#[test]
fn store_url_with_a_query_or_fragment_is_rejected() {
    let directory = tempfile::tempdir().unwrap();
    let local = format!("{}c#/broker", Url::from_directory_path(&directory).unwrap());
    for store in ["s3://bucket/team#1", "s3://bucket/team#", "s3://bucket/a?key=hunter2", &local] {
        assert_fails(&mut broker(store), "the URL contains `?` or `#`");
    }
    assert_eq!(fs::read_dir(&directory).unwrap().count(), 0);
}

#[test]
fn malformed_aws_setting_is_named_in_an_error() {
    for (name, value) in [
        ("AWS_ENDPOINT", "127.0.0.1:0"),
        ("AWS_ENDPOINT", "localhost:0"),
        ("AWS_ENDPOINT", ""),
        ("AWS_ENDPOINT", "http://127.0.0.1:0\n"),
        ("AWS_ENDPOINT", "http://127.0.0.1:99999"),
        ("AWS_ENDPOINT", "http://127.0.0.1:0/?key=hunter2"),
        ("AWS_ENDPOINT_URL_S3", "127.0.0.1:0"),
        ("AWS_ACCESS_KEY_ID", "hunter2\n"),
        ("AWS_SECRET_ACCESS_KEY", "hunter2\r"),
        ("AWS_SESSION_TOKEN", "hunter2\n"),
        ("AWS_REGION", "eu-west-1\n"),
    ] {
        assert_fails(broker("s3://bucket/prefix").env(name, value), name);
    }
    assert_fails(&mut broker("s3://a`b/prefix"), "the bucket name is not valid");
}

#[tokio::test]
async fn repeated_slatedb_warning_is_logged_once_and_nothing_else_is() {
    let directory = tempfile::tempdir().unwrap();
    let url = Url::from_directory_path(&directory).unwrap();
    SlateStore::connect(&url, Options::default()).await.unwrap();
    // SlateDB's garbage collector warns about each of these files at startup.
    let tables = directory.path().join("slatedb/compacted");
    fs::create_dir_all(&tables).unwrap();
    (0..50).for_each(|number| fs::write(tables.join(format!("{number}.txt")), "").unwrap());

    let mut child = broker(url.as_str()).stderr(Stdio::piped()).spawn().unwrap();
    let lines = BufReader::new(child.stderr.take().unwrap()).lines().map_while(Result::ok);
    let (sender, messages) = mpsc::channel();
    let lines = lines.filter(|line| line.contains("SlateDB"));
    std::thread::spawn(move || lines.map(|line| sender.send(line)).all(|sent| sent.is_ok()));
    let first = messages.recv_timeout(Duration::from_secs(120));
    child.kill().unwrap();
    child.wait().unwrap();

    let first = first.unwrap();
    assert!(first.contains("WARN") && first.contains("slatedb/compacted/"), "{first}");
    assert_eq!(Vec::from_iter(messages), [""; 0]);
}
