//! PostgreSQL connection pools. Each connection runs one statement at a time.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use deadpool::managed::{Manager, Metrics, Object, Pool, PoolError, RecycleError, RecycleResult};
use deadpool_postgres::ClientWrapper;
use kafka_broker::StoreError;
use tokio::runtime::Handle;
use tokio::time::timeout;
use tokio_postgres::error::{DbError, SqlState};
use tokio_postgres::types::ToSql;
use tokio_postgres::{Row, SimpleQueryMessage};

use crate::servers::Servers;
use crate::{Failure, with_causes};

/// How long to wait for a connection to respond after its statement is cancelled.
const CANCEL_TIMEOUT: Duration = Duration::from_secs(2);

/// A connection pool for a database that contains the broker's tables.
#[derive(Debug, Clone)]
pub struct Database {
    pool: Pool<Source>,
}

/// Creates a pool's connections.
#[derive(Debug, Clone)]
struct Source {
    servers: Arc<Servers>,
    /// A generation counter shared by all pools. Incrementing it invalidates every open connection.
    ///
    /// A firewall or switchover that breaks one connection has probably broken the others, and
    /// trying them would cost one timeout each.
    era: Arc<AtomicU64>,
    /// Additional session settings for this pool.
    options: &'static str,
}

#[derive(Debug)]
struct Connection {
    client: ClientWrapper,
    era: u64,
}

/// A guard for a connection that is running a statement.
struct StatementGuard<'a> {
    source: &'a Source,
    connection: Option<Object<Source>>,
}

impl Database {
    /// Connects to the writable server in `url`, and creates the tables if the database is empty.
    /// If `url` omits the password or TLS settings, they are read from libpq's environment
    /// variables.
    ///
    /// # Errors
    /// Fails if [`check_url`](Self::check_url) fails, no writable server is reachable, or the
    /// database belongs to another application. The database is left unchanged.
    pub async fn connect(url: &str) -> Result<Self, StoreError> {
        let source = Source { servers: Arc::new(servers(url)?), era: Arc::default(), options: "" };
        let database = Self::new(source, 15);

        let created = database.query(include_str!("tables.sql"), &[]).await;
        created.map_err(|error| StoreError::failed(with_causes(&*Failure::from(error))))?;
        Ok(database)
    }

    /// Validates `url` without connecting, so that a standby reports mistakes before a failover.
    ///
    /// # Errors
    /// Fails if `url` or its `sslrootcert` is malformed, or if a `PG*` environment variable selects
    /// a different database or requires an unsupported security feature.
    pub fn check_url(url: &str) -> Result<(), StoreError> {
        servers(url).map(drop)
    }

    /// Creates a separate pool of `size` connections, whose statements do not queue behind this
    /// pool's.
    pub(crate) fn separate(&self, size: usize) -> Self {
        Self::new(self.pool.manager().clone(), size)
    }

    /// Creates a separate single-connection pool whose queries use only index scans.
    pub(crate) fn without_scans(&self) -> Self {
        let options = "-c enable_seqscan=off -c enable_bitmapscan=off";
        Self::new(Source { options, ..self.pool.manager().clone() }, 1)
    }

    fn new(source: Source, size: usize) -> Self {
        let pool = Pool::builder(source).max_size(size).build();
        Self { pool: pool.expect("building a pool without timeouts cannot fail") }
    }

    /// Runs `sql` in its own transaction. The server commits without waiting for the client, so a
    /// frozen broker holds no locks.
    pub(crate) async fn query(
        &self,
        sql: &str,
        values: &[&(dyn ToSql + Sync)],
    ) -> Result<Vec<Row>, StoreError> {
        let mut busy = StatementGuard { source: self.pool.manager(), connection: None };
        let client = &busy.connection.insert(self.connection().await?).client;
        let result = async { client.query(&client.prepare_cached(sql).await?, values).await }.await;
        busy.finish(result)
    }

    /// Like [`query`](Self::query), for several statements. Returns the first non-null value as text.
    pub(crate) async fn run_script(&self, sql: &str) -> Result<Option<String>, StoreError> {
        let mut busy = StatementGuard { source: self.pool.manager(), connection: None };
        let client = &busy.connection.insert(self.connection().await?).client;
        let result = client.simple_query(sql).await;
        Ok(busy.finish(result)?.iter().find_map(|message| match message {
            SimpleQueryMessage::Row(row) => row.get(0).map(str::to_owned),
            _ => None,
        }))
    }

    async fn connection(&self) -> Result<Object<Source>, StoreError> {
        self.pool.get().await.map_err(|error| match error {
            PoolError::Backend(text) => StoreError::failed(text),
            other => StoreError::failed(other.to_string()),
        })
    }

    /// Invalidates the connections of all pools, which forces them to reconnect.
    pub(crate) fn invalidate_connections(&self) {
        self.pool.manager().era.fetch_add(1, Relaxed);
    }
}

/// Returns the server's error if it reports corrupt data.
pub(crate) fn as_corruption(error: &tokio_postgres::Error) -> Option<&DbError> {
    error.as_db_error().filter(|error| *error.code() == SqlState::DATA_CORRUPTED)
}

fn servers(url: &str) -> Result<Servers, StoreError> {
    Servers::new(url).map_err(|error| StoreError::failed(with_causes(&*error)))
}

impl Source {
    /// Invalidates the connections opened in generation `era`. Newer connections stay valid.
    fn end_era(&self, era: u64) {
        self.era.fetch_max(era + 1, Relaxed);
    }

    /// Asks the server to cancel the running statement. Closing the connection is not enough,
    /// because the server does not notice that while it waits for a lock. The connection keeps its
    /// pool slot during the cancellation, so that server sessions do not pile up.
    async fn cancel(self, connection: Object<Self>) {
        let Connection { client, era } = &*connection;
        let ended = async {
            client.cancel_token().cancel_query(self.servers.tls.connector().await?).await?;
            client.batch_execute("").await.map_err(Failure::from)
        };
        if !matches!(timeout(CANCEL_TIMEOUT, ended).await, Ok(Ok(()))) {
            self.end_era(*era);
        }
        // A late cancellation would hit the connection's next statement.
        drop(Object::take(connection));
    }
}

impl Manager for Source {
    type Type = Connection;
    type Error = String;

    async fn create(&self) -> Result<Connection, String> {
        let era = self.era.load(Relaxed);
        // Spawn a task, because finding a server can take longer than the lease check's timeout.
        let Self { servers, options, .. } = self.clone();
        let connected = tokio::spawn(async move { servers.connect(options).await }).await;
        Ok(Connection { client: connected.map_err(|error| error.to_string())??, era })
    }

    async fn recycle(&self, connection: &mut Connection, _: &Metrics) -> RecycleResult<String> {
        if connection.client.is_closed() || connection.era < self.era.load(Relaxed) {
            return Err(RecycleError::message("the connection is closed or invalidated"));
        }
        Ok(())
    }
}

impl StatementGuard<'_> {
    /// Returns the connection to the pool. After any error except data corruption, closes the
    /// connection instead.
    fn finish<T>(mut self, result: Result<T, tokio_postgres::Error>) -> Result<T, StoreError> {
        if let (Some(connection), Err(error)) = (self.connection.take(), &result) {
            if error.as_db_error().is_none() {
                self.source.end_era(connection.era);
            }
            // A new connection may find a better server, but it would find the same corrupt page.
            if as_corruption(error).is_none() {
                drop(Object::take(connection));
            }
        }
        Ok(result?)
    }
}

/// Cancels the running statement if the caller's future is dropped.
impl Drop for StatementGuard<'_> {
    fn drop(&mut self) {
        if let (Some(connection), Ok(runtime)) = (self.connection.take(), Handle::try_current()) {
            runtime.spawn(self.source.clone().cancel(connection));
        }
    }
}
