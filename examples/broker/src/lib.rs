//! An in-memory broker for Kafka's clients, as an example of how to embed `kafka-wire`.
//!
//! `cargo run -p broker -- --listen 127.0.0.1:9092`
//!
//! `requests.rs` lists the requests, and `api/` answers them. `log.rs`, `topics.rs`, `configs.rs` and
//! `groups.rs` hold the state, and `kafka_wire::server` serves the connections. `limits.rs` bounds what
//! clients can take from each other; `broker --help` lists the limits.
//!
//! It is a single broker that keeps everything in memory and forgets it at exit. It has no
//! transactions, replication or compaction, no TLS, ACLs or quotas, no share or streams groups, and
//! no regular expressions in the new consumer groups. It has one user for PLAIN and one for
//! SCRAM. It answers unsupported requests with an error, or does not advertise the API.

use std::fmt;
use std::net::SocketAddr;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant};

use clap::Parser;
use examples::program::exit_code;
use examples::service::{Signals, trace_to_stderr};
use tokio::net::TcpListener;
use tokio::runtime::Runtime;
use tokio::time::interval;
use tracing::{Level, info};

use crate::broker::{Broker, Settings};

mod api;
mod broker;
mod configs;
mod distinct;
mod groups;
mod limits;
mod log;
mod memory;
mod partition;
mod requests;
mod sasl;
#[cfg(test)]
mod tests;
mod topics;
mod work;

/// An in-memory broker for Kafka's clients.
///
/// Topics have all of Kafka's configs. The broker honors compression.type, max.message.bytes,
/// message.timestamp.type and retention.bytes. It stores the others and returns them in
/// DescribeConfigs, but ignores them.
#[derive(Parser)]
pub struct Args {
    /// The address to listen on; port 0 picks a free port.
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:9092")]
    listen: String,
    /// The address that clients connect to, if it is not the one to listen on.
    #[arg(long, value_name = "HOST:PORT")]
    advertise: Option<String>,
    /// Log each connection.
    #[arg(long, short)]
    verbose: bool,
    #[command(flatten)]
    settings: Settings,
}

/// Leaves out the settings, which contain passwords.
impl fmt::Debug for Args {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Args").field("listen", &self.listen).finish_non_exhaustive()
    }
}

/// Runs the broker until SIGINT or SIGTERM. The exit code is 2 if it cannot start.
#[must_use]
pub fn run(args: Args) -> ExitCode {
    let log = trace_to_stderr(if args.verbose { Level::DEBUG } else { Level::INFO });
    let runtime = Runtime::new().map_err(|error| format!("cannot start: {error}"));
    let result = runtime.and_then(|runtime| runtime.block_on(serve(args)));
    // Standard error is the only place to report its own failure.
    let _ = log.finish();
    exit_code("broker", result.map(|()| true))
}

/// The error is one line.
async fn serve(args: Args) -> Result<(), String> {
    let mut signals =
        Signals::new().map_err(|error| format!("cannot wait for signals: {error}"))?;
    let cannot_listen = |error| format!("cannot listen on {}: {error}", args.listen);
    let listener = TcpListener::bind(&args.listen).await.map_err(cannot_listen)?;
    let address = listener.local_addr().map_err(cannot_listen)?;
    let (host, port) = advertised(args.advertise.as_deref(), address)?;
    info!("listens on {address}, advertises {host}:{port}");
    let broker = Arc::new(Broker::new(args.settings, host.into(), port));
    tokio::spawn(tick(Arc::clone(&broker)));
    requests::server(&broker).serve(listener, signals.next()).await;
    Ok(())
}

/// Removes members that are gone, and ends rebalances that take too long.
async fn tick(broker: Arc<Broker>) {
    let mut ticks = interval(Duration::from_millis(100));
    loop {
        ticks.tick().await;
        broker.groups().tick(Instant::now());
    }
}

/// The host and port that clients connect to.
fn advertised(given: Option<&str>, address: SocketAddr) -> Result<(String, u16), String> {
    let Some(given) = given else {
        let ip = address.ip();
        let host = if ip.is_unspecified() { "localhost".to_owned() } else { ip.to_string() };
        return Ok((host, address.port()));
    };
    // An IPv6 address has brackets here, but not in the protocol.
    if let Ok(address) = given.parse::<SocketAddr>() {
        return Ok((address.ip().to_string(), address.port()));
    }
    let parts = given.rsplit_once(':').filter(|(host, _)| !host.is_empty());
    let parts = parts.and_then(|(host, port)| Some((host.to_owned(), port.parse().ok()?)));
    parts.ok_or_else(|| format!("cannot advertise {given}: write HOST:PORT"))
}
