//! A consumer group member: its profile, target assignment and current assignment.

use std::collections::BTreeMap;
use std::sync::Arc;

use kafka_wire::{KafkaBytes, KafkaString};
use uuid::Uuid;

use crate::groups::assignor::Partition;
use crate::groups::memory::{Charge, ENTRY_BYTES, ITEM_BYTES};
use crate::groups::{classic, embedded};

/// The number of log records per member: its profile, target assignment, current assignment and
/// subscription pattern.
const RECORDS: usize = 4;

#[derive(Debug, Default)]
pub(super) struct Member {
    pub(super) profile: Profile,
    /// The sorted target assignment, or `None` until the assignor has run for this member.
    pub(super) target: Option<Vec<Partition>>,
    pub(super) current: CurrentAssignment,
    pub(super) charge: Option<Charge>,
}

impl Member {
    pub(super) fn joining() -> Self {
        Self {
            current: CurrentAssignment { previous_epoch: -1, ..CurrentAssignment::default() },
            ..Self::default()
        }
    }

    pub(super) fn target(&self) -> &[Partition] {
        self.target.as_deref().unwrap_or_default()
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Subscription {
    /// The subscribed topic names, sorted and without duplicates.
    pub(super) names: Vec<KafkaString>,
    /// The subscribed regular expression, or an empty string if there is none.
    pub(super) pattern: KafkaString,
}

impl Subscription {
    pub(super) fn new(mut names: Vec<KafkaString>, pattern: KafkaString) -> Arc<Self> {
        names.sort_unstable();
        names.dedup();
        // Only the distinct names count against the limit.
        names.shrink_to_fit();
        Arc::new(Self { names, pattern })
    }
}

/// The metadata that a member reports.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Profile {
    pub(super) instance_id: Option<KafkaString>,
    pub(super) rack_id: Option<KafkaString>,
    pub(super) client_id: KafkaString,
    pub(super) client_host: KafkaString,
    pub(super) subscription: Arc<Subscription>,
    pub(super) rebalance_timeout_ms: i32,
    pub(super) assignor: Option<KafkaString>,
    /// The member's classic protocol metadata, or `None` if it uses the consumer protocol.
    pub(super) legacy: Option<ClassicMetadata>,
}

/// Metadata specific to classic members.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ClassicMetadata {
    pub(super) session_timeout_ms: i32,
    /// Distinct protocol names with their metadata, in order of preference.
    pub(super) protocols: Vec<(KafkaString, KafkaBytes)>,
}

impl Profile {
    /// Builds a classic member's profile. Fields that JoinGroup omits are taken from `old`.
    pub(super) fn of_classic(
        old: Option<&Self>,
        new: classic::Profile,
        subscription: &embedded::Subscription,
    ) -> Self {
        let old = old.cloned().unwrap_or_default();
        Self {
            instance_id: new.instance_id.or(old.instance_id),
            rack_id: subscription.rack_id.clone().or(old.rack_id),
            client_id: new.client_id,
            client_host: new.client_host,
            subscription: Subscription::new(subscription.topics.clone(), KafkaString::new()),
            rebalance_timeout_ms: match new.rebalance_timeout_ms {
                -1 => old.rebalance_timeout_ms,
                timeout => timeout,
            },
            assignor: old.assignor,
            legacy: Some(ClassicMetadata {
                session_timeout_ms: new.session_timeout_ms,
                protocols: new.protocols,
            }),
        }
    }

    /// The protocols of a classic member.
    pub(super) fn protocols(&self) -> impl Iterator<Item = &(KafkaString, KafkaBytes)> {
        self.legacy.iter().flat_map(|legacy| &legacy.protocols)
    }

    /// Estimates the memory for the member and its log records. Each record's key contains the
    /// group id and member id.
    pub(super) fn size(&self, group_id: &str, id: &str) -> usize {
        let keys = RECORDS * (group_id.len() + id.len());
        let texts = [&self.client_id, &self.client_host, &self.subscription.pattern];
        let texts = texts.into_iter().chain(&self.instance_id).chain(&self.rack_id);
        let names = &self.subscription.names;
        let protocols = self.protocols().map(|(name, data)| ITEM_BYTES + name.len() + data.len());
        ENTRY_BYTES
            + keys
            + protocols.sum::<usize>()
            + names.len() * ITEM_BYTES / 2
            + texts.chain(names).map(|text| text.len()).sum::<usize>()
    }
}

/// A member's reconciliation state. The discriminants are the stored values.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum ReconciliationState {
    /// The member owns its full target assignment for its epoch.
    #[default]
    Stable = 0,
    /// The member must revoke partitions before advancing to the next epoch.
    Revoking = 1,
    /// The member is waiting for partitions that other members still own.
    Waiting = 2,
}

/// Maps each partition that a member owns to the epoch in which it was assigned to that member.
pub(super) type OwnedPartitions = BTreeMap<Partition, i32>;

/// A member's current assignment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct CurrentAssignment {
    pub(super) epoch: i32,
    pub(super) previous_epoch: i32,
    pub(super) progress: ReconciliationState,
    pub(super) assigned: OwnedPartitions,
    /// Partitions pending revocation.
    pub(super) revoking: OwnedPartitions,
}

impl CurrentAssignment {
    pub(super) fn is_at(&self, target_epoch: i32) -> bool {
        self.progress == ReconciliationState::Stable && self.epoch == target_epoch
    }

    pub(super) fn held(&self) -> impl Iterator<Item = &Partition> {
        self.assigned.keys().chain(self.revoking.keys())
    }

    /// The epoch in which the partition was assigned to the member.
    pub(super) fn since(&self, partition: &Partition) -> Option<i32> {
        self.assigned.get(partition).or_else(|| self.revoking.get(partition)).copied()
    }
}

/// Groups sorted partitions by topic.
pub(super) fn by_topic<'a>(
    sorted: impl IntoIterator<Item = &'a Partition>,
) -> Vec<(Uuid, Vec<i32>)> {
    let mut topics: Vec<(Uuid, Vec<i32>)> = Vec::new();
    for partition in sorted {
        match topics.last_mut() {
            Some((topic, indexes)) if *topic == partition.topic => indexes.push(partition.index),
            _ => topics.push((partition.topic, vec![partition.index])),
        }
    }
    topics
}

pub(super) fn of_topic(topic: Uuid, indexes: &[i32]) -> impl Iterator<Item = Partition> {
    indexes.iter().map(move |&index| Partition { topic, index })
}
