//! The rules that say which values are secret. `Debug`, `explain` and the commands all use them.

#[cfg(feature = "inspect")]
pub(crate) mod fields;
mod known_configs;

/// The text that replaces a hidden value.
pub(crate) const HIDDEN: &str = "(hidden)";

/// The struct name of the entries of a plain `AsMap`, whose values are ordinary data. An export may
/// append a number.
pub const PLAIN_MAP_ENTRY: &str = "PlainMapEntry";

/// Whether the value of the config `name` must be hidden.
///
/// As in Kafka, a value is shown only if the name is known and is not a password, because a plugin's
/// credentials can have any name. The known names are Kafka 4.4's topic, broker, group and client
/// metrics configs, also with the prefix of a listener.
#[must_use]
pub fn is_secret_config(name: &str) -> bool {
    let is_known = |name: &str| known_configs::NAMES.binary_search(&name).is_ok();
    let Some(listener) = name.strip_prefix("listener.name.") else { return !is_known(name) };
    let Some((_, config)) = listener.split_once('.') else { return true };
    // A SASL config can also have the prefix of a mechanism.
    let is_known_for_mechanism = config.split_once('.').is_some_and(|(_, config)| {
        (config.starts_with("sasl.") || config == "connections.max.reauth.ms") && is_known(config)
    });
    !is_known(config) && !is_known_for_mechanism
}
