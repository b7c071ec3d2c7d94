//! Reads and deletes the healthy blocks around a corrupt page of `kafka.blocks`.
//!
//! These functions need a [`Database::without_scans`] pool, because a table scan also fails on the
//! pages of unrelated blocks.

use kafka_broker::StoreError;
use tokio_postgres::Row;
use tokio_postgres::error::DbError;

use crate::connection::as_corruption;
use crate::database::Database;

/// Returns the server's message if `error` reports corrupt data.
pub(crate) fn corruption(error: &StoreError) -> Option<&str> {
    let StoreError::Failed(cause) = error else { return None };
    as_corruption(cause.downcast_ref()?).map(DbError::message)
}

/// Reads only the block that contains `offset`. If that block is corrupt, the error reports where the
/// next readable block starts.
pub(crate) async fn read_alone(
    database: &Database,
    log: i64,
    offset: i64,
) -> Result<Vec<Row>, StoreError> {
    let read = read_first(database, log, offset, i64::MAX, "ASC").await;
    let Some(cause) = read.as_ref().err().and_then(corruption) else { return read };

    // Read the log end first, so that a concurrent append is never reported as corrupt.
    let logs = database.query("SELECT end_offset FROM kafka.logs WHERE id = $1", &[&log]).await?;
    let Some(log_end) = logs.first().map(|row| row.get(0)) else { return read };

    // Unlike `length` alone, the concatenation loads the value from the TOAST table.
    let sql = "SELECT end_offset FROM (
            SELECT * FROM kafka.blocks WHERE log = $1 AND end_offset > $2 AND end_offset <= $3
            ORDER BY end_offset %s LIMIT 1
        ) AS first WHERE length(bytes || ''::bytea) >= 0";
    let Some(key) = bisect(database, sql, log, offset, log_end).await? else {
        return Err(StoreError::DamagedUntil { end: log_end, cause: cause.into() });
    };
    let rows = match read_first(database, log, key - 1, key, "ASC").await {
        Ok(rows) => rows,
        Err(_) => read_first(database, log, key - 1, key, "DESC").await?,
    };

    match rows.first().map(|row| row.get::<_, i64>(0)) {
        Some(end) if end > offset => Err(StoreError::DamagedUntil { end, cause: cause.into() }),
        // The corrupt page holds only dead rows that compaction has replaced with this block.
        Some(_) => Ok(rows),
        // The block was deleted concurrently. The broker retries after an ordinary failure.
        None => read,
    }
}

/// Deletes the blocks that end at or before `offset`, except those that touch a corrupt page.
pub(crate) async fn remove_healthy_blocks(
    database: &Database,
    log: i64,
    offset: i64,
) -> Result<(), StoreError> {
    // The batches are small, because each failed attempt rolls one back.
    let sql = "WITH removed AS (
            DELETE FROM kafka.blocks WHERE ctid = ANY(ARRAY(
                SELECT ctid FROM kafka.blocks WHERE log = $1 AND end_offset > $2 AND end_offset <= $3
                ORDER BY end_offset %s LIMIT 32
            )) RETURNING end_offset
        )
        SELECT max(end_offset) FROM removed";
    let mut after = 0;
    while let Some(removed) = bisect(database, sql, log, after, offset).await? {
        after = removed;
    }
    Ok(())
}

/// Reads one block whose end offset is in `(after, until]`: the first if `direction` is `ASC`, or
/// the last if it is `DESC`.
async fn read_first(
    database: &Database,
    log: i64,
    after: i64,
    until: i64,
    direction: &str,
) -> Result<Vec<Row>, StoreError> {
    let sql = format!(
        "SELECT start_offset, end_offset, bytes FROM kafka.blocks
        WHERE log = $1 AND end_offset > $2 AND end_offset <= $3 ORDER BY end_offset {direction} LIMIT 1"
    );
    database.query(&sql, &[&log, &after, &until]).await
}

/// Runs `statement` on the blocks whose end offsets are in `(after, until]`, bisecting the range to
/// skip corrupt pages. Returns the first offset that the statement yields.
///
/// In the statement, `$1` is the log id, `($2, $3]` is the current subrange, and `%s` is the sort
/// direction. A corrupt index is reported as an error instead of being skipped, because `REINDEX`
/// repairs it without data loss.
async fn bisect(
    database: &Database,
    statement: &'static str,
    log: i64,
    after: i64,
    until: i64,
) -> Result<Option<i64>, StoreError> {
    let script = format!(
        include_str!("bisect.sql"),
        statement = statement,
        log = log,
        after = after,
        until = until,
    );
    Ok(database.run_script(&script).await?.map(|text| text.parse()).transpose()?)
}
