//! What the settings demand of clients. A setting about security takes effect, or stops the start.

use std::collections::{BTreeMap, BTreeSet};

use examples::settings::{Listener, Settings};
use kafka_broker::Config;
use tracing::warn;

use crate::sasl::{self, Mechanism, Sasl};
use crate::tls::Tls;

mod verdict;

use verdict::{AUTHORIZER, Verdict};

const KAFKAS_AUTHORIZERS: [&str; 2] = [
    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "kafka.security.authorizer.AclAuthorizer",
];

/// Reads settings, and remembers which of them have taken effect.
pub(crate) struct Security<'a> {
    settings: &'a Settings,
    used: BTreeSet<&'a str>,
    /// The names of the listeners, in lower case.
    served: Vec<String>,
    /// What is in force for a setting that nobody has given, where Kafka's default is not.
    defaults: BTreeMap<&'a str, &'a str>,
}

/// What a listener checks before it serves a client.
pub(crate) struct Guard {
    pub(crate) tls: Option<Tls>,
    pub(crate) sasl: Option<Sasl>,
}

impl<'a> Security<'a> {
    /// `declared` has the settings that the program applies itself, with their values.
    pub(crate) fn new(settings: &'a Settings, declared: &'a BTreeMap<String, String>) -> Self {
        let used = declared.keys().map(String::as_str).collect();
        let mut defaults = BTreeMap::from([("sasl.enabled.mechanisms", sasl::DEFAULT_MECHANISMS)]);
        defaults.extend(declared.iter().map(|(name, value)| (name.as_str(), value.as_str())));
        Self { settings, used, served: Vec::new(), defaults }
    }

    pub(crate) fn of_listener(
        &mut self,
        listener: &Listener,
        own: &[Mechanism],
    ) -> Result<Guard, String> {
        let name = listener.name.as_str();
        let demands = listener.security;
        let prefix = format!("listener.name.{}.", name.to_lowercase());
        let mut get = |setting: &str| {
            // With SASL, only a listener's own setting counts (KIP-684).
            let is_inherited = !(demands.sasl && setting == "ssl.client.auth");
            let own = self.settings.get(&format!("{prefix}{setting}"));
            let common = self.settings.get(setting).filter(|_| is_inherited);
            self.used.extend(own.iter().chain(&common).map(|it| it.name.as_str()));
            own.or(common).map(|it| it.value.as_str()).filter(|value| !value.is_empty())
        };

        let about = |error| format!("the listener {name}: {error}");
        let tls = demands.tls.then(|| Tls::new(&mut get)).transpose().map_err(about)?;
        let sasl =
            demands.sasl.then(|| Sasl::new(name, own, &mut get)).transpose().map_err(about)?;
        self.served.push(name.to_lowercase());
        for (name, format) in tls.iter().flat_map(Tls::types) {
            self.defaults.insert(name, format);
        }
        Ok(Guard { tls, sasl })
    }

    /// Gives the broker the settings that are left for it, and has it describe the others.
    ///
    /// # Errors
    /// If a setting is about security, and the broker would ignore it.
    pub(crate) fn configure(self, mut config: Config) -> Result<Config, String> {
        let Self { settings, used, served, defaults } = self;
        if let Some(class) = settings.get(AUTHORIZER).map(|it| it.value.as_str())
            && !(class.is_empty() || KAFKAS_AUTHORIZERS.contains(&class))
        {
            warn!("does not load the class {class:?}, and enforces Kafka's ACLs in its place");
        }

        for (name, value) in defaults {
            config = config.with_described(name, value);
        }
        let mut mistakes = BTreeSet::new();
        for setting in settings.of_broker() {
            let name = setting.name.as_str();
            if used.contains(name) {
                config = config.with_described(name, &setting.value);
                continue;
            }

            config = config.set(name, &setting.value);
            // A later source may have replaced the value.
            match Verdict::of(settings.get(name).unwrap_or(setting), settings, &served) {
                Verdict::Accepted => {}
                Verdict::Unused(advice) => {
                    mistakes.insert(format!("{name} is unused here; {advice}"));
                }
                Verdict::Unsupported(advice) => {
                    mistakes.insert(format!("{name} is unsupported; {advice}"));
                }
            }
        }

        if mistakes.is_empty() {
            return Ok(config);
        }
        let mistakes = Vec::from_iter(mistakes).join("\n  ");
        Err(format!("these settings about security would have no effect:\n  {mistakes}"))
    }
}

impl Guard {
    /// Kafka's name for this security.
    pub(crate) fn protocol(&self) -> &'static str {
        match (&self.sasl, &self.tls) {
            (None, None) => "PLAINTEXT",
            (None, Some(_)) => "SSL",
            (Some(_), None) => "SASL_PLAINTEXT",
            (Some(_), Some(_)) => "SASL_SSL",
        }
    }
}
