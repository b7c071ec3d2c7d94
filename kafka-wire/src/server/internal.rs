//! The server's part of [`crate::internal`]: what the broker and the proxy need beyond the public
//! API.

use std::sync::Arc;

use super::Server;
pub use super::context::{carries_only_fetches, reserve_response, set_lease};
pub use super::drain::Linger;
pub use super::gate::set_small_buffers;
pub use super::handle::hold_reservation;
pub use super::hook::served_request;
pub use super::lease::Lease;
pub use super::local::{ConnectionHandle, call_handler, context_for, is_local, local_context};
pub use super::log_limit::{LogLimit, truncated};
pub use super::meter::Meter;
pub use super::responses::Reservation;
pub use super::revocations::Revocations;

/// Makes every connection of `server` send responses only while `lease` is valid.
#[must_use]
pub fn with_lease(server: Server, lease: Arc<dyn Lease>) -> Server {
    server.with(|config| config.lease = Some(lease))
}

/// Counts the requests of all connections of `server` in `meter`.
#[must_use]
pub fn with_meter(server: Server, meter: Arc<Meter>) -> Server {
    server.with(|config| config.meter = Some(meter))
}

/// Makes `revocations` apply to the SASL connections of `server`.
#[must_use]
pub fn with_revocations(server: Server, revocations: Arc<Revocations>) -> Server {
    server.with(|config| config.revocations = Some(revocations))
}

/// Returns the name of the SASL mechanism that the client of `context` authenticated with.
#[must_use]
pub fn sasl_mechanism(context: &super::Context) -> Option<crate::KafkaString> {
    context.session.authentication.as_ref()?.mechanism()
}
