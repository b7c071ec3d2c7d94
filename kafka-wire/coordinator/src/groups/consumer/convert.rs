//! Online migration between classic groups and consumer groups (KIP-848).
//!
//! A classic group is upgraded when the first member that uses the consumer protocol joins. It is
//! downgraded when the last member that uses this protocol leaves. In between,
//! [`legacy`](super::legacy) serves the classic members.

use std::collections::BTreeSet;

use kafka_wire::{ErrorCode, KafkaString};

use crate::groups::classic::{self, Classic, Downgraded, Upgraded};
use crate::groups::context::{Context, is_full};
use crate::groups::embedded::{self, read_assignment};

use super::Consumer;
use super::member::{CurrentAssignment, Member, Profile, by_topic};
use super::validate::HeartbeatError;

impl Consumer {
    /// Builds a consumer group from a classic group, preserving each member's assignment. Nothing
    /// takes effect until [`store_upgraded`](Self::store_upgraded).
    pub(in crate::groups) fn upgrade(
        cx: &Context,
        id: &KafkaString,
        old: &Classic,
    ) -> Result<Self, HeartbeatError> {
        let rejection = |text| HeartbeatError(ErrorCode::GROUP_ID_NOT_FOUND, Some(text));
        let summary = old.summary();
        if !cx.config.migration_policy.upgrades() {
            return Err(rejection(
                "cannot upgrade the classic group: disabled by group.consumer.migration.policy",
            ));
        }
        if !old.has_consumers() {
            return Err(rejection(
                "cannot upgrade the classic group: its members are not consumers",
            ));
        }
        if is_full(summary.members.saturating_sub(1), cx.config.group_consumer_max_size) {
            return Err(rejection(
                "cannot upgrade the classic group: it exceeds group.consumer.max.size",
            ));
        }

        let mut group = Self { epoch: summary.epoch, target_epoch: summary.epoch, ..Self::new(id) };
        for old in old.upgraded() {
            let member = group.upgrade_member(cx, &old).map_err(rejection)?;
            group.insert(old.id.clone(), member);
        }
        group.hash = group.rehash_topics(cx);
        group.charge_assignments(cx);
        Ok(group)
    }

    fn upgrade_member(&self, cx: &Context, old: &Upgraded<'_>) -> Result<Member, &'static str> {
        let subscription = embedded::Subscription::read(&cx.topics, old.metadata)
            .ok_or("cannot upgrade the classic group: a member has a malformed subscription")?;
        let assigned = read_assignment(&cx.topics, old.protocol, old.assignment)
            .filter(|assigned| assigned.is_disjoint(&self.owned))
            .ok_or("cannot upgrade the classic group without losing assignor-specific state; switch to a standard assignor first")?;

        let profile = Profile::of_classic(None, old.profile.clone(), &subscription);
        Ok(Member {
            charge: Some(cx.memory.take(profile.size(&self.id, old.id))),
            profile,
            current: CurrentAssignment {
                epoch: self.epoch,
                previous_epoch: self.epoch,
                assigned: assigned.iter().map(|partition| (*partition, self.epoch)).collect(),
                ..CurrentAssignment::default()
            },
            target: Some(assigned.into_iter().collect()),
        })
    }

    /// Writes all records of a group that was upgraded from the classic protocol, and starts its
    /// members' session timers.
    pub(in crate::groups) fn store_upgraded(&self, cx: &mut Context) {
        for (id, member) in &self.members {
            self.store_profile(cx, id, &member.profile);
        }
        self.store_epoch(cx);

        for (id, member) in &self.members {
            self.store_target(cx, id, member.target());
        }
        self.store_target_epoch(cx);

        for (id, member) in &self.members {
            self.store_current(cx, id, &member.current);
            self.keep_alive(cx, id);
        }
        cx.review(&self.id);
    }

    /// Whether the config allows downgrading a consumer group that has `members` members, all of
    /// which use the classic protocol.
    pub(super) fn may_downgrade(cx: &Context, members: usize) -> bool {
        cx.config.migration_policy.downgrades()
            && members.checked_sub(1).is_some_and(|rest| !is_full(rest, cx.config.group_max_size))
    }

    /// Deletes this consumer group, and returns a classic group that contains all members except
    /// those in `leaving`. Each member's target assignment becomes its assignment in the classic
    /// group.
    pub(super) fn downgrade(
        &mut self,
        cx: &mut Context,
        generation: i32,
        leaving: &BTreeSet<KafkaString>,
    ) -> Classic {
        let mut staying = Vec::new();
        for id in Vec::from_iter(self.members.keys().cloned()) {
            let member = self.remove(cx, &id).filter(|_| !leaving.contains(&id));
            staying.extend(member.and_then(|member| downgrade_member(id, member)));
        }
        self.erase(cx);
        Classic::of_downgraded(cx, &self.id, generation, staying)
    }
}

fn downgrade_member(id: KafkaString, member: Member) -> Option<Downgraded> {
    let partitions = by_topic(member.target());
    let legacy = member.profile.legacy?;
    let profile = classic::Profile {
        instance_id: member.profile.instance_id,
        client_id: member.profile.client_id,
        client_host: member.profile.client_host,
        session_timeout_ms: legacy.session_timeout_ms,
        rebalance_timeout_ms: member.profile.rebalance_timeout_ms,
        protocols: legacy.protocols,
    };
    Some(Downgraded { id, profile, partitions })
}
