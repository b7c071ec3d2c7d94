//! Identifies the server and the tables, so that no write continues on a restored copy or on a
//! promoted replica.

use std::sync::{Mutex, MutexGuard, Once, PoisonError};

use kafka_broker::StoreError;
use tokio_postgres::error::SqlState;
use tokio_postgres::{Client, SimpleQueryMessage};

use crate::with_causes;

/// The PostgreSQL cluster and its timeline, which each promotion or point-in-time recovery changes.
/// The control file has a timeline too, but it lags behind until the next checkpoint.
const HISTORY: &str = "'system ' || (pg_control_system()).system_identifier
    || ', timeline ' || left(pg_walfile_name(pg_current_wal_lsn()), 8)";

/// The errors of a server that hides the functions in [`HISTORY`], as a managed service may.
const UNAVAILABLE: [SqlState; 4] = [
    SqlState::FEATURE_NOT_SUPPORTED,
    SqlState::INSUFFICIENT_PRIVILEGE,
    SqlState::OBJECT_NOT_IN_PREREQUISITE_STATE,
    SqlState::UNDEFINED_FUNCTION,
];

/// The writable database that a connection has reached.
#[derive(Debug)]
pub(crate) struct Origin {
    name: String,
    had_tables: bool,
}

/// The identity that the broker read at startup. Until then, all checks pass.
#[derive(Debug, Default)]
pub(crate) struct Expected(Mutex<Identity>);

#[derive(Debug, Default)]
struct Identity {
    origin: Option<String>,
    /// The OID of `kafka.logs`. Restoring a dump changes it, even while connections stay open.
    table: Option<u32>,
}

impl Origin {
    /// Asks the server in one round trip. Fails if the server is read-only.
    pub(crate) async fn of(client: &Client) -> Result<Self, String> {
        let mut result = Self::query(client, HISTORY).await;
        if let Err(error) = &result
            && error.code().is_some_and(|code| UNAVAILABLE.contains(code))
        {
            static WARN: Once = Once::new();
            WARN.call_once(|| {
                tracing::warn!(
                    cause = with_causes(error),
                    "cannot read PostgreSQL's timeline; after promoting a replica, restart the \
                     broker with --restored"
                );
            });
            result = Self::query(client, "'unknown system'").await;
        }
        let origin = result.map_err(|error| with_causes(&error))?;
        origin.ok_or_else(|| "the database does not allow writes".into())
    }

    async fn query(client: &Client, history: &str) -> Result<Option<Self>, tokio_postgres::Error> {
        let sql = format!(
            "SELECT {history} || ', database ' || oid,
                EXISTS (SELECT FROM pg_tables WHERE schemaname = 'kafka' AND tablename = 'logs')
            FROM pg_database
            WHERE datname = current_database() AND NOT current_setting('transaction_read_only')::bool"
        );
        Ok(client.simple_query(&sql).await?.iter().find_map(|message| match message {
            SimpleQueryMessage::Row(row) => {
                Some(Self { name: row.get(0)?.into(), had_tables: row.get(1)? == "t" })
            }
            _ => None,
        }))
    }
}

impl Expected {
    /// Expects `origin` and `table` from now on, and returns them as text.
    pub(crate) fn set(&self, origin: &Origin, table: u32) -> String {
        *self.identity() = Identity { origin: Some(origin.name.clone()), table: Some(table) };
        format!("{}, table {table}", origin.name)
    }

    pub(crate) fn table(&self) -> Option<u32> {
        self.identity().table
    }

    pub(crate) fn check_table(&self, table: u32) -> Result<(), StoreError> {
        match self.table() {
            Some(expected) if expected != table => Err(StoreError::Restored),
            _ => Ok(()),
        }
    }

    pub(crate) fn check_origin(&self, origin: &Origin) -> Result<(), StoreError> {
        if self.identity().origin.as_ref().is_none_or(|expected| *expected == origin.name) {
            Ok(())
        } else if origin.had_tables {
            Err(StoreError::Restored)
        } else {
            // Reopening the store now would create tables, and so break a restore in progress.
            Err(StoreError::failed("the database was replaced by one without the broker's tables"))
        }
    }

    fn identity(&self) -> MutexGuard<'_, Identity> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
