//! Rejects settings that have no effect here, if ignoring them could expose or lose data. Any other
//! setting without an effect only causes a warning.

use kafka_wire::internal::truncated;
use kafka_wire::server::Refused;
use tracing::warn;

use super::Configs;
use super::overrides::invalid;
use super::table::{Resource, without_listener};

/// The group config that enables a dead-letter queue (KIP-1191). The other
/// `errors.deadletterqueue.*` configs do nothing without it, even in Kafka.
const DEAD_LETTER_TOPIC: &str = "errors.deadletterqueue.topic.name";

/// Name prefixes of the security settings that can be ignored without weakening security.
const HARMLESS: [&str; 17] = [
    // These configure outgoing connections to other nodes, which a single broker never makes.
    "early.start.listeners",
    "sasl.kerberos.service.name",
    "sasl.mechanism.controller.protocol",
    "sasl.mechanism.inter.broker.protocol",
    "security.inter.broker.protocol",
    "ssl.endpoint.identification.algorithm",
    "zookeeper.",
    // Kafka also uses the truststore for those connections. It requires nothing of clients.
    "ssl.truststore.location",
    "ssl.truststore.password",
    // These select Java implementations and file formats.
    "ssl.keymanager.algorithm",
    "ssl.keystore.type",
    "ssl.secure.random.implementation",
    "ssl.trustmanager.algorithm",
    "ssl.truststore.type",
    // These relax Kafka's checks on dynamic keystore updates.
    "ssl.allow.dn.changes",
    "ssl.allow.san.changes",
    // This selects Java's `SSLContext`; the versions come from `ssl.enabled.protocols`.
    "ssl.protocol",
];

/// Setting-value pairs that are safe to ignore, because the broker already behaves that way.
const NO_OP_VALUES: [(&str, &str); 5] = [
    ("allow.everyone.if.no.acl.found", "true"),
    ("connections.max.reauth.ms", "0"),
    (
        "principal.builder.class",
        "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
    ),
    ("ssl.client.auth", "none"),
    ("ssl.principal.mapping.rules", "DEFAULT"),
];

/// The settings that only an authorizer reads.
const AUTHORIZER_SETTINGS: [&str; 2] = ["allow.everyone.if.no.acl.found", "super.users"];

/// Whether the security setting `name` can be ignored without weakening security.
#[must_use]
pub fn is_harmless(name: &str, value: &str) -> bool {
    let name = without_listener(name);
    // Kafka rejects an empty class name rather than running without the class.
    let is_unset = value.is_empty() && !name.ends_with(".class");
    is_unset
        || HARMLESS.iter().any(|start| name.starts_with(start))
        || NO_OP_VALUES
            .iter()
            .any(|(known, no_op)| name.ends_with(known) && value.eq_ignore_ascii_case(no_op))
}

/// Checks that the broker may ignore a setting that it does not apply. The error omits the value,
/// which may be a secret.
pub(crate) fn check_ignorable(name: &str, value: &str) -> Result<(), String> {
    let hint = match name {
        _ if is_harmless(name, value) => return Ok(()),
        "alter.config.policy.class.name"
        | "client.quota.callback.class"
        | "create.topic.policy.class.name" => {
            "the broker cannot load Java classes, so remove the setting, and enforce the policy \
             with ACLs, quotas or a hook"
        }
        "log.cleaner.enable" | "log.cleaner.threads" if disables_cleaner(value) => {
            "compaction cannot be disabled, so remove the setting, and set cleanup.policy=delete \
             on the topics that must not be compacted"
        }
        _ if secures_listener(name, value) => {
            "configure TLS and SASL on the server from `Broker::server`, and pass the setting to \
             `Config::with_described` instead"
        }
        _ => return Ok(()),
    };
    Err(format!("{name} would have no effect; {hint}"))
}

impl Configs {
    /// Rejects the settings of an authorizer. Call this if the broker has none.
    pub(crate) fn check_without_authorizer(&self) -> Result<(), String> {
        let restricts =
            |name: &&str| self.if_set::<String>(name).is_some_and(|it| !is_harmless(name, &it));
        AUTHORIZER_SETTINGS.into_iter().find(restricts).map_or(Ok(()), |name| {
            Err(format!("{name} would have no effect; set authorizer.class.name, or remove it"))
        })
    }

    /// Rejects the group config `name` if it enables a dead-letter queue.
    pub(super) fn check_dead_letter_topic(&self, name: &str, value: &str) -> Result<(), Refused> {
        if name != DEAD_LETTER_TOPIC || value.is_empty() || self.emulates_kafka {
            return Ok(());
        }
        Err(invalid(format!(
            "{name} would have no effect, because the broker does not support dead-letter queues; \
             make the consumer produce a record to that topic before rejecting it"
        )))
    }

    /// Warns about the dead-letter topics that an earlier release accepted.
    pub(crate) fn warn_dead_letter_topics(&self) {
        for group in self.names(Resource::Group) {
            if !self.of_group(group, DEAD_LETTER_TOPIC).is_empty() {
                warn!(
                    group = truncated(group),
                    "ignoring the stored {DEAD_LETTER_TOPIC}; rejected records are not copied to \
                     that topic"
                );
            }
        }
    }
}

fn disables_cleaner(value: &str) -> bool {
    value.eq_ignore_ascii_case("false") || value.parse() == Ok(0_i32)
}

/// Whether the setting requires or configures encryption or authentication.
fn secures_listener(name: &str, value: &str) -> bool {
    let is_secure = |protocol: &str| protocol.ends_with("SSL") || protocol.starts_with("SASL_");
    let value = value.to_ascii_uppercase();
    // A listener is `NAME://HOST:PORT`, and an entry of the protocol map is `NAME:PROTOCOL`.
    let entries = value.split(',').filter_map(|entry| entry.split_once(':'));
    let mut entries = entries.map(|(listener, rest)| (listener.trim(), rest.trim()));

    match without_listener(name) {
        "advertised.listeners" | "listeners" => entries.any(|(listener, _)| is_secure(listener)),
        // Kafka's default maps each protocol to itself, which secures no listener.
        "listener.security.protocol.map" => {
            entries.any(|(listener, protocol)| is_secure(protocol) && listener != protocol)
        }
        "principal.builder.class" | "security.providers" => true,
        name => {
            name.ends_with("connections.max.reauth.ms")
                || name.split('.').any(|word| matches!(word, "ssl" | "sasl"))
        }
    }
}
