//! The binary does not print credentials that are part of `--store`.

use std::process::Command;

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
        let output = Command::new(env!("CARGO_BIN_EXE_s3_broker"))
            .args(["--store", store, "--listen=127.0.0.1:0"])
            .env_clear()
            .envs([("AWS_ACCESS_KEY_ID", "key"), ("AWS_SECRET_ACCESS_KEY", "secret")])
            .envs([("AWS_ENDPOINT", "http://127.0.0.1:0"), ("AWS_ALLOW_HTTP", "true")])
            .output()
            .unwrap();
        let log = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(2), "{store}: {log}");
        assert!(log.contains(expected) && !log.contains("hunter2"), "{store}: {log}");
    }
}
