//! The users that the broker is started with.

use std::time::Duration;

use clap::{ArgGroup, Args};
use kafka_wire::KafkaString;
use kafka_wire::sasl::{Mechanisms, PasswordMechanism, Passwords, ServerMechanism, Users};

/// Contains passwords, so it has no `Debug`.
#[derive(Clone, Args)]
#[command(group = ArgGroup::new("user").multiple(true))]
pub(crate) struct Sasl {
    /// The user and password with which clients must authenticate through SASL/PLAIN. Without this
    /// option or --sasl-scram, they need not.
    #[arg(long, value_name = "USER:PASSWORD", value_parser = login, group = "user")]
    sasl_plain: Option<(String, String)>,
    /// The user and password for SCRAM-SHA-256 and SCRAM-SHA-512.
    #[arg(long, value_name = "USER:PASSWORD", value_parser = login, group = "user")]
    sasl_scram: Option<(String, String)>,
    /// How long a session lasts, unless the client authenticates again.
    #[arg(long, value_name = "MILLISECONDS", requires = "user")]
    sasl_session_ms: Option<u64>,
}

fn login(text: &str) -> Result<(String, String), &'static str> {
    let (user, password) = text.split_once(':').ok_or("write USER:PASSWORD")?;
    Ok((user.into(), password.into()))
}

/// The mechanisms of each user.
pub(crate) struct Logins(Vec<Passwords>);

impl Sasl {
    /// The mechanisms, if clients must authenticate.
    pub(crate) fn mechanisms(&self) -> Option<Logins> {
        let plain = vec![PasswordMechanism::Plain];
        let scram = vec![PasswordMechanism::SCRAM_SHA_256, PasswordMechanism::SCRAM_SHA_512];
        let mut logins = Vec::new();
        for (login, mechanisms) in [(&self.sasl_plain, plain), (&self.sasl_scram, scram)] {
            let Some((user, password)) = login else { continue };
            let passwords = Passwords::new(Users::new().with(user, password));
            let passwords = passwords.with_mechanisms(mechanisms);
            logins.push(match self.sasl_session_ms {
                Some(time) => passwords.with_session_lifetime(Duration::from_millis(time)),
                None => passwords,
            });
        }
        (!logins.is_empty()).then_some(Logins(logins))
    }
}

impl Mechanisms for Logins {
    type Mechanism = Box<dyn ServerMechanism + Send>;

    fn names(&self) -> Vec<KafkaString> {
        self.0.iter().flat_map(Mechanisms::names).collect()
    }

    fn start(&self, name: &str) -> Option<Self::Mechanism> {
        self.0.iter().find_map(|passwords| passwords.start(name))
    }
}
