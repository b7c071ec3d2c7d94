//! What to check, and how to reach the broker.

use std::fmt;
use std::time::Duration;

use kafka_wire::sasl::PasswordMechanism;

/// The broker to check, and the checks to run.
#[derive(Clone)]
#[must_use]
pub struct Options {
    pub(crate) address: String,
    pub(crate) login: Option<(PasswordMechanism, String, String)>,
    pub(crate) only: Vec<String>,
    pub(crate) known: Vec<String>,
    pub(crate) versions: Versions,
    pub(crate) kafka: Option<(u32, u32)>,
    pub(crate) timeout: Duration,
    pub(crate) jobs: usize,
}

/// Selects the API versions in which each check runs. Only versions that both the check and the
/// broker support are considered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Versions {
    /// Runs each check in every supported version.
    All,
    /// Runs each check in the oldest and the newest supported version.
    Ends,
    /// Runs each check in the newest supported version only.
    Newest,
}

impl Options {
    /// Creates options that run all checks in all versions, using the bootstrap broker at
    /// `HOST:PORT`.
    pub fn new(address: &str) -> Self {
        Self {
            address: address.to_owned(),
            login: None,
            only: Vec::new(),
            known: Vec::new(),
            versions: Versions::All,
            kafka: None,
            timeout: Duration::from_secs(20),
            jobs: 16,
        }
    }

    /// Authenticates every connection with these SASL credentials.
    pub fn login(mut self, mechanism: PasswordMechanism, user: &str, password: &str) -> Self {
        self.login = Some((mechanism, user.to_owned(), password.to_owned()));
        self
    }

    /// Runs only the checks whose name contains `pattern`, where `*` is a wildcard. Repeated calls
    /// add to the selection. A full check name selects only that check.
    pub fn only(mut self, pattern: &str) -> Self {
        self.only.push(pattern.to_owned());
        self
    }

    /// Marks checks as expected failures. `list` has one name per line, and `#` starts a comment.
    pub fn known(mut self, list: &str) -> Self {
        let names = list.lines().filter_map(|line| line.split('#').next()).map(str::trim);
        self.known.extend(names.filter(|name| !name.is_empty()).map(str::to_owned));
        self
    }

    /// Sets the versions in which each check runs.
    pub fn versions(mut self, versions: Versions) -> Self {
        self.versions = versions;
        self
    }

    /// Sets the Kafka release, such as 3.9, that the broker is expected to behave like. Rules
    /// introduced in later releases are skipped.
    pub fn kafka(mut self, major: u32, minor: u32) -> Self {
        self.kafka = Some((major, minor));
        self
    }

    /// Sets how long a check waits for a response or state change: 20 seconds by default, and at
    /// most an hour. If a request allows the broker to delay its response, for example through a
    /// rebalance timeout, that delay is added to this timeout.
    pub fn timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout.clamp(Duration::from_millis(1), Duration::from_hours(1));
        self
    }

    /// Sets how many checks run concurrently: 16 by default, and at least 1.
    pub fn jobs(mut self, jobs: usize) -> Self {
        self.jobs = jobs.max(1);
        self
    }
}

// Omits the password.
impl fmt::Debug for Options {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut options = f.debug_struct("Options");
        options.field("address", &self.address).field("only", &self.only).finish_non_exhaustive()
    }
}
