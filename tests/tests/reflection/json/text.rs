//! Tests the conversions between messages and JSON text.

use kafka_wire::json::{View, encode_str, from_str, to_string};
use kafka_wire::messages::fetch::{FetchPartition, FetchRequest, FetchTopic, ReplicaState};
use kafka_wire::schemas::OwnedMessage;

use super::*;
use crate::counting::usage;

/// Returns `json` with the keys of every object in a random order.
fn shuffled(json: &serde_json::Value, random: &mut Random) -> serde_json::Value {
    match json {
        serde_json::Value::Object(object) => {
            let mut entries: Vec<_> = object.iter().collect();
            entries.sort_by_cached_key(|_| random.next());
            entries.into_iter().map(|(key, value)| (key, shuffled(value, random))).collect()
        }
        serde_json::Value::Array(array) => {
            array.iter().map(|json| shuffled(json, random)).collect()
        }
        scalar => scalar.clone(),
    }
}

#[test]
fn every_field_type_round_trips_through_text() {
    let text = to_string(&types(), 0).expect("a value of version 0");
    assert_eq!(text, json_of_types().to_string());
    assert_eq!(from_str::<Types>(&text, 0), Ok(types()));
    let indented = format!(" {:#}\n", json_of_types()).replace("flag", r"fl\u0061g");
    assert_eq!(from_str::<Types>(&indented, 0), Ok(types()));
}

#[test]
fn tagged_fields_keep_their_place_in_the_schema() {
    let request = FetchRequest {
        cluster_id: Some("c".into()),
        replica_state: ReplicaState { replica_id: 1, replica_epoch: 2, ..Default::default() },
        ..Default::default()
    };
    let text = to_string(&request, 17).expect("a request");
    let start =
        r#"{"clusterId":"c","replicaState":{"replicaId":1,"replicaEpoch":2},"maxWaitMs":0,"#;
    assert!(text.starts_with(start), "{text}");
    assert_eq!(from_str::<FetchRequest>(&text, 17), Ok(request));
}

#[test]
fn tags_that_hold_their_default_get_no_key() {
    let plain = FetchRequest::default().to_bytes(17).expect("a request");
    let text = |tags: &[u8]| {
        let bytes = [&plain[..plain.len() - 1], tags].concat();
        let view = View::new(FetchRequest::SCHEMA, &bytes, 17, &options()).expect("a request");
        serde_json::to_string(&view).expect("it was checked")
    };
    // A null cluster id, and a replica state of -1 and -1.
    let defaults = [&[2, 0, 1, 0, 1, 13][..], &[0xff; 12], &[0]].concat();
    assert_eq!(text(&defaults), text(&[0]));
    // An unknown tag in the replica state needs the key, so that its path exists.
    let unknown = [&[1, 1, 15][..], &[0xff; 12], &[1, 9, 0]].concat();
    assert!(text(&unknown).starts_with(r#"{"replicaState":{"replicaId":-1,"#));
}

#[test]
fn any_key_order_gives_the_bytes_of_the_dynamic_value() {
    let mut random = Random(0x0bde);
    for schema in [EVERYTHING, BorrowedData::SCHEMA, Types::SCHEMA, FetchRequest::SCHEMA] {
        for version in schema.versions.iter().flat_map(|version| [version; 30]) {
            let value = random.structure(&schema.root, version, schema.is_flexible(version));
            let json = Json::from(json::write(schema, &value, version).expect("its version").value);
            let text = shuffled(&json.value, &mut random).to_string();
            // Other versions have fields that are missing, absent or not nullable.
            for other in [version, (version - 1).max(schema.versions.min())] {
                let value = serde_json::from_str::<serde_json::Value>(&text).expect("JSON");
                let expected = json::read(schema, &value.into(), other)
                    .and_then(|value| Ok(inspect::write(schema, &value, other)?));
                assert!(expected.is_ok() || other != version, "{expected:?}");
                assert_eq!(encode_str(schema, &text, &[], other), expected, "{text}");
            }
        }
    }
}

#[test]
fn array_counts_of_every_width_are_filled_in() {
    for (count, version) in [0, 126, 127, 16_382, 16_383].into_iter().flat_map(|n| [(n, 0), (n, 1)])
    {
        let message = Types { isr: (0..count).collect(), ..types() };
        let mut json = to_json(&message, version).expect("a message").value;
        json.sort_all_objects();
        assert_eq!(from_str::<Types>(&json.to_string(), version), Ok(message));
    }
}

#[test]
fn rejects_duplicate_keys() {
    let text = to_string(&Types { tagged: 8, ..types() }, 1).expect("a value of version 1");
    let error = |text: &str| from_str::<Types>(text, 1).expect_err("a key twice").to_string();
    for (key, value) in [("flag", "true"), ("later", "\"\""), ("tagged", "8"), ("ignorable", "0")] {
        let entry = format!("\"{key}\":{value}");
        assert_eq!(
            error(&format!("{{{entry},{},{entry}}}", text.trim_matches(['{', '}']))),
            format!("Types: expected each key once, found the duplicate key \"{key}\" (version 1)")
        );
    }
    assert_eq!(
        error(&text.replace("null", r#"{"number":1,"number":1}"#)),
        "Types.maybe: expected each key once, found the duplicate key \"number\" (version 1)"
    );
}

#[test]
fn a_struct_with_many_fields_accepts_each_key_exactly_once() {
    let fields =
        (0..100).map(|n| json!({"name": format!("F{n}"), "type": "int8", "versions": "0+"}));
    let schema = json!({
        "name": "Wide",
        "type": "data",
        "validVersions": "0",
        "flexibleVersions": "none",
        "fields": fields.collect::<Vec<_>>(),
    });
    let schema = OwnedMessage::parse(&schema.to_string()).expect("a schema").leak();
    let encode = |keys: Vec<u8>| {
        let entries: Vec<_> = keys.iter().map(|n| format!("\"f{n}\":{n}")).collect();
        encode_str(schema, &format!("{{{}}}", entries.join(",")), &[], 0).map_err(|e| e.to_string())
    };
    assert_eq!(encode((0..100).rev().collect()), Ok((0..100).collect()));
    for n in [0, 63, 64, 99] {
        let twice = encode((0..100).rev().chain([n]).collect()).expect_err("a key twice");
        assert!(twice.contains(&format!("duplicate key \"f{n}\"")), "{twice}");
        let missing = encode((0..100).rev().filter(|key| *key != n).collect()).expect_err("no key");
        assert!(missing.starts_with(&format!("Wide.f{n}: ")), "{missing}");
    }
}

#[test]
fn wide_structs_of_one_message_keep_their_own_keys() {
    let wide = |name: &str, order: Vec<i16>| {
        let field = |n| json!({"name": format!("F{n}"), "type": "int16", "versions": "0+"});
        let fields: Vec<_> = order.into_iter().map(field).collect();
        json!({"name": name, "type": format!("[]{name}Row"), "versions": "0+", "fields": fields})
    };
    let schema = json!({
        "name": "Wide",
        "type": "data",
        "validVersions": "0",
        "flexibleVersions": "none",
        "fields": [wide("Up", (0..1000).collect()), wide("Down", (0..1000).rev().collect())],
    });
    let schema = OwnedMessage::parse(&schema.to_string()).expect("a schema").leak();
    let row: serde_json::Value = (0..1000).map(|n| (format!("f{n}"), n)).collect();
    let value = json!({"up": [row, row], "down": [row]});
    let text = shuffled(&value, &mut Random(1)).to_string();

    let up: Vec<u8> = (0..1000_i16).flat_map(i16::to_be_bytes).collect();
    let down: Vec<u8> = (0..1000_i16).rev().flat_map(i16::to_be_bytes).collect();
    let bytes = [&[0, 0, 0, 2], &up[..], &up, &[0, 0, 0, 1], &down].concat();
    assert_eq!(encode_str(schema, &text, &[], 0).as_ref(), Ok(&bytes));
    let view = View::new(schema, &bytes, 0, &options()).expect("it was encoded");
    assert_eq!(serde_json::to_value(&view).expect("it was checked"), value);

    let error = encode_str(schema, &text.replace("f999", "F999"), &[], 0).expect_err("no such key");
    assert!(error.to_string().ends_with("found \"F999\" (version 0)"));
}

#[test]
fn fixed_size_elements_may_differ_in_their_tagged_fields() {
    let mut partitions = vec![FetchPartition::default(); 5];
    partitions[2].replica_directory_id = Uuid::from_u128(1);
    let request = FetchRequest {
        cluster_id: Some("c".into()),
        topics: vec![FetchTopic { partitions, ..Default::default() }],
        ..Default::default()
    };
    let text = to_string(&request, 17).expect("a request");
    assert_eq!(text.matches("replicaDirectoryId").count(), 1);
    assert_eq!(from_str::<FetchRequest>(&text, 17), Ok(request));
}

#[test]
fn syntax_errors_have_a_path_and_a_position() {
    let error = |text: &str| from_str::<Types>(text, 0).expect_err("not JSON");
    assert_eq!(
        error("{\"iSR\": [1,\n2,,").to_string(),
        "Types.iSR[2]: expected value at line 2 column 3 (version 0)"
    );
    let whole = json_of_types().to_string();
    let cuts = (0..whole.len()).filter_map(|end| whole.get(..end));
    for text in cuts.chain([&*format!("{whole} 1"), r#"{"text":"\ud800"}"#, &"[".repeat(100_000)]) {
        // A cut can also turn `1.0` into an integer.
        assert!(
            matches!(error(text).kind(), ErrorKind::Syntax(_)) || text.ends_with("\"float\":1")
        );
    }
}

#[test]
fn text_functions_reject_a_long_array_of_zero_byte_structs() {
    let pages = Pages { number: 1, pages: vec![Blank; 3] };
    let error = to_json(&pages, 0).expect_err("no reader believes it");
    assert_eq!(to_string(&pages, 0), Err(error.clone()));
    assert_eq!(from_str::<Pages>(r#"{"number":1,"pages":[{},{},{}]}"#, 0), Err(error));
}

#[test]
fn view_writes_records_as_sizes() {
    let bytes = types().to_bytes(0).expect("a value of version 0");
    let view = View::new(Types::SCHEMA, &bytes, 0, &options()).expect("it was written");
    assert_eq!(
        serde_json::to_string(&view.with_records_as_sizes()).expect("it was checked"),
        json_of_types().to_string().replace(r#""records":"AA==""#, r#""recordsSizeInBytes":1"#)
    );
}

#[test]
fn view_streams_in_constant_memory() {
    let [small, large] = [1, 100_000].map(|length| {
        let bytes = Types { isr: vec![7; length], ..types() }.to_bytes(1).expect("a message");
        let (written, usage) = usage(|| {
            let view = View::new(Types::SCHEMA, &bytes, 1, &options().with_memory_limit(0));
            serde_json::to_writer(std::io::sink(), &view.expect("it allocates nothing"))
        });
        written.expect("it was checked");
        usage.peak
    });
    assert_eq!(small, large);
    assert!(large < 2048, "{large}");
}

#[test]
fn view_rejects_what_the_decoder_rejects() {
    let bytes = Types { tagged: 8, ..types() }.to_bytes(1).expect("a message");
    let longer = [&bytes[..], &[0]].concat();
    for bytes in (0..bytes.len()).map(|end| &bytes[..end]).chain([&longer[..]]) {
        let error = View::new(Types::SCHEMA, bytes, 1, &options()).expect_err("malformed");
        assert_eq!(error, Types::from_slice(bytes, 1).expect_err("malformed").into());
    }
}
