//! A Kafka proxy. It rewrites the broker addresses in every response, so clients connect only to
//! the proxy.
//!
//! ```text
//! kafka-wire proxy --listen 127.0.0.1:9000 --upstream 127.0.0.1:9092 --log
//! ```
//!
//! `cluster.rs` runs one listener per broker. `connection.rs` forwards frames in both directions,
//! and `raw_tokens.rs` detects raw SASL tokens among them. `apis.rs` has their schemas. `rewrite.rs`
//! rejects and rewrites messages, and `topics.rs` renames topics. `verify.rs` round-trips the
//! messages, and `request_log.rs` prints them.

use std::fmt::Display;
use std::io;
use std::num::{NonZeroU32, NonZeroUsize};
use std::process::ExitCode;
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use clap::{Parser, ValueEnum};
use examples_support::address::HostPort;
use examples_support::service::{Log, Signals, trace_to_stderr};
use examples_support::{escape, program};
use kafka_wire::explain::Catalogue;
use kafka_wire::server::Limits;
use kafka_wire::{ApiKey, ErrorCode};
use kafka_wire_tools::schemas::{HINT, SchemaDirs};
use tokio::net::TcpListener;

use apis::Apis;
use cluster::{Cluster, Upstream};
use request_log::RequestLog;
use rewrite::Rules;
use topics::Topics;
use verify::Verified;

mod apis;
mod cluster;
mod connection;
mod raw_tokens;
mod request_log;
mod rewrite;
mod topics;
mod verify;

/// The proxy's result type. An error closes the connection or, during startup, ends the process.
type Result<T, E = Box<dyn std::error::Error + Send + Sync>> = std::result::Result<T, E>;

/// Non-blocking writer for standard error. It also receives the library's warnings.
static ERRORS: LazyLock<Log> = LazyLock::new(|| trace_to_stderr(tracing::Level::WARN));

const MORE_HELP: &str = "\
Examples:
  kafka-wire proxy --listen 127.0.0.1:9000 --upstream 127.0.0.1:9092 --log
  kafka-wire proxy --listen 0.0.0.0:9000 --advertise proxy.example --upstream kafka:9092 \\
      --no-controllers --refuse DeleteTopics=POLICY_VIOLATION --rename-topic orders=eu.orders

Controllers:
  A DescribeQuorum response lists the controllers, and the proxy then opens listeners for them too.
  `quorum` relies on this; --no-controllers disables it.

Renaming:
  The cluster's own topic A is omitted from responses, and requests for B fail as an unknown topic.
  A subscription pattern that the broker evaluates is rejected if it matches A or B. Renaming does
  not apply to prefixed ACLs, records, config values or error messages. A client that knows the id
  of a hidden topic can still use it.

Limits:
  No TLS; SASL passes through. A frame is limited to 100 MiB and must arrive at 16 KiB/s or faster,
  with one minute of slack. A connection has at most 16 requests in flight. A half-closed connection
  is dropped after 30 seconds without a response. While 1 MiB of log output is unread, further lines
  are dropped and counted. Addresses in config values are not rewritten.

Exit status: 0 after a signal; 1 if --verify found a difference; 2 usage error, invalid schema,
the proxy cannot listen, or its output cannot be written.";

/// Proxies a Kafka cluster. Broker addresses are rewritten in every response, so that clients reach
/// every broker through the proxy.
///
/// Clients bootstrap from --listen. When a response first mentions the broker with node id N, the
/// proxy opens a listener for it on the --listen port plus 1 plus N, or on any free port if that
/// one is in use.
///
/// After Ctrl-C or SIGTERM, the proxy waits up to ten seconds for in-flight requests to complete. A
/// second signal stops it immediately.
#[derive(Debug, Parser)]
#[command(after_help = MORE_HELP)]
pub(crate) struct Args {
    /// The address to listen on. Clients bootstrap from it.
    #[arg(long, value_name = "HOST:PORT")]
    listen: HostPort,
    /// A broker of the cluster, to bootstrap from.
    #[arg(long, value_name = "HOST:PORT")]
    upstream: HostPort,
    /// Host to advertise to clients, if it differs from the --listen host.
    #[arg(long, value_name = "HOST")]
    advertise: Option<String>,
    #[command(flatten)]
    schemas: SchemaDirs,
    /// Also advertise APIs and versions unknown to the proxy, and forward them without decoding.
    #[arg(long)]
    pass_unknown: bool,
    /// Remove controllers from responses, so that clients can neither reach nor discover them.
    #[arg(long)]
    no_controllers: bool,
    /// Decode and re-encode every message and record batch, compare the bytes, and forward the
    /// re-encoded messages. On exit, print counts per API and version, to standard error with
    /// --log json.
    #[arg(long)]
    verify: bool,
    /// Print a line for each request, as text or as JSON in the form of Kafka's request log (KIP-673).
    /// Secrets and records are left out.
    #[arg(long, value_name = "FORM", num_args = 0..=1, default_missing_value = "text")]
    log: Option<LogForm>,
    /// Show SASL tokens, delegation token HMACs, SCRAM salts and keys, and the values of password
    /// and unknown configs, in --log json and in the bytes that --verify prints.
    #[arg(long)]
    show_secrets: bool,
    /// Expose the cluster's topic B to clients as A, in requests and responses. Can be repeated.
    #[arg(long, value_name = "A=B", value_parser = renamed_topic)]
    rename_topic: Vec<(String, String)>,
    /// Reject an API's requests with this error code instead of forwarding them, even inside an
    /// Envelope. Can be repeated.
    #[arg(long, value_name = "API=CODE", value_parser = refused_api)]
    refuse: Vec<(String, ErrorCode)>,
    /// Maximum number of client connections.
    #[arg(long, value_name = "NUMBER", default_value = "10000")]
    max_connections: NonZeroUsize,
    /// Maximum number of client connections per IP address.
    #[arg(long, value_name = "NUMBER", default_value = "1000")]
    max_connections_per_ip: NonZeroUsize,
    /// Memory budget for partially received frames from all clients; clients wait while it is
    /// exhausted. Frames from brokers have a separate budget of the same size.
    #[arg(long, value_name = "BYTES", default_value_t = 256 << 20)]
    queued_max_request_bytes: usize,
    /// Close a connection after this long without traffic in either direction.
    #[arg(long, value_name = "SECONDS", default_value = "600")]
    idle_timeout: NonZeroU32,
}

impl Args {
    fn limits(&self) -> Limits {
        let mut limits = Limits::default();
        limits.max_connections = self.max_connections.get();
        limits.max_connections_per_ip = self.max_connections_per_ip.get();
        limits.queued_max_request_bytes = self.queued_max_request_bytes;
        limits.connections_max_idle = Duration::from_secs(self.idle_timeout.get().into());
        limits
    }
}

/// The format of the request log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum LogForm {
    Text,
    Json,
}

fn renamed_topic(text: &str) -> Result<(String, String), String> {
    match text.split_once('=') {
        Some((a, b)) if !a.is_empty() && !b.is_empty() => Ok((a.to_owned(), b.to_owned())),
        _ => Err("expected A=B, where clients see the cluster's topic B as A".to_owned()),
    }
}

fn refused_api(text: &str) -> Result<(String, ErrorCode), String> {
    let (api, code) = text
        .split_once('=')
        .ok_or("expected API=CODE, such as CreateTopics=44 or CreateTopics=POLICY_VIOLATION")?;
    let named = ErrorCode::ALL.iter().copied().find(|known| known.name() == Some(code));
    match named.or_else(|| code.parse().ok().map(ErrorCode)) {
        Some(error) if error.is_error() => Ok((api.to_owned(), error)),
        _ => Err(format!(
            "{code:?} is not an error code; use a name such as POLICY_VIOLATION or its number"
        )),
    }
}

fn refused_key(apis: &Apis, api: &str) -> Result<ApiKey, String> {
    apis.find(api).ok_or_else(|| {
        format!("--refuse: {api:?} is not an API; use a name such as CreateTopics; {HINT}")
    })
}

/// Serves until a signal, and returns the exit status.
pub(crate) fn run(args: Args) -> ExitCode {
    let catalogue = match args.schemas.load() {
        Ok(catalogue) => catalogue,
        Err(error) => return program::exit_code("proxy", Err::<bool, _>(error)),
    };
    let result = tokio::runtime::Runtime::new().map_err(Into::into).and_then(|runtime| {
        let result = runtime.block_on(serve(args, catalogue));
        // Do not wait for DNS lookups, which cannot be cancelled.
        runtime.shutdown_background();
        result
    });
    let status = result.map(|is_same| u8::from(!is_same)).unwrap_or_else(|error| {
        say(error);
        2
    });
    // There is nowhere to report a failure to write to standard error.
    _ = ERRORS.finish();
    ExitCode::from(status)
}

/// Runs until a signal arrives. Returns `false` if `--verify` found a difference.
async fn serve(args: Args, catalogue: Catalogue) -> Result<bool> {
    let limits = args.limits();
    let topics = Topics::new(args.rename_topic)?;
    let apis = Arc::new(Apis::new(catalogue)?);
    let refused = args.refuse.iter().map(|(api, code)| Ok((refused_key(&apis, api)?, *code)));
    let refused = refused.collect::<Result<_>>()?;
    let mut signals =
        Signals::new().map_err(|error| format!("cannot install signal handlers: {error}"))?;

    let HostPort { host, port } = &args.listen;
    let cannot_listen = |error| format!("cannot listen on {}: {error}", args.listen);
    let listener = TcpListener::bind((host.as_str(), *port)).await.map_err(cannot_listen)?;
    let listen = listener.local_addr().map_err(cannot_listen)?;
    let host = match args.advertise {
        Some(host) => host,
        None if listen.ip().is_unspecified() => {
            return Err(format!(
                "clients cannot connect to {}; add --advertise with a host that they can reach",
                listen.ip()
            )
            .into());
        }
        None => args.listen.host,
    };
    say(format_args!("listens on {listen}, upstream {}", args.upstream));

    let out = Log::new(io::stdout());
    let show_secrets = args.show_secrets;
    let rules = Rules {
        pass_unknown: args.pass_unknown,
        no_controllers: args.no_controllers,
        topics,
        refused,
        verified: args.verify.then(|| Verified::new(Arc::clone(&apis), show_secrets)),
        log: args.log.map(|form| RequestLog {
            apis: Arc::clone(&apis),
            form,
            show_secrets,
            out: out.clone(),
        }),
        apis,
    };
    let cluster = Arc::new(Cluster::new(listen, host, rules, limits));
    cluster.serve(listener, Upstream::new(args.upstream.to_string(), false));

    signals.next().await;
    cluster.stop.cancel();
    cluster.tasks.close();
    tokio::select! {
        () = cluster.tasks.wait() => {}
        () = signals.next() => say("requests are still in flight"),
    }

    let verified = cluster.rules.verified.as_ref();
    if let Some(verified) = verified {
        let is_json = cluster.rules.log.as_ref().is_some_and(|log| log.form == LogForm::Json);
        if is_json { ERRORS.line(verified.report()) } else { out.line(verified.report()) }
    }
    out.finish().map_err(|error| format!("cannot write: standard output: {error}"))?;
    Ok(verified.is_none_or(Verified::is_same))
}

/// Prints a line to standard error without blocking.
fn say(text: impl Display) {
    ERRORS.line(format_args!("proxy: {}", escape::line(&text.to_string())));
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // A panic cannot leave a value half changed, so ignore poisoning.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
