//! A classic group: its state, persistence and description.

use std::collections::{BTreeSet, HashMap};

use kafka_wire::messages::describe_groups::{DescribedGroup, DescribedGroupMember};
use kafka_wire::messages::group_metadata_record::MemberMetadata;
use kafka_wire::messages::{ConsumerProtocolSubscription, GroupMetadataKey, GroupMetadataValue};
use kafka_wire::{DecodeOptions, KafkaBytes, KafkaMessage, KafkaString, Reader};

use crate::Timestamp;

use super::context::{Context, GroupTimer, is_full};
use super::embedded::CONSUMER;
use super::memory::Charge;
use super::summary::{GroupState, Summary};

mod errors;
mod join;
mod members;
mod migration;
mod rebalance;
mod requests;
mod restore;

pub(super) use errors::{join_error, sync_error};
pub(super) use join::{ID_REQUIRED, profile};
pub(super) use members::Profile;
use members::{Member, Members};
pub(super) use migration::{Downgraded, Upgraded};

/// The version of the group metadata record to write. Kafka writes the same version.
const RECORD_VERSION: i16 = 3;

#[derive(Debug, Default)]
pub(super) struct Classic {
    id: KafkaString,
    state: GroupState,
    /// When the group entered its current state, if known.
    since: Option<Timestamp>,
    generation: i32,
    /// The protocol type, such as `consumer`. Empty until the first member joins.
    protocol_type: KafkaString,
    /// The memory accounted for `protocol_type`. It is tracked separately because the group keeps
    /// its protocol type after all members have left.
    type_charge: Option<Charge>,
    protocol: Option<KafkaString>,
    members: Members,
    /// Member ids that were issued but have not been used to join yet (KIP-394).
    pending: HashMap<KafkaString, Charge>,
    /// The members that have not sent SyncGroup in this generation.
    unsynced: BTreeSet<KafkaString>,
    /// Whether the current rebalance began in an empty group. If so, the group waits for
    /// `group.initial.rebalance.delay.ms` to let more members join.
    from_empty: bool,
    /// Whether a member has joined during the current initial rebalance delay, which extends the
    /// delay.
    newcomer: bool,
    /// How many more milliseconds the initial rebalance delay may be extended by.
    delay_left_ms: i32,
    /// How many members the join phase waits for after a restore. Otherwise 0.
    awaited: usize,
    /// The topics that the members subscribe to. `None` if the members are not consumers, or if a
    /// member's subscription cannot be decoded.
    topics: Option<(BTreeSet<KafkaString>, Charge)>,
}

impl Classic {
    pub(super) fn new(id: &KafkaString, now: Timestamp) -> Self {
        Self { id: id.clone(), since: Some(now), ..Self::default() }
    }

    pub(super) fn load(cx: &Context, id: &KafkaString, value: GroupMetadataValue) -> Self {
        let mut group = Self {
            id: id.clone(),
            state: if value.members.is_empty() { GroupState::Empty } else { GroupState::Stable },
            since: Some(value.current_state_timestamp).filter(|since| *since != -1),
            generation: value.generation,
            type_charge: Some(cx.memory.take(value.protocol_type.len())),
            protocol_type: value.protocol_type,
            protocol: value.protocol,
            ..Self::default()
        };
        group.members.leader = value.leader;

        for stored in value.members {
            let name = group.protocol.clone().unwrap_or_default();
            let profile = Profile {
                instance_id: stored.group_instance_id,
                client_id: stored.client_id,
                client_host: stored.client_host,
                session_timeout_ms: stored.session_timeout,
                rebalance_timeout_ms: match stored.rebalance_timeout {
                    -1 => stored.session_timeout,
                    timeout => timeout,
                },
                protocols: vec![(name, stored.subscription.to_vec().into())],
            };
            let mut member = Member::new(cx, stored.member_id, profile);
            member.assign(cx, &stored.assignment);
            group.members.insert(cx, member);
        }

        group.read_subscriptions(cx);
        group
    }

    pub(super) fn resume(&mut self, cx: &mut Context) {
        for member in self.members.iter() {
            member.keep_alive(cx, &self.id);
        }
        if is_full(self.members.len().saturating_sub(1), cx.config.group_max_size) {
            self.start_rebalance(cx, "the group exceeds group.max.size");
        }
    }

    pub(super) fn store(&self, cx: &mut Context) {
        let stored = |member: &Member| MemberMetadata {
            member_id: member.id.clone(),
            group_instance_id: member.profile.instance_id.clone(),
            client_id: member.profile.client_id.clone(),
            client_host: member.profile.client_host.clone(),
            rebalance_timeout: member.profile.rebalance_timeout_ms,
            session_timeout: member.profile.session_timeout_ms,
            subscription: self.metadata(member),
            assignment: member.assignment.clone(),
            ..Default::default()
        };

        let value = GroupMetadataValue {
            protocol_type: self.protocol_type.clone(),
            generation: self.generation,
            protocol: self.protocol.clone(),
            leader: self.members.leader.clone(),
            current_state_timestamp: self.since.unwrap_or(-1),
            members: self.members.iter().map(stored).collect(),
            ..Default::default()
        };
        cx.write(&GroupMetadataKey { group: self.id.clone() }, &value, RECORD_VERSION);
    }

    /// Deletes an empty group by writing its tombstone and cancelling its timers.
    pub(super) fn erase(&self, cx: &mut Context) {
        cx.erase(&GroupMetadataKey { group: self.id.clone() });
        for id in self.pending.keys() {
            cx.cancel(&self.id, GroupTimer::Session(id.clone()));
        }
    }

    pub(super) fn summary(&self) -> Summary {
        Summary { state: self.state, members: self.members.len(), epoch: self.generation }
    }

    pub(super) fn protocol_type(&self) -> &KafkaString {
        &self.protocol_type
    }

    pub(super) fn describe(&self) -> DescribedGroup {
        let stable = self.state == GroupState::Stable;
        let describe = |member: &Member| DescribedGroupMember {
            member_id: member.id.clone(),
            group_instance_id: member.profile.instance_id.clone(),
            client_id: member.profile.client_id.clone(),
            client_host: member.profile.client_host.clone(),
            member_metadata: if stable { self.metadata(member) } else { KafkaBytes::new() },
            member_assignment: member.assignment.clone(),
            ..Default::default()
        };
        DescribedGroup {
            group_id: self.id.clone(),
            group_state: self.state.to_string().into(),
            protocol_type: self.protocol_type.clone(),
            protocol_data: self.protocol.clone().filter(|_| stable).unwrap_or_default(),
            members: self.members.iter().map(describe).collect(),
            ..Default::default()
        }
    }

    /// Whether the group's protocol type is `consumer`, as opposed to `connect`, for example.
    pub(super) fn has_consumers(&self) -> bool {
        self.protocol_type == CONSUMER
    }

    /// Whether the group subscribes to `topic`. If the members are consumers but their
    /// subscriptions are unknown, this returns `true` for every topic.
    pub(super) fn is_subscribed(&self, topic: &KafkaString) -> bool {
        let topics = self.topics.as_ref();
        topics.map_or_else(|| self.has_consumers(), |(topics, _)| topics.contains(topic))
    }

    /// The topics for which [`Self::is_subscribed`] returns `true`.
    pub(super) fn subscribed_topics<'a>(&'a self, cx: &'a Context) -> Vec<&'a KafkaString> {
        match &self.topics {
            Some((topics, _)) => topics.iter().collect(),
            None if self.has_consumers() => cx.topics.names().collect(),
            None => Vec::new(),
        }
    }

    /// Returns when the retention period starts for an offset that was committed at time
    /// `committed` (KIP-211). Returns `None` if offsets cannot expire in the group's current state.
    pub(super) fn retained_since(&self, committed: Timestamp) -> Option<Timestamp> {
        match self.state {
            _ if self.protocol_type.is_empty() => Some(committed),
            GroupState::Empty => Some(self.since.unwrap_or(committed)),
            GroupState::Stable if self.topics.is_some() => Some(committed),
            _ => None,
        }
    }

    /// A member's metadata for the group's protocol.
    fn metadata(&self, member: &Member) -> KafkaBytes {
        let mut protocols = member.profile.protocols.iter();
        let chosen = protocols.find(|(name, _)| Some(name) == self.protocol.as_ref());
        chosen.map_or_default(|(_, metadata)| metadata.clone())
    }

    fn read_subscriptions(&mut self, cx: &Context) {
        // After the version prefix, every subscription version begins with the version 0 fields.
        let read = |member: &Member| {
            let metadata = self.metadata(member);
            let mut reader = Reader::new(metadata.get(2..)?, &DecodeOptions::new());
            Some(ConsumerProtocolSubscription::read(&mut reader, 0).ok()?.topics)
        };
        let add = |mut topics: BTreeSet<KafkaString>, member| {
            topics.extend(read(member)?);
            Some(topics)
        };

        let topics =
            self.has_consumers().then(|| self.members.iter().try_fold(BTreeSet::new(), add));
        self.topics = topics.flatten().map(|topics| {
            let bytes = topics.iter().map(|topic| 2 * size_of_val(topic) + topic.len()).sum();
            (topics, cx.memory.take(bytes))
        });
    }

    /// Removes a member id that was issued but has not been used to join yet. Returns `false` if
    /// `id` is not pending.
    fn drop_pending(&mut self, cx: &mut Context, id: &KafkaString) -> bool {
        let was_pending = self.pending.remove(id).is_some();
        if was_pending {
            cx.cancel(&self.id, GroupTimer::Session(id.clone()));
        }
        was_pending
    }

    fn enter(&mut self, cx: &mut Context, state: GroupState) {
        self.state = state;
        self.since = Some(cx.now);
        cx.review(&self.id);
    }
}
