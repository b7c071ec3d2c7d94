//! Applies the security settings. The broker fails to start if a security setting cannot take
//! effect.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use examples_support::settings::{Errors, Listener, Setting, Settings};
use kafka_broker::Config;
use tracing::warn;

use crate::sasl::{self, CustomMechanisms, Sasl};
use crate::tls::{Handshakes, Tls};

mod classify;

use classify::{AUTHORIZER, Classification};

const KAFKA_AUTHORIZERS: [&str; 2] = [
    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "kafka.security.authorizer.AclAuthorizer",
];

/// Listener settings for which an empty value must not be treated as unset. An unset variable in a
/// Docker Compose file yields an empty value, and falling back to the default would weaken
/// security.
const NEVER_EMPTY: [&str; 4] = [
    "connections.max.reauth.ms",
    "plain.sasl.jaas.config",
    "sasl.enabled.mechanisms",
    "ssl.client.auth",
];

/// Builds each listener's TLS and SASL configuration, and tracks which settings have been used.
pub(crate) struct SecuritySettings<'a> {
    settings: &'a Settings,
    used: BTreeSet<&'a str>,
    /// The listener names, in lowercase.
    served: Vec<String>,
    /// Default values of the settings whose default differs from Kafka's. DescribeConfigs reports
    /// them.
    defaults: BTreeMap<&'a str, &'a str>,
    /// `None` until a listener uses TLS.
    handshakes: Option<Arc<Handshakes>>,
}

/// The TLS and SASL configuration of one listener.
pub(crate) struct ListenerSecurity {
    pub(crate) protocol: &'static str,
    pub(crate) tls: Option<Tls>,
    pub(crate) sasl: Option<Sasl>,
}

impl<'a> SecuritySettings<'a> {
    /// Starts tracking which of `settings` are used. The application's custom settings in
    /// `declared` count as used, because the application applies them itself.
    pub(crate) fn new(settings: &'a Settings, declared: &'a BTreeMap<String, String>) -> Self {
        let used = declared.keys().map(String::as_str).collect();
        let mut defaults = BTreeMap::from([("sasl.enabled.mechanisms", sasl::DEFAULT_MECHANISMS)]);
        defaults.extend(declared.iter().map(|(name, value)| (name.as_str(), value.as_str())));
        Self { settings, used, served: Vec::new(), defaults, handshakes: None }
    }

    pub(crate) fn for_listener(
        &mut self,
        listener: &Listener,
        custom: &CustomMechanisms,
        errors: &mut Errors,
    ) -> Option<ListenerSecurity> {
        let name = listener.name.as_str();
        let required = listener.security;
        let prefix = format!("listener.name.{}.", name.to_lowercase());
        let mut get = |setting: &str| {
            // A SASL listener ignores `ssl.client.auth` without a listener prefix (KIP-684).
            let is_inherited = !(required.sasl && setting == "ssl.client.auth");
            let per_listener = self.settings.get(&format!("{prefix}{setting}"));
            let common = self.settings.get(setting).filter(|_| is_inherited);
            self.used.extend(per_listener.iter().chain(&common).map(|entry| entry.name.as_str()));
            per_listener
                .or(common)
                .map(|entry| entry.value.as_str())
                .filter(|value| !value.is_empty() || NEVER_EMPTY.contains(&setting))
        };

        let security = errors.scope(&format!("listener {name}: "), |errors| {
            let tls = if required.tls {
                Tls::new(&mut get, &mut self.handshakes, errors).map(Some)
            } else {
                Some(None)
            };
            let sasl =
                if required.sasl { Some(Sasl::new(name, custom, &mut get, errors)?) } else { None };
            Some(ListenerSecurity { protocol: required.protocol(), tls: tls?, sasl })
        });
        self.served.push(name.to_lowercase());
        for (name, format) in
            security.iter().flat_map(|security| &security.tls).flat_map(Tls::types)
        {
            self.defaults.insert(name, format);
        }
        security
    }

    /// Applies the settings to the broker's `config`. Settings that a listener has already applied
    /// are only recorded, so that DescribeConfigs reports them. Adds an error to `errors` for each
    /// invalid value, and for each security setting that would be ignored.
    pub(crate) fn configure(self, mut config: Config, errors: &mut Errors) -> Config {
        let Self { settings, used, served, defaults, .. } = self;
        if let Some(class) = settings.get(AUTHORIZER).map(|setting| setting.value.as_str())
            && !(class.is_empty() || KAFKA_AUTHORIZERS.contains(&class))
        {
            warn!(
                "cannot load the authorizer class {class:?}; enforcing Kafka's standard ACLs instead"
            );
        }

        for (name, value) in defaults {
            config = config.with_described(name, value);
        }
        // `super.users` is valid only together with the authorizer.
        let authorizer = settings.get(AUTHORIZER).map_or("", Setting::redacted_value);
        let base = config.clone().set(AUTHORIZER, authorizer);
        let mut accepted = Vec::new();
        for setting in settings.of_broker() {
            let name = setting.name.as_str();
            if used.contains(name) {
                config = config.with_described(name, setting.redacted_value());
                continue;
            }

            // A later source may have overridden the value.
            let last = settings.get(name).unwrap_or(setting);
            match Classification::of(last, settings, &served) {
                Classification::Accepted => {
                    config = config.set(name, setting.redacted_value());
                    accepted.push((name, setting.redacted_value(), last.redacted_value()));
                }
                Classification::OfController => {
                    warn!("ignoring {name:?}, which belongs to a controller listener");
                }
                // The listeners are invalid, so it is unknown whether one would use the setting.
                Classification::Unused(_) if served.is_empty() => {}
                Classification::Unused(hint) => {
                    errors.push(format!("{name} is unused here; {hint}"));
                }
                Classification::Unsupported(hint) => {
                    errors.push(format!("{name} is unsupported; {hint}"));
                }
            }
        }

        // `Config::check` stops at the first error, so find the others one setting at a time.
        if errors.check(config.check()).is_none() {
            for (name, value, last_value) in accepted {
                errors.check(base.clone().set(name, value).set(name, last_value).check());
            }
        }
        config
    }
}
