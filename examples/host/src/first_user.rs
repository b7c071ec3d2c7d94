//! Creates the bootstrap user from `--first-user`, who can then create other users.

use examples_support::settings::{Listener, read_password};
use kafka_broker::kafka_wire::sasl::{Credentials, ScramHash};
use kafka_broker::{Broker, Error};
use tracing::warn;

use crate::args::Args;

pub(crate) struct FirstUser {
    name: String,
    password: String,
}

impl FirstUser {
    pub(crate) fn new(args: &Args, listeners: &[Listener]) -> Result<Option<Self>, String> {
        // An empty `listeners` means that their configuration is invalid, which was already
        // reported.
        let (Some(name), Some(file), [_, ..]) =
            (&args.first_user, &args.first_password_file, listeners)
        else {
            return Ok(None);
        };
        if !listeners.iter().any(|listener| listener.security.sasl) {
            return Err(
                "--first-user requires a SASL listener; set listeners=SASL_SSL://HOST:PORT".into(),
            );
        }
        let password =
            read_password(file).map_err(|error| format!("--first-password-file: {error}"))?;
        Ok(Some(Self { name: name.clone(), password }))
    }

    /// Creates the user if needed. An existing user keeps its password, which an operator may have
    /// changed. A deleted user is recreated, so that an operator who is locked out can regain access.
    pub(crate) async fn create(&self, broker: &Broker) -> Result<(), Error> {
        let hashes = [ScramHash::Sha256, ScramHash::Sha512];
        if hashes.into_iter().any(|hash| broker.scram(&self.name, hash).is_some()) {
            return Ok(());
        }
        let had_users = broker.has_users();
        broker.set_user(&self.name, &self.password).await?;
        if had_users {
            warn!(
                user = self.name,
                "--first-user created a user in a store that already has users; if you deleted \
                 this user on purpose, restart without --first-user and --first-password-file, \
                 then delete it again"
            );
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use kafka_broker::{Config, MemoryStore};

    use super::*;
    use crate::tests::logs::{capture_logs, logged};

    #[tokio::test(start_paused = true)]
    async fn warns_only_when_it_adds_a_user_to_existing_users() -> Result<(), Error> {
        let broker = Broker::open(MemoryStore::new(), Config::new("localhost:9092")).await?;
        for (name, expected) in [("ada", 0), ("ada", 0), ("bob", 1), ("bob", 0)] {
            capture_logs();
            FirstUser { name: name.into(), password: "secret".into() }.create(&broker).await?;
            assert!(broker.scram(name, ScramHash::Sha256).is_some());

            let warnings = logged("WARN --first-user");
            assert_eq!(warnings.len(), expected, "{name}");
            assert!(warnings.iter().all(|it| it.contains(name) && !it.contains("secret")));
        }
        Ok(())
    }
}
