//! The command-line flags shared by all durable brokers.

use std::path::PathBuf;
use std::time::Duration;

use examples_support::address::HostPort;
use examples_support::settings::{Errors, Settings, pair};

// A doc comment here would replace the binary's description in `--help`.
#[expect(missing_docs, missing_debug_implementations, reason = "a setting may be secret")]
#[derive(clap::Args)]
#[group(id = "host")]
pub struct Args {
    /// A Kafka server.properties file. Environment variables and flags override it.
    #[arg(value_name = "PROPERTIES")]
    properties: Option<PathBuf>,
    /// Also read the KAFKA_* and CLUSTER_ID environment variables, as Kafka's container image does.
    #[arg(long)]
    from_env: bool,
    /// Set a server.properties setting, such as num.partitions=3. Can be repeated.
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
    /// Listen only on this address [default: the `listeners` setting, or 127.0.0.1:9092].
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) listen: Option<String>,
    /// The address to advertise to clients, if it differs from the listen address.
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) advertise: Option<String>,
    /// Create this user, with SCRAM-SHA-256 and SCRAM-SHA-512 credentials, if the store has never
    /// had a user.
    #[arg(long, value_name = "NAME", requires = "first_password_file")]
    pub(crate) first_user: Option<String>,
    /// The file that contains the password for --first-user.
    #[arg(long, value_name = "FILE", requires = "first_user")]
    pub(crate) first_password_file: Option<PathBuf>,
    /// Recover from a lockout: set the password of --first-user from its file, and create the user
    /// if it does not exist. Use this for one startup only.
    #[arg(long, requires = "first_user")]
    pub(crate) reset_first_user: bool,
    /// Serve /metrics, /health and /ready on this address.
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) http: Option<String>,
    /// The --http address of a second process on the same store, as http://HOST:PORT. One process
    /// is active, and the other takes over if it stops.
    #[arg(long, value_name = "URL", requires = "http", value_parser = parse_standby_url)]
    pub(crate) standby: Option<HostPort>,
    /// How long the broker keeps serving when the store is unreachable. After a crash, startup
    /// waits for the same period. 0 disables the lease.
    #[arg(long, value_name = "MS", default_value_t = 5000)]
    lease_ms: u64,
    /// Skip corrupt and missing blocks, and log each one. Needed for one startup only.
    #[arg(long)]
    pub(crate) skip_damaged: bool,
    /// Use after a restore that the broker cannot detect, such as a disk snapshot. Before it first
    /// serves clients, the broker aborts open transactions, fences all transactional producers and
    /// makes group members rejoin. If the store is empty, the process exits with an error.
    #[arg(long)]
    pub(crate) restored: bool,
}

impl Args {
    pub(crate) fn lease(&self) -> Duration {
        Duration::from_millis(self.lease_ms)
    }

    pub(crate) fn cluster_id(&self) -> Option<String> {
        let id = std::env::var_os("CLUSTER_ID").filter(|_| self.from_env)?;
        Some(id.to_string_lossy().trim().to_owned()).filter(|id| !id.is_empty())
    }

    pub(crate) fn read_settings(&self, errors: &mut Errors) -> Result<Settings, String> {
        // Parsed here because clap's error would quote the argument, which may be a password.
        let flags = self.set.iter().map(|text| pair(text).map_err(|_| "--set takes KEY=VALUE"));
        let flags = Vec::from_iter(flags.filter_map(|flag| errors.check(flag)));
        Settings::read(self.properties.as_deref(), self.from_env, &flags, errors)
    }
}

fn parse_standby_url(url: &str) -> Result<HostPort, &'static str> {
    let address = url.strip_prefix("http://").map(|rest| rest.trim_end_matches('/'));
    let address = address
        .filter(|address| !address.contains(['/', '@']))
        .and_then(|address| address.parse().ok());
    address.ok_or("invalid URL; write http://HOST:PORT")
}
