//! Conformance tests for store implementations.

use std::fmt::{self, Debug};
use std::time::Duration;

use tokio::time::timeout;

use super::Store;

mod case;
mod pause_points;
mod races;
mod sequences;

use case::{Case, Processes, Violation};

/// A conformance test failure: the violated [`Store`] or [`Log`](crate::Log) rule and the observed
/// behavior.
#[derive(Clone, PartialEq, Eq)]
pub struct BrokenRule {
    rule: &'static str,
    found: String,
}

/// The options of [`check_store_with`].
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct CheckOptions {
    /// The time limit for testing one rule. A timeout counts as a violation. Defaults to one
    /// minute.
    pub timeout: Duration,
    /// How many times each race and cancellation test runs, each time interrupting the call at a
    /// different point. Each round writes up to 6 MB. Defaults to 16.
    pub rounds: u32,
}

impl Default for CheckOptions {
    fn default() -> Self {
        Self { timeout: Duration::from_secs(60), rounds: 16 }
    }
}

/// Runs the conformance tests for [`Store`] and [`Log`](crate::Log), and returns every violated
/// rule. The tokio runtime must have timers enabled.
///
/// `first` and `second` simulate two processes. They must use the same underlying storage and
/// should share as little else as possible. The tests create uniquely named logs and delete them
/// afterwards. They cannot check that writes survive a power failure.
///
/// Use dedicated storage. The tests raise the epoch to 2^62, which would permanently fence every
/// broker on a store that has a single epoch for all logs.
///
/// ```
/// use kafka_broker::{CheckOptions, MemoryStore, check_store_with};
///
/// # #[tokio::main(flavor = "current_thread")]
/// # async fn main() {
/// let store = MemoryStore::new();
/// let broken = check_store_with(&store, &store.clone(), &CheckOptions::default()).await;
/// assert_eq!(broken, []);
/// # }
/// ```
pub async fn check_store_with<S: Store>(
    first: &S,
    second: &S,
    options: &CheckOptions,
) -> Vec<BrokenRule> {
    let processes = Processes::new(first, second);
    let rounds = options.rounds.max(1);
    let mut broken = Vec::new();

    macro_rules! rules {
        ($($test:ident => $rule:literal,)*) => {$(
            let case = Case::new(&processes, rounds);
            let result = within(options.timeout, Box::pin(case.$test())).await;
            let deleted = within(options.timeout, Box::pin(case.delete())).await;
            broken.extend(result.and(deleted).err().map(|Violation(found)| BrokenRule { rule: $rule, found }));
        )*};
    }

    rules! {
        empty => "a new log has the offsets 0..0 and no block",
        reading => "a read returns whole blocks unchanged, starting from the one that has the offset",
        limited => "a read returns at least one block, and stops near max_bytes",
        reopened => "a completed append is visible to the next process that opens the log",
        old_epoch => "a log cannot be opened in a lower epoch than it has seen",
        fenced => "once a log is opened in a higher epoch, an older handle returns Fenced",
        superseded => "once a log is opened again in the same epoch, an older handle cannot append",
        trimming => "`trim` preserves all blocks that end after the trim offset, and the log's end",
        fenced_after_trim => "an older handle cannot append after the log was trimmed",
        misplaced => "an append is rejected unless it starts at the log's end",
        dropped => "a dropped append stores all blocks or none, and cannot land after the next open",
        racing => "an append that races with an open either fails, or is seen by the new handle",
        racing_opens => "if two `open` calls race, the one with the higher epoch wins",
        separate => "a deletion removes one log, and can be repeated",
        large => "appends of 8 MiB are supported",
        replacing => "`replace` changes only the given offsets, and fails on a fenced handle",
        read_during_replacement => "a read during a replacement sees only the old blocks or only the new ones",
        racing_replacement => "a replacement stores all blocks or none, and cannot land after the next open",
        high_epoch => "63-bit epochs are supported",
    }
    broken
}

/// Runs [`check_store_with`] with the default options. The tokio runtime must have timers enabled.
///
/// # Errors
/// Returns the first violated rule. An unexpected store error counts as a violation of the rule
/// being tested.
pub async fn check_store<S: Store>(first: &S, second: &S) -> Result<(), BrokenRule> {
    let broken = check_store_with(first, second, &CheckOptions::default()).await;
    broken.into_iter().next().map_or(Ok(()), Err)
}

async fn within(
    limit: Duration,
    test: impl Future<Output = Result<(), Violation>>,
) -> Result<(), Violation> {
    let timed_out = |_| Err(Violation(format!("the test timed out after {limit:?}")));
    timeout(limit, test).await.unwrap_or_else(timed_out)
}

impl BrokenRule {
    /// The rule, in one sentence.
    #[must_use]
    pub fn rule(&self) -> &str {
        self.rule
    }
}

impl fmt::Display for BrokenRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the store breaks the rule that {}: {}", self.rule, self.found)
    }
}

/// Same as `Display`, so that `unwrap` prints a readable message.
impl Debug for BrokenRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for BrokenRule {}
