//! The flags that all durable brokers have.

use std::path::PathBuf;
use std::time::Duration;

use examples::address::HostPort;
use examples::settings::{Errors, Settings, pair};

// A doc comment would replace the description of the program in its help.
#[expect(missing_docs, missing_debug_implementations, reason = "a setting may be secret")]
#[derive(clap::Args)]
#[group(id = "host")]
pub struct Args {
    /// A server.properties of Kafka. Variables and flags win over it.
    #[arg(value_name = "PROPERTIES")]
    properties: Option<PathBuf>,
    /// Also read settings from KAFKA_* variables and CLUSTER_ID, as Kafka's container image does.
    #[arg(long)]
    from_env: bool,
    /// A setting of Kafka's server.properties, such as num.partitions=3. May be given again.
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
    /// The only address to listen on [default: the setting `listeners`, or 127.0.0.1:9092].
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) listen: Option<String>,
    /// The address that clients are told, if it is another one.
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) advertise: Option<String>,
    /// Creates this user for SCRAM, unless the store has it.
    #[arg(long, value_name = "NAME", requires = "first_password_file")]
    pub(crate) first_user: Option<String>,
    /// The file with the password of --first-user.
    #[arg(long, value_name = "FILE", requires = "first_user")]
    pub(crate) first_password_file: Option<PathBuf>,
    /// Serves /metrics, /health and /ready on this address.
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) http: Option<String>,
    /// The --http of a second process on this store, as http://HOST:PORT. One of the two serves, and
    /// the other takes over when that ends.
    #[arg(long, value_name = "URL", requires = "http", value_parser = of_url)]
    pub(crate) standby: Option<HostPort>,
    /// How long the broker answers without reaching its store, and so how long a start after a crash
    /// waits. 0 turns the lease off.
    #[arg(long, value_name = "MS", default_value_t = 5000)]
    lease_ms: u64,
    /// Gives up damaged and missing blocks, and logs each. One start with this is enough.
    #[arg(long)]
    pub(crate) skip_damaged: bool,
    /// Says that the store has been restored from a backup. When this process first serves, it has
    /// aborted the open transactions and fenced all transactional producers.
    /// If the store is empty, the process exits with an error.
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

fn of_url(url: &str) -> Result<HostPort, &'static str> {
    let address = url.strip_prefix("http://").map(|rest| rest.trim_end_matches('/'));
    let address = address.filter(|it| !it.contains(['/', '@'])).and_then(|it| it.parse().ok());
    address.ok_or("write http://HOST:PORT")
}
