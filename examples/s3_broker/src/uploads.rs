//! Limits the number of concurrent table uploads to what the link can complete in time.
//!
//! SlateDB uploads up to eight parts of each table at once. On a slow link, they would share the
//! bandwidth until all of them time out. A fixed limit would slow down a fast link instead, so the
//! limit adapts, like TCP's congestion window.

use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::Duration;

use jiff::fmt::friendly::SpanParser;
use tokio::sync::Semaphore;
use tokio::time::Instant;

/// The size of SlateDB's largest table upload, which is one part of a multipart upload.
pub const PART_BYTES: usize = 10 << 20;

/// The number of moderately fast uploads after which a higher limit is tried.
const PROBE_INTERVAL: usize = 8;

#[derive(Debug)]
pub struct Uploads {
    request_timeout: Duration,
    permits: Semaphore,
    /// The number of permits, including those in use. At least 1.
    limit: AtomicUsize,
    /// Counts the moderately fast uploads.
    moderate: AtomicUsize,
}

impl Uploads {
    pub fn new(request_timeout: Duration) -> Self {
        Self {
            request_timeout,
            permits: Semaphore::new(1),
            limit: AtomicUsize::new(1),
            moderate: AtomicUsize::new(0),
        }
    }

    /// Waits for a permit, and then runs `upload`, whose timeout must start when it is first polled.
    pub async fn run<T, E>(
        &self,
        bytes: usize,
        upload: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        let permit = self.permits.acquire().await.expect("the semaphore is never closed");
        let began = Instant::now();
        let result = upload.await;
        let used = began.elapsed().div_duration_f64(self.request_timeout);

        // A limit that has not been reached is untested, so it does not grow.
        let is_reached = self.permits.available_permits() == 0;
        if result.is_ok()
            && is_reached
            && self.should_raise(used * PART_BYTES as f64 / bytes as f64)
        {
            self.limit.fetch_add(1, SeqCst);
            self.permits.add_permits(1);
        } else if used > 0.5 && self.lower_limit() {
            permit.forget();
        }
        result
    }

    /// `used` is the share of the timeout that a whole part takes.
    fn should_raise(&self, used: f64) -> bool {
        // If every upload raises the limit, it doubles, and so does the time of an upload.
        if used < 0.25 {
            return true;
        }
        // Either the link or each connection is slow, so probe with one more upload. On a
        // slow link it at most doubles the time, so it finishes, and lowers the limit again.
        used < 0.45 && (self.moderate.fetch_add(1, SeqCst) + 1).is_multiple_of(PROBE_INTERVAL)
    }

    fn lower_limit(&self) -> bool {
        self.limit.try_update(SeqCst, SeqCst, |limit| (limit > 1).then(|| limit - 1)).is_ok()
    }
}

/// Parses a timeout that `object_store` accepts. Unlike jiff, `object_store` ignores whitespace and
/// adds up terms in any order. Returns `None` for a timeout in days or longer units, which no upload
/// reaches.
pub fn parse_timeout(text: &str) -> Option<Duration> {
    let text: String = text.split_whitespace().collect();
    let terms = text.as_bytes().chunk_by(|a, b| !(a.is_ascii_alphabetic() && b.is_ascii_digit()));
    terms.map(|term| SpanParser::new().parse_unsigned_duration(term).ok()).sum()
}
