//! Tells a damaged page of the stored blocks from the failures that a retry or a `REINDEX` ends.

use kafka_broker::StoreError;
use tokio_postgres::Row;
use tokio_postgres::error::{DbError, SqlState};

use crate::Database;

/// The server's message, if `error` says that some of its data is corrupt.
pub(crate) fn corruption(error: &StoreError) -> Option<&str> {
    let StoreError::Failed(cause) = error else { return None };
    let error = cause.downcast_ref::<tokio_postgres::Error>()?.as_db_error();
    error.filter(|error| *error.code() == SqlState::DATA_CORRUPTED).map(DbError::message)
}

/// Reads only the block that has `offset`, after a larger read has met corrupt data. `database` must not
/// scan the table, because a scan fails on the pages of other blocks too.
pub(crate) async fn read_alone(
    database: &Database,
    log: i64,
    offset: i64,
) -> Result<Vec<Row>, StoreError> {
    let sql = "SELECT start_offset, end_offset, bytes FROM kafka.blocks
        WHERE log = $1 AND end_offset > $2 ORDER BY end_offset LIMIT 1";
    let error = match database.query(sql, &[&log, &offset]).await {
        Ok(rows) => return Ok(rows),
        Err(error) => error,
    };

    match corruption(&error) {
        Some(message) if names_the_blocks(database, message).await? => {
            Err(StoreError::Damaged(message.into()))
        }
        _ => Err(error),
    }
}

/// Whether `message` names the file of the table or of its large values. A bad page of an index has the
/// same error code, so only the file tells them apart.
async fn names_the_blocks(database: &Database, message: &str) -> Result<bool, StoreError> {
    let sql = "SELECT pg_relation_filepath(unnest(ARRAY[oid, reltoastrelid]))
        FROM pg_class WHERE oid = 'kafka.blocks'::regclass";
    let rows = database.query(sql, &[]).await?;
    let files: Vec<&str> = rows.iter().filter_map(|row| row.get(0)).collect();

    let is_in_path = |it: char| it.is_ascii_alphanumeric() || matches!(it, '/' | '_');
    Ok(message.split(|it| !is_in_path(it)).any(|word| files.contains(&word)))
}
