//! The phases of a classic group's rebalance, and its timeouts.

use std::collections::HashMap;

use kafka_wire::{ErrorCode, KafkaString};

use crate::events::info;
use crate::groups::context::{Context, GroupTimer};
use crate::groups::summary::GroupState;

use super::members::Member;
use super::{Classic, sync_error};

impl Classic {
    /// Handles a membership change by starting a rebalance. If a rebalance is already in its join
    /// phase, this ends the phase if possible.
    pub(super) fn rebalance(&mut self, cx: &mut Context, reason: &str) {
        if self.state != GroupState::PreparingRebalance {
            self.start_rebalance(cx, reason);
        } else if !self.from_empty {
            self.end_join_if_ready(cx);
        }
    }

    pub(in crate::groups) fn start_rebalance(&mut self, cx: &mut Context, reason: &str) {
        if self.state == GroupState::CompletingRebalance {
            for id in self.members.ids() {
                let Some(member) = self.members.get_mut(&id) else { continue };
                member.assign(cx, &[]);
                if let Some(ticket) = member.syncing.take() {
                    cx.respond(ticket, sync_error(ErrorCode::REBALANCE_IN_PROGRESS));
                    member.keep_alive(cx, &self.id);
                }
            }
        }

        self.unsynced.clear();
        cx.cancel(&self.id, GroupTimer::Sync);
        self.from_empty = self.state == GroupState::Empty;
        self.enter(cx, GroupState::PreparingRebalance);
        info!(
            group = truncated(&self.id),
            generation = self.generation,
            reason,
            "group rebalance started"
        );

        let timeout = self.members.rebalance_timeout_ms();
        let delay = cx.config.group_initial_rebalance_delay_ms;
        self.delay_left_ms = if self.from_empty { timeout.saturating_sub(delay).max(0) } else { 0 };
        cx.wait(&self.id, GroupTimer::Join, if self.from_empty { delay } else { timeout });
        self.rebalance(cx, reason);
    }

    fn end_join_if_ready(&mut self, cx: &mut Context) {
        let expected = self.members.len().max(self.awaited);
        let all_joined = self.members.joining() == expected && self.pending.is_empty();
        if self.state == GroupState::PreparingRebalance && all_joined {
            self.end_join(cx);
        }
    }

    /// Ends the join phase: removes dynamic members that did not rejoin, and starts the next
    /// generation.
    fn end_join(&mut self, cx: &mut Context) {
        cx.cancel(&self.id, GroupTimer::Join);
        self.delay_left_ms = 0;
        self.awaited = 0;
        let is_late =
            |member: &&Member| !member.is_joining() && member.profile.instance_id.is_none();
        for id in
            Vec::from_iter(self.members.iter().filter(is_late).map(|member| member.id.clone()))
        {
            info!(group = truncated(&self.id), member = truncated(&id), "a member has timed out");
            self.members.remove(cx, &self.id, &id, ErrorCode::UNKNOWN_MEMBER_ID);
        }

        let leader = self.members.leader.as_ref().and_then(|id| self.members.get(id));
        let present =
            leader.into_iter().chain(self.members.iter()).find(|member| member.is_joining());
        match present.map(|member| member.id.clone()) {
            Some(id) => self.members.leader = Some(id),
            None if self.members.len() == 0 => {}
            // Only absent static members remain. Wait until one rejoins or their sessions expire.
            None => {
                return cx.wait(
                    &self.id,
                    GroupTimer::Join,
                    self.members.rebalance_timeout_ms().max(1),
                );
            }
        }

        self.generation = self.generation.wrapping_add(1);
        self.protocol = self.vote(cx);
        self.read_subscriptions(cx);
        info!(
            group = truncated(&self.id),
            generation = self.generation,
            members = self.members.len(),
            protocol = self.protocol.as_deref().map(truncated),
            "group generation started"
        );
        if self.members.len() == 0 {
            self.enter(cx, GroupState::Empty);
            return self.store(cx);
        }

        self.enter(cx, GroupState::CompletingRebalance);
        for id in self.members.ids() {
            if let Some(ticket) = self.members.set_joining(&id, None) {
                cx.respond(ticket, self.joined(&id));
            }
            if let Some(member) = self.members.get_mut(&id) {
                member.is_new = false;
                member.keep_alive(cx, &self.id);
            }
            self.unsynced.insert(id);
        }
        cx.wait(&self.id, GroupTimer::Sync, self.members.rebalance_timeout_ms());
    }

    /// Selects the group's protocol by vote. Only protocols that every member supports are
    /// candidates, and each member votes for the candidate that it prefers.
    pub(super) fn vote(&self, cx: &Context) -> Option<KafkaString> {
        let mut votes = HashMap::new();
        for member in self.members.iter() {
            let mut names = member.profile.protocols.iter().map(|(name, _)| name);
            if let Some(name) = names.find(|name| self.members.all_support(name)) {
                *votes.entry(name).or_default() += 1;
            }
        }
        cx.elect(votes.iter().map(|(name, count)| (*name, count))).cloned()
    }

    pub(in crate::groups) fn time_out(&mut self, cx: &mut Context, wait: GroupTimer) {
        match wait {
            // Members are still joining a previously empty group, so extend the initial delay.
            GroupTimer::Join if self.newcomer && self.delay_left_ms > 0 => {
                let delay = cx.config.group_initial_rebalance_delay_ms.min(self.delay_left_ms);
                self.newcomer = false;
                self.delay_left_ms -= delay;
                cx.wait(&self.id, GroupTimer::Join, delay);
            }
            // The join phase timed out.
            GroupTimer::Join => self.end_join(cx),
            // Remove the members that did not send SyncGroup.
            GroupTimer::Sync => {
                for id in std::mem::take(&mut self.unsynced) {
                    info!(
                        group = truncated(&self.id),
                        member = truncated(&id),
                        "a member has timed out"
                    );
                    self.members.remove(cx, &self.id, &id, ErrorCode::UNKNOWN_MEMBER_ID);
                }
                self.start_rebalance(cx, "a member did not send SyncGroup in time");
            }
            // A pending member id expired unused.
            GroupTimer::Session(id) if self.pending.remove(&id).is_some() => {
                self.end_join_if_ready(cx)
            }
            // A member's session expired.
            GroupTimer::Session(id) => {
                let Some(member) = self.members.get(&id) else { return };
                // A member that is waiting for a response cannot send heartbeats.
                if !member.is_new && (member.is_joining() || member.syncing.is_some()) {
                    let timeout = member.profile.session_timeout_ms.max(1);
                    return cx.wait(&self.id, GroupTimer::Session(id), timeout);
                }
                info!(
                    group = truncated(&self.id),
                    member = truncated(&id),
                    "a member has timed out"
                );
                self.members.remove(cx, &self.id, &id, ErrorCode::UNKNOWN_MEMBER_ID);
                self.rebalance(cx, "a member has timed out");
            }
            // Only consumer groups use these timers.
            GroupTimer::Revocation(_) | GroupTimer::JoinOf(_) | GroupTimer::SyncOf(_) => {}
        }
    }

    pub(in crate::groups) fn fail_pending(&mut self, cx: &mut Context) {
        for id in self.members.ids() {
            self.members.fail_waiting(cx, &id, ErrorCode::NOT_COORDINATOR);
        }
    }
}
