//! Connections to PostgreSQL, each of which runs one statement at a time.

use std::error::Error;
use std::iter::successors;

use deadpool_postgres::{Manager, Object, Pool};
use kafka_broker::StoreError;
use tokio_postgres::types::ToSql;
use tokio_postgres::{Config, NoTls, Row};

/// A commit must be durable when it returns. A write that waits for a log's row must then see that
/// row's newest version, which stricter levels of isolation answer with an error.
const OPTIONS: &str = r"-c synchronous_commit=on -c default_transaction_isolation=read\ committed";

/// A pool of connections to a database that has the broker's tables.
#[derive(Debug, Clone)]
pub struct Database {
    config: Config,
    pool: Pool,
}

/// A connection while its statement runs.
struct Busy(Option<Object>);

impl Database {
    /// Connects to `url`, and creates the tables if the database is empty. A password that `url` lacks
    /// comes from `PGPASSWORD`.
    ///
    /// # Errors
    /// If the server cannot be reached, or the database belongs to something else. It is not changed then.
    pub async fn connect(url: &str) -> Result<Self, StoreError> {
        let connected = Self::set_up(url).await.map_err(Box::<dyn Error>::from);
        connected.map_err(|error| StoreError::failed(with_causes(&*error)))
    }

    async fn set_up(url: &str) -> Result<Self, StoreError> {
        let mut config: Config = url.parse()?;
        config.options(format!("{OPTIONS} {}", config.get_options().unwrap_or_default()));
        if let (None, Ok(password)) = (config.get_password(), std::env::var("PGPASSWORD")) {
            config.password(password);
        }

        let database = Self::new(config, 16);
        database.query(include_str!("tables.sql"), &[]).await?;
        Ok(database)
    }

    /// Another pool of `size` connections, whose statements do not queue behind those of this pool.
    pub(crate) fn separate(&self, size: usize) -> Self {
        Self::new(self.config.clone(), size)
    }

    /// Another pool of one connection, on which the planner finds rows only through an index.
    pub(crate) fn without_scans(&self) -> Self {
        let mut config = self.config.clone();
        let options = self.config.get_options().unwrap_or_default();
        config.options(format!("{options} -c enable_seqscan=off -c enable_bitmapscan=off"));
        Self::new(config, 1)
    }

    fn new(config: Config, size: usize) -> Self {
        let pool = Pool::builder(Manager::new(config.clone(), NoTls)).max_size(size).build();
        Self { config, pool: pool.expect("only timeouts need a runtime") }
    }

    /// Runs `sql` as a transaction of its own. The server ends it without another word from this
    /// process, so a frozen process holds no lock.
    pub(crate) async fn query(
        &self,
        sql: &str,
        values: &[&(dyn ToSql + Sync)],
    ) -> Result<Vec<Row>, StoreError> {
        let mut busy = Busy(None);
        let connection = busy.0.insert(self.pool.get().await?);
        let statement = connection.prepare_cached(sql).await?;
        let rows = connection.query(&statement, values).await?;
        // This returns the connection to the pool.
        busy.0 = None;
        Ok(rows)
    }
}

/// Closes the connection of a call that was dropped or has failed, because it may never answer again.
impl Drop for Busy {
    fn drop(&mut self) {
        drop(self.0.take().map(Object::take));
    }
}

/// The driver's own text is only "db error".
pub(crate) fn with_causes(error: &(dyn Error + 'static)) -> String {
    let causes = successors(Some(error), |&error| error.source());
    Vec::from_iter(causes.map(ToString::to_string)).join(": ")
}
