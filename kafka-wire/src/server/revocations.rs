//! Closes the SASL connections of users who have been deleted.

use std::collections::BTreeSet;
use std::io;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};

use ::tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use super::authentication::Authentication;
use super::log_limit::truncated;
use super::sync::lock;
use crate::codec::KafkaString;

type Principals = Arc<BTreeSet<KafkaString>>;

/// Broadcasts deleted users to the open SASL connections of any number of servers.
#[derive(Debug, Default)]
pub struct Revocations(Mutex<Vec<UnboundedSender<Principals>>>);

/// The revocations that one connection has received.
pub(super) struct RevocationWatch {
    receiver: UnboundedReceiver<Principals>,
    /// Kept until the client has authenticated, because its exchange may have looked up the
    /// credential before the deletion.
    unchecked: Vec<Principals>,
}

impl Revocations {
    /// Closes each open connection that has authenticated, or authenticates later, as one of
    /// `principals`. Requests in flight still get their responses.
    pub fn revoke(&self, principals: BTreeSet<KafkaString>) {
        let principals = Arc::new(principals);
        lock(&self.0).retain(|connection| connection.send(Arc::clone(&principals)).is_ok());
    }

    pub(super) fn watch(&self) -> Box<RevocationWatch> {
        let (sender, receiver) = unbounded_channel();
        let mut connections = lock(&self.0);
        // Remove closed connections in amortized constant time.
        if connections.len() == connections.capacity() {
            connections.retain(|connection| !connection.is_closed());
            let open = connections.len();
            connections.reserve(open);
        }
        connections.push(sender);
        Box::new(RevocationWatch { receiver, unchecked: Vec::new() })
    }
}

impl RevocationWatch {
    /// Receives new revocations, and returns whether any need a [`check`](Self::check).
    pub(super) fn receive(&mut self, cx: &mut Context<'_>) -> bool {
        while let Poll::Ready(Some(principals)) = self.receiver.poll_recv(cx) {
            self.unchecked.push(principals);
        }
        !self.unchecked.is_empty()
    }

    /// Returns the error that closes the connection if its user has been deleted.
    pub(super) fn check(&mut self, authentication: &Authentication) -> Option<io::Error> {
        if self.unchecked.is_empty() {
            return None;
        }
        let principal = authentication.principal()?;
        let is_revoked = self.unchecked.drain(..).any(|revoked| revoked.contains(&principal));
        is_revoked.then(|| {
            let text = format!("the user {:?} was deleted", truncated(&principal));
            io::Error::new(io::ErrorKind::PermissionDenied, text)
        })
    }
}
