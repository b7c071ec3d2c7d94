//! Writes and reads the records of a consumer group.

use kafka_wire::coordinator_record::CoordinatorRecord;
use kafka_wire::messages::consumer_group_current_member_assignment_record::{
    ConsumerGroupCurrentMemberAssignmentKey as CurrentKey,
    ConsumerGroupCurrentMemberAssignmentValue as CurrentValue, TopicPartitions,
};
use kafka_wire::messages::consumer_group_member_metadata_record::{
    ClassicMemberMetadata, ClassicProtocol,
};
use kafka_wire::messages::consumer_group_target_assignment_member_record::{
    ConsumerGroupTargetAssignmentMemberKey as TargetKey,
    ConsumerGroupTargetAssignmentMemberValue as TargetValue, TopicPartition,
};
use kafka_wire::messages::{
    ConsumerGroupMemberMetadataKey as ProfileKey, ConsumerGroupMemberMetadataValue as ProfileValue,
    ConsumerGroupMetadataKey as EpochKey, ConsumerGroupMetadataValue as EpochValue,
    ConsumerGroupPartitionMetadataKey, ConsumerGroupRegularExpressionKey as PatternKey,
    ConsumerGroupRegularExpressionValue as PatternValue,
    ConsumerGroupTargetAssignmentMetadataKey as TargetEpochKey,
    ConsumerGroupTargetAssignmentMetadataValue as TargetEpochValue,
};
use kafka_wire::{DecodeError, KafkaString};

use crate::groups::assignor::Partition;
use crate::groups::context::Context;
use crate::record::read;

use super::Consumer;
use super::member::{
    ClassicMetadata, CurrentAssignment, OwnedPartitions, Profile, ReconciliationState,
    Subscription, by_topic, of_topic,
};
use super::resolved::ResolvedPattern;

/// A decoded record of a consumer group, without its group id. In each variant, a value of `None`
/// is a tombstone.
#[derive(Debug)]
pub(in crate::groups) enum ConsumerGroupRecord {
    Epoch(Option<EpochValue>),
    TargetEpoch(Option<TargetEpochValue>),
    Profile(KafkaString, Option<Box<ProfileValue>>),
    Target(KafkaString, Option<TargetValue>),
    Current(KafkaString, Option<CurrentValue>),
    Pattern(KafkaString, Option<PatternValue>),
}

impl ConsumerGroupRecord {
    /// Decodes a consumer group record and its group id. Returns `None` for other record types.
    pub(in crate::groups) fn decode(
        record: &CoordinatorRecord,
    ) -> Result<Option<(KafkaString, Self)>, DecodeError> {
        Ok(Some(if let Some((key, value)) = read::<EpochKey, _>(record)? {
            (key.group_id, Self::Epoch(value))
        } else if let Some((key, value)) = read::<TargetEpochKey, _>(record)? {
            (key.group_id, Self::TargetEpoch(value))
        } else if let Some((key, value)) = read::<ProfileKey, _>(record)? {
            (key.group_id, Self::Profile(key.member_id, value.map(Box::new)))
        } else if let Some((key, value)) = read::<TargetKey, _>(record)? {
            (key.group_id, Self::Target(key.member_id, value))
        } else if let Some((key, value)) = read::<CurrentKey, _>(record)? {
            (key.group_id, Self::Current(key.member_id, value))
        } else if let Some((key, value)) = read::<PatternKey, _>(record)? {
            (key.group_id, Self::Pattern(key.regular_expression, value))
        } else {
            return Ok(None);
        }))
    }

    pub(in crate::groups) fn is_tombstone(&self) -> bool {
        matches!(
            self,
            Self::Epoch(None)
                | Self::TargetEpoch(None)
                | Self::Profile(_, None)
                | Self::Target(_, None)
                | Self::Current(_, None)
                | Self::Pattern(_, None)
        )
    }
}

impl Consumer {
    /// Applies a stored record during replay. The group's indexes are built later, by `resume`.
    /// Records can arrive in any order, because the log may have been compacted.
    pub(in crate::groups) fn replay(&mut self, cx: &Context, stored: ConsumerGroupRecord) {
        match stored {
            ConsumerGroupRecord::Epoch(Some(value)) => {
                self.epoch = value.epoch;
                self.hash = value.metadata_hash;
            }
            ConsumerGroupRecord::TargetEpoch(Some(value)) => {
                self.target_epoch = value.assignment_epoch;
                self.target_time = value.assignment_timestamp;
            }
            ConsumerGroupRecord::Profile(id, Some(value)) => {
                let pattern = value.subscribed_topic_regex.unwrap_or_default();
                let profile = Profile {
                    instance_id: value.instance_id,
                    rack_id: value.rack_id,
                    client_id: value.client_id,
                    client_host: value.client_host,
                    subscription: Subscription::new(value.subscribed_topic_names, pattern),
                    rebalance_timeout_ms: value.rebalance_timeout_ms,
                    assignor: value.server_assignor,
                    legacy: value.classic_member_metadata.and_then(read_legacy),
                };
                let charge = cx.memory.take(profile.size(&self.id, &id));
                let member = self.members.entry(id).or_default();
                member.profile = profile;
                member.charge = Some(charge);
            }
            ConsumerGroupRecord::Target(id, Some(value)) => {
                let topics = value.topic_partitions.iter();
                let mut target: Vec<_> =
                    topics.flat_map(|topic| of_topic(topic.topic_id, &topic.partitions)).collect();
                target.sort_unstable();
                self.members.entry(id).or_default().target = Some(target);
            }
            ConsumerGroupRecord::Current(id, Some(value)) => {
                self.members.entry(id).or_default().current = CurrentAssignment {
                    epoch: value.member_epoch,
                    previous_epoch: value.previous_member_epoch,
                    progress: match value.state {
                        0 => ReconciliationState::Stable,
                        1 => ReconciliationState::Revoking,
                        _ => ReconciliationState::Waiting,
                    },
                    assigned: read_owned(&value.assigned_partitions, value.member_epoch),
                    revoking: read_owned(&value.partitions_pending_revocation, value.member_epoch),
                };
            }
            ConsumerGroupRecord::Pattern(text, Some(value)) => {
                let resolved =
                    ResolvedPattern::new(cx, value.topics, value.version, value.timestamp);
                self.patterns.by_text.entry(text).or_default().resolved = Some(resolved);
            }
            ConsumerGroupRecord::Pattern(text, None) => _ = self.patterns.by_text.remove(&text),
            ConsumerGroupRecord::Profile(id, None) => _ = self.members.remove(&id),
            // These always accompany a member or group tombstone, which handles the removal.
            ConsumerGroupRecord::Target(_, None)
            | ConsumerGroupRecord::Current(_, None)
            | ConsumerGroupRecord::TargetEpoch(None)
            | ConsumerGroupRecord::Epoch(None) => {}
        }
    }

    pub(super) fn store_epoch(&self, cx: &mut Context) {
        let value =
            EpochValue { epoch: self.epoch, metadata_hash: self.hash, ..Default::default() };
        cx.write(&EpochKey { group_id: self.id.clone() }, &value, 0);
    }

    pub(super) fn store_target_epoch(&self, cx: &mut Context) {
        let value = TargetEpochValue {
            assignment_epoch: self.target_epoch,
            assignment_timestamp: self.target_time,
            ..Default::default()
        };
        cx.write(&TargetEpochKey { group_id: self.id.clone() }, &value, 0);
    }

    pub(super) fn store_profile(&self, cx: &mut Context, id: &KafkaString, profile: &Profile) {
        let value = ProfileValue {
            instance_id: profile.instance_id.clone(),
            rack_id: profile.rack_id.clone(),
            client_id: profile.client_id.clone(),
            client_host: profile.client_host.clone(),
            subscribed_topic_names: profile.subscription.names.clone(),
            subscribed_topic_regex: Some(profile.subscription.pattern.clone()),
            rebalance_timeout_ms: profile.rebalance_timeout_ms,
            server_assignor: profile.assignor.clone(),
            classic_member_metadata: profile.legacy.as_ref().map(write_legacy),
            ..Default::default()
        };
        cx.write(&ProfileKey { group_id: self.id.clone(), member_id: id.clone() }, &value, 0);
    }

    pub(super) fn store_target(&self, cx: &mut Context, id: &KafkaString, target: &[Partition]) {
        let topic =
            |(topic_id, partitions)| TopicPartition { topic_id, partitions, ..Default::default() };
        let topic_partitions = by_topic(target).into_iter().map(topic).collect();
        let value = TargetValue { topic_partitions, ..Default::default() };
        cx.write(&TargetKey { group_id: self.id.clone(), member_id: id.clone() }, &value, 0);
    }

    pub(super) fn store_current(
        &self,
        cx: &mut Context,
        id: &KafkaString,
        current: &CurrentAssignment,
    ) {
        let value = CurrentValue {
            member_epoch: current.epoch,
            previous_member_epoch: current.previous_epoch,
            state: current.progress as i8,
            assigned_partitions: write_owned(&current.assigned),
            partitions_pending_revocation: write_owned(&current.revoking),
            ..Default::default()
        };
        cx.write(&CurrentKey { group_id: self.id.clone(), member_id: id.clone() }, &value, 0);
    }

    pub(super) fn store_pattern(
        &self,
        cx: &mut Context,
        text: &KafkaString,
        resolved: Option<&ResolvedPattern>,
    ) {
        let key = PatternKey { group_id: self.id.clone(), regular_expression: text.clone() };
        let Some(resolved) = resolved else { return cx.erase(&key) };
        let value = PatternValue {
            topics: resolved.topics.clone(),
            version: resolved.version,
            timestamp: resolved.time,
            ..Default::default()
        };
        cx.write(&key, &value, 0);
    }

    pub(super) fn erase_member(&self, cx: &mut Context, id: &KafkaString) {
        cx.erase(&CurrentKey { group_id: self.id.clone(), member_id: id.clone() });
        cx.erase(&TargetKey { group_id: self.id.clone(), member_id: id.clone() });
        cx.erase(&ProfileKey { group_id: self.id.clone(), member_id: id.clone() });
    }

    /// Writes the tombstones of an empty group.
    pub(in crate::groups) fn erase(&self, cx: &mut Context) {
        cx.erase(&TargetEpochKey { group_id: self.id.clone() });
        for text in self.patterns.by_text.keys().filter(|text| self.patterns.result(text).is_some())
        {
            self.store_pattern(cx, text, None);
        }
        // Kafka 4.0 may have created this group, and that release also wrote a partition metadata
        // record.
        cx.erase(&ConsumerGroupPartitionMetadataKey { group_id: self.id.clone() });
        cx.erase(&EpochKey { group_id: self.id.clone() });
    }
}

fn write_legacy(legacy: &ClassicMetadata) -> ClassicMemberMetadata {
    let protocols = legacy.protocols.iter().cloned();
    let protocol = |(name, metadata)| ClassicProtocol { name, metadata, ..Default::default() };
    ClassicMemberMetadata {
        session_timeout_ms: legacy.session_timeout_ms,
        supported_protocols: protocols.map(protocol).collect(),
        ..Default::default()
    }
}

/// Decodes classic member metadata. An empty protocol list means that the field was absent.
fn read_legacy(stored: ClassicMemberMetadata) -> Option<ClassicMetadata> {
    // Copy to avoid keeping the record's batch alive.
    let protocol = |protocol: ClassicProtocol| (protocol.name, protocol.metadata.to_vec().into());
    let protocols = Vec::from_iter(stored.supported_protocols.into_iter().map(protocol));
    let session_timeout_ms = stored.session_timeout_ms;
    (!protocols.is_empty()).then_some(ClassicMetadata { session_timeout_ms, protocols })
}

fn write_owned(owned: &OwnedPartitions) -> Vec<TopicPartitions> {
    let mut epochs = owned.values().copied();
    let topic = |(topic_id, partitions): (_, Vec<i32>)| TopicPartitions {
        topic_id,
        assignment_epochs: Some(epochs.by_ref().take(partitions.len()).collect()),
        partitions,
        ..Default::default()
    };
    by_topic(owned.keys()).into_iter().map(topic).collect()
}

/// Decodes owned partitions. Records from before KIP-1251 have no assignment epochs, so the member
/// epoch is used.
fn read_owned(topics: &[TopicPartitions], member_epoch: i32) -> OwnedPartitions {
    let owned = topics.iter().flat_map(|topic| {
        let epochs = topic.assignment_epochs.iter().flatten().copied();
        let epochs = epochs.chain(std::iter::repeat(member_epoch.max(0)));
        of_topic(topic.topic_id, &topic.partitions).zip(epochs)
    });
    owned.collect()
}
