//! The binary does not print a private key that is given where a path belongs.

use std::process::Command;

use tempfile::tempdir;

/// The slash makes this an invalid path for a new file too.
const KEY: &str = "-----BEGIN PRIVATE KEY-----\nsecret/secret\n-----END PRIVATE KEY-----";
/// The start of a key in base64, as in a Kubernetes secret.
const BASE64_KEY: &str = "LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCsecret/secret";

/// Runs the broker until it fails, and returns its log. Words that start with `KAFKA_` are
/// environment variables, and `$KEY` stands for `key`.
fn startup_log(words: &str, key: &str) -> String {
    let directory = tempdir().unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_sqlite_broker"));
    command.current_dir(&directory).args(["--from-env", "--listen=127.0.0.1:0"]);
    if !words.contains("--data") {
        command.arg("--data=broker.db");
    }
    for word in words.split(' ').map(|word| word.replace("$KEY", key)) {
        match word.split_once('=').filter(|_| word.starts_with("KAFKA_")) {
            Some((name, value)) => command.env(name, value),
            None => command.arg(word),
        };
    }
    let output = command.output().unwrap();
    assert_eq!(output.status.code(), Some(2), "{words}");
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

#[test]
fn pem_text_in_place_of_a_path_is_not_logged() {
    let tls = "KAFKA_LISTENERS=SSL://:0 KAFKA_SSL_CLIENT_AUTH=required";
    let sasl = "KAFKA_LISTENERS=SASL_PLAINTEXT://:0 --first-user=admin";
    for (others, mistake, expected) in [
        (tls, "KAFKA_SSL_KEYSTORE_LOCATION=$KEY", "ssl.keystore.location: found PEM text"),
        (tls, "KAFKA_SSL_KEYSTORE_FILENAME=$KEY", "ssl.keystore.location: found PEM text"),
        (tls, "KAFKA_SSL_KEY_CREDENTIALS=$KEY", "KEY_CREDENTIALS: found PEM text"),
        (tls, "--set=ssl.truststore.location=$KEY", "truststore.location: found PEM text"),
        (sasl, "--first-password-file=$KEY", "--first-password-file: found PEM text"),
        (sasl, "--first-password-file $KEY", "PEM text"),
        ("--lease-ms=0", "$KEY", "PEM text"),
        ("--lease-ms=0", "--data=$KEY", "cannot open the store: found PEM text"),
    ] {
        // `openssl rsa -text` prints the key's numbers before the PEM block.
        for key in [KEY, &format!("privateExponent: secret\n{KEY}"), BASE64_KEY] {
            let log = startup_log(&format!("{others} {mistake}"), key);
            assert!(log.contains(expected) && !log.contains("secret"), "{mistake}: {log}");
        }
    }
}

#[test]
fn path_of_a_missing_file_is_logged() {
    let log = startup_log("KAFKA_LISTENERS=SSL://:0 KAFKA_SSL_KEYSTORE_LOCATION=$KEY", "key.pem");
    assert!(log.contains("ssl.keystore.location: cannot read key.pem: "), "{log}");
}
