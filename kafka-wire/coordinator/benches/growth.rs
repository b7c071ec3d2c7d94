//! How the coordinators' costs grow with the number of groups, members, topics and partitions.
//!
//! Each result is the median CPU time of short samples. Samples alternate between the small and the
//! large case, so other load barely affects the ratio. The exit code is 1 if a ratio exceeds its
//! limit.

use std::hint::black_box;
use std::process::ExitCode;
use std::time::Duration;

use kafka_coordinator::Producer;
use kafka_coordinator::groups::assignor::{Assignor, GroupSpec, Range, Subscriber, Uniform};
use kafka_coordinator::groups::{
    Client, GroupConfig, GroupResponse, GroupState, Groups, Output, Topic,
};
use kafka_coordinator::transactions::{Protocol, TransactionConfig, Transactions, Write};
use kafka_wire::messages::consumer_group_heartbeat::RequestTopicPartitions;
use kafka_wire::messages::offset_commit::{OffsetCommitRequestPartition, OffsetCommitRequestTopic};
use kafka_wire::messages::{
    ConsumerGroupHeartbeatRequest as Heartbeat, InitProducerIdRequest, OffsetCommitRequest,
};
use uuid::Uuid;

const SAMPLES: usize = 31;
const TOPICS: i32 = 10;
const SESSION_MS: i64 = 45_000;

struct Bench {
    groups: Groups<()>,
    now: i64,
    /// The next heartbeat of each member.
    members: Vec<Heartbeat>,
}

impl Bench {
    fn new(groups: usize, members: usize, partitions: i32) -> Self {
        let mut config = GroupConfig::default();
        config.group_consumer_assignment_interval_ms = 0;
        let mut bench = Self { groups: Groups::new(config, 0), now: 1, members: Vec::new() };
        for n in 1..=TOPICS {
            let (name, id) = (format!("t{n}").into(), Uuid::from_u128(n.unsigned_abs().into()));
            bench.groups.put_topic(Topic { name, id, partitions: partitions / TOPICS });
        }
        for n in 0..groups * members {
            bench.join(&format!("g{}", n % groups), &format!("m{n}"));
        }
        bench.settle();
        bench
    }

    /// Sends a heartbeat, and returns the one that a client would send next.
    fn send(&mut self, request: Heartbeat) -> Heartbeat {
        let (group_id, member_id) = (request.group_id.clone(), request.member_id.clone());
        self.groups.handle(self.now, (), &Client::new("c", "/127.0.0.1"), 1, request.into());
        let Some(GroupResponse::ConsumerGroupHeartbeat(response)) = self.drain() else { panic!() };
        assert!(!response.error_code.is_error(), "{response:?}");
        let topic_partitions = response.assignment.map(|assignment| {
            Vec::from_iter(assignment.topic_partitions.into_iter().map(|one| {
                RequestTopicPartitions {
                    topic_id: one.topic_id,
                    partitions: one.partitions,
                    ..Default::default()
                }
            }))
        });
        let member_epoch = response.member_epoch;
        Heartbeat { group_id, member_id, member_epoch, topic_partitions, ..Default::default() }
    }

    fn drain(&mut self) -> Option<GroupResponse> {
        let mut last_response = None;
        while let Some(output) = self.groups.poll() {
            match black_box(output) {
                Output::Store { mark, .. } => self.groups.stored(mark),
                Output::Answer { response, .. } => last_response = Some(response),
            }
        }
        last_response
    }

    fn join(&mut self, group: &str, member: &str) {
        let next = self.send(Heartbeat {
            group_id: group.into(),
            member_id: member.into(),
            rebalance_timeout_ms: 60_000,
            subscribed_topic_names: Some((1..=TOPICS).map(|n| format!("t{n}").into()).collect()),
            topic_partitions: Some(Vec::new()),
            ..Default::default()
        });
        self.members.push(next);
    }

    /// The first `count` members send a heartbeat.
    fn send_heartbeats(&mut self, count: usize) {
        let mut members = std::mem::take(&mut self.members);
        for member in members.iter_mut().take(count) {
            *member = self.send(std::mem::take(member));
        }
        self.members = members;
    }

    fn settle(&mut self) {
        while self.groups.summary("g0").is_some_and(|group| group.state != GroupState::Stable) {
            self.send_heartbeats(usize::MAX);
        }
    }

    /// Moves the clock past the sessions of 100 members one by one, while all others stay.
    fn expiries(&mut self) -> Duration {
        let start = self.now;
        for n in 0..100 {
            self.now += 1;
            self.join(&format!("doomed{n}"), "m");
            self.members.pop();
        }
        self.now += 1000;
        self.send_heartbeats(usize::MAX);
        self.now = start + SESSION_MS;
        let cost = time(|| {
            for _ in 0..100 {
                self.now += 1;
                self.groups.advance(self.now);
                self.drain();
            }
        });
        assert!(self.groups.summary("doomed99").is_none_or(|group| group.members == 0));
        self.send_heartbeats(usize::MAX);
        cost / 100
    }

    /// One member joins, and all send heartbeats until the group is stable. Then it leaves again.
    fn one_join(&mut self, with_rebalance: bool) -> Duration {
        let first = time(|| self.join("g0", "new"));
        let rest = time(|| self.settle());
        let member = self.members.pop().expect("has joined");
        self.send(Heartbeat { member_epoch: -1, ..member });
        self.settle();
        if with_rebalance { first + rest } else { first }
    }
}

fn topic(number: usize) -> Topic {
    Topic {
        name: format!("n{number:05}").into(),
        id: Uuid::from_u128(number as u128 + 100),
        partitions: 1,
    }
}

/// Members join that each subscribe to 50 common topics and to one of their own.
fn own_subscriptions(members: usize) -> Duration {
    let mut bench =
        Bench { groups: Groups::new(GroupConfig::default(), 0), now: 1, members: Vec::new() };
    (0..50 + members).for_each(|number| bench.groups.put_topic(topic(number)));
    time(|| {
        for own in 50..50 + members {
            bench.send(Heartbeat {
                group_id: "g".into(),
                member_id: topic(own).name,
                rebalance_timeout_ms: 60_000,
                subscribed_topic_names: Some((0..50).chain([own]).map(|n| topic(n).name).collect()),
                topic_partitions: Some(Vec::new()),
                ..Default::default()
            });
        }
    })
}

/// Deletes a topic for every ten groups. Each group has an offset in another topic.
fn deleted_topics(groups: usize) -> Duration {
    let mut bench = Bench::new(0, 0, TOPICS);
    (0..groups / 10).for_each(|number| bench.groups.put_topic(topic(number)));
    for number in 0..groups {
        let partitions = vec![OffsetCommitRequestPartition::default()];
        let topics =
            vec![OffsetCommitRequestTopic { name: "t1".into(), partitions, ..Default::default() }];
        let request =
            OffsetCommitRequest { group_id: topic(number).name, topics, ..Default::default() };
        bench.groups.handle(1, (), &Client::new("c", ""), 9, request.into());
    }
    time(|| (0..groups / 10).for_each(|number| bench.groups.delete_topic(&topic(number).name)))
}

/// One member owns all topics, and ten others each get a share of them.
fn many_topics(assignor: &dyn Assignor, count: usize) -> Duration {
    let topics = Vec::from_iter((0..count).map(topic));
    let mut group = GroupSpec {
        topics: topics.iter().collect(),
        subscriptions: vec![(0..count).collect()],
        members: vec![Subscriber::default()],
    };
    let assignment = assignor.assign(&group).concat();
    group.members = vec![Subscriber::default(); 10];
    group.members.push(Subscriber { target: &assignment, ..Default::default() });
    time(|| _ = black_box(assignor.assign(&group)))
}

/// Verifies the partitions of one Produce request.
fn transactional_produce(partitions: i32) -> Duration {
    let mut transactions = Transactions::new(TransactionConfig::default(), 0, 0..1);
    let transactional_id = Some("x".into());
    let init = InitProducerIdRequest {
        transactional_id,
        transaction_timeout_ms: 1000,
        ..Default::default()
    };
    transactions.handle(1, (), 5, init.into(), |_, _| true);

    let (producer, protocol) = (Producer { id: 0, epoch: 0 }, Protocol::V2);
    let write = |partition| {
        ((), Write { transactional_id: "x", producer, topic: "t", partition, protocol })
    };
    time(|| transactions.verify_all(1, (0..partitions).map(write)))
}

/// The CPU time of `work`.
#[cfg(unix)]
fn time(work: impl FnOnce()) -> Duration {
    use rustix::time::{ClockId, clock_gettime};
    let start = clock_gettime(ClockId::ThreadCPUTime);
    work();
    (clock_gettime(ClockId::ThreadCPUTime) - start).try_into().unwrap_or_default()
}

#[cfg(not(unix))]
fn time(work: impl FnOnce()) -> Duration {
    let start = std::time::Instant::now();
    work();
    start.elapsed()
}

fn compare<C>(
    what: &str,
    bound: f64,
    cases: &mut [C; 2],
    mut sample: impl FnMut(&mut C) -> Duration,
) -> bool {
    let (small, large): (Vec<_>, Vec<_>) =
        (0..SAMPLES).map(|_| cases.each_mut().map(&mut sample).into()).unzip();
    let [small, large] =
        [small, large].map(|mut samples| *samples.select_nth_unstable(SAMPLES / 2).1);
    let ratio = large.div_duration_f64(small);
    println!("{what}: {small:.1?} and {large:.1?}, ratio {ratio:.2} (at most {bound})");
    ratio <= bound
}

fn main() -> ExitCode {
    println!("10 and 10,000 groups");
    let mut cases = [10, 10_000].map(|groups| Bench::new(groups, 1, 10));
    let mut is_within_limits = compare("  a heartbeat", 1.5, &mut cases, |bench| {
        time(|| (0..20).for_each(|_| bench.send_heartbeats(10))) / 200
    });
    is_within_limits &= compare("  advancing past one session", 2.0, &mut cases, Bench::expiries);
    println!("100 members on 1,000 partitions, and 1,000 on 10,000");
    let mut cases = [Bench::new(1, 100, 1000), Bench::new(1, 1000, 10_000)];
    is_within_limits &=
        compare("  the heartbeat that joins", 15.0, &mut cases, |bench| bench.one_join(false));
    is_within_limits &=
        compare("  all heartbeats until stable", 15.0, &mut cases, |bench| bench.one_join(true));

    println!("100 and 1,000");
    is_within_limits &=
        compare("  members with their own subscriptions", 25.0, &mut [100, 1000], |n| {
            own_subscriptions(*n)
        });

    println!("1,000 and 10,000");
    let mut sizes = [1000, 10_000];
    is_within_limits &=
        compare("  groups beside deleted topics", 25.0, &mut sizes, |n| deleted_topics(*n));
    is_within_limits &=
        compare("  topics for `uniform`", 25.0, &mut sizes, |n| many_topics(&Uniform, *n));
    is_within_limits &=
        compare("  topics for `range`", 25.0, &mut sizes, |n| many_topics(&Range, *n));
    is_within_limits &= compare("  partitions of a transaction", 25.0, &mut [1000, 10_000], |n| {
        transactional_produce(*n)
    });
    ExitCode::from(u8::from(!is_within_limits))
}
