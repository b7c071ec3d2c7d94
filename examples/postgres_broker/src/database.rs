//! PostgreSQL connection pools, with pipelining for the statements that wait for a connection.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use deadpool::managed::Pool;
use kafka_broker::StoreError;
use tokio::sync::OnceCell;
use tokio::time::sleep;
use tokio_postgres::types::ToSql;
use tokio_postgres::{Row, SimpleQueryMessage};

use crate::connection::{Checkout, Source};
use crate::identity::Expected;
use crate::servers::Servers;
use crate::{Failure, with_causes};

/// The maximum number of statements pipelined on one connection.
const MAX_PIPELINED: usize = 16;
/// The pause between two rounds of [`Database::watch`].
const WATCH_INTERVAL: Duration = Duration::from_secs(5);

/// A connection pool for a database that contains the broker's tables.
#[derive(Debug, Clone)]
pub struct Database {
    pool: Pool<Source>,
    /// The waiting pipelines. Statements can join one until it is full or gets its connection.
    pipelines: Arc<Mutex<Vec<Weak<Pipeline>>>>,
}

/// The connection that a group of statements will share, or the reason why connecting failed.
type Pipeline = OnceCell<Result<Checkout, String>>;

impl Database {
    /// Connects to the writable server in `url`, and creates the tables if the database is empty.
    /// If `url` omits the password or TLS settings, they are read from libpq's environment
    /// variables.
    ///
    /// An old primary is skipped if a broker has since started on a higher timeline. Also spawn
    /// [`watch`](Self::watch), which compares the servers while the broker runs.
    ///
    /// # Errors
    /// Fails if [`check_url`](Self::check_url) fails, no writable server is reachable, several are
    /// writable and choosing one could lose records, or the database belongs to another
    /// application. The database is left unchanged.
    pub async fn connect(url: &str) -> Result<Self, StoreError> {
        let servers = Arc::new(servers(url)?);
        servers.prepare().await.map_err(StoreError::failed)?;
        let source = Source { servers, era: Arc::default(), expected: Arc::default(), options: "" };
        let database = Self::new(source, 15);

        let created = database.query(include_str!("tables.sql"), &[]).await;
        created.map_err(|error| StoreError::failed(with_causes(&*Failure::from(error))))?;
        Ok(database)
    }

    /// Validates `url` without connecting. This lets a standby broker report a configuration
    /// mistake at startup instead of during a failover.
    ///
    /// # Errors
    /// Fails if `url` or its `sslrootcert` is malformed, or if a `PG*` environment variable selects
    /// a different database or requires an unsupported security feature.
    pub fn check_url(url: &str) -> Result<(), StoreError> {
        servers(url).map(drop)
    }

    /// Compares the servers in `url` every few seconds. Spawn this when the process starts. The
    /// owner then stops serving while a promoted replica competes with its primary, and a standby
    /// does not take over on an old primary.
    ///
    /// # Errors
    /// Returns only if [`check_url`](Self::check_url) fails.
    pub async fn watch(url: String) -> Result<!, StoreError> {
        let servers = Arc::new(servers(&url)?);
        let mut last = Ok(());
        loop {
            let result = servers.survey(Duration::MAX).await;
            match &result {
                _ if result == last => {}
                Ok(()) => tracing::info!("the PostgreSQL servers no longer conflict"),
                Err(conflict) => tracing::error!("not using PostgreSQL: {conflict}"),
            }
            last = result;
            sleep(WATCH_INTERVAL).await;
        }
    }

    /// Creates a separate pool of `size` connections to the same database. Statements on the new
    /// pool do not queue behind statements on this pool.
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
        let pool = pool.expect("building a pool without timeouts cannot fail");
        Self { pool, pipelines: Arc::default() }
    }

    /// Runs `sql` in its own transaction. The server commits without waiting for the client, so a
    /// frozen broker holds no locks.
    pub(crate) async fn query(
        &self,
        sql: &str,
        values: &[&(dyn ToSql + Sync)],
    ) -> Result<Vec<Row>, StoreError> {
        Checkout::new(&self.pool).await?.query(sql, values).await
    }

    /// Like [`query`](Self::query), but if no connection is free, may share one with other
    /// waiting statements, so that they take one round trip together. Use this only for short
    /// statements with small parameters, because each statement delays those behind it.
    pub(crate) async fn query_pipelined(
        &self,
        sql: &str,
        values: &[&(dyn ToSql + Sync)],
    ) -> Result<Vec<Row>, StoreError> {
        let pipeline = self.join_pipeline();
        let checkout = async || Checkout::new(&self.pool).await.map_err(|error| error.to_string());
        match pipeline.get_or_init(checkout).await {
            Ok(connection) => connection.query(sql, values).await,
            Err(text) => Err(StoreError::failed(text.as_str())),
        }
    }

    /// Spreads the waiting statements evenly over one pipeline per connection, because the server
    /// runs a connection's statements one at a time.
    fn join_pipeline(&self) -> Arc<Pipeline> {
        // A pipeline may be waiting for a slow connect, so prefer an idle connection.
        let status = self.pool.status();
        if status.available > 0 {
            return Arc::default();
        }
        let can_join = |pipeline: Arc<Pipeline>| {
            !pipeline.initialized() && Arc::strong_count(&pipeline) <= MAX_PIPELINED
        };
        let mut waiting = self.pipelines.lock().unwrap_or_else(PoisonError::into_inner);
        waiting.retain(|pipeline| pipeline.upgrade().is_some_and(can_join));

        let shortest = waiting.iter().min_by_key(|pipeline| pipeline.strong_count());
        if waiting.len() >= status.max_size
            && let Some(pipeline) = shortest.and_then(Weak::upgrade)
        {
            return pipeline;
        }
        let pipeline = Arc::default();
        waiting.push(Arc::downgrade(&pipeline));
        pipeline
    }

    /// Like [`query`](Self::query), for several statements. Returns the first non-null value as text.
    pub(crate) async fn run_script(&self, sql: &str) -> Result<Option<String>, StoreError> {
        let messages = Checkout::new(&self.pool).await?.simple_query(sql).await?;
        Ok(messages.iter().find_map(|message| match message {
            SimpleQueryMessage::Row(row) => row.get(0).map(str::to_owned),
            _ => None,
        }))
    }

    /// Returns the database's identity. From now on, statements fail on any other database.
    pub(crate) async fn identify(&self) -> Result<String, StoreError> {
        Checkout::new(&self.pool).await?.identify().await
    }

    pub(crate) fn expected(&self) -> &Expected {
        &self.pool.manager().expected
    }

    /// Invalidates the connections of all pools, which forces them to reconnect.
    pub(crate) fn invalidate_connections(&self) {
        self.pool.manager().era.fetch_add(1, Relaxed);
    }
}

fn servers(url: &str) -> Result<Servers, StoreError> {
    Servers::new(url).map_err(|error| StoreError::failed(with_causes(&*error)))
}
