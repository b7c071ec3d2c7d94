//! The life cycle of a pooled connection: connecting, running statements, and cancelling them.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use deadpool::managed::{Manager, Metrics, Object, Pool, PoolError, RecycleError, RecycleResult};
use deadpool_postgres::ClientWrapper;
use kafka_broker::StoreError;
use tokio::runtime::Handle;
use tokio::time::timeout;
use tokio_postgres::error::{DbError, SqlState};
use tokio_postgres::types::ToSql;
use tokio_postgres::{Row, SimpleQueryMessage};

use crate::Failure;
use crate::identity::{Expected, Origin};
use crate::servers::Servers;

/// How long to wait for a connection to respond after its statements are cancelled.
const CANCEL_TIMEOUT: Duration = Duration::from_secs(2);
/// The additional time allowed for cancelling each further statement of a pipeline.
const CANCEL_TIMEOUT_PER_STATEMENT: Duration = Duration::from_millis(250);
/// How often a cancel request is repeated. Each request cancels only the running statement, and
/// others may be pipelined behind it.
const CANCEL_INTERVAL: Duration = Duration::from_millis(50);

/// Creates a pool's connections.
#[derive(Debug, Clone)]
pub(crate) struct Source {
    pub(crate) servers: Arc<Servers>,
    /// A generation counter shared by all pools. Incrementing it invalidates every open connection.
    ///
    /// If a firewall or a server switchover has broken one connection, it has probably broken them
    /// all. Trying each connection would cost one timeout per connection.
    pub(crate) era: Arc<AtomicU64>,
    /// The identity that all pools require of their connections.
    pub(crate) expected: Arc<Expected>,
    /// Additional session settings for this pool.
    pub(crate) options: &'static str,
}

#[derive(Debug)]
pub(crate) struct Connection {
    client: ClientWrapper,
    origin: Origin,
    era: u64,
}

/// A connection that is checked out of its pool. Dropping it cancels any unfinished statements.
#[derive(Debug)]
pub(crate) struct Checkout {
    source: Source,
    /// The connection. It is `None` only during `drop`.
    connection: Option<Object<Source>>,
    /// The number of statements that are running, or whose callers stopped waiting for them.
    unfinished: AtomicU32,
    /// Whether to close the connection instead of returning it to the pool.
    has_failed: AtomicBool,
}

impl Checkout {
    /// Waits for a free connection, or opens a new one.
    pub(crate) async fn new(pool: &Pool<Source>) -> Result<Self, StoreError> {
        let connection = pool.get().await.map_err(|error| match error {
            PoolError::Backend(text) => StoreError::failed(text),
            other => StoreError::failed(other.to_string()),
        })?;
        Ok(Self {
            source: pool.manager().clone(),
            connection: Some(connection),
            unfinished: AtomicU32::new(0),
            has_failed: AtomicBool::new(false),
        })
    }

    /// Runs `sql` in its own transaction. Concurrent calls are pipelined.
    pub(crate) async fn query(
        &self,
        sql: &str,
        values: &[&(dyn ToSql + Sync)],
    ) -> Result<Vec<Row>, StoreError> {
        let client = self.client()?;
        self.track(async { client.query(&client.prepare_cached(sql).await?, values).await }).await
    }

    /// Runs several statements that have no parameters.
    pub(crate) async fn simple_query(
        &self,
        sql: &str,
    ) -> Result<Vec<SimpleQueryMessage>, StoreError> {
        self.track(self.client()?.simple_query(sql)).await
    }

    /// Returns the identity of this connection's database, and requires it of all connections.
    pub(crate) async fn identify(&self) -> Result<String, StoreError> {
        let Connection { client, origin, .. } = self.connection();
        let row = self.track(client.query_typed_one("SELECT 'kafka.logs'::regclass::oid", &[]));
        let table = row.await?.get(0);
        self.source.servers.record_startup(origin);
        Ok(self.source.expected.set(origin, table))
    }

    /// Returns the client, unless its server is excluded or its database is not the one from startup.
    fn client(&self) -> Result<&ClientWrapper, StoreError> {
        let Connection { client, origin, era } = self.connection();
        let Source { servers, expected, .. } = &self.source;
        let checked = servers.check_primary(origin).map_err(StoreError::failed);
        let checked = checked.and_then(|()| expected.check_origin(origin));
        checked.inspect_err(|_| self.source.end_era(*era))?;
        Ok(client)
    }

    /// Awaits a statement, and records whether the connection can be reused afterwards.
    async fn track<T>(
        &self,
        statement: impl Future<Output = Result<T, tokio_postgres::Error>>,
    ) -> Result<T, StoreError> {
        self.unfinished.fetch_add(1, Relaxed);
        let result = statement.await;
        self.unfinished.fetch_sub(1, Relaxed);

        if let Err(error) = &result {
            if error.as_db_error().is_none() {
                self.source.end_era(self.connection().era);
            }
            // A new connection may find a better server, but it would find the same corrupt page.
            self.has_failed.fetch_or(as_corruption(error).is_none(), Relaxed);
        }
        Ok(result?)
    }

    fn connection(&self) -> &Connection {
        self.connection.as_ref().expect("only `drop` takes the connection")
    }
}

impl Drop for Checkout {
    fn drop(&mut self) {
        let Some(connection) = self.connection.take() else { return };
        if let Some(further) = self.unfinished.get_mut().checked_sub(1)
            && let Ok(runtime) = Handle::try_current()
        {
            let limit = CANCEL_TIMEOUT + CANCEL_TIMEOUT_PER_STATEMENT * further;
            runtime.spawn(self.source.clone().cancel(connection, limit));
        } else if *self.has_failed.get_mut() {
            drop(Object::take(connection));
        }
    }
}

/// Returns the server's error if it reports corrupt data.
pub(crate) fn as_corruption(error: &tokio_postgres::Error) -> Option<&DbError> {
    error.as_db_error().filter(|error| *error.code() == SqlState::DATA_CORRUPTED)
}

impl Source {
    /// Invalidates the connections opened in generation `era`. Newer connections stay valid.
    fn end_era(&self, era: u64) {
        self.era.fetch_max(era + 1, Relaxed);
    }

    /// Asks the server to cancel the connection's statements. Closing the connection is not enough,
    /// because the server does not notice that while it waits for a lock. The connection keeps its
    /// pool slot during the cancellation, so that server sessions do not pile up.
    async fn cancel(self, connection: Object<Self>, limit: Duration) {
        let Connection { client, era, .. } = &*connection;
        let ended = async {
            // The server responds to this empty query after all earlier statements have ended.
            let mut drained = pin!(client.batch_execute(""));
            loop {
                client.cancel_token().cancel_query(self.servers.tls.connector().await?).await?;
                if let Ok(result) = timeout(CANCEL_INTERVAL, &mut drained).await {
                    return result.map_err(Failure::from);
                }
            }
        };
        if !matches!(timeout(limit, ended).await, Ok(Ok(()))) {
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
        let (client, origin) = connected.map_err(|error| error.to_string())??;
        Ok(Connection { client, origin, era })
    }

    async fn recycle(&self, connection: &mut Connection, _: &Metrics) -> RecycleResult<String> {
        if connection.client.is_closed() || connection.era < self.era.load(Relaxed) {
            return Err(RecycleError::message("the connection is closed or invalidated"));
        }
        Ok(())
    }
}
