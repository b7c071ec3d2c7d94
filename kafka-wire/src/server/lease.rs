//! Ties a connection to a lease, so that responses are sent only while the lease is valid.

use std::fmt;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

type Waiting<'a> = Pin<Box<dyn Future<Output = ()> + Send + 'a>>;

/// A server's time-limited permission to send responses.
pub trait Lease: Send + Sync {
    /// Whether a response may be sent now.
    fn is_valid(&self) -> bool;

    /// Resolves once the lease is valid.
    fn until_valid(&self) -> Waiting<'_>;

    /// Resolves when the lease is not expected to be renewed, so clients should connect elsewhere.
    fn until_lost(&self) -> Waiting<'_>;
}

/// The error for a connection that closed because the lease was lost. It is not logged for each
/// connection, because the lease holder already logs the loss once.
#[derive(Debug)]
pub(super) struct LeaseLost;

impl fmt::Display for LeaseLost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the server has lost its lease")
    }
}

impl std::error::Error for LeaseLost {}

/// Watches a connection's lease for loss and renewal.
pub(super) struct LeaseWatch<'a> {
    lease: &'a dyn Lease,
    lost: Waiting<'a>,
    renewed: Option<Waiting<'a>>,
}

impl<'a> LeaseWatch<'a> {
    /// Starts watching `lease`. The watch is boxed to keep connections without a lease small.
    #[cold]
    pub(super) fn new(lease: &'a Arc<dyn Lease>) -> Box<Self> {
        Box::new(Self { lease: &**lease, lost: lease.until_lost(), renewed: None })
    }

    pub(super) fn poll_lost(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        self.lost.as_mut().poll(cx)
    }

    pub(super) fn poll_valid(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        // Reusing a future from an earlier lapse is safe, because it rechecks the lease when
        // polled.
        if !self.lease.is_valid() {
            let lease = self.lease;
            ready!(self.renewed.get_or_insert_with(|| lease.until_valid()).as_mut().poll(cx));
        }
        self.renewed = None;
        Poll::Ready(())
    }
}
