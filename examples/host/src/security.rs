//! What the settings demand of clients. A setting about security takes effect, or stops the start.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use examples::settings::{Listener, Setting, Settings};
use kafka_broker::kafka_wire::sasl::{Credentials, PasswordMechanism, Passwords, ScramHash};
use kafka_broker::{Broker, Error};
use tokio_rustls::TlsAcceptor;
use tracing::warn;

use crate::args::Args;
use crate::tls;

const AUTHORIZER: &str = "authorizer.class.name";
const KAFKAS_AUTHORIZERS: [&str; 2] = [
    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "kafka.security.authorizer.AclAuthorizer",
];
const OF_AUTHORIZER: [&str; 3] = [AUTHORIZER, "allow.everyone.if.no.acl.found", "super.users"];

/// These protect the traffic between nodes, and one process has none.
const BETWEEN_NODES: [&str; 3] = [
    "sasl.mechanism.controller.protocol",
    "sasl.mechanism.inter.broker.protocol",
    "security.inter.broker.protocol",
];

/// Values that ask for what the broker does anyway.
const GIVEN: [(&str, &str); 5] = [
    ("allow.everyone.if.no.acl.found", "true"),
    ("connections.max.reauth.ms", "0"),
    ("ssl.client.auth", "none"),
    ("ssl.endpoint.identification.algorithm", "https"),
    ("ssl.principal.mapping.rules", "DEFAULT"),
];

const SCRAM: [PasswordMechanism; 2] =
    [PasswordMechanism::SCRAM_SHA_256, PasswordMechanism::SCRAM_SHA_512];

/// Reads settings, and remembers which of them have taken effect.
pub(crate) struct Security<'a> {
    settings: &'a Settings,
    used: BTreeSet<&'a str>,
}

/// What a listener checks before it serves a client.
pub(crate) struct Guard {
    pub(crate) tls: Option<TlsAcceptor>,
    pub(crate) sasl: Option<Sasl>,
}

pub(crate) struct Sasl {
    mechanisms: Vec<PasswordMechanism>,
    session_lifetime: Duration,
}

pub(crate) struct FirstUser {
    name: String,
    password: String,
}

impl<'a> Security<'a> {
    pub(crate) fn new(settings: &'a Settings) -> Self {
        Self { settings, used: BTreeSet::new() }
    }

    pub(crate) fn of_listener(&mut self, listener: &Listener) -> Result<Guard, String> {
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
        let tls = demands.tls.then(|| tls::acceptor(&mut get)).transpose().map_err(about)?;
        let sasl = demands.sasl.then(|| Sasl::new(&mut get)).transpose().map_err(about)?;
        Ok(Guard { tls, sasl })
    }

    /// The settings that are left for the broker.
    ///
    /// # Errors
    /// If one of them is about security, and the broker would ignore it.
    pub(crate) fn rest(self) -> Result<Vec<&'a Setting>, String> {
        let authorizer = self.settings.get(AUTHORIZER).filter(|it| !it.value.is_empty());
        if let Some(Setting { value, .. }) = authorizer
            && !KAFKAS_AUTHORIZERS.contains(&value.as_str())
        {
            warn!("does not load the class {value:?}, and enforces Kafka's ACLs in its place");
        }

        let has_effect = |it: &Setting| authorizer.is_some() && OF_AUTHORIZER.contains(&&*it.name);
        let rest = self.settings.of_broker().filter(|it| !self.used.contains(&*it.name));
        let rest: Vec<_> = rest.collect();
        let idle = rest.iter().filter_map(|it| self.settings.get(&it.name));
        let idle = idle.filter(|it| it.is_about_security() && !has_effect(it) && !is_harmless(it));
        let idle = Vec::from_iter(BTreeSet::from_iter(idle.map(|it| it.name.as_str())));
        if idle.is_empty() {
            return Ok(rest);
        }
        Err(format!(
            "these settings about security would have no effect: {}; remove them, or add the listener \
             or the {AUTHORIZER} that they are for",
            idle.join(", ")
        ))
    }
}

fn is_harmless(Setting { name, value, .. }: &Setting) -> bool {
    let is_given =
        |(known, given): &(&str, &str)| name.ends_with(known) && value.eq_ignore_ascii_case(given);
    value.is_empty() || BETWEEN_NODES.contains(&name.as_str()) || GIVEN.iter().any(is_given)
}

impl Sasl {
    fn new<'a>(get: &mut impl FnMut(&str) -> Option<&'a str>) -> Result<Self, String> {
        let scram = |name: &str| {
            SCRAM.into_iter().find(|it| it.name() == name.trim()).ok_or_else(|| {
                format!(
                    "unsupported {name:?} in sasl.enabled.mechanisms; write SCRAM-SHA-256, \
                     SCRAM-SHA-512 or both"
                )
            })
        };
        let mechanisms = match get("sasl.enabled.mechanisms") {
            Some(names) => names.split(',').map(scram).collect::<Result<_, _>>()?,
            None => SCRAM.to_vec(),
        };

        // Kafka needs this setting, though its module for SCRAM only looks into the store.
        for mechanism in &mechanisms {
            let name = format!("{}.sasl.jaas.config", mechanism.name().to_lowercase());
            let module = "org.apache.kafka.common.security.scram.ScramLoginModule";
            if get(&name).is_some_and(|value| !value.starts_with(module)) {
                return Err(format!("{name} has another module than {module}; remove it"));
            }
        }

        let lifetime = get("connections.max.reauth.ms").map_or(Ok(0), str::parse);
        let lifetime = lifetime.map_err(|_| "invalid connections.max.reauth.ms; write a number")?;
        Ok(Self { mechanisms, session_lifetime: Duration::from_millis(lifetime) })
    }

    pub(crate) fn passwords(&self, broker: &Broker) -> Passwords {
        Passwords::new(broker.clone())
            .with_mechanisms(self.mechanisms.iter().copied())
            .with_session_lifetime(self.session_lifetime)
    }
}

impl FirstUser {
    pub(crate) fn new(args: &Args, listeners: &[Listener]) -> Result<Option<Self>, String> {
        let (Some(name), Some(file)) = (&args.first_user, &args.first_password_file) else {
            return Ok(None);
        };
        if !listeners.iter().any(|it| it.security.sasl) {
            return Err(
                "no listener asks --first-user to log in; set listeners=SASL_SSL://HOST:PORT"
                    .into(),
            );
        }

        let text = fs::read_to_string(file).map_err(|it| format!("{}: {it}", file.display()))?;
        match text.lines().collect::<Vec<_>>()[..] {
            [password] if !password.is_empty() => {
                Ok(Some(Self { name: name.clone(), password: password.into() }))
            }
            _ => Err(format!("{}: expected a password as the only line", file.display())),
        }
    }

    /// Keeps the password of a user that exists, because an operator may have changed it.
    pub(crate) async fn create(&self, broker: &Broker) -> Result<(), Error> {
        let hashes = [ScramHash::Sha256, ScramHash::Sha512];
        if hashes.into_iter().any(|hash| broker.scram(&self.name, hash).is_some()) {
            return Ok(());
        }
        broker.set_user(&self.name, &self.password).await
    }
}
