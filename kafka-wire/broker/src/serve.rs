//! Serving clients and graceful shutdown.

use std::sync::Arc;
use std::time::Duration;

use kafka_wire::internal::{with_lease, with_meter, with_revocations};
use kafka_wire::messages::api_versions::{FinalizedFeatureKey, SupportedFeatureKey};
use kafka_wire::sasl::{Credentials, ScramCredential, ScramHash};
use kafka_wire::server::{Context, Server};
use kafka_wire::{ErrorCode, SecretBytes};
use tokio::net::TcpListener;
use tracing::{error, info};

use crate::access::authorizer::{Operation, Target};
use crate::api::Api;
use crate::api::produce::{Direct, ProduceApi};
use crate::broker::Broker;
use crate::configs::features::features;
use crate::error::{Error, ErrorKind};
use crate::runtime::sync::{BoxFuture, start, with_timeout};

impl Broker {
    /// Serves clients until `shutdown` resolves, then waits for in-flight requests.
    ///
    /// While the broker has no [lease](crate::Config::with_lease), it closes every connection
    /// immediately.
    ///
    /// # Errors
    /// Same as [`run`](Self::run). All connections are closed before the error is returned.
    pub async fn serve(
        &self,
        listener: TcpListener,
        shutdown: impl Future<Output = ()>,
    ) -> Result<(), Error> {
        self.run(self.server().serve(listener, shutdown)).await
    }

    /// Creates a server with all of the broker's APIs and limits. You can add, replace or remove
    /// APIs and configure SASL or a hook before you [`run`](Self::run) it.
    ///
    /// All servers of a broker share its limits. To advertise a separate address for a listener,
    /// see [`Config::with_listener`](crate::Config::with_listener).
    ///
    /// When a user's last SCRAM credential is deleted, the server closes that user's SASL
    /// connections.
    #[must_use]
    pub fn server(&self) -> Server {
        let state = self.state();
        let features = features(&state.configs);
        let supported = features.map(|(name, min_version, max_version, _)| SupportedFeatureKey {
            name: name.into(),
            min_version,
            max_version,
            ..Default::default()
        });
        let finalized =
            features.iter().filter(|(.., level)| *level > 0).map(|&(name, .., level)| {
                FinalizedFeatureKey {
                    name: name.into(),
                    min_version_level: level,
                    max_version_level: level,
                    ..Default::default()
                }
            });

        let server = Server::new::<Api, _>(self.clone())
            .with_apis::<ProduceApi, _>(Arc::new(Direct(self.clone())))
            .with_features(supported.into(), finalized.collect(), 1)
            .with_gate(self.0.metadata.gate.clone())
            .with_identity(state.start.cluster_id.clone(), state.nodes.controller());
        let mut server = with_meter(server, Arc::clone(&state.storage.monitor.counters.meter));
        // In Kafka, a deleted user's connections stay open.
        if !state.configs.emulates_kafka {
            server = with_revocations(server, Arc::clone(&self.0.metadata.revocations));
        }

        let lease = &state.storage.lease;
        if lease.is_off() { server } else { with_lease(server, Arc::clone(lease) as _) }
    }

    /// Checks that the sender of a request may perform `operation` on `target`. Call this in the
    /// handler of a private API, because methods such as [`read`](Self::read) check no permissions.
    ///
    /// This is the check that the built-in APIs use. It applies the custom
    /// [`Authorizer`](crate::Authorizer) if there is one, and otherwise the ACLs and `super.users`.
    /// Denials go to the audit log. If no authorizer is configured, everything is allowed.
    ///
    /// # Errors
    /// If access is denied, returns Kafka's authorization error code for the type of `target`, such
    /// as `TOPIC_AUTHORIZATION_FAILED`. A handler can propagate it with `?`.
    pub fn authorize(
        &self,
        context: &Context,
        operation: Operation,
        target: Target<'_>,
    ) -> Result<(), ErrorCode> {
        self.respond_under_lease(context);
        self.state().permissions.check(context, operation, target)
    }

    /// Runs `serving`, typically a server's `serve` or `serve_with`, and then shuts the broker
    /// down.
    ///
    /// Shutdown releases the lease, so the next startup does not have to wait for it to expire. It
    /// also indexes the tail of each log, so the next startup has no records to replay.
    ///
    /// # Errors
    /// If a fatal error occurs, drops `serving` and returns immediately. The error kind is
    /// [`Fenced`](ErrorKind::Fenced) (another broker has taken over),
    /// [`WentBack`](ErrorKind::WentBack), [`Panicked`](ErrorKind::Panicked) or
    /// [`Closed`](ErrorKind::Closed) (the runtime that [opened](Self::open) the broker is gone).
    pub async fn run<T>(&self, serving: impl Future<Output = T>) -> Result<T, Error> {
        let storage = self.storage();
        let result = tokio::select! {
            biased;
            why = storage.until_stopped() => Err(why),
            output = serving => Ok(output),
        };

        if result.is_ok() {
            // Every acknowledged write is already durable, so a failure here loses nothing.
            with_timeout(storage.limits.server.shutdown_grace, self.hand_over()).await;
            storage.stop(Error::new(ErrorKind::Closed, "the broker has shut down"));
        }
        if let Err(cause) = storage.check_running() {
            self.0.housekeeping.logs().iter().for_each(|log| log.discard_writes(&cause));
        }
        match &result {
            Ok(_) => info!("broker shut down"),
            Err(error) => error!(%error, "broker stopped"),
        }
        storage.close().await;
        result
    }

    /// Returns whether the store contains any SCRAM users.
    #[must_use]
    pub fn has_users(&self) -> bool {
        !self.state().users.scram.is_empty()
    }

    /// Releases the lease and checkpoints the logs to speed up the next startup.
    fn hand_over(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let metadata = &self.0.metadata;
            metadata.storage.lease.end();

            let logs = self.0.housekeeping.logs().into_iter();
            let checkpoints: Vec<_> =
                logs.map(|log| start(async move { log.checkpoint().await })).collect();
            if metadata.record_lease(Duration::ZERO).await.is_ok() {
                let _ = metadata.journal.log.checkpoint().await;
            }
            for checkpoint in checkpoints {
                checkpoint.finish().await;
            }
        })
    }
}

/// Lets [`Passwords`](kafka_wire::sasl::Passwords) authenticate the SCRAM users in the store. As in
/// Kafka, passwords for PLAIN are not stored.
impl Credentials for Broker {
    fn password(&self, user: &str) -> Option<SecretBytes> {
        self.state().users.passwords.get(user).cloned()
    }

    fn scram(&self, user: &str, hash: ScramHash) -> Option<ScramCredential> {
        self.state().users.credential(user, hash).cloned()
    }

    fn decoy_secret(&self) -> SecretBytes {
        self.state().start.decoy_secret.clone()
    }
}
