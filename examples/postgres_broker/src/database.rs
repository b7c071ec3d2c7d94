//! Pools of connections to PostgreSQL. Each connection runs one statement at a time.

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

/// How long a connection may stay silent after its statement was cancelled.
const CANCEL_TIMEOUT: Duration = Duration::from_secs(2);

/// A pool of connections to a database that has the broker's tables.
#[derive(Debug, Clone)]
pub struct Database {
    pool: Pool<Source>,
}

/// Makes the connections of a pool.
#[derive(Debug, Clone)]
struct Source {
    servers: Arc<Servers>,
    /// How often all pools have given up their connections.
    ///
    /// What has cut one connection, such as a firewall or a
    /// switchover, has probably cut the others, and to try each would cost a timeout each.
    era: Arc<AtomicU64>,
    /// More settings for each session of this pool.
    options: &'static str,
}

#[derive(Debug)]
struct Connection {
    client: ClientWrapper,
    era: u64,
}

/// A connection while its statement runs.
struct Busy<'a> {
    source: &'a Source,
    connection: Option<Object<Source>>,
}

impl Database {
    /// Connects to the server of `url` that takes writes, and creates the tables if the database is
    /// empty. A password and settings of TLS that `url` lacks come from libpq's variables.
    ///
    /// # Errors
    /// If [`check_url`](Self::check_url) fails, if no such server can be reached, or if the database
    /// belongs to something else. It is not changed then.
    pub async fn connect(url: &str) -> Result<Self, StoreError> {
        let source = Source { servers: Arc::new(servers(url)?), era: Arc::default(), options: "" };
        let database = Self::new(source, 15);

        let created = database.query(include_str!("tables.sql"), &[]).await;
        created.map_err(|error| StoreError::failed(with_causes(&*Failure::from(error))))?;
        Ok(database)
    }

    /// Checks `url` without connecting, so that a standby finds a mistake before its takeover.
    ///
    /// # Errors
    /// If `url` or its `sslrootcert` is malformed. If a `PG*` variable names another database, or asks
    /// for security that the broker lacks.
    pub fn check_url(url: &str) -> Result<(), StoreError> {
        servers(url).map(drop)
    }

    /// Another pool of `size` connections, whose statements do not queue behind those of this pool.
    pub(crate) fn separate(&self, size: usize) -> Self {
        Self::new(self.pool.manager().clone(), size)
    }

    /// Another pool of one connection, on which the planner finds rows only through an index.
    pub(crate) fn without_scans(&self) -> Self {
        let options = "-c enable_seqscan=off -c enable_bitmapscan=off";
        Self::new(Source { options, ..self.pool.manager().clone() }, 1)
    }

    fn new(source: Source, size: usize) -> Self {
        let pool = Pool::builder(source).max_size(size).build();
        Self { pool: pool.expect("only timeouts need a runtime") }
    }

    /// Runs `sql` as a transaction of its own. The server ends it without another word from this
    /// process, so a frozen process holds no lock.
    pub(crate) async fn query(
        &self,
        sql: &str,
        values: &[&(dyn ToSql + Sync)],
    ) -> Result<Vec<Row>, StoreError> {
        let mut busy = Busy { source: self.pool.manager(), connection: None };
        let client = &busy.connection.insert(self.connection().await?).client;
        let result = async { client.query(&client.prepare_cached(sql).await?, values).await }.await;
        busy.finish(result)
    }

    /// Like [`query`](Self::query), for several statements. Returns the first non-null value as text.
    pub(crate) async fn run_script(&self, sql: &str) -> Result<Option<String>, StoreError> {
        let mut busy = Busy { source: self.pool.manager(), connection: None };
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

    /// Lets all pools connect anew.
    pub(crate) fn distrust(&self) {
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
    /// Gives up the connections of `era`, but not those that have replaced them.
    fn end_era(&self, era: u64) {
        self.era.fetch_max(era + 1, Relaxed);
    }

    /// Ends a statement on the server, which would not notice a closed connection while it waits for a
    /// lock. The connection keeps its place in the pool meanwhile, so sessions do not pile up.
    async fn cancel(self, connection: Object<Self>) {
        let Connection { client, era } = &*connection;
        let ended = async {
            client.cancel_token().cancel_query(self.servers.tls.connector.clone()).await?;
            client.batch_execute("").await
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
        // A task, because the search for a server can take longer than a check of the lease waits.
        let Self { servers, options, .. } = self.clone();
        let connected = tokio::spawn(async move { servers.connect(options).await }).await;
        Ok(Connection { client: connected.map_err(|error| error.to_string())??, era })
    }

    async fn recycle(&self, connection: &mut Connection, _: &Metrics) -> RecycleResult<String> {
        if connection.client.is_closed() || connection.era < self.era.load(Relaxed) {
            return Err(RecycleError::message("the connection is given up"));
        }
        Ok(())
    }
}

impl Busy<'_> {
    /// Returns the connection to the pool, or closes it if `result` makes it suspect.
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

/// Cancels the statement of a call that was dropped.
impl Drop for Busy<'_> {
    fn drop(&mut self) {
        if let (Some(connection), Ok(runtime)) = (self.connection.take(), Handle::try_current()) {
            runtime.spawn(self.source.clone().cancel(connection));
        }
    }
}
