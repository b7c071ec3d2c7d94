//! Logins, by Kafka's settings.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use kafka_broker::Broker;
use kafka_broker::kafka_wire::SecretBytes;
use kafka_broker::kafka_wire::sasl::{
    Credentials, PasswordMechanism, Passwords, ScramCredential, ScramHash,
};
use kafka_broker::kafka_wire::server::Server;

pub(crate) mod jaas;
mod plain;

use plain::PlainByScram;

pub(crate) const DEFAULT_MECHANISMS: &str = "SCRAM-SHA-256,SCRAM-SHA-512";

/// The passwords for PLAIN, by user.
type PlainUsers = BTreeMap<String, SecretBytes>;

pub(crate) struct Sasl {
    mechanisms: Vec<PasswordMechanism>,
    /// From JAAS. Without that, PLAIN has the users of the store.
    plain_users: Option<Arc<PlainUsers>>,
    session_lifetime: Duration,
}

/// The users of one listener.
struct Users {
    plain: Arc<PlainUsers>,
    broker: Broker,
}

impl Sasl {
    /// `get` returns the value of a setting for the listener.
    pub(crate) fn new<'a>(
        listener: &str,
        get: &mut impl FnMut(&str) -> Option<&'a str>,
    ) -> Result<Self, String> {
        let names = get("sasl.enabled.mechanisms").unwrap_or(DEFAULT_MECHANISMS).split(',');
        let mechanisms = names.map(|name| {
            name.trim().parse().map_err(|_| {
                format!(
                    "unsupported {name:?} in sasl.enabled.mechanisms; write PLAIN, SCRAM-SHA-256 or \
                     SCRAM-SHA-512"
                )
            })
        });
        let mechanisms: Vec<PasswordMechanism> = mechanisms.collect::<Result<_, _>>()?;

        let mut plain_users = None;
        let mut has_jaas = false;
        for &mechanism in &mechanisms {
            let name = format!("{}.sasl.jaas.config", mechanism.name().to_lowercase());
            let about = |error| format!("{name}: {error}");
            match (mechanism, get(&name)) {
                (PasswordMechanism::Plain, Some(text)) => {
                    plain_users = Some(jaas::users_of_setting(text).map_err(about)?);
                }
                (PasswordMechanism::Plain, None) => plain_users = jaas::users_of_process(listener)?,
                // Kafka needs this setting, though its module for SCRAM only looks into the store.
                (_, Some(text)) => {
                    jaas::check_scram(text).map_err(about)?;
                    has_jaas = !mechanisms.contains(&PasswordMechanism::Plain);
                }
                (_, None) => {}
            }
        }
        if has_jaas || plain_users.is_some() {
            // Kafka's broker ignores the setting without a mechanism. Beside one that counts, it
            // misleads nobody.
            get("sasl.jaas.config");
        }

        let lifetime = get("connections.max.reauth.ms").map_or(Ok(0), str::parse);
        let lifetime = lifetime.map_err(|_| "invalid connections.max.reauth.ms; write a number")?;
        Ok(Self {
            mechanisms,
            plain_users: plain_users.map(Arc::new),
            session_lifetime: Duration::from_millis(lifetime),
        })
    }

    /// Makes `server` demand a login.
    pub(crate) fn require(&self, server: Server, broker: &Broker) -> Server {
        let plain = self.plain_users.clone().unwrap_or_default();
        let passwords = Passwords::new(Users { plain, broker: broker.clone() })
            .with_mechanisms(self.mechanisms.iter().copied())
            .with_session_lifetime(self.session_lifetime);
        let server = server.with_sasl(passwords);

        if self.plain_users.is_some() || !self.mechanisms.contains(&PasswordMechanism::Plain) {
            return server;
        }
        server.with_sasl_mechanism("PLAIN", PlainByScram::new(broker, self.session_lifetime))
    }

    pub(crate) fn has_users(&self, broker: &Broker) -> bool {
        self.mechanisms.iter().any(|mechanism| match (mechanism, &self.plain_users) {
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
}
