//! Creates the bootstrap user from `--first-user`, who can then create other users.

use std::cell::Cell;

use examples_support::settings::{Listener, read_password};
use kafka_broker::kafka_wire::sasl::{Credentials, ScramHash};
use kafka_broker::{Broker, Error};
use tracing::warn;

use crate::args::Args;

pub(crate) struct FirstUser {
    name: String,
    password: String,
    /// Whether `--reset-first-user` was given and has not been applied yet.
    resets: Cell<bool>,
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
        Ok(Some(Self { name: name.clone(), password, resets: args.reset_first_user.into() }))
    }

    /// Creates the user in a store that has never had users. With `--reset-first-user`, sets its
    /// password in any store, but not again after a failover.
    pub(crate) async fn create(&self, broker: &Broker) -> Result<(), Error> {
        let user = &self.name;
        if self.resets.get() {
            broker.set_user(user, &self.password).await?;
            self.resets.set(false);
            warn!(
                user,
                "--reset-first-user has set the user's password; remove the flag, or the next \
                 startup will set it again"
            );
            return Ok(());
        }

        broker.create_first_user(user, &self.password).await?;
        let hashes = [ScramHash::Sha256, ScramHash::Sha512];
        if hashes.into_iter().all(|hash| broker.scram(user, hash).is_none()) {
            warn!(
                user,
                "--first-user did not create the user, because the store has had users before; \
                 remove the flag, or add --reset-first-user for one startup"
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
    async fn adds_a_user_to_existing_users_only_with_the_reset_flag() -> Result<(), Error> {
        let store = MemoryStore::new();
        for (name, resets, exists, warning) in [
            ("ada", false, true, None),
            ("bob", false, false, Some("--first-user did not create")),
            ("bob", true, true, Some("--reset-first-user has set")),
        ] {
            let broker = Broker::open(store.clone(), Config::new("localhost:9092")).await?;
            let user =
                FirstUser { name: name.into(), password: "secret".into(), resets: resets.into() };
            capture_logs();
            user.create(&broker).await?;
            let warnings = logged("WARN").concat();
            assert!(warning.map_or(warnings.is_empty(), |it| warnings.contains(it)), "{warnings}");
            assert!(!warnings.contains("secret"));

            let salt = || broker.scram(name, ScramHash::Sha256).map(|it| it.salt.expose().to_vec());
            let created = salt();
            assert_eq!(created.is_some(), exists, "{name}");
            user.create(&broker).await?;
            assert_eq!(salt(), created, "a failover must not set the password again");
        }
        Ok(())
    }
}
