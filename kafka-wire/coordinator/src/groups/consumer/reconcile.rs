//! Reconciles a member with its target assignment, without ever giving a partition two owners.
//!
//! The member first revokes partitions in its old epoch. It then advances to the target epoch, and
//! receives each new partition as soon as the previous owner releases it.

use std::collections::BTreeSet;

use kafka_wire::KafkaString;

use crate::groups::assignor::Partition;
use crate::groups::context::Context;

use super::Consumer;
use super::member::{CurrentAssignment, Member, OwnedPartitions, ReconciliationState};

impl Consumer {
    /// Moves a member one step toward its target assignment, and returns whether its assignment
    /// changed. `reported` holds the partitions that the member says it owns, if its request listed
    /// them.
    pub(super) fn reconcile(
        &mut self,
        cx: &mut Context,
        id: &KafkaString,
        reported: Option<&BTreeSet<Partition>>,
        resubscribed: bool,
    ) -> bool {
        let Some(member) = self.members.get(id) else { return false };
        let step = Step { group: self, cx, member, reported };
        let current = &member.current;
        let stays = current.is_at(self.target_epoch)
            || current.progress == ReconciliationState::Revoking
                && step.still_owns(&current.revoking);
        let next = match (stays, resubscribed) {
            // The member is behind its target and has nothing left to revoke.
            (false, _) => Some(step.approach_target()),
            // The member cannot advance, but unsubscribed topics are revoked immediately.
            (true, true) => step.drop_unsubscribed(),
            (true, false) => None,
        };

        let Some(next) = next.filter(|next| next != current) else { return false };
        let reassigned = next.assigned != current.assigned;
        self.set_current(cx, id, next);

        // For a classic member, the timeout starts when a Heartbeat response asks it to rejoin.
        let is_timed = |member: &&Member| {
            member.profile.legacy.is_none()
                || member.current.progress != ReconciliationState::Revoking
        };
        if let Some(member) = self.members.get(id).filter(is_timed) {
            self.await_revocation(cx, id, member);
        }
        reassigned
    }
}

struct Step<'a> {
    group: &'a Consumer,
    cx: &'a Context,
    member: &'a Member,
    reported: Option<&'a BTreeSet<Partition>>,
}

impl Step<'_> {
    /// Whether the member still owns any of `partitions`. If its request did not list its owned
    /// partitions, it is assumed to own them all.
    fn still_owns(&self, partitions: &OwnedPartitions) -> bool {
        partitions
            .keys()
            .any(|partition| self.reported.is_none_or(|reported| reported.contains(partition)))
    }

    fn is_subscribed(&self, partition: &Partition) -> bool {
        let topic = self.cx.topics.with_id(partition.topic);
        topic.is_some_and(|topic| {
            self.group.includes(&self.member.profile.subscription, &topic.name)
        })
    }

    /// Splits the assigned partitions into those to keep and those to revoke.
    fn split(&self, keep: impl Fn(&Partition) -> bool) -> (OwnedPartitions, OwnedPartitions) {
        let assigned =
            self.member.current.assigned.iter().map(|(partition, since)| (*partition, *since));
        assigned.partition(|(partition, _)| keep(partition) && self.is_subscribed(partition))
    }

    fn next(
        &self,
        epoch: i32,
        progress: ReconciliationState,
        assigned: OwnedPartitions,
        revoking: OwnedPartitions,
    ) -> CurrentAssignment {
        CurrentAssignment {
            epoch,
            previous_epoch: self.member.current.epoch,
            progress,
            assigned,
            revoking,
        }
    }

    fn approach_target(&self) -> CurrentAssignment {
        let current = &self.member.current;
        let target = self.member.target();
        let (mut assigned, revoking) =
            self.split(|partition| target.binary_search(partition).is_ok());
        if self.still_owns(&revoking) {
            return self.next(current.epoch, ReconciliationState::Revoking, assigned, revoking);
        }

        let epoch = self.group.target_epoch;
        let mut progress = ReconciliationState::Stable;
        for partition in target.iter().filter(|partition| self.is_subscribed(partition)) {
            if self.group.owned.contains(partition) && current.since(partition).is_none() {
                progress = ReconciliationState::Waiting;
            } else {
                assigned.entry(*partition).or_insert(epoch);
            }
        }
        self.next(epoch, progress, assigned, OwnedPartitions::new())
    }

    /// Revokes the partitions of topics that the member no longer subscribes to, without waiting
    /// for a new target assignment. Returns `None` if nothing changes.
    fn drop_unsubscribed(&self) -> Option<CurrentAssignment> {
        let current = &self.member.current;
        let (assigned, mut revoking) = self.split(|_| true);
        let subscription = &self.member.profile.subscription;
        // Like Kafka, a member that is left without any topic counts as changed, unless it is new.
        let has_topics = !subscription.names.is_empty()
            || !self.group.patterns.matches(&subscription.pattern).is_empty();
        let is_new = *current == Member::joining().current;
        if revoking.is_empty() && (has_topics || is_new || !current.revoking.is_empty()) {
            return None;
        }

        revoking.extend(&current.revoking);
        Some(match self.still_owns(&revoking) {
            true => self.next(current.epoch, ReconciliationState::Revoking, assigned, revoking),
            false => self.next(current.epoch, current.progress, assigned, current.revoking.clone()),
        })
    }
}
