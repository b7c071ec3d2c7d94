//! Tests that a `SecretBytes` field is hidden whatever its name, also through an exported schema.
#![allow(clippy::unwrap_used, reason = "what is missing fails the test")]

use std::fs;

use kafka_wire::evolution::{Level, check_committed};
use kafka_wire::explain::Secrets;
use kafka_wire::inspect::{Tree, schema_json};
use kafka_wire::messages::AlterUserScramCredentialsResponse;
use kafka_wire::schemas::OwnedMessage;
use kafka_wire::{DecodeOptions, KafkaMessage, SecretBytes};

use crate::explain::explain;
use crate::schemas::{assert_no_secret, directory, export, secret};

#[derive(KafkaMessage)]
struct Token(SecretBytes);

#[derive(KafkaMessage)]
struct Wrapped<T> {
    inner: T,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+")]
#[allow(unused_qualifications, reason = "the derive must see through a path")]
struct Grant {
    /// The bearer token.
    plain: SecretBytes,
    qualified: kafka_wire::SecretBytes,
    nullable: Option<SecretBytes>,
    list: Vec<kafka_wire::SecretBytes>,
    newtype: Token,
    visible: Wrapped<Vec<u8>>,
    generic: Wrapped<SecretBytes>,
    request_data: SecretBytes,
    #[kafka(tagged = 0)]
    tagged: SecretBytes,
}

fn grant() -> Vec<u8> {
    let grant = Grant {
        plain: secret(),
        qualified: secret(),
        nullable: Some(secret()),
        list: vec![secret(), secret()],
        newtype: Token(secret()),
        visible: Wrapped { inner: b"visible".into() },
        generic: Wrapped { inner: secret() },
        request_data: secret(),
        tagged: secret(),
    };
    grant.to_bytes(0).unwrap().into()
}

#[test]
fn exactly_the_secret_bytes_are_found_with_the_derived_and_the_exported_schema() {
    let json = schema_json(Grant::SCHEMA);
    assert!(json.contains(r#""about": "The bearer token. Holds a secret.""#), "{json}");
    let exported = OwnedMessage::parse(&json).unwrap().leak();
    assert_eq!(schema_json(exported), json);

    let bytes = grant();
    for schema in [Grant::SCHEMA, exported] {
        let tree = Tree::body(schema, &bytes, 0, &DecodeOptions::new());
        let secrets = Secrets::in_tree(&tree, None, None);
        let found: Vec<_> = secrets.ranges().iter().map(|range| bytes.get(range.clone())).collect();
        assert_eq!(found, [Some(&secret().expose()[..]); 9]);
    }
}

#[test]
fn explain_hides_the_marked_fields_of_an_exported_schema() {
    let flag = export("marked", &[Grant::SCHEMA]);
    for format in ["--all-bytes", "--json"] {
        let run = explain(&[&flag, "-m", "Grant", "--form", "body", format], &grant());
        assert!(run.out.contains("Newtype"), "{run:?}");
        assert_no_secret(&run.out);
    }
}

#[test]
fn a_replacement_that_renames_one_of_two_secrets_reveals_neither() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 51, versions = "0", flexible = "0+")]
    #[kafka(response = AlterUserScramCredentialsResponse)]
    struct SetPasswordRequest {
        salt: Vec<u8>,
        hash: Vec<u8>,
    }

    let flag = export("one_of_two", &[SetPasswordRequest::SCHEMA]);
    let salt = secret().expose().to_vec();
    let body = SetPasswordRequest { hash: salt.clone(), salt }.to_bytes(0).unwrap();
    let run = explain(&[&flag, "-m", "SetPasswordRequest", "--form", "body", "--json"], &body);
    assert!(run.out.contains("Hash"), "{run:?}");
    assert_no_secret(&run.out);
}

#[test]
fn importing_an_exported_schema_restores_secret_bytes() {
    export("import_marked", &[Grant::SCHEMA]);
    let out = directory("import_marked_out");
    let mut import = crate::subcommand("import-schema");
    let output = import.arg(directory("import_marked")).arg("--out").arg(&out).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let code = fs::read_to_string(out.join("grant.rs")).unwrap();
    for field in ["plain: SecretBytes", "list: Vec<SecretBytes>", "inner: KafkaBytes"] {
        assert!(code.contains(field), "{code}");
    }
}

#[test]
fn schema_saved_without_markers_fails_the_check() {
    let directory = directory("unmarked");
    let json = schema_json(Grant::SCHEMA).replace("Holds a secret.", "");
    fs::write(directory.join("Grant.json"), json).unwrap();
    let error = check_committed(directory, &[Grant::SCHEMA], Level::Source).unwrap_err();
    assert!(error.ends_with("to add the marker, run: KAFKA_SCHEMAS=add cargo test"), "{error}");
}
