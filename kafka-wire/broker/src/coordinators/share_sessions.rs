//! Share sessions. Each session tracks the partitions that one member fetches from one node, and
//! the epoch expected in that member's next request.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};

use kafka_coordinator::shares::{PartitionId, SharePartitions, ShareService};
use kafka_wire::server::Context;
use kafka_wire::{ErrorCode, KafkaString};

use crate::metadata::Metadata;
use crate::runtime::locks::{Lock, Rank};

/// The request epoch that opens a share session.
pub(crate) const OPEN: i32 = 0;
/// The request epoch that closes a share session.
pub(crate) const CLOSE: i32 = -1;

/// Identifies the member that owns a share session, as `(group id, member id)`.
pub(crate) type Owner = (KafkaString, KafkaString);

/// The open share sessions of all nodes.
pub(crate) struct ShareSessions {
    by_node: Lock<BTreeMap<i32, BTreeMap<Owner, Session>>>,
    metadata: Arc<Metadata>,
}

struct Session {
    next_epoch: i32,
    partitions: BTreeSet<PartitionId>,
    /// The first partition that returned records in the last non-empty fetch. The next fetch starts
    /// after this partition.
    served: Option<PartitionId>,
    /// The coordinator that tracks the member's record acquisition locks.
    locks: ShareService<SharePartitions>,
    /// The connection that opened the session.
    connection: Weak<Lock<ConnectionSessions>>,
}

/// The share sessions that one connection has opened. They are closed when the client disconnects.
#[derive(Default)]
struct ConnectionSessions {
    sessions: Weak<ShareSessions>,
    node: i32,
    owners: BTreeSet<Owner>,
}

impl ShareSessions {
    pub(crate) fn new(metadata: &Arc<Metadata>) -> Self {
        Self {
            by_node: Lock::new(Rank::ShareSessions, BTreeMap::new()),
            metadata: Arc::clone(metadata),
        }
    }

    /// Opens a session, replacing the member's previous one. Fails if the node already has `limit`
    /// other sessions.
    pub(crate) fn open(
        self: &Arc<Self>,
        context: &Context,
        (node, owner): (i32, &Owner),
        locks: ShareService<SharePartitions>,
        limit: usize,
    ) -> Result<(), ErrorCode> {
        let opened = context.state::<Lock<ConnectionSessions>>();
        let mut by_node = self.by_node.lock();
        let sessions = by_node.entry(node).or_default();
        if sessions.len() >= limit && !sessions.contains_key(owner) {
            return Err(ErrorCode::SHARE_SESSION_LIMIT_REACHED);
        }
        let connection = Arc::downgrade(&opened);
        let session =
            Session { next_epoch: 1, partitions: BTreeSet::new(), served: None, locks, connection };
        sessions.insert(owner.clone(), session);

        let mut opened = opened.lock();
        opened.sessions = Arc::downgrade(self);
        opened.node = node;
        opened.owners.retain(|owner| sessions.contains_key(owner));
        opened.owners.insert(owner.clone());
        Ok(())
    }

    /// Validates and advances the session epoch.
    pub(crate) fn next(&self, key: (i32, &Owner), epoch: i32) -> Result<(), ErrorCode> {
        self.with(key, |session| match epoch {
            CLOSE => Ok(()),
            _ if epoch != session.next_epoch => Err(ErrorCode::INVALID_SHARE_SESSION_EPOCH),
            _ => {
                session.next_epoch = epoch.checked_add(1).unwrap_or(1);
                Ok(())
            }
        })?
    }

    /// Updates a session's partitions and returns them in fetch order. The order rotates, so that
    /// partitions with records are served round-robin.
    pub(crate) fn change_partitions(
        &self,
        key: (i32, &Owner),
        change: impl FnOnce(&mut BTreeSet<PartitionId>),
    ) -> Result<Vec<PartitionId>, ErrorCode> {
        self.with(key, |session| {
            change(&mut session.partitions);
            let mut partitions = Vec::from_iter(session.partitions.iter().copied());
            let next = partitions.partition_point(|id| Some(*id) <= session.served);
            partitions.rotate_left(next);
            partitions
        })
    }

    /// Remembers `id` as the first partition that returned records in this fetch, so that the next
    /// fetch starts after it. Does nothing if the session is closed.
    pub(crate) fn set_served(&self, key: (i32, &Owner), id: PartitionId) {
        let _ = self.with(key, |session| session.served = Some(id));
    }

    /// Closes a session, and releases the records that the member has acquired in the session's
    /// partitions.
    pub(crate) fn close(&self, key: (i32, &Owner)) {
        self.close_if(key, |_| true);
    }

    fn close_if(&self, (node, owner): (i32, &Owner), predicate: impl FnOnce(&Session) -> bool) {
        let session = self.by_node.lock().get_mut(&node).and_then(|sessions| {
            sessions.get(owner).is_some_and(predicate).then(|| sessions.remove(owner))?
        });
        let Some(Session { mut partitions, locks, .. }) = session else { return };

        // Locks in a partition that has moved belong to the member's session on the new leader.
        partitions.retain(|&(topic, index)| {
            let state = self.metadata.state();
            state
                .topics
                .partition_by_id(topic, index)
                .is_ok_and(|partition| partition.leader == node)
        });

        // A coordinator that has resigned has no locks.
        let (group, member) = owner;
        let _ = locks.with(|locks, _| {
            partitions.into_iter().for_each(|id| locks.release((group, member), id));
        });
    }

    fn with<R>(
        &self,
        (node, owner): (i32, &Owner),
        change: impl FnOnce(&mut Session) -> R,
    ) -> Result<R, ErrorCode> {
        let mut by_node = self.by_node.lock();
        let session = by_node.get_mut(&node).and_then(|sessions| sessions.get_mut(owner));
        session.map(change).ok_or(ErrorCode::SHARE_SESSION_NOT_FOUND)
    }
}

impl Drop for ConnectionSessions {
    fn drop(&mut self) {
        let Self { sessions, node, owners } = &*self;
        // Releasing records is a write, which may need a runtime to spawn a task.
        let (Some(sessions), Ok(_)) = (sessions.upgrade(), tokio::runtime::Handle::try_current())
        else {
            return;
        };
        for owner in owners {
            // The member may have opened a new session on another connection.
            sessions.close_if((*node, owner), |session| session.connection.strong_count() == 0);
        }
    }
}
