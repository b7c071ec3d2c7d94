//! The assignor `range`.

use super::{Assignor, GroupSpec, Partition};

/// Gives each subscriber of a topic a run of its partitions. Topics with equally many partitions
/// and the same subscribers are split alike, which joins need.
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
        members.sort_by_key(|(one, _)| (one.instance_id.is_none(), one.instance_id, one.id));
        for (number, topic) in group.topics.iter().enumerate() {
            let mut left = members.iter().filter(|(one, _)| group.subscribes(one, number)).count();
            let mut rest = (0..topic.partitions).map(|index| Partition { topic: topic.id, index });
            for (_, share) in members.iter_mut().filter(|(one, _)| group.subscribes(one, number)) {
                let count = rest.len().div_ceil(left);
                share.extend(rest.by_ref().take(count));
                left -= 1;
            }
        }
        shares
    }
}
