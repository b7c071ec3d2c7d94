//! A consumer group (KIP-848): its epoch, its members, and the indexes used to look up members.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use kafka_wire::messages::consumer_group_describe as describe;
use kafka_wire::{ErrorCode, KafkaString};

use crate::Timestamp;
use crate::events::info;

use super::assignor::Partition;
use super::classic::Classic;
use super::committer::Committer;
use super::context::{Context, GroupTimer};
use super::memory::Charge;
use super::summary::{GroupState, Summary};

mod convert;
mod heartbeat;
mod legacy;
mod member;
mod patterns;
mod reconcile;
mod resolved;
mod stored;
mod subscribed;
mod target;
mod update;
mod validate;

use member::{CurrentAssignment, Member, Profile, ReconciliationState, Subscription, by_topic};
use resolved::Patterns;
pub(super) use stored::ConsumerGroupRecord;
use subscribed::{SubscribedTopics, decrement};
pub(super) use validate::{HeartbeatError, IS_CLASSIC, JOIN, validate};

/// The initial group epoch. Epoch 0 is reserved for joining members.
const FIRST_EPOCH: i32 = 1;

#[derive(Debug, Default)]
pub(super) struct Consumer {
    id: KafkaString,
    /// The group epoch. It is incremented on every change that requires a new target assignment.
    epoch: i32,
    /// The hash of the subscribed topics in this epoch.
    hash: i64,
    /// The cached hash of the subscribed topics, as `(changes, hash)`. `changes` is the value that
    /// `Topics::changes` had when the hash was computed. `None` makes the next heartbeat check the
    /// topics.
    seen: Option<(u64, i64)>,
    /// The group's epoch for which the target assignment was computed.
    target_epoch: i32,
    /// When the target assignment was computed, or 0 if it never was.
    target_time: Timestamp,
    members: BTreeMap<KafkaString, Member>,
    by_instance: HashMap<KafkaString, KafkaString>,
    /// The distinct subscriptions, with the number of members that share each.
    subscriptions: BTreeMap<Arc<Subscription>, usize>,
    patterns: Patterns,
    subscribed: SubscribedTopics,
    /// How many members ask for each assignor.
    votes: BTreeMap<KafkaString, usize>,
    /// The number of members that use the classic protocol.
    legacy_members: usize,
    /// How many classic members support each protocol name.
    legacy_protocols: BTreeMap<KafkaString, usize>,
    /// All partitions that are assigned to a member or pending revocation.
    owned: BTreeSet<Partition>,
    /// The memory accounted for the members' target and current assignments.
    charge: Option<Charge>,
}

impl Consumer {
    pub(super) fn new(id: &KafkaString) -> Self {
        Self { id: id.clone(), epoch: FIRST_EPOCH, target_epoch: FIRST_EPOCH, ..Self::default() }
    }

    /// Builds the indexes over the replayed members, and starts their timers.
    pub(super) fn resume(&mut self, cx: &mut Context) {
        for (id, member) in std::mem::take(&mut self.members) {
            // As in Kafka, give classic members at least the group's session timeout to find the
            // coordinator.
            let classic_timeout =
                member.profile.legacy.as_ref().map_or(0, |legacy| legacy.session_timeout_ms);
            let session = cx.config.session_timeout_ms(&self.id).max(classic_timeout);
            cx.wait(&self.id, GroupTimer::Session(id.clone()), session);
            self.await_revocation(cx, &id, &member);
            self.insert(id, member);
        }
        self.index_loaded_patterns(cx);
        self.charge_assignments(cx);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.members.is_empty()
    }

    pub(super) fn summary(&self) -> Summary {
        let state = if self.is_empty() {
            GroupState::Empty
        } else if self.epoch > self.target_epoch {
            GroupState::Assigning
        } else if self.members.values().all(|member| member.current.is_at(self.target_epoch)) {
            GroupState::Stable
        } else {
            GroupState::Reconciling
        };
        Summary { state, members: self.members.len(), epoch: self.epoch }
    }

    pub(super) fn is_subscribed(&self, topic: &KafkaString) -> bool {
        self.subscribed.contains(topic)
    }

    pub(super) fn subscribed_topics(&self) -> impl Iterator<Item = &KafkaString> {
        self.subscribed.names()
    }

    fn includes(&self, subscription: &Subscription, topic: &KafkaString) -> bool {
        subscription.names.binary_search(topic).is_ok()
            || self.patterns.matches(&subscription.pattern).binary_search(topic).is_ok()
    }

    fn insert(&mut self, id: KafkaString, mut member: Member) {
        self.index(&id, &mut member.profile);
        self.owned.extend(member.current.held());
        self.members.insert(id, member);
    }

    /// Adds a member's profile (its metadata) to the group's indexes. Also interns the
    /// subscription, so that members with equal subscriptions share one allocation.
    fn index(&mut self, id: &KafkaString, profile: &mut Profile) {
        let entry = self.subscriptions.entry(profile.subscription.clone());
        profile.subscription = entry.key().clone();
        let sharers = entry.or_default();
        *sharers += 1;
        if *sharers == 1 {
            self.subscribed.add(&profile.subscription.names);
        }

        if let Some(instance_id) = &profile.instance_id {
            self.by_instance.insert(instance_id.clone(), id.clone());
        }
        if let Some(assignor) = &profile.assignor {
            *self.votes.entry(assignor.clone()).or_default() += 1;
        }
        self.legacy_members += usize::from(profile.legacy.is_some());
        for (name, _) in profile.protocols() {
            *self.legacy_protocols.entry(name.clone()).or_default() += 1;
        }
        if !profile.subscription.pattern.is_empty() {
            self.patterns
                .by_text
                .entry(profile.subscription.pattern.clone())
                .or_default()
                .members += 1;
        }
    }

    /// Removes a member's profile from the indexes, undoing [`index`](Self::index). Patterns that
    /// become unused are removed separately.
    fn unindex(&mut self, profile: &Profile) {
        if decrement(&mut self.subscriptions, &profile.subscription) {
            self.subscribed.remove(&profile.subscription.names);
        }

        if let Some(instance_id) = &profile.instance_id {
            self.by_instance.remove(instance_id);
        }
        if let Some(assignor) = &profile.assignor {
            decrement(&mut self.votes, assignor);
        }
        self.legacy_members -= usize::from(profile.legacy.is_some());
        for (name, _) in profile.protocols() {
            decrement(&mut self.legacy_protocols, name);
        }
        if let Some(pattern) = self.patterns.by_text.get_mut(&profile.subscription.pattern) {
            pattern.members -= 1;
        }
    }

    /// Removes a member, writes tombstones for its records, and cancels its timers.
    fn remove(&mut self, cx: &mut Context, id: &KafkaString) -> Option<Member> {
        let member = self.members.remove(id)?;
        self.unindex(&member.profile);
        member.current.held().for_each(|partition| _ = self.owned.remove(partition));

        self.erase_member(cx, id);
        for wait in
            [GroupTimer::Session, GroupTimer::Revocation, GroupTimer::JoinOf, GroupTimer::SyncOf]
        {
            cx.cancel(&self.id, wait(id.clone()));
        }
        Some(member)
    }

    /// Permanently removes members, freeing their partitions. If only classic members remain, this
    /// may downgrade the group and return the classic group that must replace it.
    #[must_use]
    fn fence(&mut self, cx: &mut Context, ids: &BTreeSet<KafkaString>) -> Option<Classic> {
        let leaving = Vec::from_iter(ids.iter().filter_map(|id| self.members.get(id)));
        if leaving.is_empty() {
            return None;
        }

        let staying = self.members.len() - leaving.len();
        let legacy_leaving =
            leaving.iter().filter(|member| member.profile.legacy.is_some()).count();
        if self.legacy_members - legacy_leaving == staying && Self::may_downgrade(cx, staying) {
            let mut successor = self.downgrade(cx, self.epoch, ids);
            successor.start_rebalance(cx, "the group was downgraded to classic");
            return Some(successor);
        }

        let is_check_due = self.topics_changed(cx);
        for id in ids {
            if let Some(member) = self.remove(cx, id) {
                self.drop_unused_pattern(cx, &member.profile.subscription.pattern);
            }
        }
        self.refresh(cx, Some("a member has left or timed out"));
        if is_check_due {
            // As in Kafka, the check stays due. The next heartbeat may drop a pattern's topics.
            self.seen = None;
        }
        if self.is_empty() {
            self.target_epoch = self.epoch;
            self.target_time = 0;
            self.charge = None;
            self.store_target_epoch(cx);
        }
        None
    }

    /// Removes all members after a restore.
    pub(super) fn fence_members(&mut self, cx: &mut Context) {
        let successor = self.fence(cx, &self.members.keys().cloned().collect());
        debug_assert!(successor.is_none(), "an empty group is never downgraded");
    }

    /// Returns the hash of the subscribed topics.
    fn rehash_topics(&mut self, cx: &Context) -> i64 {
        let hash = self.subscribed.hash(&cx.topics);
        self.seen = Some((cx.topics.changes, hash));
        hash
    }

    /// Whether a subscribed topic has changed since the last check. This takes constant time if no
    /// topic in the cluster has changed.
    fn topics_changed(&mut self, cx: &Context) -> bool {
        self.seen.is_none_or(|(changes, hash)| {
            changes != cx.topics.changes && hash != self.rehash_topics(cx)
        })
    }

    /// Bumps the group epoch if the subscribed topics have changed or a `reason` is given.
    fn refresh(&mut self, cx: &mut Context, reason: Option<&str>) {
        let hash = self.rehash_topics(cx);
        if reason.is_some() || hash != self.hash {
            self.epoch = self.epoch.saturating_add(1);
            info!(
                group = truncated(&self.id),
                epoch = self.epoch,
                reason = reason.unwrap_or("a subscribed topic has changed"),
                "group rebalance started"
            );
            self.hash = hash;
            self.store_epoch(cx);
            cx.review(&self.id);
        }
    }

    fn set_current(&mut self, cx: &mut Context, id: &KafkaString, current: CurrentAssignment) {
        self.store_current(cx, id, &current);
        let Some(member) = self.members.get_mut(id) else { return };
        member.current.held().for_each(|partition| _ = self.owned.remove(partition));
        self.owned.extend(current.held());
        member.current = current;
    }

    fn keep_alive(&self, cx: &mut Context, id: &KafkaString) {
        let session = match self.members.get(id).and_then(|member| member.profile.legacy.as_ref()) {
            Some(legacy) => legacy.session_timeout_ms,
            None => cx.config.session_timeout_ms(&self.id),
        };
        cx.wait(&self.id, GroupTimer::Session(id.clone()), session);
    }

    fn await_revocation(&self, cx: &mut Context, id: &KafkaString, member: &Member) {
        let wait = GroupTimer::Revocation(id.clone());
        match member.current.progress {
            ReconciliationState::Revoking => {
                cx.wait(&self.id, wait, member.profile.rebalance_timeout_ms)
            }
            _ => cx.cancel(&self.id, wait),
        }
    }

    /// Handles an expired member timer by removing the member. If that downgrades the group, this
    /// returns the classic group that must replace it, like [`fence`](Self::fence).
    #[must_use]
    pub(super) fn time_out(&mut self, cx: &mut Context, wait: GroupTimer) -> Option<Classic> {
        match wait {
            GroupTimer::Session(id)
            | GroupTimer::Revocation(id)
            | GroupTimer::JoinOf(id)
            | GroupTimer::SyncOf(id) => {
                info!(
                    group = truncated(&self.id),
                    member = truncated(&id),
                    "a member has timed out"
                );
                self.fence(cx, &[id].into())
            }
            // Only classic groups use these timers.
            GroupTimer::Join | GroupTimer::Sync => None,
        }
    }

    /// Validates the sender of an offset commit. A member may use a stale epoch for partitions that
    /// it has owned continuously since that epoch (KIP-1251).
    pub(super) fn admit_commit(
        &self,
        committer: &Committer<'_>,
        mut partitions: impl Iterator<Item = Partition>,
    ) -> Result<(), ErrorCode> {
        if committer.epoch < 0 && self.is_empty()
            || committer.is_bare_producer() && committer.epoch == -1
        {
            return Ok(());
        }

        let member = self.members.get(committer.member_id).ok_or(ErrorCode::UNKNOWN_MEMBER_ID)?;
        let current = &member.current;
        let is_classic = member.profile.legacy.is_some();
        if committer.producer.is_none() && !committer.knows_epochs && !is_classic {
            return Err(ErrorCode::UNSUPPORTED_VERSION);
        }

        let kept =
            |partition| current.since(&partition).is_some_and(|since| since <= committer.epoch);
        if committer.epoch == current.epoch
            || committer.epoch < current.epoch && partitions.all(kept)
        {
            return Ok(());
        }
        Err(match committer.knows_epochs && !is_classic {
            true => ErrorCode::STALE_MEMBER_EPOCH,
            false => ErrorCode::ILLEGAL_GENERATION,
        })
    }

    /// Validates the sender of an OffsetFetch. Admin clients send no member id.
    pub(super) fn admit_fetch(&self, id: Option<&str>, epoch: i32) -> Result<(), ErrorCode> {
        match id.and_then(|id| self.members.get(id)) {
            None if id.is_none() && epoch < 0 => Ok(()),
            None => Err(ErrorCode::UNKNOWN_MEMBER_ID),
            Some(member) if member.current.epoch == epoch => Ok(()),
            Some(member) if member.profile.legacy.is_some() => Err(ErrorCode::ILLEGAL_GENERATION),
            Some(_) => Err(ErrorCode::STALE_MEMBER_EPOCH),
        }
    }

    pub(super) fn describe(&self, cx: &Context) -> describe::DescribedGroup {
        let assignment = |partitions: &mut dyn Iterator<Item = &Partition>| {
            let topics = by_topic(partitions).into_iter().filter_map(|(topic_id, partitions)| {
                let topic_name = cx.topics.with_id(topic_id)?.name.clone();
                Some(describe::TopicPartitions {
                    topic_id,
                    topic_name,
                    partitions,
                    ..Default::default()
                })
            });
            describe::Assignment { topic_partitions: topics.collect(), ..Default::default() }
        };

        let member = |(id, member): (&KafkaString, &Member)| describe::Member {
            member_id: id.clone(),
            instance_id: member.profile.instance_id.clone(),
            rack_id: member.profile.rack_id.clone(),
            member_epoch: member.current.epoch,
            client_id: member.profile.client_id.clone(),
            client_host: member.profile.client_host.clone(),
            subscribed_topic_names: member.profile.subscription.names.clone(),
            subscribed_topic_regex: Some(member.profile.subscription.pattern.clone()),
            assignment: assignment(&mut BTreeSet::from_iter(member.current.held()).into_iter()),
            target_assignment: assignment(&mut member.target().iter()),
            // 1 is the consumer protocol, and 0 the classic one.
            member_type: member.profile.legacy.is_none().into(),
            ..Default::default()
        };

        describe::DescribedGroup {
            group_id: self.id.clone(),
            group_state: self.summary().state.to_string().into(),
            group_epoch: self.epoch,
            assignment_epoch: self.target_epoch,
            assignor_name: self.assignor(cx).name().into(),
            members: self.members.iter().map(member).collect(),
            ..Default::default()
        }
    }
}
