//! Identifies the server and the tables, so that no write continues on a restored copy or on a
//! promoted replica.

use std::collections::BTreeSet;
use std::sync::{Mutex, MutexGuard, Once, PoisonError};

use kafka_broker::StoreError;
use tokio_postgres::error::SqlState;
use tokio_postgres::{Client, SimpleQueryMessage};

use crate::{Failure, with_causes};

const SYSTEM: &str = "(pg_control_system()).system_identifier";
/// A primary's timeline in hexadecimal. Each promotion or point-in-time recovery raises it. The
/// control file has a timeline too, but it lags behind until the next checkpoint.
const TIMELINE: &str =
    "CASE WHEN NOT pg_is_in_recovery() THEN left(pg_walfile_name(pg_current_wal_lsn()), 8) END";
/// A timeline that a replica has reached. It may have followed a newer one since.
const REPLICA_TIMELINE: &str = "to_hex(greatest(
    (pg_control_checkpoint()).timeline_id, (pg_control_recovery()).min_recovery_end_timeline))";

/// The expressions for the system identifier and the timeline, in order of preference.
const ATTEMPTS: [Attempt; 3] = [(SYSTEM, TIMELINE), (SYSTEM, "NULL"), ("NULL", TIMELINE)];
type Attempt = (&'static str, &'static str);

/// The errors of a server that hides one of these functions, as a managed service may.
const UNAVAILABLE: [SqlState; 4] = [
    SqlState::FEATURE_NOT_SUPPORTED,
    SqlState::INSUFFICIENT_PRIVILEGE,
    SqlState::OBJECT_NOT_IN_PREREQUISITE_STATE,
    SqlState::UNDEFINED_FUNCTION,
];

/// The database that a connection has reached.
#[derive(Debug)]
pub(crate) struct Origin {
    /// The server's name in the URL.
    pub(crate) server: String,
    pub(crate) history: History,
    pub(crate) is_writable: bool,
    pub(crate) had_tables: bool,
    pub(crate) name: String,
}

/// A server's place in the history of its cluster. A managed service may hide either part.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct History {
    /// The system identifier, which a primary shares with its replicas.
    system: Option<i64>,
    timeline: Option<u32>,
}

/// The attempts that each server has rejected. Repeating them would fill the server's log.
#[derive(Debug, Default)]
pub(crate) struct Hidden(Mutex<BTreeSet<(String, Attempt)>>);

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
    /// Asks the server. A primary that hides nothing takes one round trip.
    pub(crate) async fn of(client: &Client, server: &str, hidden: &Hidden) -> Result<Self, String> {
        let origin = Self::query_visible(client, server, hidden, &ATTEMPTS).await;
        let mut origin = origin.map_err(|error| with_causes(&*error))?;
        if origin.history.timeline.is_some() {
            return Ok(origin);
        }

        if origin.is_writable {
            static WARN: Once = Once::new();
            WARN.call_once(|| {
                tracing::warn!(
                    "cannot read PostgreSQL's timeline with pg_walfile_name; after promoting a \
                     replica, keep the old primary stopped, and restart the broker with --restored"
                );
            });
        } else if let Ok(replica) =
            Self::query_visible(client, server, hidden, &[("NULL", REPLICA_TIMELINE)]).await
        {
            origin.history.timeline = replica.history.timeline;
        }
        Ok(origin)
    }

    async fn query_visible(
        client: &Client,
        server: &str,
        hidden: &Hidden,
        attempts: &[Attempt],
    ) -> Result<Self, Failure> {
        let hidden = || hidden.0.lock().unwrap_or_else(PoisonError::into_inner);
        let is_hidden = |error: &tokio_postgres::Error| {
            error.code().is_some_and(|code| UNAVAILABLE.contains(code))
        };
        for &attempt in attempts {
            let key = (server.to_owned(), attempt);
            if hidden().contains(&key) {
                continue;
            }
            match Self::query(client, server, attempt).await {
                Err(error) if error.downcast_ref().is_some_and(is_hidden) => hidden().insert(key),
                result => return result,
            };
        }
        Self::query(client, server, ("NULL", "NULL")).await
    }

    async fn query(client: &Client, server: &str, attempt: Attempt) -> Result<Self, Failure> {
        let (system, timeline) = attempt;
        let sql = format!(
            "SELECT {system}, {timeline}, oid, current_setting('transaction_read_only')::bool,
                EXISTS (SELECT FROM pg_tables WHERE schemaname = 'kafka' AND tablename = 'logs')
            FROM pg_database WHERE datname = current_database()"
        );
        let messages = client.simple_query(&sql).await?;
        let row = messages.iter().find_map(|message| match message {
            SimpleQueryMessage::Row(row) => Some(row),
            _ => None,
        });
        let row = row.ok_or("the database is not in pg_database")?;

        // The store records this name, so any change to its format counts as a restore.
        let system =
            row.get(0).map_or_else(|| "unknown system".into(), |id| format!("system {id}"));
        let timeline = row.get(1).map_or_default(|hex| format!(", timeline {hex}"));
        Ok(Self {
            server: server.into(),
            history: History {
                system: row.get(0).map(str::parse).transpose()?,
                timeline: row.get(1).map(|hex| u32::from_str_radix(hex, 16)).transpose()?,
            },
            is_writable: row.get(3) == Some("f"),
            name: format!("{system}{timeline}, database {}", row.get(2).unwrap_or_default()),
            had_tables: row.get(4) == Some("t"),
        })
    }
}

impl History {
    /// Whether both timelines are known, and belong to one cluster.
    pub(crate) fn is_comparable(self, other: Self) -> bool {
        self.system == other.system && self.timeline.is_some() && other.timeline.is_some()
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
