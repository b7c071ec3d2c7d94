//! Inspects a KRaft quorum, follows its metadata log, and triggers leader elections.
//!
//! ```text
//! kafka-wire quorum --bootstrap 127.0.0.1:9092 describe
//! kafka-wire quorum --bootstrap 127.0.0.1:9092 watch
//! kafka-wire quorum --bootstrap 127.0.0.1:9092 end-epoch
//! ```
//!
//! `describe.rs`, `watch.rs` and `end_epoch.rs` implement the commands. `node.rs` connects to a
//! node and queries the quorum state, and `listener.rs` diagnoses rejected connections. `log.rs`
//! fetches the metadata log, and `record.rs` prints its records.

use std::fmt::Display;
use std::io::{self, Write as _};
use std::process::ExitCode;
use std::time::Duration;

use clap::{Parser, Subcommand};
use examples_support::address::HostPort;
use examples_support::escape;
use examples_support::program::{complain, written};

use end_epoch::EndEpoch;
use watch::Watch;

mod describe;
mod end_epoch;
mod listener;
mod log;
mod node;
mod record;
mod watch;

/// A `Result` whose default error type is a one-line message.
type Result<T, E = String> = std::result::Result<T, E>;

const MORE_HELP: &str = "\
Examples:
  kafka-wire quorum --bootstrap localhost:9092 describe
  kafka-wire quorum --bootstrap localhost:9092 --json watch --until-now
  kafka-wire quorum --bootstrap localhost:9093 end-epoch

Limits:
  TLS and SASL are not supported. watch and end-epoch connect to the controllers, and require Kafka
  3.9 or later to discover them. end-epoch rejects an epoch above the current one.

Exit status: 0 success; 1 the quorum returned an error or elected no leader; 2 usage error, or no
node is reachable.";

/// Inspects a KRaft quorum, follows its metadata log, and triggers leader elections.
#[derive(Debug, Parser)]
#[command(after_help = MORE_HELP)]
pub struct Args {
    #[command(flatten)]
    common: Common,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Args)]
struct Common {
    /// Comma-separated list of bootstrap brokers or controllers.
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',', required = true)]
    bootstrap: Vec<HostPort>,
    /// Timeout for connecting and for each response.
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = seconds, global = true)]
    timeout: Duration,
    /// Print JSON instead of text.
    #[arg(long, global = true)]
    json: bool,
    /// Show SCRAM salts and keys, the values of password and unknown configs, and undecodable
    /// records that may contain them. They are hidden by default.
    #[arg(long, global = true)]
    show_secrets: bool,
}

impl Common {
    /// The bootstrap nodes as `HOST:PORT`.
    fn addresses(&self) -> impl Iterator<Item = String> {
        self.bootstrap.iter().map(HostPort::to_string)
    }
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Show the leader, its epoch, and how far each voter and observer has replicated the log.
    Describe,
    /// Follow the metadata log as an observer and print each committed record.
    Watch(Watch),
    /// Ask the voters to end the leader's epoch and elect a leader.
    ///
    /// Sends EndQuorumEpoch concurrently to every voter except the leader. Each request lists its
    /// recipient as the first preferred candidate, so that voter starts an election immediately.
    /// This command cannot choose the winner: the current leader may be re-elected in a new epoch.
    EndEpoch(EndEpoch),
}

/// Maximum timeout. It is small enough that adding it to the current time cannot overflow.
const LONGEST: Duration = Duration::from_secs(365 * 24 * 60 * 60);

fn seconds(text: &str) -> Result<Duration> {
    let seconds =
        text.parse().map_err(|_| "expected a number of seconds, such as 2.5".to_owned())?;
    match Duration::try_from_secs_f64(seconds) {
        Ok(duration) if !duration.is_zero() && duration <= LONGEST => Ok(duration),
        _ => Err("expected a number of seconds above 0, at most a year".to_owned()),
    }
}

/// Prints lines to standard output and flushes.
fn print(lines: impl Display) -> Result<(), Failure> {
    write_line(&escape::lines(&lines.to_string()))
}

/// Prints one line of JSON to standard output and flushes.
fn print_json(value: &serde_json::Value) -> Result<(), Failure> {
    write_line(&escape::json(&value.to_string()))
}

fn write_line(line: &str) -> Result<(), Failure> {
    let mut out = io::stdout();
    writeln!(out, "{line}").and_then(|()| out.flush()).map_err(Failure::Output)
}

/// Prints a line on standard error.
fn say(text: impl Display) {
    complain(&format!("quorum: {}", escape::line(&text.to_string())));
}

/// A fatal error. The variant determines the exit status.
#[derive(Debug)]
enum Failure {
    /// The output cannot be written; exit status 2. A broken pipe counts as success.
    Output(io::Error),
    /// The quorum responded, but the operation failed; exit status 1.
    Quorum(String),
    /// A usage error, or no node is reachable; exit status 2.
    Usage(String),
}

impl From<String> for Failure {
    fn from(text: String) -> Self {
        Self::Usage(text)
    }
}

impl Failure {
    fn text(self) -> String {
        match self {
            Self::Output(error) => error.to_string(),
            Self::Quorum(text) | Self::Usage(text) => text,
        }
    }
}

/// Runs the command, and returns the exit status.
pub fn run(args: Args) -> ExitCode {
    let command = async {
        match &args.command {
            Command::Describe => describe::run(&args.common).await,
            Command::Watch(watch) => watch::run(&args.common, watch).await,
            Command::EndEpoch(end_epoch) => end_epoch::run(&args.common, end_epoch).await,
        }
    };
    let result = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime.block_on(command),
        Err(error) => Err(Failure::Usage(format!("cannot start: {error}"))),
    };
    let (text, status) = match result {
        Ok(()) => return ExitCode::SUCCESS,
        Err(Failure::Output(error)) => match written(Err(error)) {
            Ok(()) => return ExitCode::SUCCESS,
            Err(error) => (format!("cannot write: {error}"), 2),
        },
        Err(Failure::Quorum(text)) => (text, 1),
        Err(Failure::Usage(text)) => (text, 2),
    };
    say(text);
    ExitCode::from(status)
}
