//! Migrates members between a classic group and a consumer group (KIP-848).

use kafka_wire::{ErrorCode, KafkaString};
use uuid::Uuid;

use crate::groups::context::{Context, GroupTimer};
use crate::groups::embedded::{CONSUMER, write_assignment};
use crate::groups::summary::GroupState;

use super::Classic;
use super::members::{Member, Profile};

/// A member being migrated to a consumer group.
pub(in crate::groups) struct Upgraded<'a> {
    pub(in crate::groups) id: &'a KafkaString,
    pub(in crate::groups) profile: &'a Profile,
    /// The name of the protocol that the member uses. `metadata` holds the member's subscription
    /// for this protocol.
    pub(in crate::groups) protocol: &'a str,
    pub(in crate::groups) metadata: &'a [u8],
    pub(in crate::groups) assignment: &'a [u8],
}

/// A member being migrated from a consumer group.
pub(in crate::groups) struct Downgraded {
    pub(in crate::groups) id: KafkaString,
    pub(in crate::groups) profile: Profile,
    pub(in crate::groups) partitions: Vec<(Uuid, Vec<i32>)>,
}

impl Classic {
    pub(in crate::groups) fn upgraded(&self) -> impl Iterator<Item = Upgraded<'_>> {
        self.members.iter().filter_map(|member| {
            // During the join phase, a member may not support the group's current protocol.
            let protocols = &member.profile.protocols;
            let chosen = protocols.iter().find(|(name, _)| Some(name) == self.protocol.as_ref());
            let (protocol, metadata) = chosen.or_else(|| protocols.first())?;
            let id = &member.id;
            let profile = &member.profile;
            let assignment = &member.assignment;
            Some(Upgraded { id, profile, protocol, metadata, assignment })
        })
    }

    /// Removes all members and deletes the group's record, so that a consumer group can replace it.
    /// Members with pending requests are told to rejoin.
    pub(in crate::groups) fn dissolve(&mut self, cx: &mut Context) {
        for id in self.members.ids() {
            self.members.remove(cx, &self.id, &id, ErrorCode::REBALANCE_IN_PROGRESS);
        }
        cx.cancel(&self.id, GroupTimer::Join);
        cx.cancel(&self.id, GroupTimer::Sync);
        self.erase(cx);
    }

    /// Creates a stable classic group from the members of a downgraded consumer group, and stores
    /// it.
    pub(in crate::groups) fn of_downgraded(
        cx: &mut Context,
        id: &KafkaString,
        generation: i32,
        mut members: Vec<Downgraded>,
    ) -> Self {
        let mut group =
            Self { generation, protocol_type: CONSUMER.into(), ..Self::new(id, cx.now) };
        group.enter(cx, GroupState::Stable);

        // The first member becomes the leader.
        members.sort_by_cached_key(|member| cx.choices.rank(&member.id));
        let mut assignments = Vec::new();
        for Downgraded { id, profile, partitions } in members {
            let member = Member::new(cx, id.clone(), profile);
            group.members.insert(cx, member);
            assignments.push((id, partitions));
        }
        group.protocol = group.vote(cx);
        group.read_subscriptions(cx);

        for (id, partitions) in assignments {
            let metadata = group.members.get(&id).map(|member| group.metadata(member));
            let assignment =
                write_assignment(&cx.topics, &metadata.unwrap_or_default(), partitions);
            if let Some(member) = group.members.get_mut(&id) {
                member.assign(cx, &assignment);
            }
        }
        group.store(cx);
        group.resume(cx);
        group
    }
}
