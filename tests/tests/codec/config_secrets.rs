//! Tests which config values are secret, and that `Debug` hides them.

use std::collections::BTreeSet;
use std::path::Path;
use std::{env, fs};

use kafka_wire::inspect::{self, Tree};
use kafka_wire::internal::is_secret_config;
use kafka_wire::messages::*;
use kafka_wire::{DecodeOptions, FieldType, KafkaMessage, KafkaString, SecretBytes, StructSchema};

/// The interop check `configs` compares the broker's table with Kafka's own definitions.
#[test]
fn known_configs_are_the_brokers_table_without_passwords() {
    let library = Path::new(env!("CARGO_MANIFEST_DIR")).join("../kafka-wire");
    let table = fs::read_to_string(library.join("broker/src/configs/kafka.rs")).expect("the table");
    let rows =
        table.lines().filter_map(|line| line.trim().strip_prefix("row(\"")?.split_once("\", "));
    let rows: BTreeSet<_> =
        rows.map(|(name, rest)| (name, rest.starts_with("Password,"))).collect();
    assert!(rows.len() > 400 && rows.contains(&("ssl.keystore.key", true)));

    let path = library.join("src/secret/known_configs.rs");
    let saved = fs::read_to_string(&path).expect("the list");
    let (head, _) = saved.split_once("= &[\n").expect("an array");
    let shown = rows.iter().filter(|(_, is_password)| !is_password);
    let lines: Vec<_> = shown.map(|(name, _)| format!("    {name:?},\n")).collect();
    let expected = format!("{head}= &[\n{}];\n", lines.concat());
    if env::var_os("BLESS").is_some() {
        return fs::write(path, expected).expect("the list is writable");
    }
    assert!(saved == expected, "{} is outdated; run this test with BLESS=1", path.display());
    for (name, is_password) in rows {
        assert_eq!(is_secret_config(name), is_password, "{name}");
    }
}

#[test]
fn only_known_names_are_shown_also_with_a_listener_prefix() {
    for name in [
        "retention.ms",
        "log.dirs",
        "share.auto.offset.reset",
        "interval.ms",
        "listener.name.in.ssl.keystore.location",
        "listener.name.in.plain.sasl.server.callback.handler.class",
    ] {
        assert!(!is_secret_config(name), "{name}");
    }
    for name in [
        "",
        "rsm.config.storage.azure.account.key",
        "my.plugin.retention.ms",
        "listener.name.in",
        "listener.name.in.ssl.keystore.key",
        "listener.name.in.plain.sasl.jaas.config",
        "listener.name.in.plugin.match",
    ] {
        assert!(is_secret_config(name), "{name}");
    }
}

fn collect_config_entries(schema: &StructSchema, found: &mut BTreeSet<&'static str>) {
    if schema.fields.iter().any(|field| field.name == "value" && field.ty == FieldType::String) {
        found.insert(schema.name);
    }
    for nested in schema.fields.iter().filter_map(|field| field.ty.nested()) {
        collect_config_entries(nested, found);
    }
}

#[test]
fn debug_of_every_built_in_config_entry_hides_secret_values() {
    let mut tested = BTreeSet::new();
    macro_rules! check {
        ($($module:ident::$entry:ident.$name:ident,)*) => {$(
            tested.insert(stringify!($entry));
            for (name, shown) in
                [("sasl.jaas.config", "(hidden)"), ("api.token", "(hidden)"), ("flush.ms", "1234")]
            {
                #[allow(clippy::useless_conversion, reason = "most values are nullable")]
                let value = KafkaString::from("1234").into();
                let entry = $module::$entry { $name: name.into(), value, ..Default::default() };
                let text = format!("{entry:?}");
                assert!(text.contains(name) && text.contains(shown), "{text}");
                assert_eq!(text.contains("1234"), shown == "1234", "{text}");
            }
        )*};
    }
    check! {
        alter_configs::AlterableConfig.name,
        config_record::ConfigRecord.name,
        create_topics::CreatableTopicConfig.name,
        create_topics::CreatableTopicConfigs.name,
        describe_configs::DescribeConfigsResourceResult.name,
        describe_configs::DescribeConfigsSynonym.name,
        incremental_alter_configs::AlterableConfig.name,
        streams_group_describe::KeyValue.key,
        streams_group_heartbeat::KeyValue.key,
        streams_group_member_metadata_record::KeyValue.key,
        streams_group_metadata_record::LastAssignmentConfig.key,
        streams_group_topology_record::TopicConfig.key,
    }
    let mut all = BTreeSet::new();
    SCHEMAS.iter().for_each(|schema| collect_config_entries(&schema.root, &mut all));
    assert_eq!(tested, all);

    let deleted = ConfigRecord { name: "api.token".into(), value: None, ..Default::default() };
    assert!(format!("{deleted:?}").contains("value: None"));
}

#[test]
fn debug_of_values_and_trees_hides_secrets() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Grant {
        token: SecretBytes,
        name: String,
        value: String,
    }
    for (name, is_shown) in [("api.token", false), ("flush.ms", true)] {
        let grant = Grant { token: "zzz".into(), name: name.into(), value: "1234".into() };
        let bytes = grant.to_bytes(0).expect("a message");
        let options = DecodeOptions::new();
        let value = inspect::read(Grant::SCHEMA, &bytes, 0, &options).expect("a value");
        let text = format!("{value:?} {:?}", Tree::body(Grant::SCHEMA, &bytes, 0, &options));
        assert!(text.contains("Token: (hidden)") && !text.contains("7a7a"), "{text}");
        assert_eq!(text.contains("1234"), is_shown, "{text}");
    }
}

#[test]
fn debug_hides_the_value_if_either_name_or_key_is_secret() {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(std_traits)]
    struct Entry {
        name: String,
        key: String,
        value: String,
    }

    let debug = |name: &str, key: &str| {
        format!("{:?}", Entry { name: name.into(), key: key.into(), value: "hunter2".into() })
    };
    assert!(!debug("ssl.key.password", "retention.ms").contains("hunter2"));
    assert!(!debug("retention.ms", "ssl.key.password").contains("hunter2"));
    assert!(debug("retention.ms", "segment.ms").contains("hunter2"));
}
