//! The client for one run of a check. It selects API versions, routes requests and retries.

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use kafka_wire::{ApiKey, ErrorCode, SupportedVersions};
use uuid::Uuid;

use crate::connection::{self, Call, Connection, Exchange};
use crate::field::Field;
use crate::options::Options;
use crate::request::{Request, Route, request};
use crate::stop::{self, Stop, late, skip};
use crate::value::{EMPTY, fields};

/// Errors after which a client looks up the node again and retries.
const TRANSIENT: &[ErrorCode] = &[
    ErrorCode::LEADER_NOT_AVAILABLE,
    ErrorCode::NOT_LEADER_OR_FOLLOWER,
    ErrorCode::OFFSET_NOT_AVAILABLE,
    ErrorCode::NOT_ENOUGH_REPLICAS,
    ErrorCode::NOT_CONTROLLER,
    ErrorCode::COORDINATOR_LOAD_IN_PROGRESS,
    ErrorCode::COORDINATOR_NOT_AVAILABLE,
    ErrorCode::NOT_COORDINATOR,
    ErrorCode::CONCURRENT_TRANSACTIONS,
    ErrorCode::THROTTLING_QUOTA_EXCEEDED,
];

/// Errors that mean the broker's configuration or ACLs do not permit the check.
const FORBIDDEN: &[ErrorCode] = &[
    ErrorCode::TOPIC_AUTHORIZATION_FAILED,
    ErrorCode::GROUP_AUTHORIZATION_FAILED,
    ErrorCode::CLUSTER_AUTHORIZATION_FAILED,
    ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    ErrorCode::TOPIC_DELETION_DISABLED,
    ErrorCode::POLICY_VIOLATION,
    ErrorCode::GROUP_MAX_SIZE_REACHED,
    // Checks stay within these limits if the broker reports them.
    ErrorCode::INVALID_SESSION_TIMEOUT,
    ErrorCode::INVALID_TRANSACTION_TIMEOUT,
];

/// State shared by all checks in a run.
pub(crate) struct Target<'a> {
    pub(crate) options: &'a Options,
    pub(crate) advertised: SupportedVersions,
    pub(crate) interrupted: &'a AtomicBool,
    /// The first broker's settings, loaded lazily.
    pub(crate) settings: OnceLock<HashMap<String, String>>,
    /// Ensures that the producer id warm-up runs only once. The warm-up requests a producer id from
    /// each node before any check starts a producer.
    pub(crate) first_producer_ids: OnceLock<()>,
    addresses: Mutex<HashMap<Route, String>>,
}

impl<'a> Target<'a> {
    pub(crate) fn new(
        options: &'a Options,
        advertised: SupportedVersions,
        interrupted: &'a AtomicBool,
    ) -> Self {
        Self {
            options,
            advertised,
            interrupted,
            settings: OnceLock::new(),
            first_producer_ids: OnceLock::new(),
            addresses: Mutex::default(),
        }
    }

    /// Locks and returns the cache that maps each request destination (`Route`) to a broker
    /// address.
    pub(crate) fn addresses(&self) -> MutexGuard<'_, HashMap<Route, String>> {
        self.addresses.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The kind of resource that a name refers to, which determines how it is cleaned up.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Kind {
    Topic,
    Group,
    Transaction,
}

pub(crate) struct Session<'a> {
    pub(crate) target: &'a Target<'a>,
    api: ApiKey,
    /// The API version under test. Requests to other APIs use the newest supported version.
    pub(crate) version: i16,
    /// The prefix of all generated names. Also used as the client id.
    pub(crate) prefix: String,
    pub(crate) names: RefCell<Vec<(Kind, String)>>,
    pub(crate) exchange: Exchange,
    /// The setup step in progress or, after a failure, the step that failed.
    pub(crate) step: Cell<Option<&'static str>>,
    pub(crate) is_cleaning: Cell<bool>,
    idle: RefCell<HashMap<String, Connection>>,
}

/// A guard that marks a setup step as active until it is dropped.
pub(crate) struct Step<'a> {
    current: &'a Cell<Option<&'static str>>,
    outer: Option<&'static str>,
}

impl Drop for Step<'_> {
    fn drop(&mut self) {
        // A failure leaves the innermost step for the report.
        if !thread::panicking() {
            self.current.set(self.outer);
        }
    }
}

/// An in-flight request on a dedicated connection.
pub(crate) struct Pending {
    pub(crate) connection: Connection,
    call: Call,
}

impl Pending {
    pub(crate) fn finish(mut self) -> Field {
        permitted(self.connection.finish(self.call), None)
    }
}

impl<'a> Session<'a> {
    pub(crate) fn new(target: &'a Target<'a>, api: ApiKey, version: i16) -> Self {
        Self {
            target,
            api,
            version,
            prefix: format!("kafka-check-{:016x}", Uuid::new_v4().as_u64_pair().1),
            names: RefCell::default(),
            exchange: Exchange::default(),
            step: Cell::new(None),
            is_cleaning: Cell::new(false),
            idle: RefCell::default(),
        }
    }

    /// Runs `part` in a separate session. Use this for setup that all checks share. A failure in
    /// `part` does not fail any check.
    pub(crate) fn aside(&self, part: &mut dyn FnMut(&Self)) {
        let prefix = "kafka-check-setup".to_owned();
        let session = Self { prefix, ..Self::new(self.target, ApiKey(-1), 0) };
        // Cleanup continues after an interruption.
        if let Err(Stop::Interrupted) = stop::catch(&mut || part(&session))
            && !self.is_cleaning.get()
        {
            Stop::Interrupted.raise();
        }
    }

    /// Starts a setup step, such as `creating a topic`, which lasts until the returned guard is
    /// dropped. If the check fails during the step, it is reported as blocked rather than as a rule
    /// violation.
    pub(crate) fn step(&self, name: &'static str) -> Step<'_> {
        Step { current: &self.step, outer: self.step.replace(Some(name)) }
    }

    /// Generates a unique name, and registers the resource for cleanup after the check.
    pub(crate) fn name(&self, kind: Kind) -> String {
        self.name_ending(kind, "")
    }

    pub(crate) fn name_ending(&self, kind: Kind, end: &str) -> String {
        let mut names = self.names.borrow_mut();
        let name = format!("{}-{}{end}", self.prefix, names.len());
        names.push((kind, name.clone()));
        name
    }

    /// Sends a request and returns its response, retrying transient errors as any client would.
    pub(crate) fn send(&self, request: Request) -> Field {
        let mut backoff = self.backoff();
        loop {
            let mut response = self.send_once(&request);
            // Kafka can time out waiting for its followers. The deletion is idempotent, so retrying
            // is safe.
            if request.api == ApiKey::DELETE_RECORDS
                && response.value.error_among(&[ErrorCode::REQUEST_TIMED_OUT]).is_some()
            {
                response = self.send_once(&request);
            }
            let Some(code) = response.value.error_among(TRANSIENT) else { return response };

            self.target.addresses().remove(&request.route);
            if !backoff.pause() {
                late(format!("{}: retries timed out; the last error was {code}", response.path));
            }
        }
    }

    pub(crate) fn send_once(&self, request: &Request) -> Field {
        let version = self.version_of(request);
        let address = self.address(&request.route);

        // A failed connection is not returned to the pool.
        let idle = self.idle.borrow_mut().remove(&address);
        let mut connection = idle.unwrap_or_else(|| self.connect(&request.route));
        connection.client_id = Some(self.client_id().to_owned());
        let response = connection.call(request, version);
        self.idle.borrow_mut().insert(address, connection);

        permitted(response, request.provoked)
    }

    /// Sends a request on a new connection without waiting for the response. Use this for a request
    /// that the broker may delay, such as a long poll.
    pub(crate) fn start(&self, request: Request) -> Pending {
        let mut connection = self.connect(&request.route);
        let call = connection.start(&request, self.version_of(&request));
        Pending { connection, call }
    }

    pub(crate) fn connect(&self, route: &Route) -> Connection {
        let address = self.address(route);
        Connection::open(&address, self.target.options, self.client_id(), self.exchange.clone())
    }

    fn client_id(&self) -> &str {
        if self.is_cleaning.get() { "kafka-check-cleanup" } else { &self.prefix }
    }

    /// Retries `part` until its assertions pass, to wait for a change that Kafka applies
    /// asynchronously. Assert only the awaited condition in `part`, because any failed assertion
    /// there is retried until the timeout.
    pub(crate) fn eventually(&self, part: &dyn Fn() -> Field) -> Field {
        let mut backoff = self.backoff();
        let step = self.step.get();
        loop {
            let mut result = None;
            match stop::catch(&mut || result = Some(part())) {
                Ok(()) => return result.expect("the closure should have set the result"),
                Err(Stop::Wrong(..)) if backoff.pause() => self.step.set(step),
                Err(Stop::Wrong(text, location)) => Stop::Late(text, location).raise(),
                Err(stop) => stop.raise(),
            }
        }
    }

    pub(crate) fn supports(&self, api: ApiKey) -> bool {
        !self.target.advertised.get(api).intersect(api.versions()).is_empty()
    }

    /// Selects the API version for `request`. Skips the check if the broker supports no suitable
    /// version.
    pub(crate) fn version_of(&self, request: &Request) -> i16 {
        if self.target.interrupted.load(Ordering::Relaxed) && !self.is_cleaning.get() {
            Stop::Interrupted.raise();
        }

        let usable = self.target.advertised.get(request.api).intersect(request.versions);
        if usable.is_empty() {
            skip(&format!(
                "the broker does not support {} {}",
                connection::name(request.api),
                request.versions
            ));
        }

        let is_under_test = request.api == self.api && !request.is_setup;
        if is_under_test && usable.contains(self.version) { self.version } else { usable.max() }
    }

    /// Fetches Metadata without topics. In version 0, the empty list returns all topics instead.
    pub(crate) fn cluster(&self) -> Field {
        self.send(request!(METADATA { topics: EMPTY }).setup())
    }

    /// Returns a `Route` for each broker in the cluster, for sending a request to that broker.
    pub(crate) fn nodes(&self) -> Vec<Route> {
        let brokers = self.cluster().get("brokers").elements();
        brokers.iter().map(|broker| Route::Address(address_of(broker))).collect()
    }

    /// Sends FindCoordinator for one key and returns that key's result, whether or not the API
    /// version batches keys.
    pub(crate) fn coordinator(&self, key_type: i32, key: &str) -> Field {
        let find = request!(FIND_COORDINATOR { key, key_type, coordinator_keys: [key] });
        let response = self.send(find.since(i16::from(key_type != 0)));
        if response.has("coordinators") { response.one("coordinators") } else { response }
    }

    pub(crate) fn address(&self, route: &Route) -> String {
        if let Some(address) = self.target.addresses().get(route) {
            return address.clone();
        }

        let _step = self.step("finding a node");
        let address = match route {
            Route::Bootstrap => self.target.options.address.clone(),
            Route::Address(address) => address.clone(),
            Route::Group(id) => address_of(&self.coordinator(0, id).ok()),
            Route::Transaction(id) => address_of(&self.coordinator(1, id).ok()),
            // If the metadata lists no controller, any node accepts controller requests.
            Route::Controller => {
                let cluster = self.cluster();
                let found = cluster.get("brokers").filter("node_id", &cluster.int("controller_id"));
                found.first().map_or_else(|| self.address(&Route::Bootstrap), address_of)
            }
            Route::Leader(topic, index) => {
                let topics = [fields! { name: topic }];
                let request = request!(METADATA { topics, allow_auto_topic_creation: false });
                let response = self.send(request.setup());
                let partition =
                    response.one("topics").ok().get("partitions").find("partition_index", index);
                address_of(&response.get("brokers").find("node_id", partition.int("leader_id")))
            }
        };
        self.target.addresses().insert(route.clone(), address.clone());
        address
    }

    pub(crate) fn backoff(&self) -> Backoff {
        let limit = self.target.options.timeout;
        Backoff { limit, deadline: None, pause: Duration::from_millis(5) }
    }
}

/// Retry backoff with a deadline. The timeout starts at the first pause rather than the first
/// attempt, because that attempt may legitimately take longer than the timeout.
pub(crate) struct Backoff {
    limit: Duration,
    deadline: Option<Instant>,
    pause: Duration,
}

impl Backoff {
    /// Sleeps, and returns whether there is time for another attempt.
    pub(crate) fn pause(&mut self) -> bool {
        let deadline = *self.deadline.get_or_insert_with(|| Instant::now() + self.limit);
        thread::sleep(self.pause);
        self.pause = (self.pause * 2).min(Duration::from_millis(250));
        Instant::now() < deadline
    }
}

/// Returns `response`, or skips the check if the broker's ACLs or configuration rejected the
/// request.
fn permitted(response: Field, provoked: Option<ErrorCode>) -> Field {
    match response.value.error_among(FORBIDDEN) {
        Some(code) if Some(code) != provoked => {
            skip(&format!("{} is rejected with {code}", response.path))
        }
        _ => response,
    }
}

pub(crate) fn address_of(node: &Field) -> String {
    let host = node.text("host");
    let port = node.int("port");
    let is_bare_ipv6 = host.contains(':') && !host.starts_with('[');
    if is_bare_ipv6 { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}
