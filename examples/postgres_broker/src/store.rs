//! A `kafka-broker` store backed by two tables. Each write is a single statement that locks the
//! log's row.

use std::ops::Range;
use std::sync::Arc;

use kafka_broker::{Block, Log, LogKind, LogName, Store, StoreError};
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;

use crate::Database;
use crate::appends::{Append, Appends};
use crate::damage::{corruption, read_alone, remove_healthy_blocks};

/// The number of blocks that a trim deletes per statement. The log's writes wait for the trim, so
/// one statement should suffice. The broker trims up to about 4,096 blocks or 16 MiB at a time.
const TRIM_BATCH: i64 = 8192;
/// The number of blocks per statement when a log is deleted. It is small, because nothing else limits
/// the bytes that the statement must free before it times out.
const DELETE_BATCH: i64 = 256;

/// A store that keeps all of a broker's logs in one PostgreSQL database.
#[derive(Debug, Clone)]
pub struct PostgresStore {
    database: Database,
    appends: Arc<Appends>,
    /// A dedicated pool for the lease check, which must not queue behind other work.
    checks: Database,
    /// The pool for reading and deleting blocks around a corrupt page.
    without_scans: Database,
}

/// A handle to an open log. It can write until any process reopens the log.
#[derive(Debug)]
pub struct PostgresLog {
    store: PostgresStore,
    kind: LogKind,
    id: i64,
    epoch: i64,
    opening: i64,
}

impl PostgresStore {
    /// Creates a store in `database`.
    #[must_use]
    pub fn new(database: &Database) -> Self {
        Self {
            database: database.clone(),
            appends: Arc::new(Appends::new(database.clone())),
            checks: database.separate(2),
            without_scans: database.without_scans(),
        }
    }

    /// Deletes the blocks that end at or before `offset`, `batch` at a time. Each batch commits
    /// separately, so a cancelled call keeps its progress.
    async fn remove_blocks(&self, id: i64, offset: i64, batch: i64) -> Result<(), StoreError> {
        // Return at most one row, because a long response could block on a frozen broker with locks held.
        let sql = format!(
            "WITH removed AS (
                DELETE FROM kafka.blocks WHERE log = $1 AND end_offset <= (
                    SELECT max(end_offset) FROM (
                        SELECT end_offset FROM kafka.blocks WHERE log = $1 AND end_offset <= $2
                        ORDER BY end_offset LIMIT {batch}
                    ) AS batch
                ) RETURNING 1
            )
            SELECT FROM removed HAVING count(*) = {batch}"
        );
        loop {
            match self.database.query(&sql, &[&id, &offset]).await {
                Ok(full) if !full.is_empty() => {}
                Err(error) if corruption(&error).is_some() => {
                    return remove_healthy_blocks(&self.without_scans, id, offset).await;
                }
                result => return result.map(drop),
            }
        }
    }

    /// Runs `sql`. If the statement fails on a corrupt page, retries it with table scans disabled.
    /// The retry can succeed if the page holds only rows that the statement does not need.
    async fn query_around_corruption(
        &self,
        sql: &str,
        values: &[&(dyn ToSql + Sync)],
    ) -> Result<Vec<Row>, StoreError> {
        match self.database.query(sql, values).await {
            Err(error) if corruption(&error).is_some() => {
                self.without_scans.query(sql, values).await
            }
            result => result,
        }
    }
}

impl Store for PostgresStore {
    type Log = PostgresLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<PostgresLog, StoreError> {
        // If the log has seen a higher epoch, this changes nothing and returns no row.
        let sql = "INSERT INTO kafka.logs (name, epoch) VALUES ($1, $2)
            ON CONFLICT (name) DO UPDATE SET epoch = $2, opening = logs.opening + 1
            WHERE logs.epoch <= $2 RETURNING id, opening, tableoid";
        let epoch = i64::try_from(epoch)?;
        let rows = self.database.query_pipelined(sql, &[&name.as_str(), &epoch]).await?;

        let row = rows.first().ok_or(StoreError::Fenced)?;
        self.database.expected().check_table(row.get(2))?;
        Ok(PostgresLog {
            store: self.clone(),
            kind: name.kind(),
            id: row.get(0),
            epoch,
            opening: row.get(1),
        })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        let sql = "SELECT id FROM kafka.logs WHERE name = $1";
        for row in self.database.query(sql, &[&name.as_str()]).await? {
            let id: i64 = row.get(0);
            self.remove_blocks(id, i64::MAX, DELETE_BATCH).await?;
            let sql = "DELETE FROM kafka.logs WHERE id = $1";
            match self.query_around_corruption(sql, &[&id]).await {
                // Corrupt blocks still reference the row, so give it a name that no log can have.
                Err(error) if corruption(&error).is_some() => {
                    let sql = "UPDATE kafka.logs SET name = 'deleted ' || id, opening = opening + 1
                        WHERE id = $1";
                    self.database.query(sql, &[&id]).await?
                }
                result => result?,
            };
        }
        Ok(())
    }

    async fn identity(&self) -> Result<String, StoreError> {
        self.database.identify().await
    }
}

impl Log for PostgresLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        let sql = "SELECT epoch, end_offset, (
                SELECT start_offset FROM kafka.blocks WHERE log = $1 ORDER BY end_offset LIMIT 1
            ), current_setting('transaction_read_only')::bool, tableoid FROM kafka.logs WHERE id = $1";
        let database = match self.kind {
            LogKind::Metadata => &self.store.checks,
            _ => &self.store.database,
        };
        let rows = match database.query_pipelined(sql, &[&self.id]).await {
            // The first block is unreadable, so its offset is unknown. Starting at 0 hides no block.
            Err(error) if corruption(&error).is_some() => {
                let sql = "SELECT epoch, end_offset, 0::int8,
                    current_setting('transaction_read_only')::bool, tableoid FROM kafka.logs WHERE id = $1";
                database.query(sql, &[&self.id]).await?
            }
            rows => rows?,
        };

        let row = rows.first().ok_or_else(|| StoreError::failed("the log has been deleted"))?;
        database.expected().check_table(row.get(4))?;
        if row.get::<_, i64>(0) > self.epoch {
            return Err(StoreError::Fenced);
        }
        // A server can become read-only while its connections stay open.
        if row.get(3) {
            database.invalidate_connections();
            return Err(StoreError::failed("the server has become read-only"));
        }

        let end: i64 = row.get(1);
        let start: Option<i64> = row.get(2);
        Ok(start.unwrap_or(end)..end)
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let Some(offsets) = span(blocks) else { return Ok(()) };
        // Cloning a block does not copy its bytes.
        let append = Append { id: self.id, opening: self.opening, blocks: blocks.to_vec() };
        let is_stored = match self.kind {
            // A failover locks this row, and must not wait for other logs' rows.
            LogKind::Metadata => self.store.appends.alone(append).await?,
            _ => self.store.appends.together(append).await?,
        };
        if is_stored { Ok(()) } else { self.reject_write(offsets).await }
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        // `length` does not load the bytes.
        let sql = "SELECT start_offset, end_offset, bytes FROM (
                SELECT *, sum(length(bytes)) OVER (ORDER BY end_offset) - length(bytes) AS before
                FROM kafka.blocks WHERE log = $1 AND end_offset > $2 ORDER BY end_offset LIMIT 1000
            ) AS following WHERE before <= $3 ORDER BY end_offset";
        let max_bytes = i64::try_from(max_bytes).unwrap_or(i64::MAX);
        let values: [&(dyn ToSql + Sync); 3] = [&self.id, &offset, &max_bytes];
        let rows = match self.store.database.query_pipelined(sql, &values).await {
            Err(error) if corruption(&error).is_some() => {
                read_alone(&self.store.without_scans, self.id, offset).await?
            }
            rows => rows?,
        };

        let block = |row: &Row| Block {
            offsets: row.get(0)..row.get(1),
            bytes: row.get::<_, Vec<u8>>(2).into(),
        };
        Ok(rows.iter().map(block).collect())
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        self.store.remove_blocks(self.id, offset, TRIM_BATCH).await
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        // One statement cannot delete and reinsert a key, so a block with an unchanged end offset
        // is updated in place.
        let sql = "WITH owned AS (
                SELECT id FROM kafka.logs WHERE id = $1 AND opening = $2 FOR UPDATE
            ), removed AS (
                DELETE FROM kafka.blocks USING owned
                WHERE log = id AND end_offset > $3 AND end_offset <= $4 AND end_offset <> ALL($6)
            ), inserted AS (
                INSERT INTO kafka.blocks SELECT * FROM owned, unnest($5::int8[], $6::int8[], $7::bytea[])
                ON CONFLICT (log, end_offset)
                DO UPDATE SET start_offset = excluded.start_offset, bytes = excluded.bytes
            )
            SELECT FROM owned";
        let Some(offsets) = span(blocks) else { return Ok(()) };
        let starts: Vec<i64> = blocks.iter().map(|block| block.offsets.start).collect();
        let ends: Vec<i64> = blocks.iter().map(|block| block.offsets.end).collect();
        let bytes: Vec<&[u8]> = blocks.iter().map(|block| block.bytes.as_ref()).collect();

        let values: [&(dyn ToSql + Sync); 7] =
            [&self.id, &self.opening, &offsets.start, &offsets.end, &starts, &ends, &bytes];
        let owned = self.store.query_around_corruption(sql, &values).await?;
        if owned.is_empty() { self.reject_write(offsets).await } else { Ok(()) }
    }
}

impl PostgresLog {
    /// Returns an error that explains why the write to `offsets` was rejected.
    async fn reject_write(&self, offsets: Range<i64>) -> Result<(), StoreError> {
        // This returns `Fenced` if the log has a newer owner.
        let stored = self.offsets().await?;
        let text = format!(
            "cannot write offsets {offsets:?}: the log was reopened or its end offset changed; \
             the log now contains offsets {stored:?}"
        );
        Err(StoreError::failed(text))
    }
}

fn span(blocks: &[Block]) -> Option<Range<i64>> {
    Some(blocks.first()?.offsets.start..blocks.last()?.offsets.end)
}
