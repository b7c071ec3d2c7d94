//! SASL authentication for a listener, configured by Kafka's `sasl.*` settings.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use examples_support::settings::Errors;
use kafka_broker::Broker;
use kafka_broker::kafka_wire::SecretBytes;
use kafka_broker::kafka_wire::sasl::{
    Credentials, PasswordMechanism, Passwords, ScramCredential, ScramHash,
};
use kafka_broker::kafka_wire::server::Server;

pub(crate) mod jaas;
mod mechanism;
mod plain;

pub(crate) use mechanism::Mechanism;
use plain::PlainByScram;

pub(crate) const DEFAULT_MECHANISMS: &str = "SCRAM-SHA-256,SCRAM-SHA-512";

/// The application's custom SASL mechanisms, by name. A value is `None` if a configuration error
/// prevented that mechanism from being built.
pub(crate) type CustomMechanisms = BTreeMap<String, Option<Mechanism>>;

/// The passwords for PLAIN, by user.
type PlainUsers = BTreeMap<String, SecretBytes>;

pub(crate) struct Sasl {
    mechanisms: Vec<PasswordMechanism>,
    /// The custom mechanisms enabled on this listener.
    custom: Vec<Mechanism>,
    /// The SASL/PLAIN users from the JAAS configuration. If `None`, PLAIN passwords are checked
    /// against the stored SCRAM credentials.
    plain_users: Option<Arc<PlainUsers>>,
    /// The value of `connections.max.reauth.ms`; 0 means no limit.
    max_session_ms: u64,
}

/// The credentials that one listener accepts: its SASL/PLAIN passwords, and the broker's SCRAM
/// credentials.
struct Users {
    plain: Arc<PlainUsers>,
    broker: Broker,
}

impl Sasl {
    /// Reads a listener's SASL configuration. `get` looks up a setting for that listener.
    pub(crate) fn new<'a>(
        listener: &str,
        declared: &CustomMechanisms,
        get: &mut impl FnMut(&str) -> Option<&'a str>,
        errors: &mut Errors,
    ) -> Option<Self> {
        let mut mechanisms = Vec::<PasswordMechanism>::new();
        let mut custom = Vec::new();
        for name in get("sasl.enabled.mechanisms").unwrap_or(DEFAULT_MECHANISMS).split(',') {
            let name = name.trim();
            match (declared.get(name), name.parse()) {
                (Some(mechanism), _) => custom.extend(mechanism.clone()),
                (None, Ok(mechanism)) => mechanisms.push(mechanism),
                (None, Err(_)) => errors.push(unsupported(name, declared)),
            }
        }

        let mut plain_users = None;
        let mut has_jaas = false;
        for &mechanism in &mechanisms {
            let name = format!("{}.sasl.jaas.config", mechanism.name().to_lowercase());
            let with_context = |error| format!("{name}: {error}");
            match (mechanism, get(&name)) {
                (PasswordMechanism::Plain, Some(text)) => {
                    plain_users = Some(jaas::users_of_setting(text).map_err(with_context));
                }
                (PasswordMechanism::Plain, None) => {
                    plain_users = jaas::users_from_kafka_opts(listener).transpose();
                }
                // Kafka requires this setting, but SCRAM users always come from the store.
                (_, Some(text)) => {
                    errors.check(jaas::check_scram(text).map_err(with_context));
                    has_jaas = !mechanisms.contains(&PasswordMechanism::Plain);
                }
                (_, None) => {}
            }
        }
        if has_jaas || plain_users.is_some() {
            // Kafka ignores `sasl.jaas.config` without a mechanism prefix. Mark it as used, because
            // it is harmless when another JAAS configuration is in effect.
            get("sasl.jaas.config");
        }

        let lifetime = get("connections.max.reauth.ms").map_or(Ok(0), str::parse);
        let lifetime = lifetime
            .map_err(|_| "invalid connections.max.reauth.ms; write a number of milliseconds");
        let lifetime = errors.check(lifetime);
        Some(Self {
            mechanisms,
            custom,
            plain_users: errors.check(plain_users.transpose())?.map(Arc::new),
            max_session_ms: lifetime?,
        })
    }

    /// Makes `server` require authentication.
    pub(crate) fn require(&self, server: Server, broker: &Broker) -> Server {
        let plain = self.plain_users.clone().unwrap_or_default();
        let passwords = Passwords::new(Users { plain, broker: broker.clone() })
            .with_mechanisms(self.mechanisms.iter().copied())
            .with_session_lifetime(Duration::from_millis(self.max_session_ms));
        let mut server = server.with_sasl(passwords);

        let has_no_jaas =
            self.plain_users.is_none() && self.mechanisms.contains(&PasswordMechanism::Plain);
        let by_scram = has_no_jaas.then(|| Mechanism::new("PLAIN", PlainByScram(broker.clone())));
        for mechanism in self.custom.iter().chain(&by_scram) {
            server = mechanism.offer(server, self.max_session_ms);
        }
        server
    }

    pub(crate) fn has_users(&self, broker: &Broker) -> bool {
        // The users of a custom mechanism are unknown here, so assume that it has some.
        !self.custom.is_empty()
            || self.mechanisms.iter().any(|mechanism| match (mechanism, &self.plain_users) {
                (PasswordMechanism::Plain, Some(users)) => !users.is_empty(),
                _ => broker.has_users(),
            })
    }
}

impl Credentials for Users {
    fn password(&self, user: &str) -> Option<SecretBytes> {
        self.plain.get(user).cloned()
    }

    fn scram(&self, user: &str, hash: ScramHash) -> Option<ScramCredential> {
        self.broker.scram(user, hash)
    }

    fn decoy_secret(&self) -> SecretBytes {
        self.broker.decoy_secret()
    }
}

fn unsupported(name: &str, declared: &CustomMechanisms) -> String {
    let custom: String = declared.keys().flat_map(|name| [name.as_str(), ", "]).collect();
    format!(
        "unsupported {name:?} in sasl.enabled.mechanisms; write {custom}PLAIN, SCRAM-SHA-256 or \
         SCRAM-SHA-512"
    )
}
