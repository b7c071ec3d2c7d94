//! Implements `quorum watch`.

use std::time::Duration;

use clap::Args;
use tokio::time::Instant;

use crate::quorum::log::{Fetched, Log, Position};
use crate::quorum::node::{Node, Quorum, find_quorum};
use crate::quorum::record::Entry;
use crate::quorum::{Common, Failure, Result, print, print_json, say};

/// Backoff between leader discovery attempts.
const RETRY: Duration = Duration::from_millis(200);

/// Options of `quorum watch`, which select where in the log to start and stop.
#[derive(Debug, Args)]
pub(crate) struct Watch {
    /// Start at the end of the log. By default, the output starts with the oldest records, which
    /// may come from a snapshot.
    #[arg(long)]
    new: bool,
    /// Stop after printing all records that are committed now.
    #[arg(long, conflicts_with = "new")]
    until_now: bool,
}

/// Prints each record of the metadata log until interrupted.
pub(crate) async fn run(common: &Common, args: &Watch) -> Result<(), Failure> {
    let (mut leader, mut quorum) = leader(common.addresses(), common).await?;
    let now = quorum.state.high_watermark;
    let start = match args.new {
        true => Position { offset: now, epoch: quorum.state.leader_epoch },
        false => Position { offset: 0, epoch: 0 },
    };
    let mut log = Log::new(start, common.show_secrets);
    let print_entry = |entry: &Entry| match common.json {
        true => print_json(&entry.to_json()),
        false => print(entry),
    };
    loop {
        let epoch = quorum.state.leader_epoch;
        let lost = match log.fetch(&mut leader, epoch, &print_entry).await? {
            Fetched::Committed(entries) => {
                entries.iter().try_for_each(print_entry)?;
                None
            }
            Fetched::NotLeader(reason) => Some(reason),
        };
        if args.until_now && log.committed() >= now {
            return Ok(());
        }
        if let Some(reason) = lost {
            say(format_args!("looking for the leader: {reason}"));
            (leader, quorum) = reconnect_to_leader(&quorum, common).await?;
            let state = &quorum.state;
            say(format_args!("node {} leads epoch {}", state.leader_id, state.leader_epoch));
        }
    }
}

/// Discovers the leader through the nodes at `addresses`. Returns a connection to the leader, and
/// the quorum state.
async fn leader(
    addresses: impl Iterator<Item = String>,
    common: &Common,
) -> Result<(Node, Quorum)> {
    let (_, quorum) = find_quorum(addresses, common.timeout).await.map_err(Failure::text)?;
    let leader = quorum.connect(quorum.state.leader_id, common.timeout).await?;
    Ok((leader, quorum))
}

/// Rediscovers the leader through the bootstrap nodes and voters. Retries until the timeout,
/// because an election or a rolling restart may be in progress.
async fn reconnect_to_leader(known: &Quorum, common: &Common) -> Result<(Node, Quorum)> {
    let deadline = Instant::now() + common.timeout;
    let addresses: Vec<String> = common.addresses().chain(known.addresses()).collect();
    let mut first = 0;
    loop {
        tokio::time::sleep(RETRY).await;
        // Rotate the addresses, so that a node that reports a stale leader is tried last next time.
        let (before, after) = addresses.split_at(first);
        first = (first + 1) % addresses.len();
        let in_turn = after.iter().chain(before).cloned();
        match leader(in_turn, common).await {
            Err(error) if Instant::now() >= deadline => return Err(error),
            Err(_) => {}
            found => return found,
        }
    }
}
