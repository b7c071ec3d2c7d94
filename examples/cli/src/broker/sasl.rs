//! SASL options: the initial users and the session lifetime.

use std::time::Duration;

use clap::{ArgGroup, Args};
use kafka_test_cluster::Builder;
use kafka_test_cluster::kafka_wire::sasl::PasswordMechanism;

/// SASL options. They contain passwords, so the type does not implement `Debug`.
#[derive(Clone, Args)]
#[command(group = ArgGroup::new("user").multiple(true))]
pub(crate) struct Sasl {
    /// Add a SASL/PLAIN user. Can be repeated. With this option or --sasl-scram, clients must
    /// authenticate on the listeners configured for SASL. If no listener is configured for SASL,
    /// they must authenticate on all listeners.
    #[arg(long, value_name = "USER:PASSWORD", value_parser = login, group = "user")]
    sasl_plain: Vec<(String, String)>,
    /// Add a user for SCRAM-SHA-256 and SCRAM-SHA-512. Can be repeated.
    #[arg(long, value_name = "USER:PASSWORD", value_parser = login, group = "user")]
    sasl_scram: Vec<(String, String)>,
    /// SASL session lifetime. Clients must re-authenticate before it expires.
    #[arg(long, value_name = "MILLISECONDS", requires = "user")]
    sasl_session_ms: Option<u64>,
}

fn login(text: &str) -> Result<(String, String), &'static str> {
    let (user, password) = text.split_once(':').ok_or("expected USER:PASSWORD")?;
    Ok((user.into(), password.into()))
}

impl Sasl {
    pub(crate) fn has_users(&self) -> bool {
        !self.sasl_plain.is_empty() || !self.sasl_scram.is_empty()
    }

    pub(crate) fn apply(&self, mut builder: Builder) -> Builder {
        for (user, password) in &self.sasl_plain {
            builder = builder.user_with(user, password, &[PasswordMechanism::Plain]);
        }
        for (user, password) in &self.sasl_scram {
            let scram = [PasswordMechanism::SCRAM_SHA_256, PasswordMechanism::SCRAM_SHA_512];
            builder = builder.user_with(user, password, &scram);
        }
        match self.sasl_session_ms {
            Some(time) => builder.session_lifetime(Duration::from_millis(time)),
            None => builder,
        }
    }
}
