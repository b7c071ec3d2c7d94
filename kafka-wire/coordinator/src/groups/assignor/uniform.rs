//! The `uniform` assignor.

// Every index refers to a member, subscription, topic or pool of the same `GroupSpec`.
#![allow(clippy::indexing_slicing)]

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap, HashMap};

use super::{Assignor, GroupSpec, Partition};

/// A sticky assignor that balances partitions evenly while moving few of them.
///
/// The result is balanced: no partition could move to a subscriber that has at least two fewer
/// partitions than its owner. If all members have the same subscription, the number of moves is
/// minimal.
#[derive(Debug, Clone, Copy, Default)]
pub struct Uniform;

impl Assignor for Uniform {
    fn name(&self) -> &str {
        "uniform"
    }

    fn assign(&self, group: &GroupSpec<'_>) -> Vec<Vec<Partition>> {
        let mut table = Table::new(group);
        let mut free: Vec<Vec<bool>> = group
            .topics
            .iter()
            .map(|topic| (0..topic.partitions).map(|_| true).collect())
            .collect();

        // Keep all existing assignments that are still valid.
        let numbers: HashMap<_, _> = group.topics.iter().map(|topic| topic.id).zip(0..).collect();
        for (number, member) in group.members.iter().enumerate() {
            for partition in member.target {
                if let Some(&topic) = numbers.get(&partition.topic)
                    && group.subscribes(member, topic)
                    && let Ok(index) = usize::try_from(partition.index)
                    && free[topic].get_mut(index).is_some_and(std::mem::take)
                {
                    table.shares[number].push(table.pool_of[topic], *partition);
                }
            }
        }
        table.index();

        // Assign topics with few subscribers first, while those members are lightly loaded.
        let subscribers: Vec<_> =
            (0..table.readers.len()).map(|subscription| table.subscribers(subscription)).collect();
        let mut topics: Vec<_> = (0..group.topics.len()).collect();
        topics.sort_by_key(|&topic| subscribers[table.pool_of[topic]]);
        for topic in topics {
            let pool = table.pool_of[topic];
            for (index, _) in (0..).zip(&free[topic]).filter(|(_, free)| **free) {
                let Some((_, member)) = table.least_loaded(pool) else { break };
                let partition = Partition { topic: group.topics[topic].id, index };
                table.change(member, |share| share.push(pool, partition));
            }
        }

        while table.level() {
            table.index();
        }
        let partitions = |share: Share| share.by_pool.into_values().flatten().collect();
        table.shares.into_iter().map(partitions).collect()
    }
}

/// The partitions assigned to one member, grouped by pool. A pool is a set of topics that have the
/// same subscribers.
#[derive(Default)]
struct Share {
    by_pool: BTreeMap<usize, Vec<Partition>>,
    len: usize,
}

impl Share {
    fn push(&mut self, pool: usize, partition: Partition) {
        self.by_pool.entry(pool).or_default().push(partition);
        self.len += 1;
    }

    /// Removes the partition of `pool` that was added last, because the member is least likely to
    /// own that partition already.
    fn pop(&mut self, pool: usize) -> Option<Partition> {
        let partition = self.by_pool.get_mut(&pool)?.pop()?;
        self.len -= 1;
        Some(partition)
    }
}

/// A member's load, as `(number of assigned partitions, member index)`. The least loaded member
/// sorts first.
type Load = (usize, usize);

/// A min-heap of `(key, index)` pairs that is updated lazily. When a key increases, its entry stays
/// stale until it reaches the top of the heap, and is corrected then.
type LazyMinHeap<K> = BinaryHeap<Reverse<(K, usize)>>;

/// The assignments, indexed to find a topic's least loaded subscriber without a scan.
///
/// Topics that appear in the same subscriptions form a pool, whose partitions are interchangeable.
struct Table<'a> {
    group: &'a GroupSpec<'a>,
    shares: Vec<Share>,
    /// Maps each topic index to its pool, a set of topics that have the same subscribers.
    pool_of: Vec<usize>,
    /// For each topic pool, the indexes of the subscriptions that include it.
    readers: Vec<Vec<usize>>,
    /// For each subscription, its members ordered from least to most loaded.
    loads: Vec<BTreeSet<Load>>,
    /// For each topic pool, a heap of the subscriptions that include it. The subscription at the
    /// top contains the pool's least loaded subscriber.
    takers: Vec<LazyMinHeap<Load>>,
}

impl<'a> Table<'a> {
    fn new(group: &'a GroupSpec<'a>) -> Self {
        let mut by_topic = vec![Vec::new(); group.topics.len()];
        for (subscription, topics) in group.subscriptions.iter().enumerate() {
            topics.iter().for_each(|&topic| by_topic[topic].push(subscription));
        }

        let mut pools = HashMap::new();
        let mut readers = Vec::new();
        let pool_of = Vec::from_iter(by_topic.iter().map(|subscriptions| {
            *pools.entry(subscriptions).or_insert_with(|| {
                readers.push(subscriptions.clone());
                readers.len() - 1
            })
        }));

        let shares = group.members.iter().map(|_| Share::default()).collect();
        Self { group, shares, pool_of, readers, loads: Vec::new(), takers: Vec::new() }
    }

    /// Rebuilds `loads` and `takers` from the current assignments. Between rebuilds, `least_loaded`
    /// may overlook a member that has lost partitions.
    fn index(&mut self) {
        self.loads = vec![BTreeSet::new(); self.group.subscriptions.len()];
        for (number, (member, share)) in self.group.members.iter().zip(&self.shares).enumerate() {
            self.loads[member.subscription].insert((share.len, number));
        }

        let entry = |&subscription: &usize| {
            Some(Reverse((*self.loads[subscription].first()?, subscription)))
        };
        self.takers =
            self.readers.iter().map(|readers| readers.iter().filter_map(entry).collect()).collect();
    }

    fn subscribers(&self, pool: usize) -> usize {
        self.readers[pool].iter().map(|&subscription| self.loads[subscription].len()).sum()
    }

    fn least_loaded(&mut self, pool: usize) -> Option<Load> {
        loop {
            let mut top = self.takers[pool].peek_mut()?;
            let Reverse((cached_load, subscription)) = *top;
            let load = *self.loads[subscription].first()?;
            if load == cached_load {
                return Some(load);
            }
            *top = Reverse((load, subscription));
        }
    }

    fn change<R>(&mut self, member: usize, change: impl FnOnce(&mut Share) -> R) -> R {
        let loads = &mut self.loads[self.group.members[member].subscription];
        let share = &mut self.shares[member];
        loads.remove(&(share.len, member));
        let result = change(share);
        loads.insert((share.len, member));
        result
    }

    /// Moves partitions away from the most loaded members, and returns whether any moved. Each move
    /// reduces the sum of squared loads, so repeated calls terminate.
    fn level(&mut self) -> bool {
        let mut donors: BinaryHeap<_> =
            self.shares.iter().map(|share| share.len).zip(0..).collect();
        // Each member's pools, ordered by the load of their least loaded subscriber.
        let pools = |share: &Share| share.by_pool.keys().map(|&pool| Reverse((0, pool))).collect();
        let mut offers: Vec<LazyMinHeap<usize>> = self.shares.iter().map(pools).collect();

        let mut moved = false;
        while let Some((_, donor)) = donors.pop() {
            if self.donate_partition(donor, &mut offers[donor]) {
                donors.push((self.shares[donor].len, donor));
                moved = true;
            }
        }
        moved
    }

    /// Moves one partition from the member `donor` to the least loaded eligible member, if that
    /// improves the balance. Returns whether a partition moved.
    fn donate_partition(&mut self, donor: usize, offers: &mut LazyMinHeap<usize>) -> bool {
        while let Some(Reverse((cached_load, pool))) = offers.pop() {
            let Some((load, recipient)) = self.least_loaded(pool) else { continue };
            if load > cached_load {
                offers.push(Reverse((load, pool)));
            } else if load + 1 >= self.shares[donor].len {
                return false;
            } else if let Some(partition) = self.change(donor, |share| share.pop(pool)) {
                self.change(recipient, |share| share.push(pool, partition));
                offers.push(Reverse((load, pool)));
                return true;
            }
        }
        false
    }
}
