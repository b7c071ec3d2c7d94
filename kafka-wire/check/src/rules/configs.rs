//! The configs of topics.

use super::prelude::*;

rules!(
    /// DescribeConfigs reports a config set at topic creation with the source DYNAMIC_TOPIC_CONFIG.
    #[api(DESCRIBE_CONFIGS)]
    fn given_config_is_described(t: &Session) {
        t.config(&configured(t), RETENTION)
            .is("value", TWO_HOURS)
            .is("config_source", FROM_TOPIC)
            .is("is_sensitive", false);
    }

    /// DescribeConfigs includes default values, with a source other than DYNAMIC_TOPIC_CONFIG.
    #[api(DESCRIBE_CONFIGS)]
    fn default_is_described(t: &Session) {
        t.config(&t.partition_with_defaults().topic, "cleanup.policy")
            .is_not("value", NULL)
            .is_not("config_source", FROM_TOPIC);
    }

    /// DescribeConfigs returns only the requested keys, and ignores unknown keys.
    #[api(DESCRIBE_CONFIGS)]
    fn keys_select_configs(t: &Session) {
        let describe = describe_configs(&configured(t))
            .with("configuration_keys", [RETENTION, "no.such.config"]);
        t.send(describe).one("results").ok().get("configs").each("name").equals([RETENTION]);
    }

    /// The first synonym of a config is the value in effect (KIP-226).
    #[api(DESCRIBE_CONFIGS)]
    fn first_synonym_is_in_force(t: &Session) {
        let result =
            t.send(describe_configs(&configured(t)).with("include_synonyms", true)).one("results");
        result
            .get("configs")
            .find("name", RETENTION)
            .get("synonyms")
            .at(0)
            .is("value", TWO_HOURS)
            .is("source", FROM_TOPIC);
    }

    /// Synonyms are omitted unless requested.
    #[api(DESCRIBE_CONFIGS)]
    fn synonyms_are_omitted_unless_asked_for(t: &Session) {
        t.config(&configured(t), RETENTION).get("synonyms").has_len(0);
    }

    /// DescribeConfigs reports each config's type, such as LONG for retention.ms (KIP-569).
    #[api(DESCRIBE_CONFIGS, "3+")]
    fn config_has_its_type(t: &Session) {
        t.config(&configured(t), RETENTION).is("config_type", 5);
    }

    /// Describing an unknown topic gets UNKNOWN_TOPIC_OR_PARTITION.
    #[api(DESCRIBE_CONFIGS)]
    fn unknown_topic_has_no_configs(t: &Session) {
        t.send(describe_configs(&t.name(Kind::Topic)))
            .one("results")
            .error(E::UNKNOWN_TOPIC_OR_PARTITION);
    }

    /// A topic with an unknown config or an invalid value gets INVALID_CONFIG.
    #[api(CREATE_TOPICS)]
    fn invalid_config_is_refused_at_creation(t: &Session) {
        let create = create_topic(&t.name(Kind::Topic), 1).dry_run();
        for config in [("no.such.config", "1"), (RETENTION, "soon")] {
            let invalid = create.clone().with("configs", configs(&[config]));
            t.send(invalid).one("topics").error(E::INVALID_CONFIG);
        }
    }

    /// SET changes one config and keeps the others (KIP-339).
    #[api(INCREMENTAL_ALTER_CONFIGS)]
    fn set_keeps_other_configs(t: &Session) {
        let topic = configured(t);
        altered(t, alter(&topic, SET, "max.message.bytes", "5000"))
            .ok()
            .is("resource_name", &topic);
        t.eventually(&|| t.config(&topic, "max.message.bytes").is("value", "5000"));
        t.config(&topic, RETENTION).is("value", TWO_HOURS);
    }

    /// DELETE restores the default.
    #[api(INCREMENTAL_ALTER_CONFIGS)]
    fn delete_restores_the_default(t: &Session) {
        let topic = configured(t);
        altered(t, alter(&topic, DELETE, RETENTION, "").with("value", NULL)).ok();
        t.eventually(&|| t.config(&topic, RETENTION).is_not("config_source", FROM_TOPIC));
    }

    /// APPEND adds an element to a list.
    #[api(INCREMENTAL_ALTER_CONFIGS)]
    fn append_extends_a_list(t: &Session) {
        let topic = t.partition_with(&[("cleanup.policy", "delete")]).topic;
        altered(t, alter(&topic, APPEND, "cleanup.policy", "compact")).ok();
        t.eventually(&|| t.config(&topic, "cleanup.policy").is("value", "delete,compact"));
    }

    /// SUBTRACT removes an element from a list.
    #[api(INCREMENTAL_ALTER_CONFIGS)]
    fn subtract_shortens_a_list(t: &Session) {
        let topic = t.partition_with(&[("cleanup.policy", "compact,delete")]).topic;
        altered(t, alter(&topic, SUBTRACT, "cleanup.policy", "compact")).ok();
        t.eventually(&|| t.config(&topic, "cleanup.policy").is("value", "delete"));
    }

    /// APPEND to a config that is not a list gets INVALID_CONFIG.
    #[api(INCREMENTAL_ALTER_CONFIGS)]
    #[since(3, 3)]
    fn append_needs_a_list(t: &Session) {
        altered(t, alter(&configured(t), APPEND, RETENTION, "1").dry_run())
            .error(E::INVALID_CONFIG);
    }

    /// Setting an invalid value gets INVALID_CONFIG.
    #[api(INCREMENTAL_ALTER_CONFIGS)]
    #[since(3, 3)]
    fn invalid_value_is_refused(t: &Session) {
        altered(t, alter(&configured(t), SET, "cleanup.policy", "shred").dry_run())
            .error(E::INVALID_CONFIG);
    }

    /// A request that lists the same config twice gets INVALID_REQUEST.
    #[api(INCREMENTAL_ALTER_CONFIGS)]
    fn config_named_twice_is_refused(t: &Session) {
        let twice = configs(&[(RETENTION, "3600000"), (RETENTION, "3600001")]);
        altered(t, alter(&configured(t), SET, RETENTION, "").with("configs", twice).dry_run())
            .error(E::INVALID_REQUEST);
    }

    /// Altering an unknown topic gets UNKNOWN_TOPIC_OR_PARTITION.
    #[api(INCREMENTAL_ALTER_CONFIGS)]
    fn unknown_topic_cannot_be_altered(t: &Session) {
        altered(t, alter(&t.name(Kind::Topic), SET, RETENTION, TWO_HOURS).dry_run())
            .error(E::UNKNOWN_TOPIC_OR_PARTITION);
    }

    /// With validate_only, no config changes.
    #[api(INCREMENTAL_ALTER_CONFIGS)]
    fn validate_only_changes_nothing(t: &Session) {
        let topic = configured(t);
        altered(t, alter(&topic, SET, RETENTION, "3600000").with("validate_only", true)).ok();
        t.settle();
        t.config(&topic, RETENTION).is("value", TWO_HOURS);
    }

    /// A change to max.message.bytes applies to later writes.
    #[api(INCREMENTAL_ALTER_CONFIGS)]
    fn change_takes_effect(t: &Session) {
        let partition = t.partition();
        altered(t, alter(&partition.topic, SET, "max.message.bytes", "500")).ok();
        t.eventually(&|| t.produced(partition.produce(large(1000))).error(E::MESSAGE_TOO_LARGE));
    }

    /// AlterConfigs replaces all configs of a topic, so configs that the request omits revert to
    /// their defaults.
    #[api(ALTER_CONFIGS)]
    fn alter_configs_replaces_everything(t: &Session) {
        let topic = configured(t);
        let resource = fields! { resource_type: TOPIC, resource_name: topic, configs: configs(&[("max.message.bytes", "5000")]) };
        altered(t, request!(ALTER_CONFIGS { resources: [resource] })).ok();
        t.eventually(&|| t.config(&topic, "max.message.bytes").is("value", "5000"));
        t.eventually(&|| t.config(&topic, RETENTION).is_not("config_source", FROM_TOPIC));
    }
);

const RETENTION: &str = "retention.ms";
const TWO_HOURS: &str = "7200000";
/// The `config_source` value for DYNAMIC_TOPIC_CONFIG.
const FROM_TOPIC: i32 = 1;

// The operations of IncrementalAlterConfigs.
const SET: i32 = 0;
const DELETE: i32 = 1;
const APPEND: i32 = 2;
const SUBTRACT: i32 = 3;

/// Creates a topic that retains its records for two hours, and returns its name.
fn configured(t: &Session<'_>) -> String {
    t.partition_with(&[(RETENTION, TWO_HOURS)]).topic
}

fn alter(topic: &str, operation: i32, name: &str, value: &str) -> Request {
    let config = fields! { name: name, config_operation: operation, value: value };
    request!(INCREMENTAL_ALTER_CONFIGS {
        resources: [fields! { resource_type: TOPIC, resource_name: topic, configs: [config] }]
    })
}

#[track_caller]
fn altered(t: &Session<'_>, request: Request) -> Field {
    t.send(request).one("responses")
}
