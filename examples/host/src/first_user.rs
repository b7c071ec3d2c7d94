//! Creates the bootstrap user from `--first-user`, who can then create other users.

use examples::settings::{Listener, read_password};
use kafka_broker::kafka_wire::sasl::{Credentials, ScramHash};
use kafka_broker::{Broker, Error};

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
    /// changed.
    pub(crate) async fn create(&self, broker: &Broker) -> Result<(), Error> {
        let hashes = [ScramHash::Sha256, ScramHash::Sha512];
        if hashes.into_iter().any(|hash| broker.scram(&self.name, hash).is_some()) {
            return Ok(());
        }
        broker.set_user(&self.name, &self.password).await
    }
}
