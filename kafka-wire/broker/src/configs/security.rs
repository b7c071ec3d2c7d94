//! Security settings. The application applies them at startup, so clients cannot change them.

use kafka_wire::internal::truncated;
use kafka_wire::server::Refused;
use tracing::warn;

use super::Configs;
use super::overrides::{ConfigOverrides, invalid};
use super::table::{Resource, without_listener};

/// The security settings that cannot be recognized by `ssl` or `sasl` in their name.
const NAMES: [&str; 6] = [
    "connections.max.reauth.ms",
    "listener.security.protocol.map",
    "listeners",
    "max.connections.per.ip",
    "max.connections.per.ip.overrides",
    "principal.builder.class",
];

impl Configs {
    /// Whether this broker config is locked to its startup value.
    pub(super) fn is_locked(&self, name: &str) -> bool {
        !self.emulates_kafka && is_startup_only(name)
    }

    /// Rejects new values for security settings that are locked to their startup value. Deleting a
    /// stored value is allowed.
    pub(super) fn check_locked(&self, owner: &str, new: &ConfigOverrides) -> Result<(), Refused> {
        let mut changes = self.overrides(Resource::Broker, owner).changes_to(new);
        match changes.find(|(name, value)| value.is_some() && self.is_locked(name)) {
            Some((name, _)) => Err(invalid(format!(
                "{name:.100} cannot change while the broker runs; restart it with the new value"
            ))),
            None => Ok(()),
        }
    }

    /// Warns about security settings that an earlier release stored as dynamic configs. The broker
    /// ignores these stored values.
    pub(crate) fn warn_locked(&self) {
        for node in self.names(Resource::Broker) {
            let names = self.overrides(Resource::Broker, node).0.keys();
            for config in names.filter(|name| self.is_locked(name)) {
                warn!(
                    node = node.as_str(),
                    config = truncated(config),
                    "ignoring a stored security setting; set it at startup and delete the stored \
                     value"
                );
            }
        }
    }
}

fn is_startup_only(name: &str) -> bool {
    let name = without_listener(name);
    // A listener's setting may start with a mechanism, as `plain.sasl.jaas.config` does.
    NAMES.iter().any(|known| name.ends_with(known))
        || name.split('.').any(|word| matches!(word, "ssl" | "sasl"))
}
