//! A program from its first line in the log to its exit code.

use std::fmt::{self, Display};
use std::process::ExitCode;

use examples::program::exit_code;
use examples::service::{Signals, trace_as_asked};
use kafka_broker::Config;
use kafka_broker::kafka_wire::server::AsyncMechanism;
use tokio_util::sync::CancellationToken;
use tracing::{Level, info};

use crate::args::Args;
use crate::declared::{Declared, Settings};
use crate::election::Election;
use crate::opened::Opened;
use crate::process::Process;
use crate::{Failure, VERSION, http};

/// A program with settings or SASL mechanisms of its own. Without them, [`run`](crate::run) is enough.
#[must_use]
pub struct Program {
    name: String,
    pub(crate) declared: Declared,
}

impl Program {
    /// The log and the last error have the program's `name`.
    pub fn new(name: &str) -> Self {
        Self { name: name.into(), declared: Declared::default() }
    }

    /// Declares a setting, which operators give like Kafka's: in `server.properties`, with `--set`, or
    /// for `acme.limit` in the variable `KAFKA_ACME_LIMIT`. Read it with [`Settings::get`].
    ///
    /// If `check` refuses the value, the process does not start, also as a standby. To require a
    /// setting, give it a `default` that `check` refuses.
    ///
    /// Under a prefix of your own, the value may be secret: the log and DescribeConfigs show only the
    /// name. Keep the value out of the error of `check`. You can also declare a setting of Kafka's that
    /// the broker lacks, such as `sasl.oauthbearer.jwks.endpoint.url`, which is then described as in Kafka.
    pub fn with_setting<T, E: Display>(
        mut self,
        name: &str,
        default: &str,
        check: impl Fn(&str) -> Result<T, E> + 'static,
    ) -> Self {
        self.declared.add_setting(name, default, check);
        self
    }

    /// Lets `sasl.enabled.mechanisms` name a mechanism, such as `OAUTHBEARER`. Only the listeners that
    /// name it offer it, and there it replaces a built-in one of that name. `connections.max.reauth.ms`
    /// bounds its sessions too.
    ///
    /// `make` is called once, when the process starts.
    pub fn with_sasl_mechanism<M: AsyncMechanism>(
        mut self,
        name: &str,
        make: impl Fn(&Settings) -> Result<M, Failure> + 'static,
    ) -> Self {
        self.declared.add_mechanism(name, make);
        self
    }

    /// Same as [`run`](crate::run), but `open` also gets the declared settings.
    pub async fn run<O: Into<Opened>>(
        self,
        args: &Args,
        open: impl AsyncFn(Config, &Settings) -> Result<O, Failure>,
    ) -> ExitCode {
        let log = trace_as_asked(Level::INFO);
        info!(version = VERSION, "{} starts on kafka-broker", self.name);
        #[cfg(unix)]
        raise_file_limit();
        let result = self.until_signal(args, open).await;
        let _ = log.finish();
        exit_code(&self.name, result.map(|()| true))
    }

    async fn until_signal<O: Into<Opened>>(
        &self,
        args: &Args,
        open: impl AsyncFn(Config, &Settings) -> Result<O, Failure>,
    ) -> Result<(), Failure> {
        let mut signals = Signals::new()?;
        let stop = CancellationToken::new();
        let on_signal = stop.clone();
        tokio::spawn(async move {
            signals.next().await;
            on_signal.cancel();
        });

        let mut process = Process::new(args, &self.declared, stop).await?;
        if let Some(address) = &args.http {
            http::start(address, process.state.clone()).await?;
        }

        let settings = process.settings.clone();
        let open = async |config| open(config, &settings).await.map(Into::into);
        match &args.standby {
            None => process.own(&open).await,
            Some(other) => {
                let election = Election::new(args.lease(), async || http::ask(other).await);
                process.take_turns(election, &open).await
            }
        }
    }
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Program").field("name", &self.name).finish_non_exhaustive()
    }
}

/// Each connection takes a file, and the usual soft limit is 1,024. Java and Go raise it too.
#[cfg(unix)]
fn raise_file_limit() {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

    let limit = getrlimit(Resource::Nofile);
    if let Err(error) = setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, ..limit }) {
        info!(%error, files = limit.current, "cannot raise the limit of open files");
    }
}
