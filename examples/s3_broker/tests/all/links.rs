//! Tests the limit on concurrent uploads, on simulated links.

#[path = "../../src/uploads.rs"]
mod uploads;

use std::cell::Cell;
use std::time::Duration;

use futures_util::{StreamExt, stream};
use tokio::time::{Instant, sleep};

use self::uploads::{PART_BYTES, Uploads, parse_timeout};

/// Two merges and two flushes upload eight parts each.
const CONCURRENT_PARTS: usize = 32;
const TICK: Duration = Duration::from_millis(20);

/// A link whose connections share its bandwidth evenly.
struct Link {
    mbit: f64,
    connection_mbit: f64,
    timeout: Duration,
    connections: Cell<u32>,
}

impl Link {
    fn new(mbit: f64, timeout_seconds: u64) -> Self {
        let timeout = Duration::from_secs(timeout_seconds);
        Self { mbit, connection_mbit: 400.0, timeout, connections: Cell::new(0) }
    }

    async fn put(&self) -> Result<(), ()> {
        self.connections.update(|count| count + 1);
        let began = Instant::now();
        let mut left = PART_BYTES as f64 * 8e-6;
        while left > 0.0 && began.elapsed() < self.timeout {
            sleep(TICK).await;
            let share = self.mbit / f64::from(self.connections.get());
            left -= share.min(self.connection_mbit) * TICK.as_secs_f64();
        }
        self.connections.update(|count| count - 1);
        if left > 0.0 { Err(()) } else { Ok(()) }
    }
}

/// Uploads `parts` parts, and returns how many timed out and how long all took.
async fn upload(parts: usize, put: impl AsyncFn() -> Result<(), ()>) -> (usize, Duration) {
    let began = Instant::now();
    let puts = stream::iter(0..parts).map(|_| put()).buffer_unordered(CONCURRENT_PARTS);
    let results: Vec<_> = puts.collect().await;
    (results.iter().filter(|result| result.is_err()).count(), began.elapsed())
}

#[tokio::test(start_paused = true)]
async fn no_part_times_out_on_a_slow_link() {
    for (mbit, timeout) in [(8.0, 30), (16.0, 30), (40.0, 5), (60.0, 5), (80.0, 5), (400.0, 5)] {
        let link = Link::new(mbit, timeout);
        let uploads = Uploads::new(link.timeout);
        assert_eq!(upload(32, async || link.put().await).await.0, 32, "{mbit} Mbit/s");
        assert_eq!(upload(40, async || uploads.run(PART_BYTES, link.put()).await).await.0, 0);
    }
}

#[tokio::test(start_paused = true)]
async fn limit_rises_on_a_fast_link_and_falls_when_the_link_slows_down() {
    let fast = Link::new(25_000.0, 5);
    let uploads = Uploads::new(fast.timeout);
    let limited = async |link: &Link| uploads.run(PART_BYTES, link.put()).await;
    upload(256, async || limited(&fast).await).await;
    let unlimited = upload(128, async || fast.put().await).await;
    assert_eq!(upload(128, async || limited(&fast).await).await, unlimited);

    let slow = Link::new(80.0, 5);
    upload(64, async || limited(&slow).await).await;
    assert_eq!(upload(40, async || limited(&slow).await).await.0, 0);
}

#[tokio::test(start_paused = true)]
async fn limit_rises_on_a_fast_link_with_slow_connections() {
    for connection_mbit in [40.0, 64.0] {
        let link = Link { connection_mbit, ..Link::new(25_000.0, 5) };
        let uploads = Uploads::new(link.timeout);
        let limited = async || uploads.run(PART_BYTES, link.put()).await;

        // After 72 parts, the eight parts of a table are uploaded at once.
        upload(72, limited).await;
        let table = upload(8, async || link.put().await).await;
        assert_eq!(upload(8, limited).await, table, "{connection_mbit} Mbit/s");

        upload(1024, limited).await;
        let unlimited = upload(64, async || link.put().await).await;
        assert_eq!(upload(64, limited).await, unlimited, "{connection_mbit} Mbit/s");
    }
}

#[test]
fn timeouts_have_the_values_that_object_store_gives_them() {
    let cases = [
        ("5s", 5_000),
        (" 60 seconds\n", 60_000),
        ("500msec", 500),
        ("2000µs", 2),
        ("1.5m", 90_000),
        ("2 mins", 120_000),
        ("1m30s", 90_000),
        ("30s 1m", 90_000),
        ("1.5h 30m", 7_200_000),
        ("1 0s", 10_000),
    ];
    for (text, millis) in cases {
        assert_eq!(parse_timeout(text), Some(Duration::from_millis(millis)), "{text}");
    }
    assert_eq!(parse_timeout("1d"), None);
    assert_eq!(parse_timeout("1M"), None);
}
