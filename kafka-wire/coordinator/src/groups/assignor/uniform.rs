//! The assignor `uniform`.

// Every index is that of a member, a subscription or a topic of the same `GroupSpec`.
#![allow(clippy::indexing_slicing)]

use std::collections::{BTreeMap, BTreeSet, BinaryHeap, HashMap};

use super::{Assignor, GroupSpec, Partition};

/// Spreads all partitions evenly, and moves few of them.
///
/// In the result, no member has a partition that a subscriber with at least two fewer could take.
/// If all members subscribe to the same topics, no such result moves fewer partitions.
#[derive(Debug, Clone, Copy, Default)]
pub struct Uniform;

impl Assignor for Uniform {
    fn name(&self) -> &str {
        "uniform"
    }

    fn assign(&self, group: &GroupSpec<'_>) -> Vec<Vec<Partition>> {
        let numbers: HashMap<_, _> = group.topics.iter().map(|topic| topic.id).zip(0..).collect();
        let mut free: Vec<Vec<bool>> = group
            .topics
            .iter()
            .map(|topic| (0..topic.partitions).map(|_| true).collect())
            .collect();
        let mut shares = Vec::new();
        for member in &group.members {
            let mut share = Share::default();
            for partition in member.target {
                if let Some(&topic) = numbers.get(&partition.topic)
                    && group.subscribes(member, topic)
                    && let Ok(index) = usize::try_from(partition.index)
                    && free[topic].get_mut(index).is_some_and(std::mem::take)
                {
                    share.push(topic, partition.index);
                }
            }
            shares.push(share);
        }

        let mut table = Table::new(group, shares);
        // Topics with few subscribers go first, while those subscribers still have room.
        let mut topics: Vec<_> = (0..group.topics.len()).collect();
        topics.sort_by_cached_key(|&topic| table.subscribers(topic));
        for topic in topics {
            for (index, _) in (0..).zip(&free[topic]).filter(|(_, free)| **free) {
                if let Some((_, member)) = table.lightest(topic) {
                    table.change(member, |share| share.push(topic, index));
                }
            }
        }
        while table.level() {}

        let partitions = |(topic, indexes): (usize, Vec<i32>)| {
            indexes.into_iter().map(move |index| Partition { topic: group.topics[topic].id, index })
        };
        let share = |share: Share| share.by_topic.into_iter().flat_map(partitions).collect();
        table.shares.into_iter().map(share).collect()
    }
}

/// The partitions of one member.
#[derive(Default)]
struct Share {
    by_topic: BTreeMap<usize, Vec<i32>>,
    len: usize,
}

impl Share {
    fn push(&mut self, topic: usize, index: i32) {
        self.by_topic.entry(topic).or_default().push(index);
        self.len += 1;
    }

    /// Takes the partition that came last, which the member is the least likely to own.
    fn pop(&mut self, topic: usize) -> Option<i32> {
        let indexes = self.by_topic.get_mut(&topic)?;
        let index = indexes.pop()?;
        if indexes.is_empty() {
            self.by_topic.remove(&topic);
        }
        self.len -= 1;
        Some(index)
    }
}

/// The shares, indexed so that the lightest subscriber of a topic is found without a search.
struct Table<'a> {
    group: &'a GroupSpec<'a>,
    shares: Vec<Share>,
    /// The load and number of the members of each subscription.
    loads: Vec<BTreeSet<(usize, usize)>>,
    /// The subscriptions that have each topic.
    readers: Vec<Vec<usize>>,
}

impl<'a> Table<'a> {
    fn new(group: &'a GroupSpec<'a>, shares: Vec<Share>) -> Self {
        let mut loads = vec![BTreeSet::new(); group.subscriptions.len()];
        for (number, (member, share)) in group.members.iter().zip(&shares).enumerate() {
            loads[member.subscription].insert((share.len, number));
        }
        let mut readers = vec![Vec::new(); group.topics.len()];
        for (subscription, topics) in group.subscriptions.iter().enumerate() {
            topics.iter().for_each(|&topic| readers[topic].push(subscription));
        }
        Self { group, shares, loads, readers }
    }

    fn subscribers(&self, topic: usize) -> usize {
        self.readers[topic].iter().map(|&subscription| self.loads[subscription].len()).sum()
    }

    fn lightest(&self, topic: usize) -> Option<(usize, usize)> {
        self.readers[topic].iter().filter_map(|&one| self.loads[one].first().copied()).min()
    }

    fn change<R>(&mut self, member: usize, change: impl FnOnce(&mut Share) -> R) -> R {
        let loads = &mut self.loads[self.group.members[member].subscription];
        let share = &mut self.shares[member];
        loads.remove(&(share.len, member));
        let result = change(share);
        loads.insert((share.len, member));
        result
    }

    /// Moves partitions away from the heaviest members, and returns whether any moved. Each move
    /// lowers the sum of the squared loads, so repeating this ends.
    fn level(&mut self) -> bool {
        let mut givers: BinaryHeap<_> = self.shares.iter().map(|one| one.len).zip(0..).collect();
        let mut moved = false;
        while let Some((_, giver)) = givers.pop() {
            let share = &self.shares[giver];
            let takers = share.by_topic.keys().filter_map(|&one| Some((self.lightest(one)?, one)));
            if let Some(((load, taker), topic)) = takers.min()
                && load + 1 < share.len
                && let Some(index) = self.change(giver, |share| share.pop(topic))
            {
                self.change(taker, |share| share.push(topic, index));
                givers.push((self.shares[giver].len, giver));
                moved = true;
            }
        }
        moved
    }
}
