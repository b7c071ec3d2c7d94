//! An in-memory Kafka cluster: a thin command-line wrapper around `kafka-test-cluster`.
//!
//! `kafka-wire broker --listen 127.0.0.1:9092 --nodes 3`
//!
//! All data is lost on exit. Replication and Streams groups are not supported.
//! `docs/broker-reference.md` lists its APIs, and `docs/differences.md` how it differs from Kafka;
//! `broker --help` lists its limits.

use std::process::ExitCode;

use clap::Parser;
use clap::builder::RangedU64ValueParser;
use examples_support::program::exit_code;
use examples_support::service::{Log, Signals, trace_to_stderr, trace_to_stderr_except};
use kafka_test_cluster::internal::BuilderExt;
use kafka_test_cluster::{Builder, Cluster};
use tokio::runtime;
use tracing::{Level, info};

mod harness;
mod limits;
mod listeners;
mod sasl;
mod settings;
#[cfg(feature = "tls")]
mod tls;

const EXAMPLES: &str = "\
Examples:
  kafka-wire broker --listen 127.0.0.1:9092
  kafka-wire broker --nodes 3 --config num.partitions=6 --sasl-scram alice:secret
  kafka-wire broker --listen 127.0.0.1:0 --topic orders:3 --control 127.0.0.1:0 --exit-with-stdin

When it is ready, it prints one line of JSON with bootstrap_servers, control and certificate.

Exit status: 0 after a signal or end of input; 2 usage error or startup failure.";

/// An in-memory Kafka cluster for tests and experiments.
///
/// Supports consumer groups and transactions. All data is lost on exit.
#[derive(Parser)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    #[command(flatten)]
    settings: settings::SettingsArgs,
    /// Number of nodes. They listen on consecutive ports, starting with the given one.
    #[arg(long, value_name = "N", default_value_t = 1)]
    nodes: usize,
    /// Create this topic at startup, with one partition by default. Can be repeated.
    #[arg(long, value_name = "NAME[:PARTITIONS]", value_parser = topic)]
    topic: Vec<(String, usize)>,
    /// Cluster id reported to clients.
    #[arg(long, value_name = "ID")]
    cluster_id: Option<String>,
    /// Print the transcript to standard error: each request with its errors and faults, and why each
    /// connection closed.
    #[arg(long)]
    log: bool,
    /// Log connections, and topic and group changes.
    #[arg(long, short)]
    verbose: bool,
    /// Partition count for new topics if the client does not specify one [default: 1].
    #[arg(
        long,
        value_name = "COUNT",
        value_parser = RangedU64ValueParser::<usize>::new().range(1..=10_000),
    )]
    partitions: Option<usize>,
    /// Do not create a topic when a client requests its metadata.
    #[arg(long)]
    no_auto_create: bool,
    /// Omit an auto-created topic from the Metadata response that creates it, as Kafka does.
    #[arg(long)]
    late_topics: bool,
    /// Maximum size of a partition, regardless of the topic's retention settings. The oldest
    /// records are dropped to stay within it [default: no limit].
    #[arg(long, value_name = "BYTES")]
    retention_bytes: Option<usize>,
    #[command(flatten)]
    sasl: sasl::Sasl,
    #[cfg(feature = "tls")]
    #[command(flatten)]
    tls: tls::Tls,
    #[command(flatten)]
    harness: harness::Harness,
    #[command(flatten)]
    limits: limits::Limits,
}

/// Runs the broker until it receives a signal or, with `--exit-with-stdin`, until standard input
/// closes. The exit code is 2 if startup fails.
pub(crate) fn run(args: Args) -> ExitCode {
    let log = match args.verbose {
        true => trace_to_stderr(Level::DEBUG),
        // Silence the libraries' logs, because scripts parse the address from the first log line.
        false => trace_to_stderr_except(Level::INFO, &["kafka_broker", "kafka_coordinator"]),
    };
    let runtime = runtime::Builder::new_current_thread().enable_io().build();
    let runtime = runtime.map_err(|error| format!("cannot start: {error}"));
    let result = runtime.and_then(|runtime| runtime.block_on(serve(args, &log)));
    // There is nowhere to report a failure to write to standard error.
    let _ = log.finish();
    exit_code("broker", result.map(|()| true))
}

/// Runs the cluster until shutdown. If startup fails, returns a one-line error message.
async fn serve(args: Args, log: &Log) -> Result<(), String> {
    let mut signals =
        Signals::new().map_err(|error| format!("cannot install signal handlers: {error}"))?;
    let cluster = builder(&args, log)?.start().map_err(|error| error.to_string())?;

    #[cfg(feature = "tls")]
    let certificate = args.tls.publish(&cluster)?;
    #[cfg(not(feature = "tls"))]
    let certificate: Option<String> = None;
    info!("listens on {}, advertises {}", cluster.address(1), cluster.bootstrap_servers());
    harness::announce(&cluster, certificate.as_deref());

    tokio::select! {
        () = signals.next() => {}
        () = args.harness.abandoned() => {}
    }
    Ok(())
}

fn builder(args: &Args, log: &Log) -> Result<Builder, String> {
    let mut builder = Cluster::builder().nodes(args.nodes).cleaning_if_set();
    builder = args.limits.apply(args.sasl.apply(builder), args.retention_bytes);
    builder = args.harness.apply(builder);
    #[cfg(feature = "tls")]
    {
        builder = args.tls.apply(builder);
    }

    for (name, partitions) in &args.topic {
        builder = builder.topic(name, *partitions);
    }
    if let Some(id) = &args.cluster_id {
        builder = builder.cluster_id(id);
    }
    if args.log {
        let log = log.clone();
        builder = builder.log(move |line| log.line(line));
    }
    if args.late_topics {
        builder = builder.late_topics();
    }

    #[cfg(feature = "tls")]
    let tls = args.tls.is_on();
    #[cfg(not(feature = "tls"))]
    let tls = false;
    let offered = listeners::Offered { sasl: args.sasl.has_users(), tls };
    args.settings.apply(builder, offered, |mut builder| {
        if let Some(partitions) = args.partitions {
            builder = builder.config("num.partitions", partitions);
        }
        if args.no_auto_create {
            builder = builder.config("auto.create.topics.enable", false);
        }
        builder
    })
}

fn topic(text: &str) -> Result<(String, usize), &'static str> {
    let (name, partitions) = text.split_once(':').unwrap_or((text, "1"));
    Ok((name.into(), partitions.parse().map_err(|_| "expected NAME:PARTITIONS")?))
}
