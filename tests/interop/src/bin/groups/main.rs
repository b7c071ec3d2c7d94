//! Differential test: replays histories recorded from Kafka's group coordinator, and compares every
//! response and record.
//!
//! Reads one history a line, as `checks/group_histories.py` writes them. Prints each difference that
//! is not listed in `compare.rs`, `departures.rs`, `divergence.rs` or `migration.rs`, then the
//! counts. The exit code is 1 if there was such a difference.
//!
//! With the argument `patterns`, it is our side of the check of that name instead.

use std::collections::BTreeMap;
use std::io::{BufRead, stdin};
use std::process::ExitCode;

// `cargo test` builds no other program of this package, so Cargo would report these as unused.
#[cfg(test)]
use {kafka_check as _, kafka_test_cluster as _};

#[cfg(test)]
mod allocations;
mod compare;
#[cfg(test)]
#[path = "../../../../support/counting.rs"]
mod counting;
mod departures;
mod divergence;
mod follow;
mod history;
mod migration;
mod patterns;
mod restart;

/// How often each thing happened.
type Counts = BTreeMap<&'static str, usize>;

/// Restarting after every step costs the square of a history's length, so most histories skip it.
const RESTART_EVERY: usize = 25;

fn main() -> ExitCode {
    if std::env::args().nth(1).is_some_and(|argument| argument == "patterns") {
        patterns::serve();
        return ExitCode::SUCCESS;
    }

    let (mut counts, mut failed) = (Counts::new(), false);
    for (number, line) in stdin().lock().lines().enumerate() {
        let line = line.expect("reads standard input");
        if let Err(difference) = history::play(&line, number % RESTART_EVERY == 0, &mut counts) {
            println!("{difference}");
            failed = true;
        }
    }
    for (what, count) in counts {
        println!("{count} {what}");
    }
    ExitCode::from(u8::from(failed))
}

#[test]
fn replayed_group_histories_match_kafka_and_survive_restarts() {
    let mut counts = Counts::new();
    for line in include_str!("../../../../data/groups.jsonl").lines() {
        history::play(line, true, &mut counts).unwrap_or_else(|difference| panic!("{difference}"));
    }
    assert!(counts["steps"] > 500, "{counts:?}");
    assert!(counts["upgrades"] > 5 && counts["downgrades"] > 5, "{counts:?}");
    assert_eq!([counts[departures::CLEARED_ID], counts[departures::REPEATED_JOIN]], [16, 1]);
    assert_eq!(counts["steps compared"] + counts[departures::REPEATED_JOIN], counts["steps"]);
}
