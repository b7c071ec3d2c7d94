//! A `kafka-broker` store backed by one SQLite database.
//!
//! One table has a row per log, and another has a row per block. Each log counts how often it has
//! been opened, and a handle uses that count as its fencing token. SQLite calls block, so each
//! store call runs in a transaction on tokio's blocking thread pool.

use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use kafka_broker::{Block, Log, LogKind, LogName, Store, StoreError};
use rusqlite::config::DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE;
use rusqlite::{Connection, MAIN_DB, OptionalExtension, params};
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;

mod orphan;
mod paths;
mod private;
mod progress;
mod restore;
mod space;
mod writer;

use orphan::keep_orphaned_wal;
use progress::{Mark, Progress};
use restore::{Database, count_restores, record_restore, renew_progress};
use space::{Space, WAL_BYTES};
use writer::Writer;

/// Marks a database as ours: "kfkb" in ASCII.
const APPLICATION_ID: i32 = 0x6b66_6b62;
/// The schema version.
const FORMAT: i32 = 1;
/// `FULL` syncs the WAL on every commit, and `fullfsync` makes that sync durable on macOS.
const FULL_SYNC: &str = "PRAGMA synchronous = FULL; PRAGMA fullfsync = ON";

/// The database schema. `opening` counts how often a log was opened, and `AUTOINCREMENT` prevents
/// the reuse of log ids.
const TABLES: &str = "
    CREATE TABLE IF NOT EXISTS logs (
        id INTEGER PRIMARY KEY AUTOINCREMENT,
        name TEXT NOT NULL UNIQUE,
        epoch INTEGER NOT NULL,
        opening INTEGER NOT NULL DEFAULT 0,
        end_offset INTEGER NOT NULL DEFAULT 0
    );
    CREATE TABLE IF NOT EXISTS blocks (
        log INTEGER NOT NULL,
        start_offset INTEGER NOT NULL,
        end_offset INTEGER NOT NULL,
        bytes BLOB NOT NULL,
        UNIQUE (log, end_offset)
    );";

/// A store that keeps all of a broker's logs in one SQLite database.
#[derive(Debug, Clone)]
pub struct SqliteStore {
    writer: Writer,
    /// A separate connection, so that reads do not wait for a write's fsync.
    reader: Reader,
    /// A dedicated connection for the lease check, which must not queue behind consumer reads.
    checker: Reader,
    space: Arc<Space>,
}

/// A connection used only for reads.
#[derive(Debug, Clone)]
struct Reader(Arc<Mutex<Database>>);

/// A handle to an open log. It can write until any process reopens the log.
#[derive(Debug)]
pub struct SqliteLog {
    store: SqliteStore,
    handle: Handle,
    kind: LogKind,
}

/// A row of `logs`, as it was when the log was opened.
#[derive(Debug, Clone, Copy)]
struct Handle {
    id: i64,
    epoch: i64,
    opening: i64,
}

impl SqliteStore {
    /// Opens the database, or creates it if the file is missing or empty. In that case, a leftover
    /// write-ahead log is renamed from `FILE-wal` to `FILE-wal.orphan-N`, with a warning. On
    /// Unix, only its owner can access a new database. The store also writes `FILE.progress`, with
    /// which it detects a restore.
    ///
    /// # Errors
    /// Fails if `path` is not a regular file, or not a database created by this store. The file is
    /// left unchanged.
    pub async fn new(path: impl AsRef<Path>) -> Result<Self, StoreError> {
        let path = path.as_ref().to_owned();
        if path.metadata().is_ok_and(|file| !file.is_file()) {
            return Err(StoreError::failed("not a regular file; give the path of a database file"));
        }
        let space = Arc::new(Space::new(&path));
        space.release_if_full();

        let connect = move || {
            let (writer, progress) = connect_writer(&path)?;
            Ok::<_, StoreError>((writer, progress, Reader::new(&path)?, Reader::new(&path)?))
        };
        let (writer, progress, reader, checker) = spawn_blocking(connect).await??;
        let writer = Writer::spawn(writer, progress, Arc::clone(&space));
        Ok(Self { writer, reader, checker, space })
    }

    /// Deletes the blocks that end at or before `offset`, in batches so that other logs can write
    /// in between.
    async fn remove_blocks(&self, id: i64, offset: i64) -> Result<(), StoreError> {
        let sql = "DELETE FROM blocks WHERE rowid IN (
            SELECT rowid FROM blocks WHERE log = ? AND end_offset <= ? ORDER BY end_offset LIMIT 256
        )";
        while self.writer.write(move |db| db.execute(sql, [id, offset])).await? == 256 {}
        Ok(())
    }
}

impl Reader {
    fn new(path: &Path) -> rusqlite::Result<Self> {
        let db = private::open_or_create(path)?;
        // The last connection to close runs a checkpoint.
        db.execute_batch(FULL_SYNC)?;
        Ok(Self(Arc::new(Mutex::new(Database::new(db, path)?))))
    }

    /// Runs `work` on one snapshot of the database.
    async fn read<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Connection) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        let mut db = Arc::clone(&self.0).lock_owned().await;
        let read = move || {
            if db.has_lost_wal() {
                return Err(StoreError::Fenced);
            }
            work(&*db.transaction()?)
        };
        spawn_blocking(read).await?
    }
}

impl Store for SqliteStore {
    type Log = SqliteLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<SqliteLog, StoreError> {
        // If the log has seen a higher epoch, this changes nothing and returns no row.
        let sql = "INSERT INTO logs (name, epoch) VALUES (?1, ?2)
            ON CONFLICT (name) DO UPDATE SET epoch = ?2, opening = opening + 1 WHERE epoch <= ?2
            RETURNING id, opening";
        let epoch = i64::try_from(epoch)?;
        let values = (name.to_string(), epoch);
        let row =
            self.writer.write(move |db| db.query_row(sql, values, |row| row.try_into()).optional());

        let (id, opening) = row.await?.ok_or(StoreError::Fenced)?;
        let handle = Handle { id, epoch, opening };
        Ok(SqliteLog { store: self.clone(), handle, kind: name.kind() })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        let name = name.to_string();
        let sql = "SELECT id FROM logs WHERE name = ?";
        let id =
            self.writer.write(move |db| db.query_row(sql, [name], |row| row.get(0)).optional());
        let Some(id) = id.await? else { return Ok(()) };

        // Delete the log's row last, so that a retry after a crash finds the remaining blocks.
        self.remove_blocks(id, i64::MAX).await?;
        let removed = self.writer.write(move |db| {
            db.execute("DELETE FROM blocks WHERE log = ?", [id])?;
            db.execute("DELETE FROM logs WHERE id = ?", [id])?;
            Ok(())
        });
        removed.await
    }

    async fn identity(&self) -> Result<String, StoreError> {
        let restores = self.reader.read(|db| Ok(count_restores(db)?)).await?;
        Ok(format!("{restores} restores"))
    }
}

impl Log for SqliteLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        let handle = self.handle;
        let reader = match self.kind {
            LogKind::Metadata => &self.store.checker,
            _ => &self.store.reader,
        };
        let offsets = reader.read(move |db| {
            let end = handle.end_if_newest(db)?.ok_or(StoreError::Fenced)?;
            let sql = "SELECT start_offset FROM blocks WHERE log = ? ORDER BY end_offset LIMIT 1";
            let start = db.query_row(sql, [handle.id], |row| row.get(0)).optional()?;
            Ok(start.unwrap_or(end)..end)
        });
        offsets.await
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let handle = self.handle;
        let space = Arc::clone(&self.store.space);
        // Cloning a block does not copy its bytes.
        let blocks = blocks.to_vec();
        self.store.writer.append(move |db| handle.append(db, &space, &blocks)).await
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let handle = self.handle;
        let blocks = self.store.reader.read(move |db| {
            let sql = "SELECT start_offset, end_offset, rowid FROM blocks
                WHERE log = ? AND end_offset > ? ORDER BY end_offset";
            let mut statement = db.prepare_cached(sql)?;
            let mut rows = statement.query([handle.id, offset])?;

            let mut blocks = Vec::new();
            let mut size = 0;
            let mut open_blob = None;
            while let Some(row) = rows.next()? {
                // Blob I/O reads directly into our buffer, whereas selecting the column copies it.
                let blob = match &mut open_blob {
                    None => open_blob.insert(db.blob_open(
                        MAIN_DB,
                        c"blocks",
                        c"bytes",
                        row.get(2)?,
                        true,
                    )?),
                    Some(blob) => {
                        blob.reopen(row.get(2)?)?;
                        blob
                    }
                };
                let mut bytes = vec![0; blob.len()];
                blob.read_at_exact(&mut bytes, 0)?;
                size += bytes.len();
                blocks.push(Block { offsets: row.get(0)?..row.get(1)?, bytes: bytes.into() });
                if size >= max_bytes {
                    break;
                }
            }
            Ok(blocks)
        });
        blocks.await
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        self.store.remove_blocks(self.handle.id, offset).await
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let (Some(first), Some(last)) = (blocks.first(), blocks.last()) else { return Ok(()) };
        let offsets = first.offsets.start..last.offsets.end;
        let handle = self.handle;
        let blocks = blocks.to_vec();

        let replaced = self.store.writer.write(move |db| {
            if handle.end_if_newest(db)?.is_none() {
                return Ok(Err(StoreError::Fenced));
            }
            let sql = "DELETE FROM blocks WHERE log = ? AND end_offset > ? AND end_offset <= ?";
            db.execute(sql, [handle.id, offsets.start, offsets.end])?;
            handle.insert(db, &blocks).map(Ok)
        });
        replaced.await?
    }
}

impl Handle {
    /// Returns the log end offset, or `None` if the log has a newer handle. Writes call this inside
    /// their transaction, so an `open` cannot come between the check and the write.
    fn end_if_newest(self, db: &Connection) -> rusqlite::Result<Option<i64>> {
        let sql = "SELECT end_offset FROM logs WHERE id = ? AND opening = ?";
        db.prepare_cached(sql)?.query_row([self.id, self.opening], |row| row.get(0)).optional()
    }

    /// Appends blocks to a log. The inner error means that the append was rejected and nothing was
    /// written.
    fn append(
        self,
        db: &Connection,
        space: &Space,
        blocks: &[Block],
    ) -> rusqlite::Result<Result<Mark, StoreError>> {
        let Some(end) = self.end_if_newest(db)? else { return Ok(Err(StoreError::Fenced)) };
        let mark = |end_offset| Ok(Mark { log: self.id, epoch: self.epoch, end_offset });
        let (Some(first), Some(last)) = (blocks.first(), blocks.last()) else {
            return Ok(mark(end));
        };

        // After a restore, the log may be shorter than the broker expects.
        if first.offsets.start != end {
            let text =
                format!("an append starts at {}, but the log ends at {end}", first.offsets.start);
            return Ok(Err(StoreError::failed(text)));
        }
        if !space.admits(db, self.id, blocks.iter().map(|block| block.bytes.len()).sum())? {
            return Ok(Err(StoreError::failed("the disk is full; delete topics or records")));
        }

        let sql = "UPDATE logs SET end_offset = ? WHERE id = ?";
        db.prepare_cached(sql)?.execute([last.offsets.end, self.id])?;
        self.insert(db, blocks)?;
        Ok(mark(last.offsets.end))
    }

    fn insert(self, db: &Connection, blocks: &[Block]) -> rusqlite::Result<()> {
        let mut statement = db.prepare_cached("INSERT INTO blocks VALUES (?, ?, ?, ?)")?;
        for Block { offsets, bytes } in blocks {
            statement.execute(params![self.id, offsets.start, offsets.end, bytes.as_ref()])?;
        }
        Ok(())
    }
}

/// Checks or creates the database, and records whether it was restored.
fn connect_writer(path: &Path) -> Result<(Database, Progress), StoreError> {
    let mut db = private::open_or_create(path)?;
    keep_orphaned_wal(path)?;
    // Closing a connection can checkpoint. Disable that until we know that the file is ours.
    db.set_db_config(SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
    // `pragma_query_value` may parse the schema, which can fail for a foreign or newer file.
    let application: i32 = db.query_row("PRAGMA application_id", [], |row| row.get(0))?;
    let format: i32 = db.query_row("PRAGMA user_version", [], |row| row.get(0))?;

    let mut progress = Progress::new(path);
    let bytes = path.metadata()?.len();
    if bytes == 0 || (bytes == 16384 && is_unfinished(&db)?) {
        private::restrict(path);
        create_tables(&mut db)?;
        renew_progress(&mut db, &mut progress, Some(Mark::default()))?;
    } else if application != APPLICATION_ID {
        return Err(StoreError::failed("the file is not a database created by this broker"));
    } else if format != FORMAT {
        let text = format!(
            "the database has format {format}, but this broker supports only format {FORMAT}"
        );
        return Err(StoreError::failed(text));
    } else {
        db.execute_batch(FULL_SYNC)?;
        record_restore(&mut db, path, &mut progress)?;
    }

    // WAL mode lets reads run concurrently with a write.
    db.set_db_config(SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, false)?;
    db.execute_batch(&format!("PRAGMA journal_mode = WAL; {FULL_SYNC}"))?;
    db.pragma_update(None, "journal_size_limit", WAL_BYTES)?;
    Ok((Database::new(db, path)?, progress))
}

/// Whether a crash has interrupted [`create_tables`]. Setting `auto_vacuum` commits the first page,
/// so the file is then a single page with our layout and nothing else. It is not in WAL mode yet.
fn is_unfinished(db: &Connection) -> rusqlite::Result<bool> {
    let sql = "SELECT (page_size, auto_vacuum, application_id, user_version, schema_version)
            = (16384, 2, 0, 0, 0) AND journal_mode <> 'wal'
        FROM pragma_page_size, pragma_auto_vacuum, pragma_application_id, pragma_user_version,
            pragma_schema_version, pragma_journal_mode";
    db.query_row(sql, [], |row| row.get(0))
}

fn create_tables(db: &mut Connection) -> rusqlite::Result<()> {
    // SQLite makes system calls per page, and most blocks exceed the default page size.
    db.pragma_update(None, "page_size", 16384)?;
    db.pragma_update(None, "auto_vacuum", "INCREMENTAL")?;

    let transaction = db.transaction()?;
    transaction.pragma_update(None, "application_id", APPLICATION_ID)?;
    transaction.pragma_update(None, "user_version", FORMAT)?;
    transaction.execute_batch(TABLES)?;
    transaction.commit()
}
