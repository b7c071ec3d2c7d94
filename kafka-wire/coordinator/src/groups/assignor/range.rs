//! The `range` assignor.

use super::{Assignor, GroupSpec, Partition, Subscriber};

/// Assigns each subscriber a contiguous range of each topic's partitions. Topics with the same
/// partition count and subscribers are co-partitioned, as joins require.
#[derive(Debug, Clone, Copy, Default)]
pub struct Range;

impl Assignor for Range {
    fn name(&self) -> &str {
        "range"
    }

    fn assign(&self, group: &GroupSpec<'_>) -> Vec<Vec<Partition>> {
        let mut shares = vec![Vec::new(); group.members.len()];
        let mut members: Vec<_> = group.members.iter().zip(&mut shares).collect();
        // Static members come first, so that they keep their ranges when their ids change.
        members.sort_by_key(|(member, _)| {
            (member.instance_id.is_none(), member.instance_id, member.id)
        });
        let topics_of = |member: &Subscriber<'_>| {
            group.subscriptions.get(member.subscription).into_iter().flatten().copied()
        };

        // For each topic, the number of subscribers still to be assigned and the remaining
        // partitions.
        let mut unassigned: Vec<_> =
            group.topics.iter().map(|topic| (0, topic.id, 0..topic.partitions)).collect();
        for number in group.members.iter().flat_map(topics_of) {
            if let Some((subscribers, ..)) = unassigned.get_mut(number) {
                *subscribers += 1;
            }
        }

        for (member, share) in members {
            for number in topics_of(member) {
                let Some((subscribers, topic, rest)) = unassigned.get_mut(number) else { continue };
                let count = rest.len().div_ceil(*subscribers);
                share.extend(rest.take(count).map(|index| Partition { topic: *topic, index }));
                *subscribers -= 1;
            }
        }
        shares
    }
}
