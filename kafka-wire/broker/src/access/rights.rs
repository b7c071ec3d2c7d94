//! Checks permissions against the custom authorizer or the ACLs, maps denials to Kafka error codes,
//! and logs them.

use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::internal::{LogLimit, is_local, truncated};
use kafka_wire::server::Context;
use tracing::{info, warn};

use crate::access::acls::{Acls, principal};
use crate::access::authorizer::{Authorizer, Operation, Target};

#[derive(Clone, Default)]
pub(crate) struct Permissions {
    pub(crate) acls: Acls,
    /// The custom authorizer. If set, ACLs are not enforced.
    pub(crate) custom: Option<Arc<dyn Authorizer>>,
    denials: Arc<LogLimit>,
}

impl Permissions {
    pub(crate) fn new(acls: Acls, custom: Option<Arc<dyn Authorizer>>) -> Self {
        Self { acls, custom, denials: Arc::default() }
    }

    /// Returns why ACLs are not enforced, or `None` if they are.
    pub(crate) fn acls_disabled(&self) -> Option<&'static str> {
        match (&self.custom, self.acls.is_enforced) {
            (Some(_), _) => Some("the broker has a custom authorizer, which replaces ACLs"),
            (None, false) => Some("no authorizer is configured; set authorizer.class.name"),
            (None, true) => None,
        }
    }

    pub(crate) fn warn_unenforced(&self) {
        if let Some(reason) = self.acls_disabled().filter(|_| !self.acls.all.is_empty()) {
            warn!(acls = self.acls.all.len(), "the stored ACLs are not enforced, because {reason}");
        }
    }

    /// Checks that the client may perform `operation` on `target`. Denials are logged.
    pub(crate) fn check(
        &self,
        context: &Context,
        operation: Operation,
        target: Target<'_>,
    ) -> Result<(), ErrorCode> {
        if self.allows(context, operation, target) {
            return Ok(());
        }
        self.log_denial(context, operation, target);
        let (.., error) = target.parts();
        Err(error)
    }

    /// Like `check`, but does not log. Use it to filter lists, or when another permission would
    /// also suffice.
    pub(crate) fn allows(
        &self,
        context: &Context,
        operation: Operation,
        target: Target<'_>,
    ) -> bool {
        match &self.custom {
            Some(custom) => is_local(context) || custom.allows(context, operation, target),
            // In this order, an allowed client skips the check for `Caller::Host`.
            None => self.acls.allows(context, operation, target) || is_local(context),
        }
    }

    /// Checks that the client may produce idempotently, which requires `IdempotentWrite` or write
    /// access to at least one topic (KIP-679).
    pub(crate) fn check_idempotent(&self, context: &Context) -> Result<(), ErrorCode> {
        let operation = Operation::IdempotentWrite;
        if self.allows(context, operation, Target::Cluster)
            || self.authorizer().allows_some_topic(context, Operation::Write)
        {
            return Ok(());
        }
        self.log_denial(context, operation, Target::Cluster);
        Err(ErrorCode::CLUSTER_AUTHORIZATION_FAILED)
    }

    /// Returns the operations that the client may perform on `target`, as a bit field (KIP-430).
    /// Returns `i32::MIN` if the client did not request them.
    pub(crate) fn operations(
        &self,
        context: &Context,
        target: Target<'_>,
        is_requested: bool,
    ) -> i32 {
        if !is_requested {
            return i32::MIN;
        }
        // Reveal nothing to a client that may not describe the cluster.
        if target == Target::Cluster && !self.allows(context, Operation::Describe, target) {
            return 0;
        }

        let allowed = target
            .operations()
            .iter()
            .filter(|operation| self.allows(context, **operation, target));
        allowed.map(|operation| 1 << *operation as i8).sum()
    }

    #[cold]
    fn log_denial(&self, context: &Context, operation: Operation, target: Target<'_>) {
        let (kind, name, _) = target.parts();
        let peer = context.peer();
        let subject = (context.principal(), operation as i8, kind, name);
        let Some(line) = self.denials.admit(peer.ip(), subject) else { return };

        let resource = match target {
            Target::Topic(_) => "Topic",
            Target::Group(_) => "Group",
            Target::Cluster => "Cluster",
            Target::Transaction(_) => "TransactionalId",
        };
        info!(
            principal = truncated(&principal(context)),
            %peer,
            ?operation,
            resource,
            name = truncated(name),
            api = %context.header().request_api_key,
            skipped = line.skipped,
            "denied a request"
        );
    }

    fn authorizer(&self) -> &dyn Authorizer {
        self.custom.as_deref().unwrap_or(&self.acls)
    }
}
