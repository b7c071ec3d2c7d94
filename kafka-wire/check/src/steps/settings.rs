//! The broker's settings, from which the checks take their timeouts, sizes and topic configs.

use std::collections::HashMap;

use kafka_wire::ApiKey;

use crate::request::{Route, request};
use crate::session::{Session, address_of};
use crate::stop::skip;
use crate::value::{NULL, fields};

/// A topic config that the checks rely on, as (broker setting name, topic config name, required
/// value).
type Reliance<T> = (&'static str, &'static str, T);

const NEEDS_EXACTLY: &[Reliance<&str>] = &[
    ("compression.type", "compression.type", "producer"),
    ("log.cleanup.policy", "cleanup.policy", "delete"),
    ("log.message.timestamp.type", "message.timestamp.type", "CreateTime"),
];

const NEEDS_AT_LEAST: &[Reliance<i64>] = &[
    ("message.max.bytes", "max.message.bytes", 100_000),
    // A fetch reads only one segment.
    ("log.segment.bytes", "segment.bytes", 1 << 20),
    ("log.retention.bytes", "retention.bytes", 1 << 20),
    ("log.retention.ms", "retention.ms", 3_600_000),
    ("log.message.timestamp.before.max.ms", "message.timestamp.before.max.ms", 600_000),
    // Allows for a clock that is ahead of the broker's.
    ("log.message.timestamp.after.max.ms", "message.timestamp.after.max.ms", 600_000),
];

impl Session<'_> {
    /// Returns a setting of the first broker. Skips the check if the broker does not report it.
    pub(crate) fn setting(&self, name: &str) -> &str {
        self.reported_setting(name)
            .unwrap_or_else(|| skip(&format!("the broker does not report {name}")))
    }

    pub(crate) fn numeric_setting(&self, name: &str) -> i64 {
        let number = self.setting(name).parse::<i32>();
        number.map_or_else(|_| skip(&format!("the broker's {name} is not a number")), i64::from)
    }

    pub(crate) fn reported_setting(&self, name: &str) -> Option<&str> {
        self.target.settings.get_or_init(|| self.read_settings()).get(name).map(String::as_str)
    }

    /// Returns `wanted`, capped at the value of the broker setting `name`.
    pub(crate) fn capped(&self, wanted: i64, name: &str) -> i64 {
        self.limit(name).map_or(wanted, |limit| wanted.min(limit))
    }

    /// Skips the check if the broker's upper limit `name` is below `min`.
    pub(crate) fn needs(&self, name: &str, min: i64) {
        if self.capped(min, name) < min {
            skip(&format!("the broker's {name} is below {min}"));
        }
    }

    pub(crate) fn session_timeout_ms(&self) -> i64 {
        let min = self.limit("group.min.session.timeout.ms").unwrap_or_default();
        self.capped(min.max(45_000), "group.max.session.timeout.ms")
    }

    pub(crate) fn transaction_timeout_ms(&self) -> i64 {
        self.capped(60_000, "transaction.max.timeout.ms")
    }

    /// Returns the topic config overrides that a new topic needs to accept the checks' batches and
    /// retain them unchanged. The list is empty if the broker has Kafka's defaults.
    pub(crate) fn plain_configs(&self) -> Vec<(&'static str, String)> {
        let mut configs = Vec::new();
        for (setting, config, value) in NEEDS_EXACTLY {
            if self.reported_setting(setting).is_some_and(|reported| reported != *value) {
                configs.push((*config, value.to_string()));
            }
        }
        for (setting, config, min) in NEEDS_AT_LEAST {
            if self.capped(*min, setting) < *min {
                configs.push((*config, min.to_string()));
            }
        }
        configs
    }

    /// Reads a numeric limit from the broker's settings. Returns `None` if the setting is unknown,
    /// or if it is negative and therefore unlimited.
    fn limit(&self, name: &str) -> Option<i64> {
        self.reported_setting(name)?.parse().ok().filter(|limit| *limit >= 0)
    }

    /// Reads the broker's settings with DescribeConfigs. Returns an empty map if the API is
    /// unsupported, the request is rejected, or the response is malformed.
    fn read_settings(&self) -> HashMap<String, String> {
        const BROKER: i32 = 4;

        let mut settings = HashMap::new();
        if !self.supports(ApiKey::DESCRIBE_CONFIGS) {
            return settings;
        }

        self.aside(&mut |t| {
            let broker = t.cluster().get("brokers").at(0);
            let resource_name = broker.int("node_id").to_string();
            let resources =
                [fields! { resource_type: BROKER, resource_name, configuration_keys: NULL }];
            let route = Route::Address(address_of(&broker));
            let response = t.send(request!(DESCRIBE_CONFIGS { resources }).to(route));

            let configs = response.all("results", "configs").elements();
            let reported = configs.iter().filter(|config| config.get("value").value != NULL);
            settings.extend(reported.map(|config| (config.text("name"), config.text("value"))));
        });
        settings
    }
}
