//! A store for `kafka-broker` in one SQLite database.

use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use kafka_broker::{Block, Log, LogName, Store, StoreError};
use rusqlite::config::DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE;
use rusqlite::{Connection, OptionalExtension, TransactionBehavior, params};
use tokio::sync::{Mutex, mpsc, oneshot};

/// Marks a database as ours: "kfkb" in ASCII.
const APPLICATION_ID: i32 = 0x6b66_6b62;
/// The version of the tables.
const FORMAT: i32 = 1;

/// `opening` counts how often a log was opened. With `AUTOINCREMENT`, no id is used twice.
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

/// All logs of a broker, in one database.
#[derive(Debug, Clone)]
pub struct SqliteStore {
    writer: Arc<Mutex<Connection>>,
    /// A second connection, so that no read waits for the sync of a write.
    reader: Arc<Mutex<Connection>>,
    /// The broker has at most one append in flight for each log, which bounds this queue.
    appends: mpsc::UnboundedSender<(Append, Answer)>,
}

type Append = (Handle, Vec<Block>);
type Answer = oneshot::Sender<Result<(), StoreError>>;

/// An open log. It can write until the log is opened again, by any process.
#[derive(Debug)]
pub struct SqliteLog {
    store: SqliteStore,
    handle: Handle,
}

/// A row of `logs`, as it was when the log was opened.
#[derive(Debug, Clone, Copy)]
struct Handle {
    id: i64,
    opening: i64,
}

impl SqliteStore {
    /// Opens the database, or creates it if the file is missing or empty.
    ///
    /// # Errors
    /// If the file is anything else than a database of this store. It is not changed then.
    pub async fn new(path: impl AsRef<Path>) -> Result<Self, StoreError> {
        let path = path.as_ref().to_owned();
        let connect_twice = move || (connect(&path), connect(&path));
        let (writer, reader) = tokio::task::spawn_blocking(connect_twice).await?;
        let (writer, reader) = (Arc::new(Mutex::new(writer?)), Arc::new(Mutex::new(reader?)));

        let (appends, queue) = mpsc::unbounded_channel();
        tokio::spawn(append_together(Arc::clone(&writer), queue));
        Ok(Self { writer, reader, appends })
    }

    /// Runs `work` in a transaction that has the database's write lock from its start.
    async fn write<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Connection) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        transact(&self.writer, TransactionBehavior::Immediate, work).await
    }

    /// Runs `work` on one snapshot of the database.
    async fn read<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Connection) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        transact(&self.reader, TransactionBehavior::Deferred, work).await
    }

    /// Removes the blocks that end at `offset` or before. Other logs can write between the steps.
    async fn remove_blocks(&self, id: i64, offset: i64) -> Result<(), StoreError> {
        let sql = "DELETE FROM blocks WHERE rowid IN (
            SELECT rowid FROM blocks WHERE log = ? AND end_offset <= ? ORDER BY end_offset LIMIT 256
        )";
        while self.write(move |db| Ok(db.execute(sql, [id, offset])?)).await? > 0 {}
        Ok(())
    }
}

impl Store for SqliteStore {
    type Log = SqliteLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<SqliteLog, StoreError> {
        // If the log has seen a higher epoch, this changes nothing and returns no row.
        let sql = "INSERT INTO logs (name, epoch) VALUES (?1, ?2)
            ON CONFLICT (name) DO UPDATE SET epoch = ?2, opening = opening + 1 WHERE epoch <= ?2
            RETURNING id, opening";
        let values = (name.to_string(), i64::try_from(epoch)?);
        let row =
            self.write(move |db| Ok(db.query_row(sql, values, |row| row.try_into()).optional()?));

        let (id, opening) = row.await?.ok_or(StoreError::Fenced)?;
        Ok(SqliteLog { store: self.clone(), handle: Handle { id, opening } })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        let name = name.to_string();
        let id = self.read(move |db| {
            let sql = "SELECT id FROM logs WHERE name = ?";
            Ok(db.query_row(sql, [name], |row| row.get(0)).optional()?)
        });
        let Some(id) = id.await? else { return Ok(()) };

        // The row goes last, so that a repeated call finds what a crash has left.
        self.remove_blocks(id, i64::MAX).await?;
        let removed = self.write(move |db| {
            db.execute("DELETE FROM blocks WHERE log = ?", [id])?;
            db.execute("DELETE FROM logs WHERE id = ?", [id])?;
            Ok(())
        });
        removed.await
    }
}

impl Log for SqliteLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        let handle = self.handle;
        let offsets = self.store.read(move |db| {
            let end = handle.end_if_newest(db)?;
            let sql = "SELECT start_offset FROM blocks WHERE log = ? ORDER BY end_offset LIMIT 1";
            let start = db.query_row(sql, [handle.id], |row| row.get(0)).optional()?;
            Ok(start.unwrap_or(end)..end)
        });
        offsets.await
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        // This copies no bytes: clones of a block share them.
        let append = (self.handle, blocks.to_vec());
        let (answer, appended) = oneshot::channel();
        self.store.appends.send((append, answer))?;
        appended.await?
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let handle = self.handle;
        let blocks = self.store.read(move |db| {
            let sql = "SELECT start_offset, end_offset, bytes FROM blocks
                WHERE log = ? AND end_offset > ? ORDER BY end_offset";
            let mut statement = db.prepare_cached(sql)?;
            let mut rows = statement.query([handle.id, offset])?;

            let mut blocks = Vec::new();
            let mut size = 0;
            while let Some(row) = rows.next()? {
                let bytes: Vec<u8> = row.get(2)?;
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

        let replaced = self.store.write(move |db| {
            handle.end_if_newest(db)?;
            let sql = "DELETE FROM blocks WHERE log = ? AND end_offset > ? AND end_offset <= ?";
            db.execute(sql, [handle.id, offsets.start, offsets.end])?;
            handle.insert(db, &blocks)
        });
        replaced.await
    }
}

impl Handle {
    /// Returns the log's end, or `Fenced` if the log has a newer handle. A write calls this in its
    /// own transaction, so no `open` can come between the check and the write.
    fn end_if_newest(self, db: &Connection) -> Result<i64, StoreError> {
        let sql = "SELECT end_offset FROM logs WHERE id = ? AND opening = ?";
        let end = db.prepare_cached(sql)?.query_row([self.id, self.opening], |row| row.get(0));
        end.optional()?.ok_or(StoreError::Fenced)
    }

    /// Returns false, and writes nothing, if the log has a newer handle.
    fn append(self, db: &Connection, blocks: &[Block]) -> Result<bool, StoreError> {
        let end = blocks.last().map(|last| last.offsets.end);
        let sql = "UPDATE logs SET end_offset = ifnull(?, end_offset) WHERE id = ? AND opening = ?";
        let is_newest = db.prepare_cached(sql)?.execute((end, self.id, self.opening))? == 1;

        if is_newest {
            self.insert(db, blocks)?;
        }
        Ok(is_newest)
    }

    fn insert(self, db: &Connection, blocks: &[Block]) -> Result<(), StoreError> {
        let mut statement = db.prepare_cached("INSERT INTO blocks VALUES (?, ?, ?, ?)")?;
        for Block { offsets, bytes } in blocks {
            statement.execute(params![self.id, offsets.start, offsets.end, bytes.as_ref()])?;
        }
        Ok(())
    }
}

/// Appends that arrive during a commit share the next one, and so its sync.
async fn append_together(
    writer: Arc<Mutex<Connection>>,
    mut queue: mpsc::UnboundedReceiver<(Append, Answer)>,
) {
    let mut waiting = Vec::new();
    while queue.recv_many(&mut waiting, 256).await > 0 {
        let (appends, answers): (Vec<Append>, Vec<Answer>) = waiting.drain(..).unzip();
        let append_all = move |db: &Connection| -> Result<Vec<bool>, StoreError> {
            appends.iter().map(|(handle, blocks)| handle.append(db, blocks)).collect()
        };
        let committed = transact(&writer, TransactionBehavior::Immediate, append_all).await;

        for (number, answer) in answers.into_iter().enumerate() {
            // The broker may have stopped waiting.
            let _ = answer.send(match &committed {
                Ok(appended) if appended.get(number) == Some(&true) => Ok(()),
                Ok(_) => Err(StoreError::Fenced),
                Err(error) => Err(StoreError::failed(error.to_string())),
            });
        }
    }
}

/// Runs `work` in a transaction, on a thread that may block. An error rolls it back.
async fn transact<T: Send + 'static>(
    connection: &Arc<Mutex<Connection>>,
    behavior: TransactionBehavior,
    work: impl FnOnce(&Connection) -> Result<T, StoreError> + Send + 'static,
) -> Result<T, StoreError> {
    // The thread owns the lock. So a call that the broker drops ends before the next one starts.
    let mut connection = Arc::clone(connection).lock_owned().await;
    let thread = tokio::task::spawn_blocking(move || {
        let transaction = connection.transaction_with_behavior(behavior)?;
        let result = work(&transaction)?;
        transaction.commit()?;
        Ok(result)
    });
    thread.await?
}

fn connect(path: &Path) -> Result<Connection, StoreError> {
    // Closing a connection can write to the file. That must wait until the file is known as ours.
    let mut db = Connection::open(path)?;
    db.set_db_config(SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
    let application: i32 = db.pragma_query_value(None, "application_id", |row| row.get(0))?;
    let format: i32 = db.pragma_query_value(None, "user_version", |row| row.get(0))?;

    if path.metadata()?.len() == 0 {
        create_tables(&mut db)?;
    } else if application != APPLICATION_ID {
        return Err(StoreError::failed("the file is not a database of this broker"));
    } else if format != FORMAT {
        let text = format!("the database has format {format}, and this broker reads {FORMAT}");
        return Err(StoreError::failed(text));
    }

    // With a write-ahead log, reads run beside a write. `FULL` syncs that log in each commit, and
    // `fullfsync` makes macOS do so too.
    db.set_db_config(SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, false)?;
    db.execute_batch(
        "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON",
    )?;
    Ok(db)
}

fn create_tables(db: &mut Connection) -> rusqlite::Result<()> {
    // SQLite makes system calls for each page, and most blocks are larger than its default page.
    db.pragma_update(None, "page_size", 16384)?;

    let transaction = db.transaction()?;
    transaction.pragma_update(None, "application_id", APPLICATION_ID)?;
    transaction.pragma_update(None, "user_version", FORMAT)?;
    transaction.execute_batch(TABLES)?;
    transaction.commit()
}
