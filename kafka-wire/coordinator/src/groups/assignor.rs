//! The assignors of consumer groups (KIP-848), which run on the server.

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

/// A member of the group to assign.
#[derive(Debug, Clone, Copy, Default)]
pub struct Subscriber<'a> {
    /// The member id.
    pub id: &'a str,
    /// The instance id of a static member.
    pub instance_id: Option<&'a str>,
    /// The member's rack.
    pub rack_id: Option<&'a str>,
    /// The index of its subscription in [`GroupSpec::subscriptions`].
    pub subscription: usize,
    /// Its last target assignment, which may have partitions that it can no longer get.
    pub target: &'a [Partition],
}

/// The input of an assignor.
#[derive(Debug, Clone, Default)]
pub struct GroupSpec<'a> {
    /// The existing topics that any member subscribes to, by name.
    pub topics: Vec<&'a Topic>,
    /// The subscriptions, as ascending indexes into `topics`. Many members may share one.
    pub subscriptions: Vec<Vec<usize>>,
    /// The members, by member id.
    pub members: Vec<Subscriber<'a>>,
}

impl GroupSpec<'_> {
    /// Whether a member subscribes to the topic with this index.
    #[must_use]
    pub fn subscribes(&self, member: &Subscriber<'_>, topic: usize) -> bool {
        let topics = self.subscriptions.get(member.subscription);
        topics.is_some_and(|topics| topics.binary_search(&topic).is_ok())
    }
}

/// Decides which member should own which partitions. Add yours to
/// [`GroupConfig::group_consumer_assignors`](super::GroupConfig::group_consumer_assignors).
pub trait Assignor: Debug + Send + Sync {
    /// The name by which members ask for it.
    fn name(&self) -> &str;

    /// Returns the partitions of each member, in the order of [`GroupSpec::members`].
    ///
    /// The coordinator moves a partition only after its owner gave it up. If you give it to two
    /// members, the second never gets it.
    fn assign(&self, group: &GroupSpec<'_>) -> Vec<Vec<Partition>>;
}
