//! Runs the assignor to compute a consumer group's target assignment.

use std::collections::HashMap;
use std::sync::Arc;

use crate::events::info;
use crate::groups::assignor::{Assignor, GroupSpec, Subscriber, Uniform};
use crate::groups::context::Context;

use super::Consumer;

/// The estimated memory per assigned partition, summed over the target assignment, the current
/// assignment and the group's set of owned partitions.
const PARTITION_BYTES: usize = 96;

impl Consumer {
    /// Returns the assignor that the most members ask for, or the default assignor if there is no
    /// usable preference.
    pub(super) fn assignor(&self, cx: &Context) -> Arc<dyn Assignor> {
        let elected = cx.elect(&self.votes).and_then(|name| cx.config.assignor(name));
        let assignor = elected.or_else(|| cx.config.group_consumer_assignors.first());
        assignor.cloned().unwrap_or_else(|| Arc::new(Uniform))
    }

    /// Computes the target assignment for a new epoch, at most once per assignment interval.
    pub(super) fn update_target(&mut self, cx: &mut Context) {
        let interval = cx.config.assignment_interval_ms(&self.id).into();
        let is_too_soon =
            self.target_time != 0 && cx.now < self.target_time.saturating_add(interval);
        if self.epoch <= self.target_epoch || interval > 0 && is_too_soon {
            return;
        }

        let mut targets = self.assignor(cx).assign(&self.spec(cx)).into_iter();
        let mut members = std::mem::take(&mut self.members);
        for (id, member) in &mut members {
            let mut target = targets.next().unwrap_or_default();
            target.sort_unstable();
            target.dedup();
            if member.target.as_ref() != Some(&target) {
                self.store_target(cx, id, &target);
                member.target = Some(target);
            }
        }
        self.members = members;

        self.target_epoch = self.epoch;
        self.target_time = cx.now;
        self.store_target_epoch(cx);
        self.charge_assignments(cx);
        info!(
            group = truncated(&self.id),
            epoch = self.epoch,
            members = self.members.len(),
            "group assignment computed"
        );
    }

    pub(super) fn charge_assignments(&mut self, cx: &Context) {
        let count: usize = self.members.values().map(|member| member.target().len()).sum();
        self.charge = Some(cx.memory.take(count.max(self.owned.len()) * PARTITION_BYTES));
    }

    fn spec<'a>(&'a self, cx: &'a Context) -> GroupSpec<'a> {
        let topics: Vec<_> =
            self.subscribed.names().filter_map(|name| cx.topics.named(name)).collect();

        // Subscriptions are interned, so they can be compared by address.
        let numbers: HashMap<_, _> = self.subscriptions.keys().map(Arc::as_ptr).zip(0..).collect();
        let subscriptions = self.subscriptions.keys().map(|subscription| {
            let names =
                subscription.names.iter().chain(self.patterns.matches(&subscription.pattern));
            let found = names.filter_map(|name| topics.binary_search_by(|t| t.name.cmp(name)).ok());
            let mut indexes: Vec<_> = found.collect();
            indexes.sort_unstable();
            indexes.dedup();
            indexes
        });

        let members = self.members.iter().map(|(id, member)| Subscriber {
            id,
            instance_id: member.profile.instance_id.as_deref(),
            rack_id: member.profile.rack_id.as_deref(),
            subscription: *numbers.get(&Arc::as_ptr(&member.profile.subscription)).unwrap_or(&0),
            target: member.target(),
        });
        GroupSpec { subscriptions: subscriptions.collect(), members: members.collect(), topics }
    }
}
