//! Server-side assignors for consumer groups (KIP-848).

use std::fmt::Debug;

use uuid::Uuid;

use super::topics::Topic;

mod range;
mod uniform;

pub use range::Range;
pub use uniform::Uniform;

/// A partition of a topic.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Partition {
    /// The topic's id.
    pub topic: Uuid,
    /// The partition index.
    pub index: i32,
}

/// A group member, as an assignor sees it.
#[derive(Debug, Clone, Copy, Default)]
pub struct Subscriber<'a> {
    /// The member id.
    pub id: &'a str,
    /// The instance id of a static member.
    pub instance_id: Option<&'a str>,
    /// The member's rack.
    pub rack_id: Option<&'a str>,
    /// The index of the member's subscription in [`GroupSpec::subscriptions`].
    pub subscription: usize,
    /// The member's previous target assignment. It may include partitions that can no longer be
    /// assigned to this member, for example because the member has unsubscribed from their topic.
    pub target: &'a [Partition],
}

/// The input of an assignor.
#[derive(Debug, Clone, Default)]
pub struct GroupSpec<'a> {
    /// The existing topics that any member subscribes to, sorted by name.
    pub topics: Vec<&'a Topic>,
    /// The subscriptions. Each is a list of indexes into `topics`, in ascending order. Several
    /// members may share a subscription.
    pub subscriptions: Vec<Vec<usize>>,
    /// The members, sorted by member id.
    pub members: Vec<Subscriber<'a>>,
}

impl GroupSpec<'_> {
    /// Whether `member` subscribes to a topic. `topic` is an index into `topics`.
    #[must_use]
    pub fn subscribes(&self, member: &Subscriber<'_>, topic: usize) -> bool {
        let topics = self.subscriptions.get(member.subscription);
        topics.is_some_and(|topics| topics.binary_search(&topic).is_ok())
    }
}

/// Assigns partitions to members. Register a custom assignor in
/// [`GroupConfig::group_consumer_assignors`](super::GroupConfig::group_consumer_assignors).
pub trait Assignor: Debug + Send + Sync {
    /// The name that members use to select this assignor.
    fn name(&self) -> &str;

    /// Returns the partitions of each member, in the order of [`GroupSpec::members`].
    ///
    /// The coordinator reassigns a partition only after its owner has revoked it. If you assign a
    /// partition to two members, the second never receives it.
    fn assign(&self, group: &GroupSpec<'_>) -> Vec<Vec<Partition>>;
}
