//! Properties of the assignors: complete, balanced and sticky.

use std::collections::BTreeSet;

use kafka_coordinator::groups::Topic;
use kafka_coordinator::groups::assignor::{
    Assignor, GroupSpec, Partition, Range, Subscriber, Uniform,
};

use super::support::topic;
use crate::seeded::Random;

#[derive(Clone)]
struct Member {
    id: String,
    topics: Vec<usize>,
    share: Vec<Partition>,
}

/// Assigns, and checks that each subscribed partition goes to exactly one subscriber.
fn assign(assignor: &dyn Assignor, topics: &[Topic], members: &[Member]) -> Vec<Member> {
    let spec = GroupSpec {
        topics: topics.iter().collect(),
        subscriptions: members.iter().map(|member| member.topics.clone()).collect(),
        members: Vec::from_iter(members.iter().enumerate().map(|(subscription, member)| {
            Subscriber { id: &member.id, subscription, target: &member.share, ..Default::default() }
        })),
    };
    let shares = assignor.assign(&spec);
    let assigned: Vec<_> = members
        .iter()
        .zip(shares)
        .map(|(member, share)| Member { share, ..member.clone() })
        .collect();
    let partitions = |member: &Member| {
        let subscribed = member.topics.iter().map(|&number| &topics[number]);
        let subscribed_partitions = subscribed
            .flat_map(|t| (0..t.partitions).map(|index| Partition { topic: t.id, index }));
        subscribed_partitions.collect::<BTreeSet<_>>()
    };
    let mut assigned_partitions: Vec<_> =
        assigned.iter().flat_map(|member| member.share.clone()).collect();
    assigned_partitions.sort();
    assert_eq!(
        assigned_partitions,
        Vec::from_iter(members.iter().flat_map(partitions).collect::<BTreeSet<_>>())
    );
    for member in &assigned {
        assert!(partitions(member).is_superset(&member.share.iter().copied().collect()));
    }
    assigned
}

/// Calls `check` with a group before and after each assignment, while members and topics change.
fn evolve(
    assignor: &dyn Assignor,
    same_subscriptions: bool,
    check: impl Fn(&[Topic], &[Member], &[Member]),
) {
    for seed in 0..60 {
        let mut random = Random(seed);
        let mut topics: Vec<_> = (0..4).map(|number| topic(number, 1 + random.below(12))).collect();
        let mut members: Vec<Member> = Vec::new();
        for round in 0..20 {
            match random.below(4) {
                0 if members.len() > 1 => _ = members.remove(random.below(members.len())),
                1 => topics[random.below(4)].partitions += 3,
                _ => {
                    let topics =
                        (0..4).filter(|_| same_subscriptions || random.below(2) == 0).collect();
                    members.push(Member { id: format!("m{round:02}"), topics, share: Vec::new() });
                }
            }
            let assigned = assign(assignor, &topics, &members);
            check(&topics, &members, &assigned);
            members = assigned;
        }
    }
}

fn kept(before: &[Member], after: &[Member]) -> usize {
    let kept =
        |(old, new): (&Member, &Member)| old.share.iter().filter(|p| new.share.contains(p)).count();
    before.iter().zip(after).map(kept).sum()
}

#[test]
fn uniform_is_balanced_and_sticky_for_equal_subscriptions() {
    evolve(&Uniform, true, |_, before, after| {
        let total: usize = after.iter().map(|member| member.share.len()).sum();
        let Some(each) = total.checked_div(after.len()) else { return };
        assert!(after.iter().all(|member| (each..=each + 1).contains(&member.share.len())));
        // Each can keep its even share, and as many as there are spare partitions one more.
        let even: usize = before.iter().map(|member| member.share.len().min(each)).sum();
        let larger = before.iter().filter(|member| member.share.len() > each).count();
        assert_eq!(kept(before, after), even + larger.min(total % after.len()));
    });
}

#[test]
fn uniform_is_balanced_and_stable_for_mixed_subscriptions() {
    evolve(&Uniform, false, |topics, _, after| {
        for (giver, taker) in
            after.iter().flat_map(|giver| after.iter().map(move |taker| (giver, taker)))
        {
            let wants =
                |p: &Partition| taker.topics.iter().any(|&number| topics[number].id == p.topic);
            assert!(giver.share.len() <= taker.share.len() + 1 || !giver.share.iter().any(wants));
        }
        assert_eq!(kept(after, &assign(&Uniform, topics, after)), kept(after, after));
    });
}

#[test]
fn range_assigns_balanced_contiguous_ranges_in_member_order() {
    evolve(&Range, false, |topics, _, after| {
        for (number, topic) in topics.iter().enumerate() {
            let subscribers = after.iter().filter(|member| member.topics.contains(&number));
            let runs: Vec<Vec<_>> = subscribers
                .map(|member| member.share.iter().filter(|p| p.topic == topic.id).collect())
                .collect();
            assert!(runs.concat().is_sorted());
            assert!(runs.iter().all(|run| (0..=1).contains(&(runs[0].len() - run.len()))));
        }
    });
}
