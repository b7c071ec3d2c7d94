//! How long a validator outage delays a connection.

use super::*;

const TIMEOUT: Duration = Duration::from_secs(10);
const HANG: &str = "accept 3600000";

/// Obeys a batch's first value: an action, and the milliseconds to wait before it.
struct Obedient;

impl Validator for Obedient {
    async fn validate(&self, batch: &ProducedBatch, _: &Context) -> Result<(), BatchError> {
        let value = str::from_utf8(batch.records().next().unwrap().value.unwrap()).unwrap();
        let (action, millis) = value.split_once(' ').unwrap();
        if millis != "0" {
            sleep(Duration::from_millis(millis.parse().unwrap())).await;
        }
        match action {
            "accept" => Ok(()),
            "reject" => Err(BatchError::invalid("unknown schema")),
            "fail" => Err(BatchError::retriable("no registry")),
            // Unlike `panic!`, this prints no backtrace.
            _ => std::panic::resume_unwind(Box::new("no registry")),
        }
    }
}

/// A broker with `orders` and `count` more topics. A single call fills each memory budget.
async fn with_topics(count: usize) -> (Broker, Client, Vec<String>) {
    let mut limits = Limits::default();
    limits.max_waiting_bytes = 1000;
    with_limits(count, limits).await
}

async fn with_limits(count: usize, limits: Limits) -> (Broker, Client, Vec<String>) {
    let config = config().with_limits(limits).with_validator(Obedient);
    let broker = with_orders(MemoryStore::new(), config).await;
    let topics = Vec::from_iter((0..count).map(|number| format!("t{number}")));
    for topic in &topics {
        broker.create_topic(topic, 1, &[]).await.unwrap();
    }
    let client = Client::of(&broker.server());
    (broker, client, topics)
}

/// Retries a batch until it is stored, and returns the number of retries.
async fn retry(client: &mut Client, topic: &str, value: &str) -> usize {
    for retries in 0..20 {
        if timed(client, (topic, 0), value).await.0 == E::NONE {
            return retries;
        }
        sleep(2 * SECOND).await;
    }
    panic!("{topic} makes no progress");
}

#[tokio::test(start_paused = true)]
async fn validator_outage_delays_a_connection_by_at_most_two_timeouts_in_total() {
    for (count, rounds) in [(1, 40), (50, 8)] {
        for failure in
            [HANG, "fail 9900", "fail 5000", "fail 900", "fail 70", "fail 0", "panic 5000"]
        {
            let (_broker, mut client, topics) = with_topics(count).await;
            lines();
            let mut delay = Duration::ZERO;
            for _ in 0..rounds {
                for topic in &topics {
                    let (code, took) = timed(&mut client, (topic, 0), failure).await;
                    assert!(code.is_error());
                    delay += took;
                }
                assert_eq!(timed(&mut client, FIRST, "accept 0").await, (E::NONE, Duration::ZERO));
                sleep(12 * SECOND).await;
            }
            assert!(delay <= 2 * TIMEOUT, "{count} topics, {failure}: {delay:?}");
            let has_warned = lines().iter().any(|line| line.starts_with("WARN validator"));
            assert_eq!(has_warned, delay >= TIMEOUT / 2, "{count} topics, {failure}");

            for topic in &topics {
                assert!(retry(&mut client, topic, "accept 1000").await <= 1);
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn second_overlapping_validator_outage_adds_at_most_two_timeouts_of_delay() {
    for failure in [HANG, "fail 5000", "fail 900"] {
        let (_broker, mut client, topics) = with_limits(52, Limits::default()).await;
        let (broken, healthy) = topics.split_at(2);
        for topic in healthy {
            for topic in broken {
                timed(&mut client, (topic, 0), HANG).await;
            }
            assert_eq!(retry(&mut client, topic, "accept 1000").await, 1);
        }

        let began = Instant::now();
        for topic in healthy {
            timed(&mut client, (topic, 0), failure).await;
        }
        assert!(began.elapsed() <= 2 * TIMEOUT, "{failure}: {:?}", began.elapsed());
    }
}

#[tokio::test(start_paused = true)]
async fn cache_hits_during_an_outage_do_not_reset_the_delay_limit() {
    for cached in ["accept 0", "accept 1"] {
        let (_broker, mut client, topics) = with_limits(50, Limits::default()).await;
        let mut delay = Duration::ZERO;
        for topic in &topics {
            retry(&mut client, topic, cached).await;
            delay += timed(&mut client, (topic, 0), HANG).await.1;
        }
        assert!(delay < TIMEOUT * 5 / 2, "{cached}: {delay:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn slow_validator_with_sporadic_failures_never_opens_the_circuit_breaker() {
    for count in [1, 50] {
        let (_broker, mut client, topics) = with_topics(count).await;
        for topic in topics.iter().cycle().take(50) {
            for (value, code, seconds) in [
                ("accept 9000", E::NONE, 9),
                ("fail 1000", E::NOT_ENOUGH_REPLICAS, 1),
                ("reject 9000", E::INVALID_RECORD, 9),
            ] {
                assert_eq!(timed(&mut client, (topic, 0), value).await, (code, seconds * SECOND));
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn failing_validation_of_one_topic_costs_a_slowly_validated_topic_no_batch() {
    for acks in [0, -1] {
        for failure in [HANG, "fail 5000", "fail 900", "fail 0"] {
            let (broker, mut client, _) = with_topics(1).await;
            let request =
                |to, value| ProduceRequest { acks, timeout_ms: 30_000, ..plain(to, &[value]) };
            for _ in 0..70 {
                client.queue(&request(FIRST, "accept 1000"), 12);
                client.queue(&request(("t0", 0), failure), 12);
                // With `acks=0`, the rejection closes the connection.
                match client.receive::<ProduceRequest>(12).await {
                    Some(_) => assert!(client.receive::<ProduceRequest>(12).await.is_some()),
                    None => client = Client::of(&broker.server()),
                }
            }
            assert_eq!(stored(&broker, FIRST).await.len(), 70, "acks={acks}, {failure}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn healthy_topic_recovers_in_order_while_validation_hangs_for_others() {
    let (broker, mut client, topics) = with_topics(2).await;
    for topic in topics.iter().cycle().take(4) {
        timed(&mut client, (topic, 0), HANG).await;
    }
    let mut other = Client::of(&broker.server());
    assert_eq!(timed(&mut other, OTHER, "accept 1000").await, (E::NONE, SECOND));

    // The first batch becomes the probe, and the second must not overtake it.
    let writer = Writer { id: 7, epoch: 0, sequence: 0 };
    let values = ["accept 1000", "accept 0"];
    assert_eq!(pipeline(&mut client, writer, None, 12, &values).await, [E::NOT_ENOUGH_REPLICAS; 2]);
    sleep(2 * SECOND).await;
    let early =
        pipeline(&mut client, Writer { sequence: 1, ..writer }, None, 12, &values[1..]).await;
    assert_eq!(early, [E::NOT_LEADER_OR_FOLLOWER]);
    assert_eq!(pipeline(&mut client, writer, None, 12, &values).await, [E::NONE; 2]);
    assert_eq!(stored(&broker, FIRST).await, values);

    for topic in topics.iter().cycle().take(100) {
        assert_eq!(timed(&mut client, (topic, 0), HANG).await, REJECTED_IMMEDIATELY);
        assert_eq!(timed(&mut client, FIRST, "accept 1000").await, (E::NONE, SECOND));
    }
    assert!(retry(&mut client, "orders", "accept 9000").await <= 5);
}

#[tokio::test(start_paused = true)]
async fn slow_validator_error_opens_breaker_for_a_connected_client_only_with_acks_0() {
    for acks in [0, 1, -1] {
        for (failure, opens) in [
            ("fail 2000", false),
            ("fail 3000", acks == 0),
            ("panic 9900", acks == 0),
            (HANG, true),
        ] {
            let (broker, mut client, _) = with_topics(0).await;
            client.queue(
                &ProduceRequest { acks, timeout_ms: 30_000, ..plain(FIRST, &[failure]) },
                12,
            );
            client.receive::<ProduceRequest>(12).await;
            let is_open = broker.status().validator_hangs.contains("orders");
            assert_eq!(is_open, opens, "acks={acks}, {failure}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn one_producers_failing_record_does_not_affect_other_producers() {
    let (broker, mut failing, _) = with_limits(0, Limits::default()).await;
    let mut healthy = Client::of(&broker.server());
    for _ in 0..30 {
        assert_eq!(timed(&mut failing, FIRST, "fail 3000").await.0, E::NOT_ENOUGH_REPLICAS);
        assert_eq!(timed(&mut healthy, FIRST, "accept 0").await, (E::NONE, Duration::ZERO));
        assert_eq!(timed(&mut healthy, FIRST, "accept 1000").await, (E::NONE, SECOND));
    }
}

#[tokio::test(start_paused = true)]
async fn slow_validator_error_opens_the_breaker_if_the_client_has_disconnected() {
    let (broker, mut client, _) = with_topics(0).await;
    lines();
    timed(&mut client, FIRST, "fail 3000").await;
    assert_logged(&["WARN validator failed slowly topic=\"orders\"…"]);
    assert!(broker.status().validator_hangs.is_empty());

    tokio::time::timeout(SECOND, timed(&mut client, FIRST, "fail 3000")).await.unwrap_err();
    drop(client);
    sleep(3 * SECOND).await;
    assert!(broker.status().validator_hangs.contains("orders"));
    assert_logged(&[
        r#"WARN validator failed slowly; rejecting batches for this topic until it recovers topic="orders" took=3s"#,
    ]);
}

#[tokio::test(start_paused = true)]
async fn a_slowly_failing_probe_prolongs_only_a_breaker_that_a_slow_failure_opened() {
    for (cause, stays_open) in [(HANG, false), ("fail 3000", true)] {
        let (broker, mut client, _) = with_topics(0).await;
        client.queue(&ProduceRequest { acks: 0, timeout_ms: 30_000, ..plain(FIRST, &[cause]) }, 12);
        client.receive::<ProduceRequest>(12).await;

        let mut client = Client::of(&broker.server());
        assert!(timed(&mut client, FIRST, "fail 3000").await.1.is_zero());
        sleep(4 * SECOND).await;
        timed(&mut client, FIRST, "accept 0").await;
        assert_eq!(broker.status().validator_hangs.contains("orders"), stays_open, "{cause}");
    }
}
