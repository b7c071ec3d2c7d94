//! The application entry point: logging, signal handling and the exit code.

use std::fmt::{self, Display};
use std::process::ExitCode;

use examples_support::program::exit_code;
use examples_support::service::{Signals, trace_as_asked};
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

/// A broker application with custom settings or SASL mechanisms. If you need neither, use
/// [`run`](crate::run).
#[must_use]
pub struct Program {
    name: String,
    pub(crate) declared: Declared,
}

impl Program {
    /// Creates an application. `name` appears in the log and in fatal error messages.
    pub fn new(name: &str) -> Self {
        Self { name: name.into(), declared: Declared::default() }
    }

    /// Declares a custom setting, which you read with [`Settings::get`]. Operators set it like any
    /// Kafka setting: in `server.properties`, with `--set`, or in an environment variable, such as
    /// `KAFKA_ACME_LIMIT` for `acme.limit`.
    ///
    /// If `check` rejects the value, the process fails to start, even as a standby. To make a
    /// setting required, give it a `default` that `check` rejects.
    ///
    /// A setting with a custom prefix can hold a secret, because the log and DescribeConfigs show
    /// only its name. Do not include the value in the error from `check`. You can also declare a
    /// Kafka setting that the broker does not implement, such as
    /// `sasl.oauthbearer.jwks.endpoint.url`. DescribeConfigs then reports it as Kafka does.
    pub fn with_setting<T, E: Display>(
        mut self,
        name: &str,
        default: &str,
        check: impl Fn(&str) -> Result<T, E> + 'static,
    ) -> Self {
        self.declared.add_setting(name, default, check);
        self
    }

    /// Registers a custom SASL mechanism, such as `OAUTHBEARER`. A listener offers the mechanism
    /// only if the listener's `sasl.enabled.mechanisms` includes `name`. A custom mechanism
    /// replaces any built-in mechanism with the same name. `connections.max.reauth.ms` also applies
    /// to sessions that use a custom mechanism.
    ///
    /// `make` builds the mechanism, and is called once at startup.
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
        info!(version = VERSION, "starting {} on kafka-broker", self.name);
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
            None => process.run_alone(&open).await,
            Some(other) => {
                let election =
                    Election::new(args.lease(), async || http::fetch_report(other).await);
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

/// Raises the soft limit on open files to the hard limit, as Java and Go do. The soft limit is
/// usually 1,024, and each connection needs a file descriptor.
#[cfg(unix)]
fn raise_file_limit() {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

    let limit = getrlimit(Resource::Nofile);
    if let Err(error) = setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, ..limit }) {
        info!(%error, files = limit.current, "cannot raise the open file limit");
    }
}
