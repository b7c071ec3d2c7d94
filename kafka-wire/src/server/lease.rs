//! Ties a connection to a lease: its answers leave only while the lease is valid.

use std::fmt;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

type Waiting<'a> = Pin<Box<dyn Future<Output = ()> + Send + 'a>>;

/// The right of a server to answer, which lasts only for a while.
pub trait Lease: Send + Sync {
    /// Whether an answer may leave now.
    fn is_valid(&self) -> bool;

    /// Resolves at a moment at which the lease is valid.
    fn until_valid(&self) -> Waiting<'_>;

    /// Resolves when no renewal is in sight, so that clients should go elsewhere.
    fn until_lost(&self) -> Waiting<'_>;
}

/// Why a connection has ended. The lease's holder logs that once, so the connections need not.
#[derive(Debug)]
pub(super) struct LeaseLost;

impl fmt::Display for LeaseLost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the server has lost its lease")
    }
}

impl std::error::Error for LeaseLost {}

/// What a connection waits for of its lease.
pub(super) struct LeaseWatch<'a> {
    lease: &'a dyn Lease,
    lost: Waiting<'a>,
    renewed: Option<Waiting<'a>>,
}

impl<'a> LeaseWatch<'a> {
    /// Boxed, so that a connection without a lease has no room for it.
    #[cold]
    pub(super) fn new(lease: &'a Arc<dyn Lease>) -> Box<Self> {
        Box::new(Self { lease: &**lease, lost: lease.until_lost(), renewed: None })
    }

    pub(super) fn poll_lost(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        self.lost.as_mut().poll(cx)
    }

    pub(super) fn poll_valid(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        // A future that is left from an earlier lapse looks at the lease again when it is polled.
        if !self.lease.is_valid() {
            let lease = self.lease;
            ready!(self.renewed.get_or_insert_with(|| lease.until_valid()).as_mut().poll(cx));
        }
        self.renewed = None;
        Poll::Ready(())
    }
}
