//! Subscriptions by regular expression. The check `patterns` compares the syntax with RE2/J.

use kafka_coordinator::groups::Topic;
use kafka_wire::ErrorCode;
use kafka_wire::messages::{
    ConsumerGroupDescribeRequest, ConsumerGroupHeartbeatRequest, ConsumerGroupRegularExpressionKey,
};

use super::support::{Broker, config, consumer_join, topic};
use crate::seeded::Random;

fn broker(names: &[impl AsRef<str>]) -> Broker {
    let named = |(number, name): (_, &str)| Topic { name: name.into(), ..topic(number, 1) };
    Broker::new(config(), &Vec::from_iter(names.iter().map(AsRef::as_ref).enumerate().map(named)))
}

fn subscribe(member: &str, pattern: &str) -> ConsumerGroupHeartbeatRequest {
    let subscribed_topic_regex = Some(pattern.into());
    ConsumerGroupHeartbeatRequest {
        subscribed_topic_names: None,
        subscribed_topic_regex,
        ..consumer_join("g", member)
    }
}

/// The names that a member with this pattern is assigned.
fn assigned(names: &[impl AsRef<str>], pattern: &str) -> Result<String, ErrorCode> {
    let mut broker = broker(names);
    let code = broker.send(1, subscribe("m", pattern)).error_code;
    if code.is_error() {
        return Err(code);
    }

    broker.send(1, subscribe("m", pattern));
    let describe =
        ConsumerGroupDescribeRequest { group_ids: vec!["g".into()], ..Default::default() };
    let topics =
        broker.send(1, describe).groups.remove(0).members.remove(0).assignment.topic_partitions;
    Ok(Vec::from_iter(topics.iter().map(|topic| topic.topic_name.as_str())).join(" "))
}

#[test]
fn subscription_regex_accepts_and_rejects_the_same_syntax_as_kafka() {
    let names = ["orders.eu", "ordersXeu", "a-b", "zoë", "{x}"];
    for (pattern, matched) in [
        (r"\Qorders.\E.*", "orders.eu"),
        (r"[\w-.]+", "orders.eu ordersXeu a-b"),
        (r"\pL+", "ordersXeu zoë"),
        (r"(?i)ZOË|A.B", "a-b zoë"),
        (r"{x}|orders", "{x}"),
        (&"()".repeat(8000), ""),
    ] {
        assert_eq!(assigned(&names, pattern).as_deref(), Ok(matched), "{pattern}");
    }
    for pattern in ["a)(b", "a**", r"\1", "(?=a)", "a{1001}", "[b-a]", "(?x)a"] {
        assert_eq!(
            assigned(&names, pattern),
            Err(ErrorCode::INVALID_REGULAR_EXPRESSION),
            "{pattern}"
        );
    }
}

#[test]
fn rejects_an_overly_expensive_regex() {
    let mut random = Random(1);
    let name = |_| String::from_iter((0..200).map(|_| ["a", "b"][random.below(2)]));
    let names = Vec::from_iter((0..200).map(name));
    assert_eq!(assigned(&names, "(?:.*){1000}z").as_deref(), Ok(""));

    // The first needs another state for each byte of each name.
    let nested = "(".repeat(10_000) + &")".repeat(10_000);
    for pattern in ["(?:.*){1000}a.{100}", "(a{1000}){1000}", &nested, &r"\pL".repeat(10_000)] {
        assert_eq!(assigned(&names, pattern), Err(ErrorCode::INVALID_REGULAR_EXPRESSION));
    }
}

#[test]
fn resolving_300_subscription_regexes_is_spread_over_several_heartbeats() {
    let mut broker = broker(&["t0"]);
    for n in 0..300 {
        broker.send(1, subscribe(&format!("m{n}"), &format!("t0|{n}")));
    }
    broker.wait(10_001);

    let stored = [(); 3].map(|()| {
        broker.log.clear();
        broker.send(1, subscribe("m0", "t0|0"));
        let keys = broker.log.iter().map(|record| record.split().unwrap());
        keys.filter(|record| record.decode_key::<ConsumerGroupRegularExpressionKey>().is_ok())
            .count()
    });
    assert!(stored[0] < 300 && stored.iter().sum::<usize>() == 300, "{stored:?}");
}
